package terrane.engine.series;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.scan.Predicate;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetWriter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.text.WordSearch;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

class WordSearchTest {
    private static final String LINE = "错误error日志 disk is полный";
    private static final List<String> FOUND =
            List.of("error", "日志", "误err", "disk", "полный", "志 disk is");
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(
                                    1,
                                    "ts",
                                    ColumnType.TIMESTAMP_SECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false),
                            new Column(
                                    2,
                                    "line",
                                    ColumnType.STRING,
                                    Column.Semantic.FIELD,
                                    true,
                                    Optional.empty(),
                                    Optional.empty(),
                                    new TreeMap<>(Map.of(Column.FULLTEXT, "")))),
                    MergeMode.APPEND);

    @TempDir private Path folder;

    private static void write(Path path) throws IOException {
        int[] ends = {1};
        try (var writer = new ParquetWriter(path, SCHEMA, PageLayout.of(ends, 1))) {
            writer.writeRuns(1, new long[1], new int[1], ends);
            writer.begin(2);
            writer.append(
                    new byte[][] {LINE.getBytes(StandardCharsets.UTF_8)}, new int[1], null, 0, 1);
            writer.end();
            writer.writeRuns(FileColumn.OFFSET.fieldId(), new long[1], new int[1], ends);
            writer.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], ends);
            writer.finish();
        }
    }

    private static boolean mayMatch(Path path, String term) {
        var search = WordSearch.of(new Predicate.HasTerm(2, List.of(term)), SCHEMA).orElseThrow();
        try (var file = RangeReader.open(path)) {
            return search.mayMatch(file, ParquetFooter.read(file), 0);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void fileIsSkippedOnlyIfItLacksAPartOfTheTerm() throws IOException {
        var path = folder.resolve("file");
        write(path);
        assertThat(FOUND).allMatch(term -> mayMatch(path, term));
        assertThat(List.of("net", "志日", "пустой")).noneMatch(term -> mayMatch(path, term));
    }

    /// The file is what [#write] made when filters had only whole words.
    @Test
    void fileWithWholeWordsIsNotSkippedForTheirParts() throws IOException {
        var path = folder.resolve("file");
        try (var hex = WordSearchTest.class.getResourceAsStream("/golden/whole-words.hex")) {
            String digits = new String(hex.readAllBytes(), StandardCharsets.US_ASCII);
            Files.write(path, HexFormat.of().parseHex(digits.replace("\n", "")));
        }
        assertThat(FOUND).allMatch(term -> mayMatch(path, term));
        assertThat(List.of("disk was full", "пустой")).noneMatch(term -> mayMatch(path, term));
    }
}
