package terrane.engine.group;

import terrane.engine.mask.Masks;

import java.util.Arrays;

/// The rows of several short series that are computed as one block: a *stretch* of each, in their
/// order. Rows between them do not count.
public final class SeriesStretches {
    /// To compute more rows in vain would take longer than to begin another block.
    private static final int GAP_ROWS_MAX = 128;

    private final int[] series;
    private final int[] froms;
    private final int[] tos;
    private int count;
    private int rowCount;

    /// In the source: the first row of the block, and the row that it cannot reach.
    private int firstRow;

    private int rowLimit;

    public SeriesStretches(int rowsMax) {
        series = new int[rowsMax];
        froms = new int[rowsMax];
        tos = new int[rowsMax];
    }

    public void begin(int first, int limit) {
        firstRow = first;
        rowLimit = limit;
        clear();
    }

    public void clear() {
        count = 0;
        rowCount = 0;
    }

    /// Whether the next stretch may begin at a row of the source.
    public boolean reaches(int row) {
        return count > 0 && row < rowLimit && row >= endRow() && row - endRow() <= GAP_ROWS_MAX;
    }

    /// Takes rows of the source, as far as the block can reach.
    ///
    /// @return the row behind them
    public int add(int number, int from, int to) {
        int end = Math.min(to, rowLimit);
        series[count] = number;
        froms[count] = from - firstRow;
        tos[count++] = end - firstRow;
        rowCount += end - from;
        return end;
    }

    public int count() {
        return count;
    }

    /// Of all stretches.
    public int rowCount() {
        return rowCount;
    }

    public int firstRow() {
        return firstRow;
    }

    public int endRow() {
        return firstRow + tos[count - 1];
    }

    public int series(int stretch) {
        return series[stretch];
    }

    /// This and the next count from the block's first row.
    public int from(int stretch) {
        return froms[stretch];
    }

    public int to(int stretch) {
        return tos[stretch];
    }

    public boolean hasGaps() {
        return rowCount < tos[count - 1];
    }

    /// Sets the bits of the rows that count, and clears the others.
    public void mark(long[] bits) {
        boolean hasGaps = hasGaps();
        Arrays.fill(bits, hasGaps ? 0 : -1);
        for (int i = 0; hasGaps && i < count; i++) {
            Masks.set(bits, froms[i], tos[i]);
        }
    }
}
