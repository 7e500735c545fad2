package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.engine.mask.RangeBits;

/// Any doubles, in eight bytes each.
public final class DoublePage extends RealPage {
    private final double[] doubles;

    /// Computed when a query first needs them.
    private volatile long @Nullable [] bounds;

    /// @param doubles one for each row. Kept, not copied
    public DoublePage(int firstRow, int endRow, long @Nullable [] validity, double[] doubles) {
        super(firstRow, endRow, validity);
        this.doubles = doubles;
    }

    /// From [#firstRow] on.
    public double[] doubles() {
        return doubles;
    }

    @Override
    public void read(int from, int to, double[] into) {
        System.arraycopy(doubles, from - firstRow, into, 0, to - from);
    }

    @Override
    public double value(int row) {
        return doubles[row - firstRow];
    }

    @Override
    void compare(int from, int to, long least, long most, long[] into, int word) {
        for (int at = from, next = word; at < to; at += Long.SIZE) {
            into[next++] =
                    RangeBits.between(
                            doubles, at, Math.min(Long.SIZE, doubles.length - at), least, most);
        }
    }

    @Override
    long[] bounds() {
        long[] known = bounds;
        if (known == null) {
            int rows = endRow - firstRow;
            known = new long[2 * Math.ceilDiv(rows, BOUND_ROWS)];
            for (int i = 0; i < known.length; i += 2) {
                int from = i / 2 * BOUND_ROWS;
                findBounds(from, Math.min(rows, from + BOUND_ROWS), known, i);
            }
            bounds = known;
        }
        return known;
    }

    private void findBounds(int from, int to, long[] into, int at) {
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        for (int i = from; i < to; i++) {
            long key = sortKey(doubles[i]);
            least = Math.min(least, key);
            most = Math.max(most, key);
        }
        into[at] = least;
        into[at + 1] = most;
    }

    @Override
    long valueBytes() {
        return 8L * doubles.length;
    }
}
