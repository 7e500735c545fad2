package terrane.core.rows;

/// Reads a [ColumnValues#validity] in a step for each value, not for each row.
public final class Validity {
    private static final int SPARSE_ONE_IN = 8;

    private Validity() {}

    /// Whether so few rows have a value that a column is better handled without its nulls.
    public static boolean isSparse(long valueCount, long rowCount) {
        return valueCount <= rowCount / SPARSE_ONE_IN;
    }

    /// The rows that have a value, ascending. Bits behind the rows may be anything.
    public static int[] rows(long[] validity, int rowCount) {
        int count = 0;
        for (int first = 0; first < rowCount; first += Long.SIZE) {
            count += Long.bitCount(word(validity, first, rowCount));
        }
        int[] rows = new int[count];
        for (int first = 0, next = 0; next < count; first += Long.SIZE) {
            for (long word = word(validity, first, rowCount); word != 0; word &= word - 1) {
                rows[next++] = first + Long.numberOfTrailingZeros(word);
            }
        }
        return rows;
    }

    private static long word(long[] validity, int first, int rowCount) {
        return validity[first >> 6] & (-1L >>> -Math.min(Long.SIZE, rowCount - first));
    }
}
