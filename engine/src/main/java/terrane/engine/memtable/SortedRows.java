package terrane.engine.memtable;

import org.jspecify.annotations.Nullable;

import terrane.core.Invariant;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.rows.Dictionary;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType.Physical;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.merge.PlacedColumn;
import terrane.engine.merge.PlacedNulls;
import terrane.engine.merge.RowPlaces;
import terrane.engine.parquet.FileColumn;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/// The rows of some series of a snapshot as a file has them: by series, then time, and merged as
/// the table wants it. Rows are not compared: each is counted into its place. Only a series whose
/// times do not ascend is sorted.
///
/// A row's *number* is its place by series and then by the log. That is also its place in the file
/// if the snapshot [is unique][MemtableSnapshot#isUnique].
public final class SortedRows {
    private final MemtableSnapshot snapshot;
    private final ParsedRecords records;

    /// The memtable's numbers of the series.
    private final int[] series;

    /// The number behind the last row of each series.
    private final int[] ends;

    /// Null if the snapshot is unique.
    private final @Nullable RowPlaces places;

    // Buffers that all columns share. They are so large that the
    // garbage collector would have to start for each new one. Only one of them is there at a time.
    private long[] longs = {};
    private double[] doubles = {};

    /// Takes the values of one record.
    private interface Scatter {
        /// @param numbers of each of its rows; [RowPlaces#HIDDEN] for those of other series
        void accept(BatchColumns record, int[] numbers);
    }

    /// @param older the times that the region's older files cover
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
        this.series = series;
        this.ends = new int[series.length];
        for (int i = 0; i < series.length; i++) {
            ends[i] = Math.addExact(start(i), rowCounts[series[i]]);
        }
        this.places = snapshot.isUnique() ? null : merge(schema.mergeMode(), older);
    }

    /// The number of the first row of a series.
    private int start(int at) {
        return at == 0 ? 0 : ends[at - 1];
    }

    private void forEachRecord(Scatter scatter) {
        int[] next = new int[snapshot.series().count()];
        Arrays.fill(next, RowPlaces.HIDDEN);
        for (int i = 0; i < series.length; i++) {
            next[series[i]] = start(i);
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

    private RowPlaces merge(MergeMode mode, List<TimeRange> older) {
        long[] times = new long[start(series.length)];
        var deletes = new BitSet();
        forEachRecord((record, numbers) -> {
            PlacedColumn.scatter(record.times(), numbers, times);
            if (record.isDelete()) {
                Arrays.stream(numbers).filter(number -> number >= 0).forEach(deletes::set);
            }
        });
        LongPredicate isInFile = time -> older.stream().anyMatch(range -> range.contains(time));
        return new RowPlaces(ends, times, new RowPlaces.Deletes(deletes, isInFile), mode);
    }

    /// How many rows the file has.
    public int rowCount() {
        return places == null ? start(series.length) : places.rowCount();
    }

    /// Gives back the memory of the last column.
    void dropBuffers() {
        longs = new long[0];
        doubles = new double[0];
    }

    /// Without the buffers.
    long sizeBytes() {
        return 8L * series.length + (places == null ? 0 : places.sizeBytes());
    }

    /// The values of the column `__state`, if the file needs it.
    public Optional<long[]> states() {
        byte[] states = places == null ? new byte[0] : places.states();
        long[] values = new long[states.length == 0 ? 0 : rowCount()];
        boolean isNeeded = false;
        for (int i = 0; i < values.length; i++) {
            values[i] = states[i];
            isNeeded |= states[i] != FileColumn.ORDINARY;
        }
        return isNeeded ? Optional.of(values) : Optional.empty();
    }

    /// The place behind the last row of each series. A series may have none left.
    public int[] seriesEnds() {
        return places == null ? ends : places.seriesEnds();
    }

    /// The time or a field, one value for each place. Only this column is in memory: the next call
    /// overwrites it.
    public ColumnValues column(Column column) {
        Invariant.check(column.semantic() != Column.Semantic.TAG, "a tag: %s", column.name());
        var stored = StoredColumn.of(column);
        var nulls = new PlacedNulls(rowCount(), places != null && places.areShared());
        var dictionary = new Dictionary();
        var physical = column.type().physical();
        long[] integers = physical == Physical.LONG ? longBuffer() : new long[0];
        double[] floats = physical == Physical.DOUBLE ? doubleBuffer() : new double[0];
        int[] codes = new int[physical == Physical.BYTES ? rowCount() : 0];
        forEachRecord((record, numbers) -> {
            var values = record.column(stored).orElse(null);
            if (places != null) {
                places.translate(numbers);
            }
            nulls.takeOut(values, numbers);
            switch (values) {
                case null -> {}
                case Longs from -> PlacedColumn.scatter(from.values(), numbers, integers);
                case Doubles from -> PlacedColumn.scatter(from.values(), numbers, floats);
                case Bytes from -> scatter(from, numbers, dictionary, codes);
            }
        });
        nulls.places().forEach(number -> clear(number, integers, floats));
        return switch (physical) {
            case LONG -> new Longs(column.id(), column.type(), nulls.validity(), integers);
            case DOUBLE -> new Doubles(column.id(), column.type(), nulls.validity(), floats);
            case BYTES ->
                    new Bytes(
                            column.id(),
                            column.type(),
                            nulls.validity(),
                            dictionary.entries(),
                            codes);
        };
    }

    private long[] longBuffer() {
        doubles = new double[0];
        longs = longs.length == 0 ? new long[rowCount()] : longs;
        return longs;
    }

    private double[] doubleBuffer() {
        longs = new long[0];
        doubles = doubles.length == 0 ? new double[rowCount()] : doubles;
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

    private static void scatter(Bytes from, int[] numbers, Dictionary dictionary, int[] to) {
        int[] codes = new int[from.dictionary().length];
        for (int row = 0; row < numbers.length; row++) {
            if (numbers[row] < 0) {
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
}
