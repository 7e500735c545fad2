package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.engine.mask.Masks;
import terrane.engine.mask.RankedBits;

import java.util.Arrays;

/// Numbers of which a null takes only its bit. In its place stands the next value, or else the last
/// one, so nulls widen no bounds beyond the page's.
public final class SparsePage extends ValuePage {
    private final RankedBits rows;

    /// One for each row that is not null; a zero if there is none.
    private final ValuePage values;

    /// Computed when a query first needs them.
    private volatile long @Nullable [] bounds;

    SparsePage(int firstRow, RankedBits rows, ValuePage values) {
        super(firstRow, firstRow + rows.rowCount(), rows.bits());
        this.rows = rows;
        this.values = values;
    }

    /// A page without nulls, whose rows are the [#rank]s.
    public ValuePage values() {
        return values;
    }

    /// How many rows before this one have a value.
    public int rank(int row) {
        return rows.rank(row - firstRow);
    }

    private int place(int row) {
        return Math.min(rank(row), values.endRow - 1);
    }

    @Override
    public long bits(int row) {
        return values.bits(place(row));
    }

    @Override
    public void read(int from, int to, long[] into) {
        for (int row = from, place = place(from); row < to; place = next(place)) {
            int end = Math.min(to, firstValue(row, to) + 1);
            Arrays.fill(into, row - from, end - from, values.bits(place));
            row = end;
        }
    }

    @Override
    public void read(int from, int to, double[] into) {
        for (int row = from, place = place(from); row < to; place = next(place)) {
            int end = Math.min(to, firstValue(row, to) + 1);
            Arrays.fill(into, row - from, end - from, ((RealPage) values).value(place));
            row = end;
        }
    }

    private int next(int place) {
        return Math.min(place + 1, values.endRow - 1);
    }

    private long key(int place) {
        return values instanceof RealPage reals ? sortKey(reals.value(place)) : values.bits(place);
    }

    /// Sets no bit for a null.
    @Override
    void compare(int from, int to, long least, long most, long[] into, int word) {
        Arrays.fill(into, word, word + Masks.words(to - from), 0);
        int place = rows.rank(from);
        for (int at = Masks.firstSet(rows.bits(), from, to);
                at < to;
                at = Masks.firstSet(rows.bits(), at + 1, to)) {
            long key = key(place++);
            into[word + ((at - from) >> 6)] |= key >= least && key <= most ? 1L << at : 0;
        }
    }

    @Override
    long[] bounds() {
        long[] known = bounds;
        if (known == null) {
            known = new long[2 * Math.ceilDiv(rows.rowCount(), BOUND_ROWS)];
            for (int i = 0, row = firstRow; row < endRow; i += 2, row += BOUND_ROWS) {
                int last = place(Math.min(endRow, row + BOUND_ROWS) - 1);
                known[i] = Long.MAX_VALUE;
                known[i + 1] = Long.MIN_VALUE;
                for (int place = place(row); place <= last; place++) {
                    known[i] = Math.min(known[i], key(place));
                    known[i + 1] = Math.max(known[i + 1], key(place));
                }
            }
            bounds = known;
        }
        return known;
    }

    @Override
    long valueBytes() {
        return values.sizeBytes() + rows.rankBytes();
    }
}
