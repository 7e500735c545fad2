package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.engine.series.ValuePage;

import java.util.Arrays;

/// Conditions with a bit for each row. They begin as comparisons of a page of bytes with a
/// constant, and are combined and counted 64 rows at a time.
final class BitLoops {
    private BitLoops() {}

    /// The page of a column of bytes without nulls, if the other operand is a constant.
    private static @Nullable ValuePage bytes(RowVector column, RowVector constant) {
        var page = column.page();
        return page != null && page.hasBytes() && column.validity() == null && constant.isConstant()
                ? page
                : null;
    }

    /// The bounds of the operands must not decide.
    ///
    /// @return null if the operands are of another kind
    static @Nullable RowVector less(RowVector left, RowVector right, RowVector out, int count) {
        var page = bytes(left, right);
        if (page != null) {
            page.findLess(left.firstRow(), left.firstRow() + count, right.least(), out.ownTruths());
            return out.ofTruths(count);
        }
        page = bytes(right, left);
        if (page == null) {
            return null;
        }
        page.findLess(
                right.firstRow(), right.firstRow() + count, left.least() + 1, out.ownTruths());
        return not(out.ownTruths(), out, count);
    }

    static RowVector not(long[] truths, RowVector out, int count) {
        long[] into = out.ownTruths();
        for (int i = 0; i < into.length; i++) {
            into[i] = ~truths[i];
        }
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
        long[] into = out.ownTruths();
        for (int i = 0; i < into.length; i++) {
            into[i] = isAnd ? a[i] & b[i] : a[i] | b[i];
        }
        return out.ofTruths(count);
    }

    /// How many of some bits are set.
    static int count(long[] bits, int from, int to) {
        if (from == to) {
            return 0;
        }
        int first = from >> 6;
        int last = (to - 1) >> 6;
        int count = 0;
        for (int i = first; i <= last; i++) {
            count += Long.bitCount(bits[i]);
        }
        return count
                - Long.bitCount(bits[first] & ~(-1L << from))
                - Long.bitCount(bits[last] & ~(-1L >>> -to));
    }

    /// The first of some bits that is set, or else `to`.
    static int first(long[] bits, int from, int to) {
        for (int row = from; row < to; row = (row | 63) + 1) {
            long rest = bits[row >> 6] >>> row;
            if (rest != 0) {
                return Math.min(to, row + Long.numberOfTrailingZeros(rest));
            }
        }
        return to;
    }

    /// Writes 1 or 0 for each bit. Neighbouring rows mostly agree.
    static void spread(long[] bits, long[] into, int count) {
        for (int from = 0; from < count; from += Long.SIZE) {
            long word = bits[from >> 6];
            if (word == 0 || word == -1) {
                Arrays.fill(into, from, from + Long.SIZE, word & 1);
                continue;
            }
            for (int i = 0; i < Long.SIZE; i++) {
                into[from + i] = (word >>> i) & 1;
            }
        }
    }
}
