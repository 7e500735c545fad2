package terrane.engine.memtable;

import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatchSplitter;
import terrane.core.rows.TagBytes;
import terrane.core.rows.Validity;
import terrane.core.tags.ValueList;
import terrane.engine.index.UsedCodes;
import terrane.engine.mask.Masks;
import terrane.engine.merge.PlacedColumn;

import java.util.Arrays;
import java.util.Optional;

/// The columns of one record's rows, decoded when they are asked for.
public final class BatchColumns {
    /// If the rows are a smaller part of the record, only their values are read.
    private static final int FEW_ROWS = 8;

    private final Memtable.Batch batch;
    private final PackedBatch packed;
    private final SeriesTable.View series;

    /// @param packed what `batch` has as bytes
    /// @param series of the memtable
    BatchColumns(Memtable.Batch batch, PackedBatch packed, SeriesTable.View series) {
        this.batch = batch;
        this.packed = packed;
        this.series = series;
    }

    PackedBatch packed() {
        return packed;
    }

    /// Where the record lies in the log.
    public WalOffset offset() {
        return batch.offset();
    }

    public int rowCount() {
        return packed.rowCount();
    }

    /// Whether the rows delete what has their tags and time.
    public boolean isDelete() {
        return packed.isDelete();
    }

    /// The memtable's number of each row's series.
    public int[] series() {
        int rows = packed.rowCount();
        int[] numbers = batch.series().toArray();
        int[] ofRow = new int[rows];
        if (packed.isCyclic()) {
            for (int row = 0; row < rows; row += numbers.length) {
                System.arraycopy(numbers, 0, ofRow, row, Math.min(numbers.length, rows - row));
            }
            return ofRow;
        }
        long[] local = new long[rows];
        packed.readSeries(local, 0);
        for (int row = 0; row < rows; row++) {
            ofRow[row] = numbers[(int) local[row]];
        }
        return ofRow;
    }

    /// The numbers of the rows of some series, ascending.
    public int[] rows(SeriesSet wanted) {
        int count = packed.rowCount();
        if (!packed.isCyclic()) {
            return new BatchSeries(series()).places(wanted);
        }
        int[] places = batch.series().places(wanted);
        int cycle = packed.seriesCount();
        int[] rows = new int[places.length * Math.ceilDiv(count, cycle)];
        int found = 0;
        for (int first = 0; first < count && places.length > 0; first += cycle) {
            for (int i = 0; i < places.length && first + places[i] < count; i++) {
                rows[found++] = first + places[i];
            }
        }
        return found == rows.length ? rows : Arrays.copyOf(rows, found);
    }

    /// The memtable's number of the series of some rows.
    ///
    /// @param rows ascending
    public int[] series(int[] rows) {
        int[] numbers = new int[rows.length];
        if (packed.isCyclic() && rows.length < packed.rowCount() / FEW_ROWS) {
            Arrays.setAll(numbers, i -> batch.series().number(rows[i] % packed.seriesCount()));
        } else {
            int[] all = series();
            Arrays.setAll(numbers, i -> all[rows[i]]);
        }
        return numbers;
    }

    public long[] times(int[] rows) {
        return packed.times(rows);
    }

    /// The values that some rows have of a column; empty if all are null.
    ///
    /// @param rows ascending
    public Optional<ColumnValues> column(StoredColumn column, int[] rows) {
        if (rows.length == packed.rowCount()) {
            return column(column);
        }
        if (rows.length < packed.rowCount() / FEW_ROWS) {
            var few =
                    packed.field(column.id())
                            .map(field ->
                                    packed.values(field, rows)
                                            .orElseGet(() -> withNulls(field, rows)));
            if (few.isPresent()) {
                return few;
            }
        }
        return column(column).map(values -> RowBatchSplitter.select(values, rows));
    }

    /// One native histogram in a record is enough to give its floats a null.
    private ColumnValues withNulls(PackedBatch.Field field, int[] rows) {
        long[] validity = field.validity().orElseThrow();
        int[] stored = new int[rows.length];
        int[] places = new int[rows.length];
        int count = 0;
        int word = 0;
        int before = 0;
        for (int i = 0; i < rows.length; i++) {
            for (; word < rows[i] >> 6; word++) {
                before += Long.bitCount(validity[word]);
            }
            stored[count] = before + Long.bitCount(validity[word] & ((1L << rows[i]) - 1));
            places[count] = i;
            count += (int) ((validity[word] >>> rows[i]) & 1);
        }
        if (count == 0) {
            return ColumnValues.nulls(field.columnId(), field.type(), rows.length);
        }
        var present =
                packed.values(field.withoutNulls(), Arrays.copyOf(stored, count)).orElseThrow();
        if (count == rows.length) {
            return present;
        }
        var placed =
                new PlacedColumn(
                        field.columnId(), field.type(), rows.length, /* areShared= */ true);
        placed.scatter(present, Arrays.copyOf(places, count));
        return placed.values();
    }

    public long[] times() {
        long[] times = new long[packed.rowCount()];
        packed.readTimes(times, 0);
        return times;
    }

    /// The values of a column, one for each row; empty if all are null.
    public Optional<ColumnValues> column(StoredColumn column) {
        if (column.id() == packed.timeId()) {
            return Optional.of(longs(column, Optional.empty(), times()));
        }
        var tag = series.tag(column.id());
        return tag.isPresent()
                ? Optional.of(tag(column, tag.get()))
                : packed.field(column.id())
                        .map(field -> field(column, field))
                        .or(() -> initial(column));
    }

    /// The values of a column that was added to the table after this record was written.
    Optional<ColumnValues> initial(StoredColumn column) {
        return column.initialValue()
                .filter(initial -> packed.schemaVersion() < initial.version())
                .map(initial ->
                        ColumnValues.constant(
                                column.id(), column.type(), initial.value(), packed.rowCount()));
    }

    private static Longs longs(StoredColumn column, Optional<long[]> validity, long[] values) {
        return new Longs(column.id(), column.type(), validity, values);
    }

    /// The values of a field without its nulls, with the rows that have them.
    PlacedValues present(StoredColumn column, PackedBatch.Field field) {
        int[] rows = Validity.rows(field.validity().orElseGet(this::allRows), rowCount());
        return new PlacedValues(field(column, field.withoutNulls()), rows);
    }

    private long[] allRows() {
        long[] bits = new long[Masks.words(rowCount())];
        Arrays.fill(bits, -1);
        return bits;
    }

    private ColumnValues field(StoredColumn column, PackedBatch.Field field) {
        int count = packed.placeCount(field);
        return switch (field.type().physical()) {
            case BYTES -> packed.readTexts(field);
            case LONG -> {
                long[] values = new long[count];
                packed.readLongs(field, values, 0);
                yield longs(column, field.validity(), values);
            }
            case DOUBLE -> {
                double[] values = new double[count];
                packed.readDoubles(field, values, 0);
                yield new Doubles(column.id(), column.type(), field.validity(), values);
            }
        };
    }

    /// Unpacks only the values of some rows.
    ///
    /// @param codes are replaced by those in the result
    private static byte[][] dictionary(ValueList values, int[] codes) {
        if (values instanceof ValueList.Plain) {
            return values.toArray();
        }
        Arrays.setAll(codes, row -> codes[row] + 1);
        var used = values.pick(UsedCodes.renumber(codes));
        Arrays.setAll(codes, row -> codes[row] - 1);
        return used.toArray();
    }

    private ColumnValues tag(StoredColumn column, SeriesTable.TagView tag) {
        int[] codes = series();
        int rows = codes.length;
        long[] validity = new long[(rows + 63) >> 6];
        for (int row = 0; row < rows; row++) {
            int code = tag.codes()[codes[row]];
            codes[row] = Math.max(0, code - 1);
            if (code > 0) {
                validity[row >> 6] |= 1L << row;
            }
        }
        Optional<long[]> valid = Optional.of(validity);
        return switch (column.type().physical()) {
            case BYTES ->
                    new Bytes(
                            column.id(),
                            column.type(),
                            valid,
                            dictionary(tag.values(), codes),
                            codes);
            case LONG -> {
                long[] values = new long[rows];
                for (int row = 0; row < rows; row++) {
                    boolean has = (validity[row >> 6] & (1L << row)) != 0;
                    values[row] = has ? TagBytes.toLong(column.type(), tag.value(codes[row])) : 0;
                }
                yield longs(column, valid, values);
            }
            case DOUBLE -> {
                double[] values = new double[rows];
                for (int row = 0; row < rows; row++) {
                    boolean has = (validity[row >> 6] & (1L << row)) != 0;
                    values[row] = has ? TagBytes.toDouble(tag.value(codes[row])) : 0;
                }
                yield new Doubles(column.id(), column.type(), valid, values);
            }
        };
    }
}
