package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.engine.mask.Masks;

/// Conditions with a bit for each row. They begin as comparisons of a page or of runs with a
/// constant, and are combined and counted 64 rows at a time.
final class BitLoops {
    private BitLoops() {}

    /// The bounds of the operands must not decide.
    ///
    /// @return null if the operands are of another kind
    static @Nullable RowVector less(RowVector left, RowVector right, RowVector out, int count) {
        if (right.isConstant()) {
            return between(left, Long.MIN_VALUE, right.least() - 1, out, count);
        }
        return left.isConstant()
                ? between(right, left.least() + 1, Long.MAX_VALUE, out, count)
                : null;
    }

    /// @return null if the operands are of another kind
    static @Nullable RowVector equal(RowVector left, RowVector right, RowVector out, int count) {
        var column = right.isConstant() ? left : right;
        var constant = right.isConstant() ? right : left;
        return constant.isConstant()
                ? between(column, constant.least(), constant.least(), out, count)
                : null;
    }

    private static @Nullable RowVector between(
            RowVector column, long least, long most, RowVector out, int count) {
        var runs = column.runs();
        if (runs != null) {
            runs.find(value -> value >= least && value <= most, out.ownTruths());
            return out.ofTruths(count);
        }
        var page = column.page();
        if (page == null || column.validity() != null) {
            return null;
        }
        page.findBetween(
                column.firstRow(), column.firstRow() + count, least, most, out.ownTruths());
        return out.ofTruths(count);
    }

    static RowVector not(long[] truths, RowVector out, int count) {
        Masks.not(truths, out.ownTruths(), count);
        return out.ofTruths(count);
    }

    /// AND, or else OR.
    ///
    /// @return null unless both operands have bits
    static @Nullable RowVector combine(
            boolean isAnd, RowVector left, RowVector right, RowVector out, int count) {
        long[] a = left.truths();
        long[] b = right.truths();
        if (a == null || b == null) {
            return null;
        }
        if (isAnd) {
            Masks.and(a, b, out.ownTruths(), count);
        } else {
            Masks.or(a, b, out.ownTruths(), count);
        }
        return out.ofTruths(count);
    }
}
