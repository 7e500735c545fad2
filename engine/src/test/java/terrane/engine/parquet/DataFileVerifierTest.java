package terrane.engine.parquet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.tags.ValueList;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

class DataFileVerifierTest {
    @TempDir Path folder;

    private static TableSchema schema(MergeMode mode) {
        return new TableSchema(
                1,
                List.of(
                        new Column(1, "host", ColumnType.STRING, Column.Semantic.TAG, true),
                        new Column(2, "rack", ColumnType.INT32, Column.Semantic.TAG, true),
                        new Column(
                                3,
                                "ts",
                                ColumnType.TIMESTAMP_MILLISECOND,
                                Column.Semantic.TIMESTAMP,
                                false),
                        new Column(4, "load", ColumnType.FLOAT64, Column.Semantic.FIELD, true),
                        new Column(5, "note", ColumnType.STRING, Column.Semantic.FIELD, true)),
                mode);
    }

    /// Writes a file with two rows per series.
    ///
    /// @param hosts of each series, the empty string for null
    private Path write(String[] hosts, long[] racks, long[] times) throws IOException {
        var path = folder.resolve("f" + System.nanoTime() + ".parquet");
        int rows = times.length;
        int[] ends = new int[hosts.length];
        int[] codes = new int[hosts.length];
        int[] rackCodes = new int[hosts.length];
        byte[][] texts = new byte[hosts.length][];
        for (int i = 0; i < hosts.length; i++) {
            ends[i] = 2 * (i + 1);
            codes[i] = hosts[i].isEmpty() ? -1 : i;
            rackCodes[i] = i;
            texts[i] = hosts[i].getBytes(StandardCharsets.UTF_8);
        }
        double[] loads = new double[rows];
        int[] notes = new int[rows];
        Arrays.setAll(loads, i -> i / 3.0);
        long[] present = {0b101};
        var schema = schema(MergeMode.LAST_ROW);
        try (var file = new ParquetWriter(path, schema, PageLayout.of(ends, ends.length), true)) {
            file.writeRuns(1, ValueList.of(texts), codes, ends);
            file.writeRuns(2, racks, rackCodes, ends);
            file.begin(3);
            file.append(times, null, 0, rows);
            file.end();
            file.begin(4);
            file.append(loads, null, 0, rows);
            file.end();
            file.begin(5);
            file.append(texts, notes, present, 0, rows);
            file.end();
            int[] all = {rows};
            file.writeRuns(FileColumn.OFFSET.fieldId(), new long[] {77}, new int[1], all);
            file.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], all);
            file.writeRuns(FileColumn.STATE.fieldId(), new long[] {1}, new int[1], all);
            assertThat(file.finish()).isPositive();
        }
        return path;
    }

    private static DataFileVerifier.Content verify(Path path, MergeMode mode) throws IOException {
        try (var file = RangeReader.open(path)) {
            return DataFileVerifier.verify(file, schema(mode));
        }
    }

    private Path whole() throws IOException {
        return write(
                new String[] {"", "a", "a", "b"},
                new long[] {5, -3, 2, 1},
                new long[] {1, 2, -7, 9, 1, 2, 3, 4});
    }

    @Test
    void contentOfAWholeFileIsReported() throws IOException {
        assertThat(verify(whole(), MergeMode.LAST_ROW))
                .isEqualTo(new DataFileVerifier.Content(8, -7, 9, 77, 77, true));
    }

    /// Another reader may use bytes that ours does not need.
    @Test
    void everyDamagedByteIsNoticed() throws IOException {
        var path = whole();
        byte[] content = Files.readAllBytes(path);
        for (int at = 0; at < content.length; at++) {
            for (int change : new int[] {1, 2, 0x80, 0xFF}) {
                content[at] ^= (byte) change;
                Files.write(path, content);
                assertThatThrownBy(() -> verify(path, MergeMode.LAST_ROW))
                        .as("byte %d of %d, change %d", at, content.length, change)
                        .isInstanceOfAny(TerraneException.Corrupt.class, IOException.class);
                content[at] ^= (byte) change;
            }
        }
    }

    @Test
    void shortenedFileIsNoticed() throws IOException {
        var path = whole();
        byte[] content = Files.readAllBytes(path);
        for (int length = 0; length < content.length; length++) {
            Files.write(path, Arrays.copyOf(content, length));
            assertThatThrownBy(() -> verify(path, MergeMode.LAST_ROW))
                    .as("first %d bytes", length)
                    .isInstanceOf(TerraneException.Corrupt.class);
        }
    }

    @Test
    void rowsOutOfOrderAreNoticed() throws IOException {
        var hosts = new String[] {"a", "b"};
        var racks = new long[] {1, 1};
        assertThatThrownBy(() ->
                        verify(write(hosts, racks, new long[] {1, 2, 4, 3}), MergeMode.LAST_ROW))
                .hasMessageContaining("not sorted by time at row 3");
        assertThatThrownBy(() ->
                        verify(
                                write(new String[] {"a", ""}, racks, new long[] {1, 2, 3, 4}),
                                MergeMode.LAST_ROW))
                .hasMessageContaining("not sorted by its tags at row 2");
        assertThatThrownBy(() ->
                        verify(
                                write(
                                        new String[] {"a", "a"},
                                        new long[] {1, -1},
                                        new long[] {1, 2, 3, 4}),
                                MergeMode.LAST_ROW))
                .hasMessageContaining("not sorted by its tags at row 2");
    }

    @Test
    void onlyAppendModeHasTwoRowsWithOneTime() throws IOException {
        var path = write(new String[] {"a"}, new long[] {1}, new long[] {5, 5});
        assertThat(verify(path, MergeMode.APPEND).rowCount()).isEqualTo(2);
        assertThatThrownBy(() -> verify(path, MergeMode.LAST_ROW))
                .hasMessageContaining("not sorted by time at row 1");
    }
}
