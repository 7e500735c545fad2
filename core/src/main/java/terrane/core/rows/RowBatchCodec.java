package terrane.core.rows;

import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.TerraneException;
import terrane.core.bytes.Utf8;
import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.IntegerRange;
import terrane.core.table.TableSchema;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/// Turns a [RowBatch], which has a value for each row in each column, into a [PackedBatch], which
/// has each tag set once, and back. One batch has one encoding.
public final class RowBatchCodec {
    private static final int EXPECTED_BYTES_MAX = 1 << 18;

    private RowBatchCodec() {}

    /// @param schema says which columns are tags, and which is the time index
    /// @throws TerraneException.Rejected if a row has no time
    /// @throws Invariant.Violated if the batch is not consistent
    public static byte[] encode(RowBatch batch, TableSchema schema) {
        return encode(batch, schema, false);
    }

    /// Encodes a batch that deletes the rows with these tags and times.
    ///
    /// @param keys without fields
    /// @throws TerraneException.Rejected if a row has no time
    public static byte[] encodeDelete(RowBatch keys, TableSchema schema) {
        return encode(keys, schema, true);
    }

    /// Encodes a batch that deletes every row that its region had before.
    public static byte[] encodeTruncate(TableSchema schema) {
        var time = schema.timeIndex();
        return new PackedBatchWriter().truncate(schema.version(), time.id(), time.type());
    }

    private static byte[] encode(RowBatch batch, TableSchema schema, boolean delete) {
        var tags = new ArrayList<ColumnValues>();
        var fields = new ArrayList<ColumnValues>();
        var time = schema.timeIndex();
        for (var column : batch.columns()) {
            if (column.columnId() != time.id()) {
                boolean isTag =
                        schema.column(column.columnId())
                                .filter(known -> known.semantic() == Column.Semantic.TAG)
                                .isPresent();
                (isTag ? tags : fields).add(column);
            }
        }
        sort(tags);
        sort(fields);
        return encode(batch, tags, times(batch, time), fields, delete);
    }

    /// @param tags in the order of their ids, as are the fields
    static byte[] encode(
            RowBatch batch,
            List<ColumnValues> tags,
            Longs times,
            List<ColumnValues> fields,
            boolean delete) {

        var out = writeKeys(batch, tags, times, delete);
        out.fields(fields.size());
        fields.forEach(field -> field(out, field));
        return out.finish();
    }

    static PackedBatchWriter writeKeys(
            RowBatch batch, List<ColumnValues> tags, Longs times, boolean delete) {
        var series = Series.of(tags, batch.rowCount());
        var out = new PackedBatchWriter(expectedBytes(batch, series));
        out.begin(batch.schemaVersion(), delete, batch.rowCount(), series.ofRow(), series.count());
        out.tags(tags.size());
        for (var tag : tags) {
            tag(out, tag, series);
        }

        out.time(times.columnId(), times.type(), times.values());
        return out;
    }

    /// Spares the writer most of its copies. A dictionary may have values that no row has.
    private static int expectedBytes(RowBatch batch, Series series) {
        long bytes = 0;
        for (var column : batch.columns()) {
            if (column instanceof Bytes texts && texts.dictionary().length > 0) {
                int used = Math.min(series.count(), texts.dictionary().length);
                bytes += used * (2L + texts.dictionary()[0].length);
            }
        }
        return (int) Math.min(bytes + bytes / 4 + 12L * batch.rowCount(), EXPECTED_BYTES_MAX);
    }

    private static void sort(List<ColumnValues> columns) {
        columns.sort(Comparator.comparingInt(ColumnValues::columnId));
        for (int i = 1; i < columns.size(); i++) {
            int id = columns.get(i).columnId();
            Invariant.check(columns.get(i - 1).columnId() < id, "column %d twice", id);
        }
    }

    private static Longs times(RowBatch batch, Column time) {
        if (batch.column(time.id()).orElse(null) instanceof Longs longs
                && (longs.validity().isEmpty() || !anyNull(longs, batch.rowCount()))) {
            return longs;
        }
        throw TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "every row needs a value of the time index column=%s",
                time.name());
    }

    private static boolean anyNull(ColumnValues column, int rows) {
        for (int row = 0; row < rows; row++) {
            if (column.isNull(row)) {
                return true;
            }
        }
        return false;
    }

    private static void tag(PackedBatchWriter out, ColumnValues tag, Series series) {
        int[] codes = new int[series.count()];
        byte[][] values;
        switch (tag) {
            case Bytes bytes -> {
                values = bytes.dictionary();
                for (int i = 0; i < codes.length; i++) {
                    int row = series.firstRow()[i];
                    codes[i] = bytes.isNull(row) ? 0 : bytes.codes()[row] + 1;
                }
            }
            case Longs longs -> {
                values = new byte[codes.length][];
                for (int i = 0; i < codes.length; i++) {
                    values[i] = TagBytes.of(tag.type(), longs.values()[series.firstRow()[i]]);
                }
                number(tag, values, series, codes);
            }
            case Doubles doubles -> {
                values = new byte[codes.length][];
                for (int i = 0; i < codes.length; i++) {
                    values[i] = TagBytes.of(doubles.values()[series.firstRow()[i]]);
                }
                number(tag, values, series, codes);
            }
        }
        out.tag(tag.columnId(), tag.type(), values, values.length, codes);
    }

    /// Gives equal numbers one code.
    private static void number(ColumnValues tag, byte[][] values, Series series, int[] codes) {
        var known = new HashMap<Long, Integer>();
        for (int i = 0; i < codes.length; i++) {
            if (!tag.isNull(series.firstRow()[i])) {
                long bits = TagBytes.toLong(ColumnType.UINT64, values[i]);
                codes[i] = known.computeIfAbsent(bits, _ -> known.size()) + 1;
                values[codes[i] - 1] = values[i];
            }
        }
    }

    static void field(PackedBatchWriter out, ColumnValues field) {
        int id = field.columnId();
        var type = field.type();
        switch (field) {
            case Longs longs -> out.longs(id, type, longs.validity(), longs.values());
            case Doubles doubles -> out.doubles(id, type, doubles.validity(), doubles.values());
            case Bytes bytes ->
                    out.texts(id, type, bytes.validity(), bytes.dictionary(), bytes.codes());
        }
    }

    /// @throws TerraneException.Corrupt if the bytes are not a batch: ends early or late, an
    ///   unknown type, more than [RowBatch#ROWS_MAX] rows, a code without an entry, text that is
    ///   not UTF-8, an integer that its type cannot hold
    public static RowBatch decode(byte[] bytes) {
        return decode(PackedBatch.read(bytes));
    }

    /// @throws TerraneException.Corrupt as [#decode(byte[])]
    public static RowBatch decode(PackedBatch batch) {
        return decode(batch, batch.fields());
    }

    /// Only the tags and the time. Sparse fields would take up to 64 times their bytes.
    public static RowBatch decodeKeys(PackedBatch batch) {
        return decode(batch, List.of());
    }

    private static RowBatch decode(PackedBatch batch, List<PackedBatch.Field> fields) {
        int rows = batch.rowCount();
        var columns = new ArrayList<ColumnValues>();
        long[] series = new long[rows];
        batch.readSeries(series, 0);
        for (var tag : batch.tags()) {
            columns.add(tag(tag, series));
        }
        long[] times = new long[rows];
        batch.readTimes(times, 0);
        columns.add(new Longs(batch.timeId(), batch.timeType(), Optional.empty(), times));
        for (var field : fields) {
            columns.add(field(batch, field));
        }
        columns.sort(Comparator.comparingInt(ColumnValues::columnId));
        return new RowBatch(batch.schemaVersion(), rows, columns);
    }

    private static ColumnValues tag(PackedBatch.Tag tag, long[] series) {
        int rows = series.length;
        int[] codes = new int[rows];
        long[] validity = new long[(rows + 63) >> 6];
        int present = 0;
        for (int row = 0; row < rows; row++) {
            int code = tag.codes()[(int) series[row]];
            if (code > 0) {
                codes[row] = code - 1;
                validity[row >> 6] |= 1L << row;
                present++;
            }
        }
        Optional<long[]> valid = present == rows ? Optional.empty() : Optional.of(validity);
        return switch (tag.type().physical()) {
            case BYTES ->
                    checked(new Bytes(tag.columnId(), tag.type(), valid, tag.values(), codes));
            case LONG -> {
                checkNumbers(tag);
                long[] values = new long[rows];
                for (int row = 0; row < rows; row++) {
                    boolean has = tag.codes()[(int) series[row]] > 0;
                    values[row] = has ? TagBytes.toLong(tag.type(), tag.values()[codes[row]]) : 0;
                }
                yield checked(new Longs(tag.columnId(), tag.type(), valid, values));
            }
            case DOUBLE -> {
                checkNumbers(tag);
                double[] values = new double[rows];
                for (int row = 0; row < rows; row++) {
                    boolean has = tag.codes()[(int) series[row]] > 0;
                    values[row] = has ? TagBytes.toDouble(tag.values()[codes[row]]) : 0;
                }
                yield new Doubles(tag.columnId(), tag.type(), valid, values);
            }
        };
    }

    private static void checkNumbers(PackedBatch.Tag tag) {
        for (byte[] value : tag.values()) {
            if (value.length != 8) {
                throw corrupt("number of %d bytes".formatted(value.length));
            }
        }
    }

    static ColumnValues field(PackedBatch batch, PackedBatch.Field field) {
        int rows = batch.placeCount(field);
        return switch (field.type().physical()) {
            case BYTES -> checked(batch.readTexts(field));
            case LONG -> {
                long[] values = new long[rows];
                batch.readLongs(field, values, 0);
                yield checked(new Longs(field.columnId(), field.type(), field.validity(), values));
            }
            case DOUBLE -> {
                double[] values = new double[rows];
                batch.readDoubles(field, values, 0);
                yield new Doubles(field.columnId(), field.type(), field.validity(), values);
            }
        };
    }

    private static Bytes checked(Bytes column) {
        for (byte[] value : column.dictionary()) {
            if (column.type().isText() && !Utf8.wellFormed(value)) {
                throw corrupt("text is not utf-8");
            }
            if (!column.type().holds(value)) {
                throw corrupt("bytes that are no " + column.type().label());
            }
        }
        return column;
    }

    private static Longs checked(Longs column) {
        var range = IntegerRange.of(column.type());
        if (!range.everything()) {
            for (int row = 0; row < column.values().length; row++) {
                long value = column.values()[row];
                if (!range.contains(value) && !column.isNull(row)) {
                    throw corrupt(value + " as " + column.type().label());
                }
            }
        }
        return column;
    }

    private static TerraneException.Corrupt corrupt(String what) {
        return TerraneException.corrupt(ErrorCode.CORRUPT_RECORD, "malformed row batch: %s", what);
    }
}
