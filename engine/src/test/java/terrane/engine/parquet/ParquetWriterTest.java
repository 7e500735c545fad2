package terrane.engine.parquet;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.convert.GroupRecordConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.LocalInputFile;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.table.ColumnType;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What other readers find in our files: DuckDB here, and parquet-java.
class ParquetWriterTest {
    private static final List<ColumnType> ALL = RandomFile.TYPES;

    private static final Map<String, String> OPERATORS =
            Map.of("min", " <= ", "max", " >= ", "any_value", " = ");

    @TempDir Path folder;

    /// As the scan reads files: by field id, with types.
    private static String select(RandomFile file, Path path) {
        var columns = FileColumn.all(file.schema, false);
        return "SELECT %s FROM read_parquet(['%s'], schema = MAP {%s})"
                .formatted(
                        columns.stream()
                                .map(ParquetWriterTest::value)
                                .collect(Collectors.joining(", ")),
                        path,
                        columns.stream()
                                .map(ParquetWriterTest::inFile)
                                .collect(Collectors.joining(", ")));
    }

    private static String inFile(FileColumn column) {
        var type =
                switch (column.type().kind()) {
                    case TIMESTAMP_SECOND, TIMESTAMP_MILLISECOND -> "TIMESTAMP";
                    default -> column.type().duckType();
                };
        return "%d: {name: 'x%d', type: '%s', default_value: NULL}"
                .formatted(column.fieldId(), column.fieldId(), type);
    }

    /// Numbers as [RandomFile] has them.
    private static String value(FileColumn column) {
        var name = "x" + column.fieldId();
        return switch (column.type().kind()) {
            case TIMESTAMP_SECOND -> "epoch_us(%s) // 1000000".formatted(name);
            case TIMESTAMP_MILLISECOND -> "epoch_us(%s) // 1000".formatted(name);
            case TIMESTAMP_MICROSECOND -> "epoch_us(%s)".formatted(name);
            case TIMESTAMP_NANOSECOND -> "epoch_ns(%s)".formatted(name);
            case DATE -> "%s - DATE '1970-01-01'".formatted(name);
            case BOOLEAN -> name + "::BIGINT";
            case STRING, JSON -> "encode(%s)".formatted(name);
            case DECIMAL -> name + "::VARCHAR";
            default -> name;
        };
    }

    private static @Nullable Object cell(ResultSet result, int index, ColumnType type)
            throws SQLException {
        var value = result.getObject(index);
        if (value == null) {
            return null;
        }
        if (type.kind() == ColumnType.Kind.DECIMAL) {
            return unscaled(new BigDecimal(result.getString(index)).unscaledValue(), type);
        }
        return switch (type.physical()) {
            case BYTES -> result.getBytes(index);
            case DOUBLE -> Double.doubleToRawLongBits(((Number) value).doubleValue());
            case LONG ->
                    value instanceof BigInteger big
                            ? big.longValue()
                            : ((Number) value).longValue();
        };
    }

    /// As [RandomFile] has it.
    private static Object unscaled(BigInteger value, ColumnType type) {
        if (!type.isWideDecimal()) {
            return value.longValueExact();
        }
        return ByteBuffer.allocate(ColumnType.WIDE_DECIMAL_BYTES)
                .putLong(value.shiftRight(64).longValueExact())
                .putLong(value.longValue())
                .array();
    }

    private static void compareWithDuckDb(RandomFile file, Path path) throws SQLException {
        try (var connection = DriverManager.getConnection("jdbc:duckdb:");
                var statement = connection.createStatement();
                var result = statement.executeQuery(select(file, path))) {
            int series = 0;
            for (int row = 0; row < file.rows; row++) {
                assertThat(result.next()).isTrue();
                while (file.seriesEnds[series] <= row) {
                    series++;
                }
                int index = 1;
                for (var column : file.schema.columns()) {
                    var expected = file.cell(column, series, row);
                    var found = cell(result, index++, column.type());
                    if (!same(expected, found)) {
                        assertThat(found).as("row %d, %s", row, column).isEqualTo(expected);
                    }
                }
                assertThat(result.getLong(index++)).isEqualTo(77);
                assertThat(result.getLong(index)).isZero();
            }
            assertThat(result.next()).isFalse();
        }
    }

    private static boolean same(@Nullable Object expected, @Nullable Object found) {
        return Objects.deepEquals(expected, found);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 64, 127, 128, 129, 130, 1_000, 16_384, 16_385, 30_000})
    void duckDbReadsEveryTypeWithNulls(int rows) throws Exception {
        for (var time : List.of(ColumnType.TIMESTAMP_SECOND, ColumnType.TIMESTAMP_NANOSECOND)) {
            var file = new RandomFile(rows, rows, time, RandomFile.TAG_TYPES, ALL);
            var path = folder.resolve(time + ".parquet");
            file.write(path);
            compareWithDuckDb(file, path);
        }
    }

    /// Pages and row groups end there, or one row before or behind.
    @ParameterizedTest
    @ValueSource(ints = {122_879, 122_880, 122_881, 400_000})
    void duckDbReadsManyRowGroups(int rows) throws Exception {
        for (int seed = 0; seed < (Boolean.getBoolean("terrane.soak") ? 8 : 1); seed++) {
            var types = new ArrayList<>(ALL);
            Collections.shuffle(types, new Random(rows + seed));
            var tags = types.subList(0, 2);
            var fields = types.subList(2, 6);
            var file = new RandomFile(seed, rows, ColumnType.TIMESTAMP_MILLISECOND, tags, fields);
            var path = folder.resolve(seed + ".parquet");
            file.write(path);
            compareWithDuckDb(file, path);
        }
    }

    /// Writes one field with one row for each text.
    private static void write(Path path, ColumnType type, byte[]... texts) throws IOException {
        int[] codes = IntStream.range(0, texts.length).toArray();
        int[] ends = {texts.length};
        var time = ColumnType.TIMESTAMP_SECOND;
        var schema = new RandomFile(1, 0, time, List.of(), List.of(type)).schema;
        try (var writer = new ParquetWriter(path, schema, PageLayout.of(ends, 1))) {
            writer.writeRuns(1, new long[1], new int[1], ends);
            writer.begin(2);
            writer.append(texts, codes, null, 0, texts.length);
            writer.end();
            writer.writeRuns(FileColumn.OFFSET.fieldId(), new long[1], new int[1], ends);
            writer.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], ends);
            writer.finish();
        }
    }

    private static ParquetFileReader open(Path path) throws IOException {
        var options =
                ParquetReadOptions.builder(new PlainParquetConfiguration())
                        .usePageChecksumVerification(true)
                        .withCodecFactory(new ZstdCodecs())
                        .build();
        return ParquetFileReader.open(new LocalInputFile(path), options);
    }

    @Test
    void parquetJavaSeesBoundsOfStrings() throws Exception {
        var path = folder.resolve("f.parquet");
        byte[][] texts = {"b".getBytes(UTF_8), "a".getBytes(UTF_8), "ä".getBytes(UTF_8)};
        write(path, ColumnType.STRING, texts);
        try (var reader = open(path)) {
            var bounds = reader.getFooter().getBlocks().getFirst().getColumns().get(1);
            assertThat(bounds.getStatistics().minAsString()).isEqualTo("a");
            assertThat(bounds.getStatistics().maxAsString()).isEqualTo("ä");
        }
    }

    /// More than a dictionary may hold, and single values that are longer than a page should be.
    @Test
    void longTextsMakeShorterPages() throws Exception {
        var random = new SplittableRandom(1);
        byte[][] texts = new byte[10_000][];
        Arrays.setAll(texts, i -> new byte[i % 1_000 == 0 ? 3 << 20 : random.nextInt(2_000)]);
        for (byte[] text : texts) {
            random.nextBytes(text);
        }
        var path = folder.resolve("f.parquet");
        write(path, ColumnType.BINARY, texts);
        try (var connection = DriverManager.getConnection("jdbc:duckdb:");
                var statement = connection.createStatement();
                var result = statement.executeQuery("SELECT c2 FROM '%s'".formatted(path))) {
            for (byte[] text : texts) {
                assertThat(result.next()).isTrue();
                assertThat(Arrays.equals(result.getBytes(1), text)).isTrue();
            }
            assertThat(result.next()).isFalse();
        }
    }

    @Test
    void unfinishedFileIsDeleted() throws Exception {
        var path = folder.resolve("f.parquet");
        var file = new RandomFile(1, 10, ColumnType.TIMESTAMP_SECOND, List.of(), List.of());
        try (var writer = new ParquetWriter(path, file.schema, PageLayout.of(new int[] {10}, 1))) {
            writer.begin(1);
            assertThat(path).exists();
        }
        assertThat(path).doesNotExist();
    }

    /// DuckDB skips row groups by their bounds, but only for a condition in WHERE.
    @Test
    void boundsHideNoRow() throws Exception {
        var file =
                new RandomFile(3, 300_000, ColumnType.TIMESTAMP_SECOND, RandomFile.TAG_TYPES, ALL);
        var path = folder.resolve("f.parquet");
        file.write(path);
        try (var connection = DriverManager.getConnection("jdbc:duckdb:");
                var statement = connection.createStatement()) {
            for (var column : FileColumn.all(file.schema, false)) {
                for (var bound : OPERATORS.keySet()) {
                    statement.execute(
                            "SET VARIABLE v = (SELECT %s(%s) FROM read_parquet('%s'))"
                                    .formatted(bound, column.name(), path));
                    var condition = column.name() + OPERATORS.get(bound) + "getvariable('v')";
                    try (var result = statement.executeQuery(counts(path, condition))) {
                        result.next();
                        assertThat(result.getLong(1)).as(condition).isEqualTo(result.getLong(2));
                    }
                }
            }
        }
    }

    private static String counts(Path path, String condition) {
        return """
        SELECT (SELECT count(*) FROM read_parquet('%1$s') WHERE %2$s),
        (SELECT count(*) FILTER (WHERE %2$s) FROM read_parquet('%1$s'))\
        """
                .formatted(path, condition);
    }

    /// Also that the checksums of the pages are right.
    @ParameterizedTest
    @ValueSource(ints = {1, 130, 20_000, 130_000})
    void parquetJavaReadsEveryTypeWithNulls(int rows) throws Exception {
        var file =
                new RandomFile(
                        rows, rows, ColumnType.TIMESTAMP_MILLISECOND, RandomFile.TAG_TYPES, ALL);
        var path = folder.resolve("f.parquet");
        file.write(path);
        try (var reader = open(path)) {
            var schema = reader.getFileMetaData().getSchema();
            int row = 0;
            int series = 0;
            for (var pages = reader.readNextRowGroup();
                    pages != null;
                    pages = reader.readNextRowGroup()) {
                var records =
                        new ColumnIOFactory()
                                .getColumnIO(schema)
                                .getRecordReader(pages, new GroupRecordConverter(schema));
                for (long i = 0; i < pages.getRowCount(); i++) {
                    while (file.seriesEnds[series] <= row) {
                        series++;
                    }
                    compare(file, series, row++, records.read());
                }
            }
            assertThat(row).isEqualTo(rows);
        }
    }

    private static void compare(RandomFile file, int series, int row, Group record) {
        var columns = file.schema.columns();
        for (int i = 0; i < columns.size(); i++) {
            var type = columns.get(i).type();
            var expected = file.cell(columns.get(i), series, row);
            var found = record.getFieldRepetitionCount(i) == 0 ? null : cell(record, i, type);
            if (!same(expected, found)) {
                assertThat(found).as("row %d, %s", row, columns.get(i)).isEqualTo(expected);
            }
        }
    }

    private static Object cell(Group record, int index, ColumnType type) {
        return switch (type.kind()) {
            case STRING, JSON, BINARY -> record.getBinary(index, 0).getBytes();
            case DECIMAL ->
                    type.isWideDecimal()
                            ? record.getBinary(index, 0).getBytes()
                            : (Object) record.getLong(index, 0);
            case BOOLEAN -> record.getBoolean(index, 0) ? 1L : 0L;
            case FLOAT32 -> Double.doubleToRawLongBits(record.getFloat(index, 0));
            case FLOAT64 -> Double.doubleToRawLongBits(record.getDouble(index, 0));
            case UINT32 -> Integer.toUnsignedLong(record.getInteger(index, 0));
            case INT8, INT16, INT32, UINT8, UINT16, DATE -> (long) record.getInteger(index, 0);
            case TIMESTAMP_SECOND -> record.getLong(index, 0) / 1_000_000;
            default -> record.getLong(index, 0);
        };
    }
}
