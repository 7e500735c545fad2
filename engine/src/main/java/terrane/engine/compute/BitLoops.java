package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.engine.mask.Masks;
import terrane.engine.page.ValuePage;

/// Conditions with a bit for each row. They begin as comparisons of a page with a constant, and are
/// combined and counted 64 rows at a time.
final class BitLoops {
    private BitLoops() {}

    /// The page of a column without nulls, if the other operand is a constant.
    private static @Nullable ValuePage page(RowVector column, RowVector constant) {
        return column.validity() == null && constant.isConstant() ? column.page() : null;
    }

    /// The bounds of the operands must not decide.
    ///
    /// @return null if the operands are of another kind
    static @Nullable RowVector less(RowVector left, RowVector right, RowVector out, int count) {
        var page = page(left, right);
        if (page != null) {
            return between(page, left, Long.MIN_VALUE, right.least() - 1, out, count);
        }
        page = page(right, left);
        return page == null
                ? null
                : between(page, right, left.least() + 1, Long.MAX_VALUE, out, count);
    }

    /// @return null if the operands are of another kind
    static @Nullable RowVector equal(RowVector left, RowVector right, RowVector out, int count) {
        var column = right.isConstant() ? left : right;
        var constant = right.isConstant() ? right : left;
        var page = page(column, constant);
        return page == null
                ? null
                : between(page, column, constant.least(), constant.least(), out, count);
    }

    private static RowVector between(
            ValuePage page, RowVector column, long least, long most, RowVector out, int count) {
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
