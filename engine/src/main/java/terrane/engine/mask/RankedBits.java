package terrane.engine.mask;

/// A mask that finds the place of a row among those whose bits are set. Immutable.
public final class RankedBits {
    private static final int BLOCK_ROWS = 256;

    private final long[] bits;
    private final int rowCount;

    /// For each block, how many bits are set before it.
    private final int[] ranks;

    /// @param bits kept, not copied
    public RankedBits(long[] bits, int rowCount) {
        this.bits = bits;
        this.rowCount = rowCount;
        this.ranks = new int[rowCount / BLOCK_ROWS + 1];
        for (int i = 1; i < ranks.length; i++) {
            ranks[i] = ranks[i - 1] + Masks.count(bits, (i - 1) * BLOCK_ROWS, i * BLOCK_ROWS);
        }
    }

    public long[] bits() {
        return bits;
    }

    public int rowCount() {
        return rowCount;
    }

    /// How many bits are set before a row.
    ///
    /// @param row at most [#rowCount]
    public int rank(int row) {
        return ranks[row / BLOCK_ROWS] + Masks.count(bits, row & -BLOCK_ROWS, row);
    }

    /// How many bits are set.
    public int count() {
        return rank(rowCount);
    }

    /// Without the bits.
    public long rankBytes() {
        return 4L * ranks.length;
    }
}
