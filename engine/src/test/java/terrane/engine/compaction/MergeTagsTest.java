package terrane.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MetricTables;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.RangeReader;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

class MergeTagsTest {
    /// Has 5,000 series, whose labels a merge counts as 0.7 MB.
    private static final Path FILE = Path.of("src/test/resources/golden/series-index-1.parquet");

    private static final List<Column> TAGS =
            List.of(
                    new Column(
                            MetricTables.LABELS_COLUMN,
                            "labels",
                            ColumnType.STRING,
                            Column.Semantic.TAG,
                            true));

    /// One file is always read. Further ones with the same values cost only their series.
    @ParameterizedTest
    @CsvSource({"1, 1", "2000000, 9"})
    void refusesTheFileThatDoesNotFit(long bytesMax, int fitting) throws IOException {
        try (var file = RangeReader.open(FILE);
                var reader = new ParquetReader(file, ParquetFooter.read(file));
                var tags = new MergeTags(TAGS, bytesMax)) {
            for (int i = 0; i < fitting; i++) {
                tags.read(reader);
            }
            assertThatThrownBy(() -> tags.read(reader))
                    .isInstanceOfSatisfying(
                            TerraneException.Rejected.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
        }
    }
}
