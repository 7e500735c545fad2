package terrane.engine.merge;

import terrane.core.table.MergeMode;
import terrane.engine.parquet.FileColumn;

import java.util.BitSet;
import java.util.function.LongPredicate;

/// Where unflushed rows stand when they are sorted by series and time, and merged as in a file:
/// `docs/formats/data-files.md`. A row's *number* is its place by series and then by the log.
/// Immutable.
public final class RowPlaces {
    /// The place of a row that a newer one replaces or deletes.
    public static final int HIDDEN = -1;

    private final MergeMode mode;
    private final Deletes deletes;
    private final int[] places;
    private final int[] seriesEnds;

    /// By place; empty without deletes.
    private final byte[] states;

    private int rowCount;
    private boolean areShared;

    /// @param numbers of the rows that delete others
    /// @param hasOlderRows whether other sources may have rows of a time. If not, nothing is left
    ///   of a delete
    public record Deletes(BitSet numbers, LongPredicate hasOlderRows) {}

    /// @param ends the number behind the rows of each series
    /// @param times by number
    public RowPlaces(int[] ends, long[] times, Deletes deletes, MergeMode mode) {
        this.mode = mode;
        this.deletes = deletes;
        this.places = new int[times.length];
        this.seriesEnds = new int[ends.length];
        this.states = new byte[deletes.numbers().isEmpty() ? 0 : times.length];
        int longest = 0;
        for (int series = 0; series < ends.length; series++) {
            longest = Math.max(longest, ends[series] - (series == 0 ? 0 : ends[series - 1]));
        }
        int[] order = new int[longest];
        var sort = new TimeSort(order, times);
        for (int series = 0; series < ends.length; series++) {
            int first = series == 0 ? 0 : ends[series - 1];
            int count = ends[series] - first;
            for (int i = 0; i < count; i++) {
                order[i] = first + i;
            }
            sort.sort(0, count);
            placeSeries(order, count, times);
            seriesEnds[series] = rowCount;
        }
    }

    /// @param order numbers by time; of rows with equal times the older first
    private void placeSeries(int[] order, int count, long[] times) {
        boolean keepsAll = mode == MergeMode.APPEND;
        int first = 0;
        for (int end = 1; end <= count; end++) {
            if (!keepsAll && end < count && times[order[end]] == times[order[first]]) {
                continue;
            }
            if (end - first == 1 && states.length == 0) {
                places[order[first]] = rowCount++;
            } else {
                placeVersions(order, first, end, times[order[first]]);
            }
            first = end;
        }
    }

    /// What came before the last delete does not count.
    private void placeVersions(int[] order, int first, int end, long time) {
        int alive = end;
        while (alive > first && !deletes.numbers().get(order[alive - 1])) {
            alive--;
        }
        boolean fillsNulls = mode == MergeMode.LAST_NON_NULL;
        int counted = fillsNulls ? alive : Math.max(alive, end - 1);
        if (alive > first && deletes.hasOlderRows().test(time)) {
            int written = fillsNulls ? FileColumn.REWRITTEN : FileColumn.ORDINARY;
            states[rowCount] = (byte) (alive == end ? FileColumn.DELETED : written);
            counted = Math.min(counted, end - 1);
        }
        for (int at = first; at < end; at++) {
            places[order[at]] = at < counted ? HIDDEN : rowCount;
        }
        areShared |= end - counted > 1;
        rowCount += counted < end ? 1 : 0;
    }

    /// Replaces numbers by places. [#HIDDEN] stays.
    public void translate(int[] rows) {
        for (int i = 0; i < rows.length; i++) {
            rows[i] = rows[i] == HIDDEN ? HIDDEN : places[rows[i]];
        }
    }

    /// How many places there are.
    public int rowCount() {
        return rowCount;
    }

    /// The place behind the last row of each series. A series may have none left.
    public int[] seriesEnds() {
        return seriesEnds;
    }

    /// Whether several rows have one place. Then the newest value that is not null counts.
    public boolean areShared() {
        return areShared;
    }

    /// The `__state` of each place, and perhaps more; empty without deletes.
    public byte[] states() {
        return states;
    }

    public long sizeBytes() {
        return 4L * places.length + 4L * seriesEnds.length + states.length;
    }
}
