package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;

/// Searches texts so long that a data file divides their pages further than those of other columns.
@ExtendWith(SharedCluster.class)
class TextSearchE2E {
    private static final int ROWS = 40_000;

    private static JsonNode rows(TestCluster cluster, String sql) throws Exception {
        var output = JsonMapper.shared().readTree(cluster.sql(sql)).path("output");
        return output.path(output.size() - 1).at("/records/rows");
    }

    /// Row `n` has the word `wn`, and the time `n`. Each tenth row has no text.
    private static void create(TestCluster cluster, String table, String index, String options)
            throws Exception {
        cluster.sql(
                "CREATE TABLE %s (ts TIMESTAMP(3) TIME INDEX, line STRING %s) %s"
                        .formatted(table, index, options));
        cluster.sql(
                """
                INSERT INTO %s SELECT number, CASE WHEN number %% 10 > 0
                  THEN 'w' || number || ' ' || repeat(md5(number::VARCHAR), 4) END
                FROM (SELECT number FROM numbers LIMIT %d); ADMIN flush_table('%s')
                """
                        .formatted(table, ROWS, table));
    }

    @Test
    void everyRowHasItsOwnText(TestCluster cluster) throws Exception {
        create(cluster, "long_texts", "", "");
        var all = rows(cluster, "SELECT ts, line FROM long_texts");
        assertThat(all).hasSize(ROWS);
        for (var row : all) {
            long time = row.path(0).asLong();
            assertThat(row.path(1).isNull() ? "none " : row.path(1).asString())
                    .startsWith(time % 10 == 0 ? "none " : "w" + time + " ");
        }
        // Rows of the same times in memory, so that the scan merges.
        cluster.sql("INSERT INTO long_texts VALUES (0, NULL), (%d, 'w%1$d ')".formatted(ROWS - 1));
        assertThat(
                        rows(
                                cluster,
                                "SELECT count(*) FROM long_texts WHERE line LIKE 'w' || ts::BIGINT"
                                        + " || ' %'"))
                .hasToString("[[" + ROWS * 9 / 10 + "]]");
        cluster.sql("DROP TABLE long_texts");
    }

    @Test
    void indexLetsASearchSkipRowsAndMissesNone(TestCluster cluster) throws Exception {
        create(cluster, "searched", "FULLTEXT INDEX", "WITH (append_mode = 'true')");
        cluster.sql("INSERT INTO searched VALUES (5, 'again: w39999!'), (6, 'w399990')");
        for (var step :
                List.of(
                        "SELECT 1",
                        "ADMIN flush_table('searched')",
                        "ADMIN compact_table('searched')")) {
            cluster.sql(step);
            for (var condition :
                    List.of(
                            "line @@ 'w39999'",
                            "matches_term(line, 'w39999')",
                            "matches(line, 'w39999 OR w0')")) {
                var query = "SELECT ts FROM searched WHERE " + condition + " ORDER BY ts";
                assertThat(rows(cluster, query)).as(query).hasToString("[[5],[39999]]");
            }
            var analysis =
                    rows(cluster, "EXPLAIN ANALYZE SELECT ts FROM searched WHERE line @@ 'w39999'");
            assertThat(analysis.at("/1/5").asLong())
                    .as("rows read: %s", analysis)
                    .isBetween(1L, ROWS / 2L);
        }
        for (int row : List.of(1, 8_191, 8_192, 16_383, 16_384, 32_769)) {
            assertThat(rows(cluster, "SELECT ts FROM searched WHERE line @@ 'w" + row + "'"))
                    .hasToString("[[" + row + "]]");
        }
        cluster.sql("DROP TABLE searched");
    }

    @Test
    void searchSkipsUnflushedRowsToo(TestCluster cluster) throws Exception {
        cluster.sql(
                "CREATE TABLE fresh (ts TIMESTAMP(3) TIME INDEX, line STRING FULLTEXT INDEX) WITH"
                        + " (append_mode = 'true')");
        for (int first = 0; first < 1_000; first += 100) {
            cluster.sql(
                    """
                    INSERT INTO fresh SELECT number, 'all w' || (number + %d) FROM numbers LIMIT 100
                    """
                            .formatted(first));
        }
        cluster.sql("INSERT INTO fresh VALUES (200, 'w707')");
        cluster.sql("INSERT INTO fresh (ts) SELECT number FROM numbers LIMIT 100");
        var query = "SELECT ts FROM fresh WHERE line @@ 'w707' ORDER BY ts";
        assertThat(rows(cluster, query)).hasToString("[[7],[200]]");
        var analysis = rows(cluster, "EXPLAIN ANALYZE " + query);
        assertThat(analysis.at("/1/5").asLong()).as("rows read: %s", analysis).isBetween(1L, 400L);
        assertThat(rows(cluster, "SELECT count(*) FROM fresh WHERE line @@ 'all'"))
                .hasToString("[[1000]]");
        assertThat(rows(cluster, "SELECT ts FROM fresh WHERE line @@ 'none'")).isEmpty();
        cluster.sql("DROP TABLE fresh");
    }

    @Test
    void newerVersionWithoutTheWordHidesTheOlderOne(TestCluster cluster) throws Exception {
        create(cluster, "rewritten", "FULLTEXT INDEX", "");
        cluster.sql("INSERT INTO rewritten VALUES (7, 'other'); ADMIN flush_table('rewritten')");
        assertThat(rows(cluster, "SELECT ts FROM rewritten WHERE line @@ 'w7'")).isEmpty();
        assertThat(rows(cluster, "SELECT ts FROM rewritten WHERE line @@ 'w8'")).hasSize(1);
        cluster.sql("DROP TABLE rewritten");
    }
}
