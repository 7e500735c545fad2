package terrane.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.RangeReader;
import terrane.engine.tags.FileSeries;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

class MergeTagsTest {
    /// Has 5,000 series, whose labels a merge counts as 0.8 MB.
    private static final Path FILE = Path.of("src/test/resources/golden/series-index-1.parquet");

    private static final TableSchema SCHEMA =
            MetricTables.physicalSchema(
                    new Column(
                            MetricTables.TIME_COLUMN,
                            "t",
                            ColumnType.TIMESTAMP_MILLISECOND,
                            Column.Semantic.TIMESTAMP,
                            false),
                    new Column(
                            MetricTables.VALUE_COLUMN,
                            "v",
                            ColumnType.FLOAT64,
                            Column.Semantic.FIELD,
                            true),
                    MergeMode.LAST_ROW);

    /// One file is always read. Further ones with the same values cost only their series.
    @ParameterizedTest
    @CsvSource({"1, 1", "2000000, 7"})
    void refusesTheFileThatDoesNotFit(long bytesMax, int fitting) throws IOException {
        assertThat(merge(fitting, bytesMax))
                .hasSize(fitting)
                .allMatch(file -> file.tags().getLast().valueCount() == 5_000);
        assertThatThrownBy(() -> merge(fitting + 1, bytesMax))
                .isInstanceOfSatisfying(
                        TerraneException.Rejected.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
    }

    private static List<FileSeries> merge(int copies, long bytesMax) throws IOException {
        try (var file = RangeReader.open(FILE);
                var reader = new ParquetReader(file, ParquetFooter.read(file));
                var tags = new MergeTags(SCHEMA, bytesMax)) {
            for (int i = 0; i < copies; i++) {
                tags.read(file, reader);
            }
            return tags.merge();
        }
    }
}
