package terrane.engine.statistics;

import terrane.core.scan.PieceRequest;
import terrane.engine.page.ValuePage;

/// The values that a column or an expression may have in some rows.
///
/// @param least of doubles a [ValuePage#sortKey]; greater than `most` if all rows are null
public record ValueRange(long least, long most, boolean mayBeNull, boolean isReal) {
    public static final ValueRange ANY =
            new ValueRange(Long.MIN_VALUE, Long.MAX_VALUE, true, false);
    static final ValueRange NULL = new ValueRange(1, 0, true, false);

    static ValueRange ofCondition(boolean mayBeFalse, boolean mayBeTrue, boolean mayBeNull) {
        return new ValueRange(mayBeFalse ? 0 : 1, mayBeTrue ? 1 : 0, mayBeNull, false);
    }

    static ValueRange ofDoubles(double least, double most, boolean mayBeNull) {
        return new ValueRange(ValuePage.sortKey(least), ValuePage.sortKey(most), mayBeNull, true);
    }

    public boolean hasValues() {
        return least <= most;
    }

    /// Whether a value may lie from one key to another.
    public boolean overlaps(long from, long to) {
        return Math.max(least, from) <= Math.min(most, to);
    }

    /// No row comes before this key in an order. Keys are inverted if it descends; a null has the
    /// least or the greatest.
    public long best(PieceRequest.SortKey order) {
        if (mayBeNull && order.hasNullsFirst()) {
            return Long.MIN_VALUE;
        }
        return !hasValues() ? Long.MAX_VALUE : order.isDescending() ? ~most : least;
    }

    public boolean mayBeTrue() {
        return overlaps(1, 1);
    }

    boolean mayBeFalse() {
        return overlaps(0, 0);
    }

    boolean isBounded() {
        return least > Long.MIN_VALUE && most < Long.MAX_VALUE;
    }

    double leastDouble() {
        return toDouble(least);
    }

    double mostDouble() {
        return toDouble(most);
    }

    private double toDouble(long key) {
        return isReal
                ? Double.longBitsToDouble(key ^ ((key >> 63) & Long.MAX_VALUE))
                : (double) key;
    }
}
