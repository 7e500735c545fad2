package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.engine.mask.Masks;
import terrane.engine.mask.RangeBits;
import terrane.engine.mask.SparseColumn;

import java.util.Arrays;
import java.util.Optional;

/// Decoded numbers of one column, with bounds that often spare reading them.
public abstract sealed class ValuePage implements ScanCache.Entry
        permits IntegerPage, RealPage, SparsePage {
    /// The least and the greatest of every so many values are kept: 6 % more memory for bytes.
    static final int BOUND_ROWS = 256;

    final int firstRow;
    final int endRow;
    private final long @Nullable [] validity;

    ValuePage(int firstRow, int endRow, long @Nullable [] validity) {
        this.firstRow = firstRow;
        this.endRow = endRow;
        this.validity = validity;
    }

    /// @param validity a bit for each row that is not null; null if none is. Kept, not copied
    /// @param values one for each row, and perhaps more. Copied
    public static IntegerPage of(
            int firstRow, int endRow, long @Nullable [] validity, long[] values) {
        return of(firstRow, endRow, validity, values, new Distances());
    }

    /// @param room is overwritten
    public static IntegerPage of(
            int firstRow, int endRow, long @Nullable [] validity, long[] values, Distances room) {
        return endRow > firstRow && room.measure(values, endRow - firstRow)
                ? new IntegerPage(firstRow, endRow, validity, room)
                : new IntegerPage(firstRow, endRow, validity, values);
    }

    /// Of at least one row, and without a null.
    public static IntegerPage of(int firstRow, SmallIntegers integers) {
        return new IntegerPage(firstRow, integers);
    }

    /// As for integers, of floating-point numbers.
    public static RealPage of(
            int firstRow, int endRow, long @Nullable [] validity, double[] values) {
        double[] filled = validity == null ? values : filled(values, validity, endRow - firstRow);
        return of(firstRow, endRow, validity, filled, new Distances());
    }

    private static double[] filled(double[] values, long[] validity, int rows) {
        double[] filled = new double[rows];
        int last = Masks.firstSet(validity, 0, rows);
        for (int i = 0; i < rows && last < rows; i++) {
            last = (validity[i >> 6] & (1L << i)) != 0 ? i : last;
            filled[i] = values[last];
        }
        return filled;
    }

    /// @param values a null has that of a neighbour, which widens no bounds
    /// @param room is overwritten
    public static RealPage of(
            int firstRow, int endRow, long @Nullable [] validity, double[] values, Distances room) {
        var decimals = DecimalPage.find(firstRow, endRow, validity, values, room);
        return decimals.isPresent()
                ? decimals.get()
                : new DoublePage(
                        firstRow, endRow, validity, Arrays.copyOf(values, endRow - firstRow));
    }

    /// @param column of numbers. Its values are copied
    public static ValuePage of(int firstRow, SparseColumn column) {
        int count = column.rows().count();
        boolean hasAll = count == column.rows().rowCount();
        int first = hasAll ? firstRow : 0;
        int end = first + Math.max(1, count);
        var values =
                column.values() instanceof ColumnValues.Doubles doubles
                        ? of(first, end, null, count == 0 ? new double[1] : doubles.values())
                        : of(
                                first,
                                end,
                                null,
                                count == 0
                                        ? new long[1]
                                        : ((ColumnValues.Longs) column.values()).values());
        return hasAll ? values : new SparsePage(firstRow, column.rows(), values);
    }

    public boolean has(int row) {
        return row >= firstRow && row < endRow;
    }

    public int firstRow() {
        return firstRow;
    }

    public int endRow() {
        return endRow;
    }

    public boolean hasNulls() {
        return validity != null;
    }

    public boolean isNull(int row) {
        int i = row - firstRow;
        return validity != null && (validity[i >> 6] & (1L << i)) == 0;
    }

    /// How many words [#findBetween] needs for so many rows.
    public static int maskWords(int rows) {
        return Masks.words(rows) + 1;
    }

    /// Sets a bit for each of some rows whose value lies in a range. The bit of a null may be
    /// anything. The bounds decide for most rows, which are not read then.
    ///
    /// @param least of doubles a [#sortKey], as is `most`
    /// @param into see [#maskWords]
    public void findBetween(int from, int to, long least, long most, long[] into) {
        long[] all = bounds();
        int first = (from - firstRow) & -Long.SIZE;
        for (int at = first; at < to - firstRow; ) {
            int end = Math.min(to - firstRow, (at | (BOUND_ROWS - 1)) + 1);
            long lower = all[at / BOUND_ROWS * 2];
            long upper = all[at / BOUND_ROWS * 2 + 1];
            int word = (at - first) / Long.SIZE;
            boolean isInside = least <= lower && upper <= most;
            if (isInside || upper < least || most < lower || most < least) {
                Arrays.fill(into, word, word + Masks.words(end - at), isInside ? -1 : 0);
            } else {
                compare(at, end, Math.max(least, lower), Math.min(most, upper), into, word);
            }
            at = end;
        }
        if (first < from - firstRow) {
            Masks.copy(into, from - firstRow - first, into, to - from);
        }
    }

    /// As [#findBetween], for places that share their bounds.
    ///
    /// @param from a multiple of 64
    /// @param least within these bounds, and not above `most`, which is too
    /// @param word the first one to write
    abstract void compare(int from, int to, long least, long most, long[] into, int word);

    /// Sets a bit for each of some rows that is not null.
    public void findValues(int from, int to, long[] into) {
        if (validity == null) {
            Arrays.fill(into, 0, Masks.words(to - from), -1);
        } else {
            Masks.copy(validity, from - firstRow, into, to - from);
        }
    }

    /// The first of some rows that is not null, or else `to`.
    public int firstValue(int from, int to) {
        return validity == null
                ? from
                : firstRow + Masks.firstSet(validity, from - firstRow, to - firstRow);
    }

    /// The first of some rows that is null, or else `to`.
    public int firstNull(int from, int to) {
        return validity == null
                ? to
                : firstRow + Masks.firstClear(validity, from - firstRow, to - firstRow);
    }

    /// A bit for each of some rows that is not null; empty if the page has no null.
    public Optional<long[]> validity(int from, int to) {
        if (validity == null) {
            return Optional.empty();
        }
        long[] bits = new long[Masks.words(to - from)];
        findValues(from, to, bits);
        return Optional.of(bits);
    }

    /// Copies the values of some rows, which must be integers.
    public void read(int from, int to, long[] into) {
        throw new IllegalStateException("no integers");
    }

    /// Copies the values of some rows, which must be doubles.
    public void read(int from, int to, double[] into) {
        throw new IllegalStateException("no doubles");
    }

    /// The value of a row that is not null: an integer or the bits of a double.
    public abstract long bits(int row);

    /// No value of these rows is less. Of doubles it is a [#sortKey]. What stands in the place of a
    /// null counts too.
    public long lowerBound(int from, int to) {
        long[] all = bounds();
        long least = Long.MAX_VALUE;
        for (int i = (from - firstRow) / BOUND_ROWS; i * BOUND_ROWS < to - firstRow; i++) {
            least = Math.min(least, all[2 * i]);
        }
        return least;
    }

    /// As [#lowerBound]: no value of these rows is greater.
    public long upperBound(int from, int to) {
        long[] all = bounds();
        long most = Long.MIN_VALUE;
        for (int i = (from - firstRow) / BOUND_ROWS; i * BOUND_ROWS < to - firstRow; i++) {
            most = Math.max(most, all[2 * i + 1]);
        }
        return most;
    }

    /// An integer in the order of the doubles: NaN is the greatest, and both zeros are equal.
    public static long sortKey(double value) {
        return RangeBits.sortKey(value);
    }

    /// The least and the greatest value of every [#BOUND_ROWS] places.
    abstract long[] bounds();

    abstract long valueBytes();

    @Override
    public long sizeBytes() {
        return valueBytes()
                + 16L * (endRow - firstRow) / BOUND_ROWS
                + (validity == null ? 0 : 8L * validity.length)
                + 150;
    }
}
