package terrane.engine.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.TextRelation;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.page.ScanCache;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.ParquetWriter;
import terrane.engine.parquet.RangeReader;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

class TextFilterTest {
    private static final int ROWS = 16_000;
    private static final Column TIME =
            new Column(1, "ts", ColumnType.TIMESTAMP_SECOND, Column.Semantic.TIMESTAMP, false);
    private static final Column LINE =
            new Column(2, "line", ColumnType.STRING, Column.Semantic.FIELD, true);

    @TempDir private Path folder;

    private final List<String> lines = new ArrayList<>();

    /// Holds the filters, and none of the pages.
    private final ScanCache cache = new ScanCache(1 << 20);

    private int pageCount;

    private record Search(List<Integer> rows, int pagesRead) {}

    @BeforeEach
    void write() throws IOException {
        var random = new SplittableRandom(1);
        for (int row = 0; row < ROWS; row++) {
            lines.add("request %016X%s".formatted(random.nextLong(), " has been served".repeat(8)));
        }
        lines.set(5, "Disk is full");
        lines.set(9_000, "Dİs\u212A is full");
        lines.set(ROWS - 1, "full");
        int[] ends = {ROWS};
        var schema = new TableSchema(1, List.of(TIME, LINE), MergeMode.APPEND);
        try (var writer = new ParquetWriter(path(), schema, PageLayout.of(ends, 1))) {
            writer.writeRuns(TIME.id(), new long[1], new int[1], ends);
            writer.begin(LINE.id());
            writer.append(
                    lines.stream()
                            .map(line -> line.getBytes(StandardCharsets.UTF_8))
                            .toArray(byte[][]::new),
                    IntStream.range(0, ROWS).toArray(),
                    null,
                    0,
                    ROWS);
            writer.end();
            writer.writeRuns(FileColumn.OFFSET.fieldId(), new long[1], new int[1], ends);
            writer.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], ends);
            writer.finish();
        }
        pageCount = search(TextRelation.LESS, "").pagesRead();
        assertThat(pageCount).isGreaterThan(15);
    }

    private Path path() {
        return folder.resolve("file");
    }

    private Search search(TextRelation relation, String... texts) throws IOException {
        var test = TextMatcher.of(new RowExpr.TextTest(LINE.id(), relation, List.of(texts)));
        var rows = new ArrayList<Integer>();
        int pagesRead = 0;
        try (var file = RangeReader.open(path());
                var reader = new ParquetReader(file, ParquetFooter.read(file));
                var field = new FileTexts("file", reader.footer(), LINE, cache, () -> reader)) {
            for (int from = 0; from < ROWS; from = reader.footer().pageEnd(LINE.id(), from)) {
                int to = reader.footer().pageEnd(LINE.id(), from);
                if (test.probe() == null || field.ruleOut(test.probe(), from, to) == null) {
                    pagesRead++;
                    rows.addAll(passing(test, field.read(from, to), from));
                }
            }
        }
        return new Search(rows, pagesRead);
    }

    private static List<Integer> passing(TextFunction test, ColumnValues.Bytes page, int firstRow) {
        return IntStream.range(0, page.codes().length)
                .filter(i -> test.applyAsLong(page.dictionary()[page.codes()[i]]) == 1)
                .mapToObj(i -> firstRow + i)
                .toList();
    }

    private void makeFilters() throws IOException {
        for (var relation : List.of(TextRelation.LIKE, TextRelation.EQUAL)) {
            assertThat(search(relation, "first").pagesRead()).isEqualTo(pageCount);
            assertThat(search(relation, "second").pagesRead()).isEqualTo(pageCount);
        }
    }

    @Test
    void laterSearchesReadOnlyPagesThatMayHaveTheirText() throws IOException {
        makeFilters();

        assertThat(search(TextRelation.LIKE, "%Disk is%")).isEqualTo(new Search(List.of(5), 1));
        assertThat(search(TextRelation.LOWER_LIKE, "disk is%full"))
                .isEqualTo(new Search(List.of(5, 9_000), 2));
        assertThat(search(TextRelation.HAS_TERM, "nowhere", "is full"))
                .isEqualTo(new Search(List.of(5, 9_000), 2));
        assertThat(search(TextRelation.EQUAL, "full", "Disk is full", "Disk"))
                .isEqualTo(new Search(List.of(5, ROWS - 1), 2));
    }

    @Test
    void shortLiteralsRuleNothingOut() throws IOException {
        makeFilters();

        assertThat(search(TextRelation.LIKE, "%nowhere%", "%is_ful%"))
                .isEqualTo(new Search(List.of(5, 9_000), pageCount));
    }

    @Test
    void eachPartOfEachLineIsFound() throws IOException {
        makeFilters();
        var random = new SplittableRandom(2);
        for (int round = 0; round < 100; round++) {
            int row = 10 + random.nextInt(8_000);
            String line = lines.get(row);
            int from = random.nextInt(16);
            String part = "%" + line.substring(from, from + 4 + random.nextInt(16)) + "%";

            assertThat(search(TextRelation.LIKE, part).rows()).as(part).contains(row);
            assertThat(search(TextRelation.LOWER_LIKE, part.toLowerCase(Locale.ROOT)).rows())
                    .as(part)
                    .contains(row);
            assertThat(search(TextRelation.EQUAL, line).rows()).containsExactly(row);
        }
    }
}
