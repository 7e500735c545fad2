package terrane.engine.parquet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/// What our reader finds in our files, whole and damaged.
class ParquetReaderTest {
    private static final List<ColumnType> ALL = RandomFile.TYPES;

    @TempDir Path folder;

    /// Bytes of a file in memory.
    private record Bytes(byte[] content) implements RangeReader {
        @Override
        public String name() {
            return "memory";
        }

        @Override
        public long sizeBytes() {
            return content.length;
        }

        @Override
        public void read(long position, byte[] target, int length) throws IOException {
            if (position < 0 || length > content.length - position) {
                throw new EOFException();
            }
            System.arraycopy(content, (int) position, target, 0, length);
        }

        @Override
        public void close() {}
    }

    private static @Nullable Object cell(ColumnPage page, int row, ColumnType type) {
        int index = row - page.firstRow();
        long[] validity = page.validity();
        if (validity != null && PageValidity.bit(validity, index) == 0) {
            return null;
        }
        return switch (type.physical()) {
            case LONG -> page.longs()[index];
            case DOUBLE -> Double.doubleToRawLongBits(page.doubles()[index]);
            case BYTES -> page.dictionary()[page.codes()[index]];
        };
    }

    private static void compare(RandomFile file, ParquetReader reader) throws IOException {
        assertThat(reader.footer().rowCount()).isEqualTo(file.rows);
        assertThat(reader.footer().columns()).isEqualTo(FileColumn.all(file.schema, false));
        for (var column : file.schema.columns()) {
            if (column.type().physical() != ColumnType.Physical.BYTES) {
                compareNumbers(reader, column);
            }
            int series = 0;
            for (int row = 0; row < file.rows; row++) {
                while (file.seriesEnds[series] <= row) {
                    series++;
                }
                var page = reader.page(column.id(), row);
                var found = cell(page, row, column.type());
                if (!Objects.deepEquals(file.cell(column, series, row), found)) {
                    assertThat(found)
                            .as("row %d, %s", row, column)
                            .isEqualTo(file.cell(column, series, row));
                }
            }
        }
    }

    /// The pages of the cache have the same values.
    private static void compareNumbers(ParquetReader reader, Column column) throws IOException {
        for (int first = 0; first < reader.footer().rowCount(); ) {
            var numbers = reader.numbers(column.id(), first);
            var page = reader.page(column.id(), first);
            assertThat(IntStream.range(first, page.endRow()))
                    .as("%s", column)
                    .allMatch(row ->
                            Objects.equals(
                                    cell(page, row, column.type()),
                                    numbers.isNull(row) ? null : (Object) numbers.bits(row)));
            first = page.endRow();
        }
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                0, 1, 2, 64, 65, 128, 129, 130, 1_000, 16_384, 16_385, 122_880, 122_881, 300_000
            })
    void readsWhatWasWritten(int rows) throws Exception {
        for (int seed = 0; seed < (rows > 100_000 ? 1 : 5); seed++) {
            var time = ALL.get(ALL.size() - 2 - seed % 4);
            var file = new RandomFile(100L * rows + seed, rows, time, RandomFile.TAG_TYPES, ALL);
            var path = folder.resolve(seed + ".parquet");
            assertThat(file.write(path)).isEqualTo(Files.size(path));
            try (var bytes = RangeReader.open(path);
                    var reader = new ParquetReader(bytes, ParquetFooter.read(bytes))) {
                compare(file, reader);
                compareSeries(file, reader);
            }
        }
    }

    /// Series of [RandomFile] may have the same tags as their neighbours; then they are one.
    private static void compareSeries(RandomFile file, ParquetReader reader) throws IOException {
        var tags = file.schema.tags();
        int[] ids = tags.stream().mapToInt(Column::id).toArray();
        var index = SeriesIndex.read(reader, ids);
        long[] lastTimes = index.lastTimes(reader, RandomFile.TIME_ID);
        int series = 0;
        for (int i = 0; i < file.seriesCount; i++) {
            if (index.endRow(series) < file.seriesEnds[i]) {
                series++;
            }
            int firstRow = i == 0 ? 0 : file.seriesEnds[i - 1];
            assertThat(firstRow).isBetween(index.firstRow(series), index.endRow(series) - 1);
            for (int t = 0; t < ids.length; t++) {
                assertThat(value(index.tags().get(t), series))
                        .isEqualTo(file.cell(tags.get(t), i, firstRow));
            }
            if (index.endRow(series) == file.seriesEnds[i]) {
                var time = file.cell(file.schema.timeIndex(), i, file.seriesEnds[i] - 1);
                assertThat(lastTimes[series]).isEqualTo(time);
            }
        }
        assertThat(index.seriesCount()).isEqualTo(file.rows == 0 ? 0 : series + 1);
    }

    private static @Nullable Object value(SeriesIndex.Tag tag, int series) {
        int code = tag.codes()[series];
        if (code < 0) {
            return null;
        }
        return tag.texts().length > 0 ? tag.texts()[code] : (Object) tag.numbers()[code];
    }

    @Test
    void tagThatTheFileDoesNotHaveIsNull() throws Exception {
        var tags = List.of(ColumnType.STRING);
        var file = new RandomFile(4, 1_000, ColumnType.TIMESTAMP_SECOND, tags, List.of());
        var path = folder.resolve("f.parquet");
        file.write(path);
        try (var bytes = RangeReader.open(path);
                var reader = new ParquetReader(bytes, ParquetFooter.read(bytes))) {
            var index = SeriesIndex.read(reader, new int[] {2, 99});
            assertThat(index.seriesCount()).isPositive();
            assertThat(index.tags().get(1).codes()).contains(-1).doesNotContain(0);
        }
    }

    /// Compaction copies ranges of rows. A copy of all rows, in pieces, is the same file.
    @Test
    void copyOfAllPagesIsTheSameFile() throws Exception {
        var file = new RandomFile(8, 200_000, ColumnType.TIMESTAMP_SECOND, List.of(), ALL);
        var path = folder.resolve("f.parquet");
        var copy = folder.resolve("copy.parquet");
        file.write(path);
        var layout = PageLayout.of(file.seriesEnds, file.seriesCount);
        try (var bytes = RangeReader.open(path);
                var reader = new ParquetReader(bytes, ParquetFooter.read(bytes));
                var writer = new ParquetWriter(copy, file.schema, layout)) {
            for (var column : file.schema.columns()) {
                writer.begin(column.id());
                for (int row = 0; row < file.rows; ) {
                    var page = reader.page(column.id(), row);
                    int count = Math.min(page.endRow() - row, 1 + file.random.nextInt(9_000));
                    writer.append(page, row, count);
                    row += count;
                }
                writer.end();
            }
            int[] once = {file.rows};
            writer.writeRuns(FileColumn.OFFSET.fieldId(), new long[] {77}, new int[1], once);
            writer.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], once);
            writer.finish();
        }
        assertThat(copy).hasSameBinaryContentAs(path);
    }

    /// Every byte of the file, one after the other: it is noticed, or it changes nothing.
    @Test
    void damagedByteIsNoticed() throws Exception {
        var file = new RandomFile(2, 150, ColumnType.TIMESTAMP_SECOND, RandomFile.TAG_TYPES, ALL);
        var path = folder.resolve("f.parquet");
        file.write(path);
        byte[] content = Files.readAllBytes(path);
        int noticed = 0;
        for (int i = 0; i < content.length; i++) {
            byte original = content[i];
            content[i] ^= (byte) (1 << file.random.nextInt(8));
            var bytes = new Bytes(content);
            try (var reader = new ParquetReader(bytes, ParquetFooter.read(bytes))) {
                compare(file, reader);
            } catch (TerraneException.Corrupt e) {
                assertThat(e).hasMessageContaining("memory");
                noticed++;
            }
            content[i] = original;
        }
        // Not the first four bytes, and in page headers not what the reader does not need.
        assertThat(noticed).isGreaterThan(content.length * 9 / 10);
    }

    @Test
    void truncatedFileIsNoticed() throws Exception {
        var file = new RandomFile(2, 150, ColumnType.TIMESTAMP_SECOND, RandomFile.TAG_TYPES, ALL);
        var path = folder.resolve("f.parquet");
        file.write(path);
        byte[] content = Files.readAllBytes(path);
        for (int length = 0; length < content.length; length++) {
            var bytes = new Bytes(Arrays.copyOf(content, length));
            assertThatThrownBy(() -> ParquetFooter.read(bytes))
                    .isInstanceOf(TerraneException.Corrupt.class);
        }
    }

    @Test
    void fileOfAnotherProgramIsRefused() throws Exception {
        var path = folder.resolve("f.parquet");
        try (var connection = DriverManager.getConnection("jdbc:duckdb:");
                var statement = connection.createStatement()) {
            statement.execute("COPY (SELECT 1 AS c1) TO '%s'".formatted(path));
        }
        try (var bytes = RangeReader.open(path)) {
            assertThatThrownBy(() -> ParquetFooter.read(bytes))
                    .isInstanceOf(TerraneException.Corrupt.class)
                    .hasMessageContaining(path.toString());
        }
    }
}
