package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;

import java.util.List;

/// With 64 processors and a small heap, the scans compute what they do with two.
class ManyProcessorsE2E {
    private static final String TABLE =
            """
            CREATE TABLE m (host STRING, v BIGINT, ts TIMESTAMP(0) TIME INDEX, PRIMARY KEY (host));
            INSERT INTO m SELECT 'h' || (i % 8), i, to_timestamp(i // 8)
                FROM generate_series(0, 1199999) AS numbers(i);
            ADMIN flush_table('m')
            """;

    private record Case(String sql, String rows) {}

    private static final List<Case> CASES =
            List.of(
                    new Case(
                            "SELECT count(*), max(v + 1) FROM m WHERE v % 2 = 0", "600000,1199999"),
                    new Case(
                            """
                            SELECT count(*), min(v)
                            FROM (SELECT * FROM m ORDER BY v DESC LIMIT 20000)
                            """,
                            "20000,1180000"),
                    new Case(
                            """
                            SELECT count(*), min(n)
                            FROM (SELECT v // 40, count(*) AS n FROM m GROUP BY 1)
                            """,
                            "30000,40"),
                    new Case(
                            """
                            SELECT count(*), max(r)
                            FROM (SELECT rank() OVER (PARTITION BY host ORDER BY v) AS r FROM m)
                            """,
                            "1200000,150000"));

    @Test
    void largeScansTakeTurnsAndStayInTheScans() throws Exception {
        var data = TestCluster.emptyFolder("many-processors").resolve("data");
        var options = List.of("-XX:ActiveProcessorCount=64");
        try (var cluster = UpProcess.start(data, options, "--metasrvs=1", "--datanodes=1")) {
            cluster.sql(TABLE);
            for (var each : CASES) {
                assertThat(cluster.sql(each.sql())).contains("[[" + each.rows() + "]]");
                assertThat(cluster.sql("EXPLAIN ANALYZE " + each.sql()))
                        .contains("\"PUSHDOWN\"")
                        .doesNotContain("so many");
            }
        }
    }
}
