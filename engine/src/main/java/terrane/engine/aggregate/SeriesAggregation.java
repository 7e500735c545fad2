package terrane.engine.aggregate;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Aggregate;
import terrane.core.scan.AggregateRequest.Function;
import terrane.core.scan.TimeRange;
import terrane.engine.mask.Masks;
import terrane.engine.merge.RowRanges;
import terrane.engine.page.DoublePage;
import terrane.engine.page.IntegerPage;
import terrane.engine.page.RealPage;
import terrane.engine.page.SparsePage;
import terrane.engine.page.TimePage;
import terrane.engine.page.ValuePage;
import terrane.engine.parquet.PageLayout;
import terrane.engine.series.RowConditions;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SortedSource;
import terrane.engine.series.SourcePages;
import terrane.engine.statistics.RowGroupMemo;
import terrane.engine.statistics.ValueRange;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/// Adds the rows of a sorted source to the states. The neighbouring rows of a series and a span of
/// time that meet the conditions are one run: this class finds the runs and leaves their values to
/// [ColumnStates].
final class SeriesAggregation implements Closeable {
    /// A shorter run is read faster than its bounds.
    private static final int BOUNDED_ROWS_MIN = 128;

    private static final int DECODED_ROWS_MIN = 256;

    private final SortedSource source;
    private final TimeRange times;
    private final RowRanges hidden;
    private final GroupStates states;
    private final SourcePages pages;
    private final RowConditions conditions;

    /// Of each column.
    private final RowGroupMemo<List<ValueRange>> ranges;

    /// For each aggregate the place of its column in [SeriesRequest#columns].
    private final int[] places;

    /// Whether the neighbouring series of a group may be added as one.
    private final boolean ignoresTimes;

    /// The runs of the rows that are being added, and their parts that meet the conditions.
    private final StateRuns spans = new StateRuns();

    private final StateRuns passed = new StateRuns();

    /// The rows that were cut last. Most series have the same times as the one before.
    private Rows divided = new Rows(0, 0, 0);

    private int dividedFrom;
    private int dividedGroup;
    private long rejectedRows;

    /// Some rows of the column at hand, if its page does not hold its values as doubles.
    private double[] doubles = new double[0];

    private int decodedFrom;
    private int decodedTo;

    /// @param interval 0 if the rows have no fixed one
    private record Rows(long firstTime, long interval, int count) {
        boolean hasTimesOf(Rows other) {
            return interval > 0
                    && interval == other.interval
                    && firstTime == other.firstTime
                    && count == other.count;
        }
    }

    /// @param series its conditions [need only pages][RowConditions#needOnlyPages]
    /// @param times only rows of these count; [TimeRange#ALL] if that is all of them
    SeriesAggregation(
            SortedSource source,
            SeriesRequest series,
            TimeRange times,
            RowRanges hidden,
            AggregateRequest request,
            GroupStates states) {
        this.source = source;
        this.times = times;
        this.hidden = hidden;
        this.states = states;
        this.pages = new SourcePages(source, series.columns());
        this.conditions = new RowConditions(series);
        this.ranges =
                new RowGroupMemo<>(group -> series.columns().stream().map(group::range).toList());
        List<Aggregate> aggregates = request.aggregates();
        this.places = new int[aggregates.size()];
        boolean needsTimes = request.bucketLength() != 0 || !times.equals(TimeRange.ALL);
        for (int i = 0; i < places.length; i++) {
            var function = aggregates.get(i).function();
            places[i] = series.place(aggregates.get(i).columnId());
            needsTimes |=
                    function.isPoint()
                            || (places[i] == SeriesRequest.TIME && function != Function.COUNT);
        }
        this.ignoresTimes = !needsTimes;
    }

    /// Adds some series, from a place among them on.
    ///
    /// @return the place behind those that it has added
    int add(SeriesGroups groups, int place, int endPlace) throws IOException {
        int[] series = groups.series();
        int group = groups.groups()[place];
        int row = source.firstRow(series[place]);
        int endRow = source.endRow(series[place]);
        int next = place + 1;
        if (!ignoresTimes) {
            addSeries(row, endRow, group);
            return next;
        }
        while (next < endPlace
                && groups.groups()[next] == group
                && source.firstRow(series[next]) == endRow) {
            endRow = source.endRow(series[next++]);
        }
        for (row = skip(row, endRow); row < endRow; ) {
            int end = Math.min(endRow, source.pageEnd(row));
            addRows(row, end, group);
            row = skip(end, endRow);
        }
        return next;
    }

    /// Passes over the row groups in which no row meets the conditions.
    private int skip(int from, int to) {
        int row = from;
        while (row < to && !conditions.isEmpty()) {
            var group = source.rowGroup(row);
            if (group == null || conditions.mayHold(group)) {
                break;
            }
            row = group.endRow();
        }
        return row;
    }

    private void addSeries(int firstRow, int endRow, int group) throws IOException {
        int row = skip(firstRow, endRow);
        if (endRow - row > PageLayout.PAGE_ROWS_MAX) {
            row = source.firstAtOrAfter(row, endRow, times.from());
        }
        while (row < endRow) {
            var page = source.times(row);
            int end = Math.min(endRow, page.endRow());
            int from = page.firstAtOrAfter(row, end, times.from());
            int to =
                    times.to() == Long.MAX_VALUE
                            ? end
                            : page.firstAtOrAfter(from, end, times.to() + 1);
            if (from < to) {
                addRows(from, to, group);
            }
            if (to < end) {
                return;
            }
            row = skip(end, endRow);
        }
    }

    /// How many rows have not met the conditions.
    long rejectedRows() {
        return rejectedRows;
    }

    /// Of one page.
    private void addRows(int from, int to, int group) throws IOException {
        for (int row = hidden.skip(from); row < to; ) {
            int end = hidden.endOfGap(row, to);
            addVisible(row, end, group);
            row = end < to ? hidden.skip(end) : to;
        }
    }

    private void addVisible(int from, int to, int group) throws IOException {
        long[] mask = conditions.isEmpty() ? null : conditions.find(pages, from, to);
        int count = mask == null ? to - from : Masks.count(mask, 0, to - from);
        rejectedRows += to - from - count;
        if (count == 0) {
            return;
        }
        divide(from, to, group, mask);
        var runs = spans;
        if (mask != null && count < to - from) {
            passed.select(spans, mask, from);
            runs = passed;
        }
        addCounts(states.rows(), runs);
        for (int i = 0; i < places.length; i++) {
            if (places[i] == SeriesRequest.TIME) {
                addTimes(states.column(i), runs);
            } else if (ignoresTimes && needsOnlyCount(states.column(i), places[i], runs)) {
                addCounts(states.column(i), runs);
            } else {
                addValues(states.column(i), places[i], runs);
            }
        }
    }

    /// Whether the row group shows that some runs of one state have no null and no new extreme.
    private boolean needsOnlyCount(ColumnStates column, int place, StateRuns runs) {
        var group = column.function() == Function.SUM ? null : source.rowGroup(runs.begin(0));
        var range = group == null ? ValueRange.ANY : ranges.of(group).get(place);
        return !range.mayBeNull()
                && (column.function() == Function.COUNT
                        || column.keepsExtreme(runs.state(0), range));
    }

    /// Cuts rows of one series where a span of time ends.
    ///
    /// @param mask the rows that pass, if not all do. Spans without any may be left out
    private void divide(int from, int to, int group, long @Nullable [] mask) throws IOException {
        if (ignoresTimes) {
            spans.clear();
            spans.add(from, to, states.state(group, 0));
            return;
        }
        var page = source.times(from);
        var rows = new Rows(page.time(from), page.interval(from, to), to - from);
        if (rows.hasTimesOf(divided)) {
            spans.move(from - dividedFrom, states.statesBetween(dividedGroup, group));
        } else {
            // Regular times are divided whole, because the next series mostly has the same.
            findSpans(page, from, to, group, rows.interval() > 0 ? null : mask);
            divided = rows;
        }
        dividedFrom = from;
        dividedGroup = group;
    }

    private void findSpans(TimePage page, int from, int to, int group, long @Nullable [] mask) {
        spans.clear();
        int at = mask == null ? from : from + Masks.firstSet(mask, 0, to - from);
        while (at < to) {
            long bucket = states.bucket(page.time(at));
            long bucketEnd = states.bucketEnd(bucket);
            int next = bucketEnd == Long.MAX_VALUE ? to : page.firstAtOrAfter(at, to, bucketEnd);
            spans.add(at, next, states.state(group, bucket));
            at = mask == null ? next : from + Masks.firstSet(mask, next - from, to - from);
        }
    }

    private static void addCounts(ColumnStates column, StateRuns runs) {
        for (int run = 0; run < runs.count(); run++) {
            column.addCount(runs.state(run), runs.end(run) - runs.begin(run));
        }
    }

    /// Of each run, the first and the last time are enough.
    private void addTimes(ColumnStates column, StateRuns runs) throws IOException {
        if (column.function() == Function.COUNT) {
            addCounts(column, runs);
            return;
        }
        var page = source.times(runs.begin(0));
        for (int run = 0; run < runs.count(); run++) {
            int begin = runs.begin(run);
            int end = runs.end(run);
            column.addTimes(runs.state(run), page.time(begin), page.time(end - 1), end - begin);
        }
    }

    private void addValues(ColumnStates column, int place, StateRuns runs) throws IOException {
        var page = pages.page(place, runs.begin(0));
        decodedTo = 0;
        for (int run = 0; page != null && run < runs.count(); run++) {
            int state = runs.state(run);
            if (column.function().isPoint()) {
                addPoint(
                        column,
                        state,
                        page,
                        source.times(runs.begin(run)),
                        runs.begin(run),
                        runs.end(run));
            } else if (page.hasNulls()) {
                addSome(column, state, page, runs.begin(run), runs.end(run));
            } else {
                addAll(column, state, page, runs.begin(run), runs.end(run));
            }
        }
    }

    /// Adds the values of the first or the last time that has any.
    private static void addPoint(
            ColumnStates column, int state, ValuePage page, TimePage times, int from, int to) {
        boolean isFirst = column.function().isFirst();
        int found = -1;
        int row = isFirst ? from : to - 1;
        while (row >= from && row < to && (found < 0 || times.time(row) == times.time(found))) {
            if (!page.isNull(row)) {
                column.addPoint(state, times.time(row), page.bits(row));
                found = row;
            }
            row += isFirst ? 1 : -1;
        }
    }

    /// Adds the rows between the nulls.
    private void addSome(ColumnStates column, int state, ValuePage page, int from, int to) {
        if (page instanceof SparsePage sparse) {
            int first = sparse.rank(from);
            int end = sparse.rank(to);
            if (first < end) {
                addAll(column, state, sparse.values(), first, end);
            }
            return;
        }
        int begin = page.firstValue(from, to);
        while (begin < to) {
            int end = page.firstNull(begin, to);
            addAll(column, state, page, begin, end);
            begin = page.firstValue(end, to);
        }
    }

    /// @param from the first of some rows that are not null
    private void addAll(ColumnStates column, int state, ValuePage page, int from, int to) {
        if (column.function() == Function.COUNT
                || (to - from >= BOUNDED_ROWS_MIN && column.keepsExtreme(state, page, from, to))) {
            column.addCount(state, to - from);
        } else if (page instanceof IntegerPage integers) {
            column.addResult(state, integers.result(column.function(), from, to), to - from);
        } else if (page instanceof DoublePage plain) {
            column.addDoubles(state, plain.doubles(), from - page.firstRow(), to - page.firstRow());
        } else {
            if (to > decodedTo) {
                decode((RealPage) page, from, to);
            }
            column.addDoubles(state, doubles, from - decodedFrom, to - decodedFrom);
        }
    }

    /// With the rows behind a short run, which the next ones mostly have.
    private void decode(RealPage page, int from, int to) {
        decodedFrom = from;
        int end = Math.min(page.endRow(), spans.end(spans.count() - 1));
        decodedTo = Math.max(to, Math.min(from + DECODED_ROWS_MIN, end));
        doubles = doubles.length < decodedTo - from ? new double[decodedTo - from] : doubles;
        page.read(from, decodedTo, doubles);
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
