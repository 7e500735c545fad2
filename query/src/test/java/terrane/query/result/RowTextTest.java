package terrane.query.result;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.TextFormat;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.result.QueryResult.ResultColumn;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/// The text that datanodes write is that of the frontend's own formats.
class RowTextTest {
    private static final int ROWS = 40;

    private static final List<ColumnType> TYPES =
            ColumnType.plain().stream().filter(RowText::canWrite).toList();

    private static final long[] LONGS = {
        0,
        1,
        9,
        10,
        99,
        100,
        999,
        1_000,
        1_001,
        999_999,
        1_000_000,
        999_999_999,
        1_000_000_000,
        1_451_606_400_000L,
        999_999_999_999_999_999L,
        Long.MAX_VALUE,
        -1,
        -999,
        -1_000,
        -999_999_999,
        -1_000_000_000,
        -1_000_000_001,
        Long.MIN_VALUE
    };

    private static final double[] DOUBLES = {
        0, -0.0, 1, 0.1, 1e20, -2.5, Double.NaN, Double.POSITIVE_INFINITY, 999_999, 1_000_000
    };

    private static final String[] TEXTS = {
        "", "a", "say \"b\"", "1,2", "a\r\nb", "ü\\\t", "\u0001"
    };

    @Test
    void numbersAreThoseOfJava() {
        var random = new Random(1);
        for (int i = 0; i < 200_000; i++) {
            long number = i < LONGS.length ? LONGS[i] : random.nextLong() >> random.nextInt(64);
            var out = new JsonBuffer().number(number);
            assertThat(text(ByteBuffer.wrap(out.bytes(), 0, out.size())))
                    .isEqualTo(Long.toString(number));
        }
    }

    @ParameterizedTest
    @EnumSource(TextFormat.class)
    void rowsAreAsTheFrontendWritesThem(TextFormat format) {
        for (int seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var columns = new ArrayList<Column>();
            for (int i = 0; i <= random.nextInt(6); i++) {
                var type = TYPES.get(random.nextInt(TYPES.size()));
                var semantic = random.nextInt(3) == 0 ? Column.Semantic.TAG : Column.Semantic.FIELD;
                columns.add(column(i + 1, type, semantic));
            }
            var values = columns.stream().map(column -> values(column, random)).toList();
            assertThat(written(columns, values, format))
                    .as("seed=%d columns=%s", seed, columns)
                    .isEqualTo(expected(columns, values, format))
                    .isEqualTo(writtenRowByRow(columns, values, format));
        }
    }

    private static Column column(int id, ColumnType type, Column.Semantic semantic) {
        return new Column(id, "c" + id, type, semantic, true);
    }

    private static ColumnValues values(Column column, Random random) {
        long[] words = {random.nextLong()};
        var validity = random.nextBoolean() ? Optional.of(words) : Optional.<long[]>empty();
        return switch (column.type().physical()) {
            case LONG -> {
                long[] values = random.longs(ROWS).map(v -> LONGS[(int) (v & 15)]).toArray();
                if (column.type() == ColumnType.INT64 || column.type() == ColumnType.UINT64) {
                    values[0] = Long.MIN_VALUE;
                } else if (column.type() == ColumnType.BOOLEAN) {
                    values = random.longs(ROWS).map(v -> v & 1).toArray();
                } else if (column.type().kind().compareTo(ColumnType.DATE.kind()) < 0) {
                    values = random.longs(ROWS).map(v -> v & 127).toArray(); // fits all widths
                }
                yield new ColumnValues.Longs(column.id(), column.type(), validity, values);
            }
            case DOUBLE -> {
                double[] values =
                        random.ints(ROWS, 0, DOUBLES.length)
                                .mapToDouble(i -> (float) DOUBLES[i])
                                .toArray();
                yield new ColumnValues.Doubles(column.id(), column.type(), validity, values);
            }
            case BYTES -> {
                byte[][] texts = new byte[TEXTS.length][];
                for (int i = 0; i < texts.length; i++) {
                    texts[i] = TEXTS[i].getBytes(StandardCharsets.UTF_8);
                }
                int[] codes = random.ints(ROWS, 0, texts.length).toArray();
                yield new ColumnValues.Bytes(column.id(), column.type(), validity, texts, codes);
            }
        };
    }

    private static String writtenRowByRow(
            List<Column> columns, List<ColumnValues> values, TextFormat format) {
        var writer = new RowText(columns, format);
        for (int row = 0; row < ROWS; row++) {
            writer.addRow(values.toArray(ColumnValues[]::new), row);
        }
        return text(format.first(writer.text()));
    }

    /// Each row is a series of its own.
    private static String written(
            List<Column> columns, List<ColumnValues> values, TextFormat format) {
        var writer = new RowText(columns, format);
        for (int row = 0; row < ROWS; row++) {
            var tags = new @Nullable ColumnValues[columns.size()];
            var fields = new @Nullable ColumnValues[columns.size()];
            int[] places = new int[columns.size()];
            for (int i = 0; i < tags.length; i++) {
                boolean isTag = columns.get(i).semantic() == Column.Semantic.TAG;
                (isTag ? tags : fields)[i] = values.get(i);
                places[i] = row;
            }
            writer.beginSeries(tags, places);
            writer.add(fields, new int[] {row, 0}, 1);
        }
        return text(format.first(writer.text()));
    }

    private static String expected(
            List<Column> columns, List<ColumnValues> values, TextFormat format) {
        var rows = new ArrayList<List<@Nullable Object>>();
        for (int row = 0; row < ROWS; row++) {
            var cells = new ArrayList<@Nullable Object>();
            for (var column : values) {
                cells.add(column.isNull(row) ? null : cell(column, row));
            }
            rows.add(cells);
        }
        var labels =
                columns.stream().map(c -> new ResultColumn(c.name(), c.type().label())).toList();
        var out = new JsonBuffer();
        try (var allocator = new RootAllocator();
                var vectors = ResultVectors.of(new QueryResult(labels, rows), allocator)) {
            var resultFormat =
                    format == TextFormat.JSON ? ResultFormat.GREPTIMEDB_V1 : ResultFormat.CSV;
            var options = new ResultFormat.Options(Optional.empty(), ArrowCompression.NONE);
            var writer = resultFormat.writer(out, options);
            assertThat(writer.textFormat()).contains(format);
            out.cut(0);
            writer.add(vectors, true);
        }
        return text(ByteBuffer.wrap(out.bytes(), 0, out.size()));
    }

    private static Object cell(ColumnValues column, int row) {
        return switch (column) {
            case ColumnValues.Longs longs when longs.type() == ColumnType.BOOLEAN ->
                    longs.values()[row] != 0;
            case ColumnValues.Longs longs -> longs.values()[row];
            case ColumnValues.Doubles doubles -> doubles.values()[row];
            case ColumnValues.Bytes texts ->
                    new String(texts.dictionary()[texts.codes()[row]], StandardCharsets.UTF_8);
        };
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    @Test
    void manyRowsOfIntegersAreWritten() {
        var columns =
                List.of(
                        column(1, ColumnType.STRING, Column.Semantic.TAG),
                        column(2, ColumnType.INT64, Column.Semantic.FIELD));
        var writer = new RowText(columns, TextFormat.JSON);
        var host =
                new ColumnValues.Bytes(
                        1, ColumnType.STRING, Optional.empty(), new byte[][] {{'a'}}, new int[1]);
        writer.beginSeries(new @Nullable ColumnValues[] {host, null}, new int[2]);
        long[] numbers = IntStream.range(0, 10_000).asLongStream().toArray();
        var field = new ColumnValues.Longs(2, ColumnType.INT64, Optional.empty(), numbers);
        var expected = new StringBuilder();
        for (int from = 0; from < numbers.length; from += 1_000) {
            int[] rows = IntStream.range(from, from + 1_000).toArray();
            writer.add(new @Nullable ColumnValues[] {null, field}, rows, rows.length);
            for (int row : rows) {
                expected.append(",[\"a\",").append(row).append(']');
            }
        }
        assertThat(text(writer.text())).isEqualTo(expected.toString());
        writer.clear();
        assertThat(writer.sizeBytes()).isZero();
    }
}
