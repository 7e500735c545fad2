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

import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;

/// The rows of some series of a snapshot as a file has them: by series, then time, and merged as
/// the table wants it. Rows are not compared: each is counted into its place. Only a series whose
/// times do not ascend is sorted.
///
/// A row's *number* is its place by series and then by the log. That is also its place in the file
/// if the snapshot [is unique][MemtableSnapshot#isUnique].
public final class SortedRows {
    private static final int FEW_FIELDS = 4;

    private final MemtableSnapshot snapshot;
    private final ParsedRecords records;

    /// The memtable's numbers of the series.
    private final int[] series;

    /// The number behind the last row of each series.
    private final int[] ends;

    /// Null if the snapshot is unique.
    private final @Nullable RowPlaces places;

    /// Null if sparse fields are read as all others.
    private final @Nullable FieldRecords fields;

    /// For each row, in the order of the log, its place. Empty until a sparse field needs it.
    private int[] placesInLog = {};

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
        // The places of all rows must fit beside a slice, and be worth their memory.
        boolean hasAllRows = start(series.length) == snapshot.rowCount();
        this.fields = hasAllRows && schema.fields().size() > FEW_FIELDS ? findFields() : null;
    }

    private FieldRecords findFields() {
        var found = new FieldRecords(snapshot.batchCount());
        records.forEach(record -> found.add(record.packed()));
        return found;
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
    /// overwrites it. What stands in the place of a null is undefined.
    public ColumnValues column(Column column) {
        Invariant.check(column.semantic() != Column.Semantic.TAG, "a tag: %s", column.name());
        var stored = StoredColumn.of(column);
        var dictionary = new Dictionary();
        var physical = column.type().physical();
        long[] integers = physical == Physical.LONG ? longBuffer() : new long[0];
        double[] floats = physical == Physical.DOUBLE ? doubleBuffer() : new double[0];
        int[] codes = new int[physical == Physical.BYTES ? rowCount() : 0];
        BiConsumer<ColumnValues, int[]> target =
                (values, numbers) -> {
                    switch (values) {
                        case Longs from -> PlacedColumn.scatter(from.values(), numbers, integers);
                        case Doubles from -> PlacedColumn.scatter(from.values(), numbers, floats);
                        case Bytes from -> scatter(from, numbers, dictionary, codes);
                    }
                };
        var validity =
                fields != null
                                && column.semantic() == Column.Semantic.FIELD
                                && fields.isSparse(stored)
                        ? readSparse(fields, stored, target)
                        : read(stored, target);
        return switch (physical) {
            case LONG -> new Longs(column.id(), column.type(), validity, integers);
            case DOUBLE -> new Doubles(column.id(), column.type(), validity, floats);
            case BYTES ->
                    new Bytes(column.id(), column.type(), validity, dictionary.entries(), codes);
        };
    }

    /// @param target gets values with their places
    /// @return the validity
    private Optional<long[]> read(StoredColumn column, BiConsumer<ColumnValues, int[]> target) {
        var nulls = new PlacedNulls(rowCount(), places != null && places.areShared());
        forEachRecord((record, numbers) -> {
            var values = record.column(column).orElse(null);
            if (places != null) {
                places.translate(numbers);
            }
            nulls.takeOut(values, numbers);
            if (values != null) {
                target.accept(values, numbers);
            }
        });
        return nulls.validity();
    }

    private Optional<long[]> readSparse(
            FieldRecords index, StoredColumn column, BiConsumer<ColumnValues, int[]> target) {
        if (placesInLog.length == 0) {
            var all = IntBuffer.allocate(start(series.length));
            forEachRecord((_, numbers) -> all.put(numbers));
            placesInLog = all.array();
            if (places != null) {
                places.translate(placesInLog);
            }
        }
        var parts = index.read(column, records::get, placesInLog);
        parts.forEach(part -> target.accept(part.values(), part.places()));
        return Optional.of(PlacedValues.validity(parts, rowCount()));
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
