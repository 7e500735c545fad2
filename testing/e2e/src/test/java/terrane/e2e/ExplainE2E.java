package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// EXPLAIN ANALYZE shows what each region has read, whichever way the query runs.
@ExtendWith(SharedCluster.class)
class ExplainE2E {
    private static final ObjectMapper JSON = new ObjectMapper();

    @BeforeEach
    void fill(TestCluster cluster) throws Exception {
        cluster.sql(
                """
                CREATE TABLE explained (host STRING, ts TIMESTAMP(3) TIME INDEX, used BIGINT,
                  PRIMARY KEY (host))
                PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');
                INSERT INTO explained VALUES ('a', '2026-01-01', 1), ('b', '2026-01-01', 2),
                  ('x', '2026-01-01', 3);
                ADMIN flush_table('explained');
                INSERT INTO explained VALUES ('a', '2026-01-02', 4), ('x', '2026-01-02', 5);
                ADMIN flush_table('explained');
                INSERT INTO explained VALUES ('a', '2026-01-03', 6)
                """);
    }

    @AfterEach
    void drop(TestCluster cluster) throws Exception {
        cluster.sql("DROP TABLE explained");
    }

    /// @return the row of the frontend, then those of the regions, by their columns
    private static List<JsonNode> analyze(TestCluster cluster, String query)
            throws IOException, InterruptedException {
        var records =
                JSON.readTree(cluster.sql("EXPLAIN ANALYZE " + query))
                        .path("output")
                        .path(0)
                        .path("records");
        var rows = new ArrayList<JsonNode>();
        for (var row : records.path("rows")) {
            var cells = JSON.createObjectNode();
            for (int i = 0; i < row.size(); i++) {
                var column = records.path("schema").path("column_schemas").path(i);
                cells.set(column.path("name").asString(), row.path(i));
            }
            rows.add(cells);
        }
        assertThat(rows.getFirst().path("node").asString()).isEqualTo("frontend");
        return rows;
    }

    private static List<Long> numbers(JsonNode row, String... columns) {
        return List.of(columns).stream().map(column -> row.path(column).asLong()).toList();
    }

    @Test
    void aggregatesReadOnlyTheSeriesAndTimesThatTheyNeed(TestCluster cluster) throws Exception {
        var rows =
                analyze(
                        cluster,
                        "SELECT host, sum(used) FROM explained WHERE host = 'a' AND"
                                + " ts < '2026-01-02' GROUP BY host");
        assertThat(rows).hasSize(2);
        var region = rows.getLast();
        assertThat(region.path("method").asString()).isEqualTo("AGGREGATES");
        assertThat(numbers(region, "files_read", "files_skipped", "rows_read", "rows_skipped"))
                .containsExactly(1L, 1L, 1L, 3L);
        assertThat(numbers(region, "rows_sent")).containsExactly(1L);
        assertThat(region.path("elapsed_ms").asDouble())
                .isGreaterThan(region.path("reading_ms").asDouble());
    }

    @Test
    void filesThatAreNotCachedCountAsFetchedOnce(TestCluster cluster) throws Exception {
        cluster.sql("CREATE TABLE explained_cold CLONE explained");
        var query = "SELECT sum(used) FROM explained_cold WHERE host = 'x'";

        var cold = analyze(cluster, query).getLast();
        var warm = analyze(cluster, query).getLast();

        cluster.sql("DROP TABLE explained_cold");
        assertThat(numbers(cold, "storage_requests")).containsExactly(2L);
        assertThat(cold.path("storage_bytes").asLong()).isPositive();
        assertThat(warm.path("storage_requests").toString()).isEqualTo("0");
    }

    @Test
    void limitedRowsAreReportedToo(TestCluster cluster) throws Exception {
        var rows = analyze(cluster, "SELECT * FROM explained ORDER BY ts DESC LIMIT 1");
        assertThat(numbers(rows.getFirst(), "rows_sent")).containsExactly(1L);
        assertThat(rows).hasSize(3).allMatch(row -> row.path("method").asString().equals("ROWS"));
    }

    @Test
    void piecesAreReportedToo(TestCluster cluster) throws Exception {
        var rows = analyze(cluster, "SELECT max(used + 1) FROM explained");
        assertThat(rows)
                .hasSize(3)
                .allMatch(row -> row.path("method").asString().equals("PUSHDOWN"));
        assertThat(rows).allMatch(row -> row.path("rows_sent").asLong() == 1);
    }

    @Test
    void duckDbReadsEveryRegion(TestCluster cluster) throws Exception {
        var rows = analyze(cluster, "SELECT mad(used::FLOAT) FROM explained");
        assertThat(rows).hasSize(3);
        assertThat(rows.getFirst().path("notes").asString())
                .contains("AGGREGATES is not possible", "ROWS is not possible");
        assertThat(rows.stream().skip(1).mapToLong(row -> row.path("rows_read").asLong()).sum())
                .isEqualTo(6);
    }
}
