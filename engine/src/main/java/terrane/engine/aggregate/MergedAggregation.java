package terrane.engine.aggregate;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Function;
import terrane.core.scan.ScanRequest;
import terrane.core.table.TableSchema;
import terrane.engine.series.FileCaches;
import terrane.engine.series.RowConditions;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SliceReader;
import terrane.engine.series.WantedSeries;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.function.BooleanSupplier;

/// Adds rows to the states that may have several versions, which a [SliceReader] merges, and rows
/// that must meet conditions on fields.
final class MergedAggregation {
    private final AggregateRequest request;
    private final GroupStates states;
    private final FileCaches files;
    private final SeriesRequest series;
    private final RowConditions conditions;

    /// For each aggregate the place of its column in [SeriesRequest#columns].
    private final int[] places;

    /// @param series see [#series]
    MergedAggregation(
            AggregateRequest request, SeriesRequest series, GroupStates states, FileCaches files) {
        this.request = request;
        this.states = states;
        this.files = files;
        this.series = series;
        this.conditions = new RowConditions(series);
        this.places =
                request.aggregates().stream()
                        .mapToInt(each -> series.place(each.columnId()))
                        .toArray();
    }

    /// What must be read for a request.
    static SeriesRequest series(AggregateRequest request, TableSchema schema) {
        var ids = request.aggregates().stream().map(each -> each.columnId()).toList();
        var rows =
                new ScanRequest(ids, request.times(), request.conditions(), ScanRequest.NO_LIMIT);
        return SeriesRequest.of(rows, schema);
    }

    /// Adds one of so many shares of a slice's series.
    ///
    /// @return how many rows did not meet the conditions
    long add(SeriesSlice slice, int share, int shareCount, BooleanSupplier isCancelled)
            throws IOException {
        long rejected = 0;
        var wanted = WantedSeries.reduced(SeriesSelector.of(series, files));
        try (var reader = SliceReader.open(series, slice, wanted, files)) {
            reader.selectShare(share, shareCount);
            for (var run = reader.next(); run.isPresent(); run = reader.next()) {
                if (isCancelled.getAsBoolean()) {
                    throw new InterruptedIOException("the query was cancelled");
                }
                rejected += add(run.get());
            }
        }
        return rejected;
    }

    private int add(SeriesRun run) throws IOException {
        int rows = run.to() - run.from();
        boolean hasConditions = !series.rowConditions().isEmpty();
        int count = hasConditions ? conditions.select(run, run.from(), run.to()) : rows;
        if (count == 0) {
            return rows;
        }
        int group = SeriesGroups.group(run.series(), run.number(), request, states);
        states.ensureCapacity();
        if (count == rows) {
            add(run, group, run.from(), run.to());
            return 0;
        }
        int[] selected = conditions.selected();
        int begin = 0;
        for (int i = 1; i <= count; i++) {
            if (i == count || selected[i] != selected[i - 1] + 1) {
                add(run, group, selected[begin], selected[i - 1] + 1);
                begin = i;
            }
        }
        return rows - count;
    }

    /// Cuts the rows where a span of time ends.
    private void add(SeriesRun run, int group, int first, int endRow) throws IOException {
        long[] times = ((ColumnValues.Longs) run.values(SeriesRequest.TIME)).values();
        int from = first;
        while (from < endRow) {
            long bucket = states.bucket(times[from]);
            long end = states.bucketEnd(bucket);
            int to = from + 1;
            while (to < endRow && (times[to] < end || end == Long.MAX_VALUE)) {
                to++;
            }
            int state = states.state(group, bucket);
            states.rows().addCount(state, to - from);
            for (int i = 0; i < places.length; i++) {
                if (places[i] == SeriesRequest.TIME) {
                    states.column(i).addTimes(state, times[from], times[to - 1], to - from);
                } else if (states.column(i).function().isPoint()) {
                    addPoint(states.column(i), state, run.values(places[i]), times, from, to);
                } else {
                    add(states.column(i), state, run.values(places[i]), from, to);
                }
            }
            from = to;
        }
    }

    /// Adds the values of the first or the last time that has any.
    private static void addPoint(
            ColumnStates column, int state, ColumnValues values, long[] times, int from, int to) {
        boolean isFirst = column.function().isFirst();
        int found = -1;
        int row = isFirst ? from : to - 1;
        while (row >= from && row < to && (found < 0 || times[row] == times[found])) {
            if (!values.isNull(row)) {
                column.addPoint(state, times[row], bits(values, row));
                found = row;
            }
            row += isFirst ? 1 : -1;
        }
    }

    /// An integer, or the bits of a double.
    static long bits(ColumnValues values, int row) {
        return values instanceof ColumnValues.Doubles doubles
                ? Double.doubleToRawLongBits(doubles.values()[row])
                : ((ColumnValues.Longs) values).values()[row];
    }

    private static void add(ColumnStates column, int state, ColumnValues values, int from, int to) {
        if (values.validity().isPresent()) {
            for (int row = from; row < to; row++) {
                if (!values.isNull(row)) {
                    addPresent(column, state, values, row, row + 1);
                }
            }
        } else {
            addPresent(column, state, values, from, to);
        }
    }

    /// @param from the first of some rows that are not null
    private static void addPresent(
            ColumnStates column, int state, ColumnValues values, int from, int to) {
        if (column.function() == Function.COUNT) {
            column.addCount(state, to - from);
        } else if (values instanceof ColumnValues.Doubles doubles) {
            column.addDoubles(state, doubles.values(), from, to);
        } else {
            long[] longs = ((ColumnValues.Longs) values).values();
            long result = longs[from];
            for (int row = from + 1; row < to; row++) {
                result =
                        switch (column.function()) {
                            case SUM, COUNT -> Math.addExact(result, longs[row]);
                            case MIN -> Math.min(result, longs[row]);
                            case MAX -> Math.max(result, longs[row]);
                            case FIRST, LAST, FIRST_TIME, LAST_TIME ->
                                    throw column.function().unexpected();
                        };
            }
            column.addResult(state, result, to - from);
        }
    }
}
