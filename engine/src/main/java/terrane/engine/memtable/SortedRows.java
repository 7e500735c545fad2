package terrane.engine.memtable;

import org.jspecify.annotations.Nullable;

import terrane.core.Invariant;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.rows.Dictionary;
import terrane.core.rows.RowBatchSplitter;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType.Physical;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.FileColumn;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The rows of some series of a snapshot as a file has them: by series, then time, and merged as
/// the table wants it. Rows are not compared: each is counted into its place. Only a series whose
/// times do not ascend is sorted.
///
/// A row's *number* is its place by series and then by the log; its *position* is its place in the
/// file. Both are the same if the snapshot [is unique][MemtableSnapshot#isUnique].
public final class SortedRows {
    private final MemtableSnapshot snapshot;
    private final ParsedRecords records;
    private final TableSchema schema;

    /// The times that the region's older files cover.
    private final List<TimeRange> older;

    /// The memtable's numbers of the series.
    private final int[] series;

    /// The number of the first row of each series, and behind them the count of all.
    private final int[] starts;

    private final int logRows;

    /// The position behind the last row of each series.
    private final int[] seriesEnds;

    private int rowCount;

    // The next five are empty if the snapshot is unique.

    /// Row numbers, sorted; of rows with equal tags and time the older first.
    private int[] order = {};

    /// For each position the place behind its last row in [#order]: rows with equal tags and time
    /// are one row in the file, except in append mode.
    private int[] ends = {};

    /// The numbers of the rows that delete others.
    private final BitSet deletes = new BitSet();

    /// If there are deletes: for each position the place of its first row in [#order]. What came
    /// before the last delete does not count.
    private int[] begins = {};

    /// If there are deletes: the `__state` of each position.
    private byte[] states = {};

    // Buffers that all columns share, by the numbers of the rows. They are so large that the
    // garbage collector would have to start for each new one. Only one of them is there at a time.
    private long[] longs = {};
    private double[] doubles = {};

    /// Takes the values of one record.
    private interface Scatter {
        /// @param numbers of each of its rows; -1 for those of other series
        void accept(BatchColumns record, int[] numbers);
    }

    /// @param series the memtable's numbers, in the order of the file
    /// @param rowCounts by these numbers
    SortedRows(
            MemtableSnapshot snapshot,
            ParsedRecords records,
            TableSchema schema,
            List<TimeRange> older,
            int[] series,
            int[] rowCounts) {
        this.snapshot = snapshot;
        this.records = records;
        this.schema = schema;
        this.older = older;
        this.series = series;
        this.starts = new int[series.length + 1];
        for (int i = 0; i < series.length; i++) {
            starts[i + 1] = Math.addExact(starts[i], rowCounts[series[i]]);
        }
        this.logRows = starts[series.length];
        this.seriesEnds = Arrays.copyOfRange(starts, 1, starts.length);
        if (snapshot.isUnique()) {
            rowCount = logRows;
        } else {
            sortAndMerge();
        }
    }

    private void forEachRecord(Scatter scatter) {
        int[] next = new int[snapshot.series().count()];
        Arrays.fill(next, -1);
        for (int i = 0; i < series.length; i++) {
            next[series[i]] = starts[i];
        }
        records.forEach(record -> scatter.accept(record, number(record.series(), next)));
    }

    /// Replaces the series of each row by the row's number.
    private static int[] number(int[] rows, int[] next) {
        for (int row = 0; row < rows.length; row++) {
            int number = next[rows[row]];
            next[rows[row]] = number < 0 ? number : number + 1;
            rows[row] = number;
        }
        return rows;
    }

    private void sortAndMerge() {
        long[] times = longBuffer();
        forEachRecord((record, numbers) -> {
            scatter(record.times(), numbers, times);
            if (record.isDelete()) {
                Arrays.stream(numbers).filter(number -> number >= 0).forEach(deletes::set);
            }
        });
        order = IntStream.range(0, logRows).toArray();
        ends = new int[logRows];
        begins = new int[deletes.isEmpty() ? 0 : logRows];
        states = new byte[begins.length];
        var sort = new TimeSort(order, times);
        for (int i = 0; i < series.length; i++) {
            sort.sort(starts[i], starts[i + 1]);
            merge(times, starts[i], starts[i + 1]);
            seriesEnds[i] = rowCount;
        }
    }

    /// Finds the rows of one series that become one, and fills [#ends].
    private void merge(long[] times, int from, int to) {
        boolean append = schema.mergeMode() == MergeMode.APPEND;
        int first = from;
        for (int at = from; at < to; at++) {
            boolean last = append || at + 1 == to || times[order[at]] != times[order[at + 1]];
            if (last && (deletes.isEmpty() || isKept(first, at + 1, times[order[at]]))) {
                ends[rowCount++] = at + 1;
            }
            first = last ? at + 1 : first;
        }
    }

    /// Decides what deletes make of the rows of one key, and fills [#begins] and [#states] for the
    /// next position.
    ///
    /// @param first the place of the oldest row in [#order]
    /// @param end the place behind the newest one
    /// @return false if the row is deleted and no file can have it
    private boolean isKept(int first, int end, long time) {
        int begin = end;
        while (begin > first && !deletes.get(order[begin - 1])) {
            begin--;
        }
        int state = FileColumn.ORDINARY;
        if (begin > first && older.stream().anyMatch(range -> range.contains(time))) {
            boolean lastNonNull = schema.mergeMode() == MergeMode.LAST_NON_NULL;
            state = lastNonNull ? FileColumn.REWRITTEN : FileColumn.ORDINARY;
            state = begin == end ? FileColumn.DELETED : state;
        } else if (begin == end) {
            return false;
        }
        begins[rowCount] = begin == end ? end - 1 : begin;
        states[rowCount] = (byte) state;
        return true;
    }

    /// How many rows the file has.
    public int rowCount() {
        return rowCount;
    }

    /// The values of the column `__state`, if the file needs it.
    public Optional<long[]> states() {
        long[] values = new long[states.length == 0 ? 0 : rowCount];
        boolean isNeeded = false;
        for (int i = 0; i < values.length; i++) {
            values[i] = states[i];
            isNeeded |= states[i] != FileColumn.ORDINARY;
        }
        return isNeeded ? Optional.of(values) : Optional.empty();
    }

    /// The position behind the last row of each series. A series may have none left.
    public int[] seriesEnds() {
        return seriesEnds;
    }

    /// The time or a field, one value for each position. Only this column is in memory: the next
    /// call overwrites it.
    public ColumnValues column(Column column) {
        Invariant.check(column.semantic() != Column.Semantic.TAG, "a tag: %s", column.name());
        var stored = StoredColumn.of(column);
        var nulls = new BitSet();
        var dictionary = new Dictionary();
        var physical = column.type().physical();
        long[] integers = physical == Physical.LONG ? longBuffer() : new long[0];
        double[] floats = physical == Physical.DOUBLE ? doubleBuffer() : new double[0];
        int[] codes = new int[physical == Physical.BYTES ? logRows : 0];
        forEachRecord((record, numbers) -> {
            var values = record.column(stored).orElse(null);
            markNulls(values, numbers, nulls);
            switch (values) {
                case null -> {}
                case Longs from -> scatter(from.values(), numbers, integers);
                case Doubles from -> scatter(from.values(), numbers, floats);
                case Bytes from -> scatter(from, numbers, dictionary, codes);
            }
        });
        nulls.stream().forEach(number -> clear(number, integers, floats));
        ColumnValues values =
                switch (physical) {
                    case LONG -> new Longs(column.id(), column.type(), validity(nulls), integers);
                    case DOUBLE -> new Doubles(column.id(), column.type(), validity(nulls), floats);
                    case BYTES ->
                            new Bytes(
                                    column.id(),
                                    column.type(),
                                    validity(nulls),
                                    dictionary.entries(),
                                    codes);
                };
        return snapshot.isUnique() ? values : RowBatchSplitter.select(values, choose(nulls));
    }

    private long[] longBuffer() {
        doubles = new double[0];
        longs = longs.length == 0 ? new long[logRows] : longs;
        return longs;
    }

    private double[] doubleBuffer() {
        longs = new long[0];
        doubles = doubles.length == 0 ? new double[logRows] : doubles;
        return doubles;
    }

    /// A null must not show the value of the column before.
    private static void clear(int number, long[] integers, double[] floats) {
        if (integers.length > 0) {
            integers[number] = 0;
        }
        if (floats.length > 0) {
            floats[number] = 0;
        }
    }

    private static void scatter(long[] from, int[] numbers, long[] to) {
        for (int row = 0; row < numbers.length; row++) {
            if (numbers[row] >= 0) {
                to[numbers[row]] = from[row];
            }
        }
    }

    private static void scatter(double[] from, int[] numbers, double[] to) {
        for (int row = 0; row < numbers.length; row++) {
            if (numbers[row] >= 0) {
                to[numbers[row]] = from[row];
            }
        }
    }

    private static void scatter(Bytes from, int[] numbers, Dictionary dictionary, int[] to) {
        int[] codes = new int[from.dictionary().length];
        for (int row = 0; row < numbers.length; row++) {
            if (numbers[row] < 0 || from.isNull(row)) {
                continue;
            }
            int own = from.codes()[row];
            if (codes[own] == 0) {
                byte[] text = from.dictionary()[own];
                codes[own] = 1 + dictionary.code(text, 0, text.length);
            }
            to[numbers[row]] = codes[own] - 1;
        }
    }

    /// @param values null if all are
    private static void markNulls(@Nullable ColumnValues values, int[] numbers, BitSet nulls) {
        if (values != null && values.validity().isEmpty()) {
            return;
        }
        for (int row = 0; row < numbers.length; row++) {
            if (numbers[row] >= 0 && (values == null || values.isNull(row))) {
                nulls.set(numbers[row]);
            }
        }
    }

    private Optional<long[]> validity(BitSet nulls) {
        if (nulls.isEmpty()) {
            return Optional.empty();
        }
        var present = new BitSet(logRows);
        present.set(0, logRows);
        present.andNot(nulls);
        return Optional.of(Arrays.copyOf(present.toLongArray(), (logRows + 63) >> 6));
    }

    /// For each position the number of the row that gives its value: the newest row, or with
    /// `last_non_null` the newest that has a value.
    private int[] choose(BitSet nulls) {
        boolean lastNonNull = schema.mergeMode() == MergeMode.LAST_NON_NULL;
        int[] chosen = new int[rowCount];
        for (int i = 0; i < rowCount; i++) {
            int at = ends[i] - 1;
            int first = firstOf(i);
            while (lastNonNull && at > first && nulls.get(order[at])) {
                at--;
            }
            chosen[i] = order[at];
        }
        return chosen;
    }

    private int firstOf(int position) {
        if (begins.length > 0) {
            return begins[position];
        }
        return position == 0 ? 0 : ends[position - 1];
    }
}
