package terrane.query.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

class PieceRefusalTest {

    @ParameterizedTest
    @CsvSource({
        "MANY_BUCKETS, a region has so many buckets that its scan should compute what stands above"
                + " them",
        "MANY_LAST_ROWS, a region has so many last rows that its scan should compute what stands"
                + " above them",
        "MANY_GROUPS, a piece has so many groups that DuckDB is faster",
        "MANY_TIES, a piece has so many rows with equal keys that DuckDB is faster",
        "LARGE_PARTITIONS, a piece has so many rows in the partitions of a window that DuckDB is"
                + " faster",
        "OTHER, a piece has so many long texts that DuckDB is faster"
    })
    void theTextsOfReleasedDatanodesAreUnderstood(PieceRefusal refusal, String text) {
        assertThat(PieceRefusal.of(TerraneException.rejected(ErrorCode.UNSUPPORTED, "%s", text)))
                .isEqualTo(refusal);
    }
}
