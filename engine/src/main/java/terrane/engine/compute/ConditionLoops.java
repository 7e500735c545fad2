package terrane.engine.compute;

import terrane.engine.mask.VectorTruths;
import terrane.engine.page.ValuePage;

import java.io.IOException;
import java.util.Objects;

/// Comparisons, logic with three values, and choices, over vectors. Bounds that decide for all rows
/// save reading them.
final class ConditionLoops {
    private static final long FINITE_LEAST = ValuePage.sortKey(-Double.MAX_VALUE);
    private static final long FINITE_MOST = ValuePage.sortKey(Double.MAX_VALUE);

    private ConditionLoops() {}

    static RowVector less(RowVector left, RowVector right, RowVector out, int count) {
        if (left.most() < right.least() || left.least() >= right.most()) {
            return ofOperands(
                    out.constant(count, left.most() < right.least() ? 1 : 0), left, right, count);
        }
        var bits = BitLoops.less(left, right, out, count);
        if (bits != null) {
            return bits;
        }
        long[] into = out.begin(count, 0, 1).longs();
        int found;
        if (left.isReal()) {
            if (isFinite(left) && isFinite(right)) {
                found = VectorTruths.lessFinite(left.doubles(), right.doubles(), into, count);
            } else {
                found = VectorTruths.less(left.doubles(), right.doubles(), into, count);
            }
        } else if (WholeLoops.canSubtract(left, right)) {
            found = VectorTruths.lessSmall(left.longs(), right.longs(), into, count);
        } else {
            found = VectorTruths.less(left.longs(), right.longs(), into, count);
        }
        return computed(out, found, left, right, count);
    }

    private static boolean isFinite(RowVector reals) {
        return reals.least() >= FINITE_LEAST && reals.most() <= FINITE_MOST;
    }

    static RowVector equal(RowVector left, RowVector right, RowVector out, int count) {
        boolean isApart = left.most() < right.least() || left.least() > right.most();
        if (isApart || (left.least() == left.most() && right.least() == right.most())) {
            return ofOperands(out.constant(count, isApart ? 0 : 1), left, right, count);
        }
        var bits = BitLoops.equal(left, right, out, count);
        if (bits != null) {
            return bits;
        }
        long[] into = out.begin(count, 0, 1).longs();
        int found;
        if (left.isReal()) {
            found = VectorTruths.equal(left.doubles(), right.doubles(), into, count);
        } else {
            found = VectorTruths.equal(left.longs(), right.longs(), into, count);
        }
        return computed(out, found, left, right, count);
    }

    /// Ends a condition whose rows were written one by one.
    private static RowVector computed(
            RowVector out, int found, RowVector left, RowVector right, int count) {
        return left.validity() == null && right.validity() == null
                ? out.counted(found)
                : ofOperands(out, left, right, count);
    }

    /// Makes a condition null, and so 0, where an operand is null.
    private static RowVector ofOperands(RowVector out, RowVector left, RowVector right, int count) {
        if (left.validity() == null && right.validity() == null) {
            return out;
        }
        if (out.most() == 0) {
            return out.nullWhere(left, right);
        }
        long[] values = out.longs();
        long[] valid =
                Objects.requireNonNull(out.begin(count, 0, 1).nullWhere(left, right).validity());
        var _ = VectorTruths.and(values, valid, values, count);
        return out;
    }

    static RowVector and(CompiledExpr first, CompiledExpr second, RowVector out, RowBlock block)
            throws IOException {
        var left = first.of(block);
        if (left.isConstant()) {
            return left.least() == 0 ? left : second.of(block);
        }
        // Where the first is null, the second still counts.
        var right = left.validity() == null ? guarded(second, left, true, block) : second.of(block);
        if (right.isConstant()) {
            return right.least() == 0 ? right : left;
        }
        var bits = BitLoops.combine(true, left, right, out, block.count());
        if (bits != null) {
            return bits;
        }
        int found =
                VectorTruths.and(
                        left.longs(),
                        right.longs(),
                        out.begin(block.count(), 0, 1).longs(),
                        block.count());
        return left.validity() == null && right.validity() == null
                ? out.counted(found)
                : decidedBy(0, left, right, out, block.count());
    }

    static RowVector or(CompiledExpr first, CompiledExpr second, RowVector out, RowBlock block)
            throws IOException {
        var left = first.of(block);
        if (left.isConstant()) {
            return left.least() == 1 ? left : second.of(block);
        }
        var right = guarded(second, left, false, block);
        if (right.isConstant()) {
            return right.least() == 1 ? right : left;
        }
        var bits = BitLoops.combine(false, left, right, out, block.count());
        if (bits != null) {
            return bits;
        }
        int found =
                VectorTruths.or(
                        left.longs(),
                        right.longs(),
                        out.begin(block.count(), 0, 1).longs(),
                        block.count());
        return left.validity() == null && right.validity() == null
                ? out.counted(found)
                : decidedBy(1, left, right, out, block.count());
    }

    /// AND and OR are null where an operand is, unless the other one has the value that decides.
    private static RowVector decidedBy(
            long value, RowVector left, RowVector right, RowVector out, int count) {
        long[] a = left.longs();
        long[] b = right.longs();
        long[] valid = out.ownValidity();
        for (int i = 0; i < count; i++) {
            long hasLeft = left.isNull(i) ? 0 : 1;
            long hasRight = right.isNull(i) ? 0 : 1;
            valid[i] =
                    (hasLeft & hasRight)
                            | (hasLeft & ~(a[i] ^ value))
                            | (hasRight & ~(b[i] ^ value));
        }
        return out;
    }

    private static RowVector guarded(
            CompiledExpr value, RowVector condition, boolean isTrue, RowBlock block)
            throws IOException {
        block.guard(condition, isTrue);
        var result = value.of(block);
        block.unguard();
        return result;
    }

    static RowVector not(RowVector condition, RowVector out, int count) {
        if (condition.isConstant()) {
            return out.constant(count, condition.least() ^ 1);
        }
        long[] truths = condition.truths();
        if (truths != null) {
            return BitLoops.not(truths, out, count);
        }
        int found = VectorTruths.not(condition.longs(), out.begin(count, 0, 1).longs(), count);
        return computed(out, found, condition, condition, count);
    }

    static RowVector isNull(RowVector values, RowVector out, int count) {
        long[] valid = values.validity();
        if (valid == null) {
            return out.constant(count, 0);
        }
        var _ = VectorTruths.not(valid, out.begin(count, 0, 1).longs(), count);
        return out;
    }

    static RowVector choose(
            RowVector condition,
            CompiledExpr first,
            CompiledExpr second,
            RowVector out,
            RowBlock block)
            throws IOException {
        if (condition.least() == condition.most()) {
            return (condition.least() == 1 ? first : second).of(block);
        }
        var left = guarded(first, condition, true, block);
        var right = guarded(second, condition, false, block);
        int count = block.count();
        long[] chosen = condition.longs();
        var _ =
                out.begin(
                        count,
                        Math.min(left.least(), right.least()),
                        Math.max(left.most(), right.most()));
        if (out.isReal()) {
            choose(chosen, left.doubles(), right.doubles(), out.doubles(), count);
        } else {
            choose(chosen, left.longs(), right.longs(), out.longs(), count);
        }
        if (left.validity() != null || right.validity() != null) {
            long[] valid = out.ownValidity();
            for (int i = 0; i < count; i++) {
                valid[i] =
                        (chosen[i] & (left.isNull(i) ? 0 : 1))
                                | (~chosen[i] & (right.isNull(i) ? 0 : 1));
            }
        }
        return out;
    }

    private static void choose(long[] chosen, long[] a, long[] b, long[] into, int count) {
        for (int i = 0; i < count; i++) {
            into[i] = b[i] ^ ((a[i] ^ b[i]) & -chosen[i]);
        }
    }

    private static void choose(long[] chosen, double[] a, double[] b, double[] into, int count) {
        for (int i = 0; i < count; i++) {
            into[i] = chosen[i] == 1 ? a[i] : b[i];
        }
    }
}
