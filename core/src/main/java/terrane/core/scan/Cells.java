package terrane.core.scan;

/// Sizes the buffers of scans by their cells, so that they take no more memory for a wide table.
public final class Cells {
    /// What a limit in rows is meant for.
    private static final int COLUMNS = 32;

    private static final int ROWS_MIN = 64;

    private Cells() {}

    /// Whether [#rows] gives fewer rows for so many columns.
    public static boolean areMany(int columnCount) {
        return columnCount > COLUMNS;
    }

    /// @param rowsMax the limit for few columns
    public static int rows(int rowsMax, int columnCount) {
        return areMany(columnCount)
                ? (int)
                        Math.max(
                                Math.min(ROWS_MIN, rowsMax), (long) rowsMax * COLUMNS / columnCount)
                : rowsMax;
    }
}
