package terrane.engine.parquet;

import org.jspecify.annotations.Nullable;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.IntegerRange;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.tags.ValueList;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// The content of a data file by a seed: series with tags, and fields of given types with nulls.
final class RandomFile {
    static final int TIME_ID = 1;

    /// One that a long holds, and one that takes bytes.
    static final List<ColumnType> TYPES =
            Stream.concat(
                            Stream.of(ColumnType.decimal(12, 3), ColumnType.decimal(38, 10)),
                            ColumnType.plain().stream())
                    .toList();

    /// Those that a table can have in its primary key.
    static final List<ColumnType> TAG_TYPES =
            TYPES.stream().filter(type -> !type.isWideDecimal()).toList();

    /// Values of one column: `numbers` (integers or bits of doubles) or `texts` at `codes`, which
    /// are by row for fields and by series for tags. Code -1 is null.
    record Values(long[] numbers, byte[][] texts, int[] codes) {
        @Nullable Object get(int index) {
            if (codes[index] < 0) {
                return null;
            }
            return texts.length > 0 ? texts[codes[index]] : (Object) numbers[codes[index]];
        }
    }

    final SplittableRandom random;
    final int rows;
    final int[] seriesEnds;
    final int seriesCount;
    final TableSchema schema;
    final Map<Integer, Values> values = new HashMap<>();

    RandomFile(
            long seed, int rows, ColumnType time, List<ColumnType> tags, List<ColumnType> fields) {
        this.random = new SplittableRandom(seed);
        this.rows = rows;
        int[] ends = new int[rows + 1];
        int count = 0;
        int longest = 1 + random.nextInt(random.nextBoolean() ? 100 : 40_000);
        for (int row = 0; row < rows; ) {
            row = Math.min(rows, row + 1 + random.nextInt(longest));
            ends[count++] = row;
        }
        this.seriesEnds = ends;
        this.seriesCount = count;
        var columns = new ArrayList<Column>();
        columns.add(new Column(TIME_ID, "ts", time, Column.Semantic.TIMESTAMP, false));
        tags.forEach(type -> columns.add(column(columns, type, Column.Semantic.TAG)));
        fields.forEach(type -> columns.add(column(columns, type, Column.Semantic.FIELD)));
        this.schema = new TableSchema(3, columns, MergeMode.LAST_ROW);
        for (var column : columns) {
            boolean tag = column.semantic() == Column.Semantic.TAG;
            values.put(column.id(), values(column, tag ? seriesCount : rows));
        }
    }

    private static Column column(List<Column> before, ColumnType type, Column.Semantic semantic) {
        int id = 1 + before.size();
        return new Column(id, "Column " + id, type, semantic, true);
    }

    private Values values(Column column, int count) {
        var type = column.type();
        int distinct = 1 + random.nextInt(random.nextBoolean() ? 20 : 100_000);
        boolean text = type.physical() == ColumnType.Physical.BYTES;
        long[] numbers = text ? new long[0] : new long[distinct];
        byte[][] texts = text ? new byte[distinct][] : new byte[0][];
        long start = text ? 0 : number(type);
        boolean near = random.nextBoolean();
        for (int i = 0; i < distinct; i++) {
            if (text) {
                texts[i] = text(type, i);
            } else if (type.physical() == ColumnType.Physical.DOUBLE) {
                numbers[i] = Double.doubleToRawLongBits(real(type, i));
            } else {
                numbers[i] = near ? between(type, start + i) : number(type);
            }
        }
        int[] codes = new int[count];
        boolean ascending = random.nextBoolean();
        int nullOneIn = column.nullable() ? random.nextInt(5) : 0;
        for (int i = 0; i < count; i++) {
            codes[i] = ascending ? i % distinct : random.nextInt(distinct);
            // Rare nulls, many nulls, only nulls; and whole stretches of them.
            if (nullOneIn > 0 && (random.nextInt(nullOneIn) == 0 || (i & 1024) != 0)) {
                codes[i] = -1;
            }
        }
        return new Values(numbers, texts, codes);
    }

    private byte[] text(ColumnType type, int number) {
        if (type.isWideDecimal()) {
            byte[] bytes = new byte[ColumnType.WIDE_DECIMAL_BYTES];
            random.nextBytes(bytes);
            bytes[0] = (byte) (bytes[1] >> 7); // below 10^38
            return bytes;
        }
        if (type == ColumnType.BINARY) {
            byte[] bytes = new byte[random.nextInt(12)];
            random.nextBytes(bytes);
            return bytes;
        }
        return (number % 10 == 0 ? "" : "ä\0Ω" + Integer.toHexString(number))
                .getBytes(StandardCharsets.UTF_8);
    }

    private double real(ColumnType type, int number) {
        double value =
                switch (number % 8) {
                    case 0 -> Double.NaN;
                    case 1 -> -0.0;
                    case 2 -> Double.NEGATIVE_INFINITY;
                    case 3 -> random.nextDouble();
                    default -> random.nextInt(100_000) / 100.0;
                };
        return type == ColumnType.FLOAT32 ? (float) value : value;
    }

    private long number(ColumnType type) {
        return between(type, random.nextBoolean() ? random.nextLong() : random.nextInt());
    }

    /// The value, or one that the type can hold.
    private static long between(ColumnType type, long value) {
        return switch (type.kind()) {
            case BOOLEAN -> value & 1;
            case INT8 -> (byte) value;
            case INT16 -> (short) value;
            case INT32 -> (int) value;
            case UINT8 -> value & 0xFF;
            case UINT16 -> value & 0xFFFF;
            case UINT32 -> value & 0xFFFF_FFFFL;
            case DATE -> value % 2_000_000_000L;
            case TIMESTAMP_SECOND -> value % 9_000_000_000_000L;
            case TIMESTAMP_MILLISECOND -> value % 9_000_000_000_000_000L;
            case TIMESTAMP_MICROSECOND -> value % 9_000_000_000_000_000_000L;
            case TIMESTAMP_NANOSECOND -> value % 9_200_000_000_000_000_000L;
            case DECIMAL -> value % IntegerRange.of(type).highest();
            case INT64, UINT64, STRING, JSON, BINARY, FLOAT32, FLOAT64 -> value;
        };
    }

    Values valuesOf(Column column) {
        return Objects.requireNonNull(values.get(column.id()));
    }

    @Nullable Object cell(Column column, int series, int row) {
        boolean tag = column.semantic() == Column.Semantic.TAG;
        return valuesOf(column).get(tag ? series : row);
    }

    /// Appends in pieces of any length, from any position of the arrays.
    long write(Path path) throws IOException {
        try (var writer = new ParquetWriter(path, schema, PageLayout.of(seriesEnds, seriesCount))) {
            for (var column : schema.columns()) {
                var content = valuesOf(column);
                if (column.semantic() != Column.Semantic.TAG) {
                    writer.begin(column.id());
                    for (int row = 0; row < rows; ) {
                        int count = Math.min(rows - row, 1 + random.nextInt(20_000));
                        append(writer, column.type(), content, row, count);
                        row += count;
                    }
                    writer.end();
                } else if (content.texts.length > 0) {
                    writer.writeRuns(
                            column.id(), ValueList.of(content.texts), content.codes, seriesEnds);
                } else {
                    writer.writeRuns(column.id(), content.numbers, content.codes, seriesEnds);
                }
            }
            int[] once = {rows};
            writer.writeRuns(FileColumn.OFFSET.fieldId(), new long[] {77}, new int[1], once);
            writer.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], once);
            return writer.finish();
        }
    }

    private void append(ParquetWriter writer, ColumnType type, Values content, int first, int count)
            throws IOException {
        int from = random.nextInt(130);
        long[] present = new long[(from + count + 63) >>> 6];
        int[] codes = new int[from + count];
        long[] longs = new long[from + count];
        double[] doubles = new double[from + count];
        boolean whole = true;
        for (int i = 0; i < count; i++) {
            int code = content.codes[first + i];
            whole &= code >= 0;
            if (code >= 0) {
                present[(from + i) >>> 6] |= 1L << (from + i);
                codes[from + i] = code;
                longs[from + i] = content.numbers.length == 0 ? 0 : content.numbers[code];
                doubles[from + i] = Double.longBitsToDouble(longs[from + i]);
            }
        }
        long[] validity = whole && random.nextBoolean() ? null : present;
        switch (type.physical()) {
            case LONG -> writer.append(longs, validity, from, count);
            case DOUBLE -> writer.append(doubles, validity, from, count);
            case BYTES -> {
                var dictionary =
                        random.nextBoolean()
                                ? content.texts
                                : Arrays.copyOf(content.texts, content.texts.length);
                writer.append(dictionary, codes, validity, from, count);
            }
        }
    }
}
