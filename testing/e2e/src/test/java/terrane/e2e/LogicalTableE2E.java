package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import java.util.Map;

/// Logical tables share a physical one, and SQL and TQL see each by itself.
@ExtendWith(SharedCluster.class)
class LogicalTableE2E {
    private static String physical(String name) {
        return ("CREATE TABLE %s (ts TIMESTAMP TIME INDEX, val DOUBLE) ENGINE = metric WITH"
                        + " (physical_metric_table = '');")
                .formatted(name);
    }

    private static String logical(String name, String physical) {
        return ("CREATE TABLE %s (ts TIMESTAMP TIME INDEX, val DOUBLE, host STRING PRIMARY KEY)"
                        + " ENGINE = metric WITH (on_physical_table = '%s');")
                .formatted(name, physical);
    }

    private static String refusal(TestCluster cluster, String sql) throws Exception {
        var reply = cluster.calls().sql(cluster.frontendHttp(), sql, Map.of());
        assertThat(reply.status()).as(reply.body()).isBetween(400, 499);
        return reply.body();
    }

    @Test
    void changeOfOneLogicalTableLeavesTheOthersAlone(TestCluster cluster) throws Exception {
        cluster.sql(physical("shared") + logical("one", "shared") + logical("two", "shared"));
        cluster.sql(
                """
                INSERT INTO one (host, ts, val) VALUES ('a', 1, 1), ('b"/', 1, 2), (NULL, 1, 3);
                INSERT INTO two (host, ts, val) VALUES ('a', 1, 10);
                ADMIN flush_table('shared');
                ALTER TABLE one ADD COLUMN dc STRING PRIMARY KEY;
                INSERT INTO one (host, dc, ts, val) VALUES ('a', NULL, 1, 4), ('a', 'x', 1, 5);
                DELETE FROM one WHERE host IS NULL;
                ALTER TABLE one RENAME three
                """);
        assertThat(cluster.sql("SELECT dc, host, val FROM three ORDER BY val"))
                .contains("[[null,\"b\\\"/\",2.0],[null,\"a\",4.0],[\"x\",\"a\",5.0]]");
        assertThat(cluster.sql("SELECT count(*) FROM three JOIN two USING (host)"))
                .contains("[[2]]");
        assertThat(cluster.sql("TRUNCATE three; SELECT count(*) FROM three")).contains("[[0]]");
        assertThat(cluster.sql("SELECT * FROM two")).contains("[[\"a\",1,10.0]]");

        assertThat(refusal(cluster, "DROP TABLE shared")).contains("drop these first");
        assertThat(refusal(cluster, "INSERT INTO shared (ts) VALUES (1)")).contains("logical");
        assertThat(refusal(cluster, "ALTER TABLE two ADD COLUMN n INT")).contains("only labels");
        assertThat(refusal(cluster, "CREATE SNAPSHOT s ON two")).contains("'shared'");
        assertThat(refusal(cluster, "CREATE TABLE four CLONE two")).contains("'shared'");
        cluster.sql("DROP TABLE two;" + logical("two", "shared"));
        assertThat(cluster.sql("SELECT count(*) FROM two")).contains("[[0]]");
        cluster.sql("DROP TABLE two, three; DROP TABLE shared");
    }

    @Test
    void sqlTqlAndFlowsReadEveryRowWhileTheRegionMoves(TestCluster cluster) throws Exception {
        cluster.sql(physical("moving") + logical("hits", "moving"));
        cluster.sql(
                "CREATE FLOW hits_flow SINK TO hits_by_day AS SELECT date_bin('1 day', ts) AS day,"
                        + " count(*) AS n FROM hits GROUP BY day");
        var tql =
                "WITH t AS (TQL EVAL (3600, 3600, '1s') sum(count_over_time(hits[2h])) AS n)"
                        + " SELECT n::INT FROM t";
        int rounds =
                new Admin(cluster)
                        .moveDuring(
                                "moving",
                                round -> {
                                    cluster.sql(
                                            "INSERT INTO hits (host, ts, val) VALUES ('a', %d, 1)"
                                                    .formatted(round));
                                    var count = "[[" + (round + 1) + "]]";
                                    assertThat(cluster.sql(tql)).contains(count);
                                    assertThat(cluster.sql("SELECT count(*) FROM hits"))
                                            .contains(count);
                                });
        assertThat(cluster.sql("ADMIN flush_flow('hits_flow'); SELECT n FROM hits_by_day"))
                .contains("[[" + rounds + "]]");
        cluster.sql("DROP FLOW hits_flow; DROP TABLE hits, hits_by_day; DROP TABLE moving");
    }
}
