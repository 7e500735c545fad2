package terrane.engine.aggregate;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Aggregate;
import terrane.core.scan.TimeRange;
import terrane.engine.series.SortedSource;
import terrane.engine.series.TimePage;
import terrane.engine.series.ValuePage;

import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// Adds the rows of a sorted source to the states. Each series and span of time is one run of rows:
/// this class finds the ends of the runs and leaves their values to [ColumnStates].
final class SeriesAggregation implements Closeable {
    private final SortedSource source;
    private final int timeId;
    private final TimeRange times;
    private final List<Aggregate> aggregates;
    private final GroupStates states;

    /// The page that was read last, of the time and for each aggregate.
    private @Nullable TimePage time;

    private final @Nullable ValuePage[] pages;

    /// For each aggregate whether its column is a field that some row has.
    private final boolean[] hasValues;

    /// The runs of the rows that are being added: where they end, and their states.
    private int[] ends = new int[64];

    private int[] stateOfRun = new int[64];
    private int runs;

    /// The rows that were cut last. Most series have the same times as the one before.
    private Rows divided = new Rows(0, 0, 0);

    private int dividedFrom;
    private int dividedGroup;

    /// @param interval 0 if the rows have no fixed one
    private record Rows(long firstTime, long interval, int count) {
        boolean hasTimesOf(Rows other) {
            return interval > 0
                    && interval == other.interval
                    && firstTime == other.firstTime
                    && count == other.count;
        }
    }

    /// @param times only rows of these count
    SeriesAggregation(
            SortedSource source,
            int timeId,
            TimeRange times,
            AggregateRequest request,
            GroupStates states)
            throws IOException {
        this.source = source;
        this.timeId = timeId;
        this.times = times;
        this.aggregates = request.aggregates();
        this.states = states;
        this.pages = new ValuePage[aggregates.size()];
        this.hasValues = new boolean[aggregates.size()];
        for (int i = 0; i < hasValues.length; i++) {
            int columnId = aggregates.get(i).columnId();
            hasValues[i] = columnId != timeId && source.hasColumn(columnId);
        }
    }

    void add(int series, int group) throws IOException {
        int row = source.firstRow(series);
        int endRow = source.endRow(series);
        while (row < endRow) {
            var page = time;
            if (page == null || !page.has(row)) {
                page = source.times(row);
                time = page;
            }
            int end = Math.min(endRow, page.endRow());
            int from = page.firstAtOrAfter(row, end, times.from());
            int to =
                    times.to() == Long.MAX_VALUE
                            ? end
                            : page.firstAtOrAfter(from, end, times.to() + 1);
            if (from < to) {
                divide(page, from, to, group);
                for (int i = 0; i < aggregates.size(); i++) {
                    addValues(i, from, to);
                }
            }
            if (to < end) {
                return;
            }
            row = end;
        }
    }

    /// Cuts rows of one series where a span of time ends, and counts them.
    private void divide(TimePage page, int from, int to, int group) {
        var rows = new Rows(page.time(from), page.interval(from, to), to - from);
        if (rows.hasTimesOf(divided)) {
            int moreStates = states.statesBetween(dividedGroup, group);
            for (int run = 0; run < runs; run++) {
                ends[run] += from - dividedFrom;
                stateOfRun[run] += moreStates;
            }
        } else {
            findRuns(page, from, to, group);
            divided = rows;
        }
        dividedFrom = from;
        dividedGroup = group;
        var counts = states.rows();
        for (int run = 0; run < runs; run++) {
            counts.addCount(stateOfRun[run], ends[run] - (run == 0 ? from : ends[run - 1]));
        }
    }

    private void findRuns(TimePage page, int from, int to, int group) {
        runs = 0;
        int at = from;
        while (at < to) {
            long bucket = states.bucket(page.time(at));
            long bucketEnd = states.bucketEnd(bucket);
            int next = bucketEnd == Long.MAX_VALUE ? to : page.firstAtOrAfter(at, to, bucketEnd);
            if (runs == ends.length) {
                ends = Arrays.copyOf(ends, 2 * runs);
                stateOfRun = Arrays.copyOf(stateOfRun, 2 * runs);
            }
            ends[runs] = next;
            stateOfRun[runs++] = states.state(group, bucket);
            at = next;
        }
    }

    private void addValues(int aggregate, int from, int to) throws IOException {
        int columnId = aggregates.get(aggregate).columnId();
        var column = states.column(aggregate);
        if (columnId == timeId) {
            addTimes(column, from);
            return;
        }
        if (!hasValues[aggregate]) {
            return;
        }
        int row = from;
        while (row < to) {
            var page = pages[aggregate];
            if (page == null || !page.has(row)) {
                page = source.values(columnId, row);
                pages[aggregate] = page;
            }
            int end = Math.min(to, page.endRow());
            if (column.function().isPoint()) {
                addPoints(column, page, row, end);
            } else {
                addPage(column, page, row, end);
            }
            row = end;
        }
    }

    /// Adds the times of the runs. Of each, the first and the last are enough.
    private void addTimes(ColumnStates column, int from) {
        int row = from;
        for (int run = 0; run < runs; run++) {
            int end = ends[run];
            if (time != null) {
                column.addTimes(stateOfRun[run], time.time(row), time.time(end - 1), end - row);
            }
            row = end;
        }
    }

    /// Adds the first or the last values of each run.
    private void addPoints(ColumnStates column, ValuePage page, int from, int to) {
        int begin = from;
        for (int run = 0; run < runs && begin < to; run++) {
            int end = Math.min(to, ends[run]);
            if (begin < end && time != null) {
                addPoint(column, stateOfRun[run], page, time, begin, end);
                begin = end;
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

    /// Adds rows of one page.
    private void addPage(ColumnStates column, ValuePage page, int from, int to) {
        int first = page.firstRow();
        double[] doubles = page.doubles();
        int run = 0;
        while (ends[run] <= from) {
            run++;
        }
        int row = from;
        while (row < to) {
            int end = Math.min(to, ends[run]);
            int next = page.hasNulls() ? row + 1 : end;
            if (!page.isNull(row)) {
                if (doubles.length > 0 && column.function() != AggregateRequest.Function.COUNT) {
                    column.addDoubles(stateOfRun[run], doubles, row - first, next - first);
                } else {
                    long result = page.result(column.function(), row, next);
                    column.addResult(stateOfRun[run], result, next - row);
                }
            }
            row = next;
            run += row == ends[run] ? 1 : 0;
        }
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
