package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.engine.group.SeriesStretches;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/// The rows for which expressions are computed at once: a part of a run, numbered from 0.
final class RowBlock {
    /// The vectors of an expression then fit into the processor's nearest caches.
    static final int ROWS_MAX = 1_024;

    private @Nullable SeriesRun run;
    private int from;
    private int count;
    private long serial;
    private long failureCount;
    private SeriesTable.View series = SeriesTable.View.selection(0, List.of());
    private int number;

    /// Only the rows count in which each of these vectors has the value at its place in `wanted`.
    private final List<RowVector> guards = new ArrayList<>();

    private final BitSet wanted = new BitSet();

    private @Nullable SeriesStretches stretches;

    /// See [#filter].
    private @Nullable RowVector filter;

    /// What [#unpack] has returned last, and for which tag and place.
    private byte[] unpacked = new byte[0];

    private SeriesTable.@Nullable TagView unpackedTag;
    private int unpackedPlace;

    /// A value of a tag. Each label of a series asks for the same one.
    @SuppressWarnings("ReferenceEquality") // equal tags would only be unpacked again
    byte[] unpack(SeriesTable.TagView tag, int place) {
        if (tag != unpackedTag || place != unpackedPlace) {
            unpacked = tag.value(place);
            unpackedTag = tag;
            unpackedPlace = place;
        }
        return unpacked;
    }

    /// Goes to a series, of which only the tags may be read.
    void moveTo(SeriesTable.View view, int seriesNumber) {
        series = view;
        number = seriesNumber;
        run = null;
        stretches = null;
        count = 1;
        serial++;
        guards.clear();
        filter = null;
    }

    /// @param first a place in the run's values
    void moveTo(SeriesRun rows, int first) {
        moveTo(rows.series(), rows.number());
        run = rows;
        from = first;
        count = Math.min(ROWS_MAX, rows.to() - first);
    }

    /// Until the next move, the rows are of several series, and their times ascend only within
    /// each.
    void join(SeriesStretches several) {
        stretches = several;
    }

    /// Null if the rows are treated as those of one series.
    @Nullable SeriesStretches stretches() {
        return stretches;
    }

    SeriesTable.View series() {
        return series;
    }

    int number() {
        return number;
    }

    SeriesRun run() {
        return Objects.requireNonNull(run);
    }

    /// The place of the first row in the run's values.
    int from() {
        return from;
    }

    int count() {
        return count;
    }

    /// Changes with each move.
    long serial() {
        return serial;
    }

    long time(int row) throws IOException {
        return run instanceof PageRun page
                ? page.times().time(page.firstRow() + row)
                : ((ColumnValues.Longs) run().values(SeriesRequest.TIME)).values()[from + row];
    }

    /// The first row from `row` on that is later than a time, or else `to`.
    int firstAfter(int row, int to, long time) throws IOException {
        if (time == Long.MAX_VALUE) {
            return to;
        }
        if (run instanceof PageRun page) {
            int first = page.firstRow();
            return page.times().firstAtOrAfter(first + row, first + to, time + 1) - first;
        }
        long[] times = ((ColumnValues.Longs) run().values(SeriesRequest.TIME)).values();
        int end = row;
        while (end < to && times[from + end] <= time) {
            end++;
        }
        return end;
    }

    /// Until the next move, the rows in which a condition is not true are dropped, whatever is
    /// computed for them.
    void filter(RowVector condition) {
        filter = condition;
    }

    /// 1 for each row that is not known to be dropped; null if none is.
    long @Nullable [] passed() {
        return filter == null ? null : filter.longs();
    }

    /// Until [#unguard], only the rows count in which a condition is true, or is not.
    void guard(RowVector condition, boolean isTrue) {
        wanted.set(guards.size(), isTrue);
        guards.add(condition);
    }

    void unguard() {
        guards.removeLast();
    }

    /// How often [#fail] has returned.
    long failureCount() {
        return failureCount;
    }

    /// Ends the scan, unless the row does not count: a filter or a CASE may leave it out.
    ///
    /// @return a value for a row that does not count
    long fail(int row) {
        for (int i = 0; i < guards.size(); i++) {
            if (guards.get(i).longs()[row] != (wanted.get(i) ? 1 : 0)) {
                failureCount++;
                return 0;
            }
        }
        throw new ArithmeticException("undefined or out of range");
    }
}
