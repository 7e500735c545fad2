package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/// Databases, views, flows and COPY in a real cluster.
@ExtendWith(SharedCluster.class)
class StatementsE2E {
    private static final String BY_HOUR =
            "SELECT host, date_bin('1 hour', ts) AS hour, sum(n) AS total FROM flowing GROUP BY"
                    + " host, hour";

    private final TestCluster cluster;

    StatementsE2E(TestCluster cluster) {
        this.cluster = cluster;
    }

    private String rows(String sql) throws Exception {
        return new JsonMapper().readTree(cluster.sql(sql)).findValues("rows").getLast().toString();
    }

    private void assertRefused(String sql, String reason) {
        assertThatThrownBy(() -> cluster.sql(sql)).hasMessageContaining(reason);
    }

    @Test
    void sinkFollowsLateAndDeletedRowsThroughMovesAndCompactions() throws Exception {
        cluster.sql(
                "CREATE TABLE flowing (host INT PRIMARY KEY, n INT, ts TIMESTAMP(0) TIME INDEX)"
                    + " PARTITION ON COLUMNS (host) (host < 2, host >= 2); CREATE FLOW hourly SINK"
                    + " TO hours EVAL INTERVAL '300ms' AS "
                        + BY_HOUR);

        var random = new Random(7);
        for (var function : List.of("flush_table", "compact_table")) {
            new Admin(cluster)
                    .moveDuring(
                            "flowing",
                            _ ->
                                    cluster.sql(
                                            "INSERT INTO flowing SELECT range % 4, range, range * "
                                                    + random.nextInt(15_000)
                                                    + " % 15000 - 3600 FROM range(20)"));
            cluster.sql("ADMIN %s('flowing')".formatted(function));
            awaitSink();
            cluster.sql("DELETE FROM flowing WHERE host < 2 OR ts < 0");
            awaitSink();
        }
        cluster.sql("DROP FLOW hourly");
    }

    private void awaitSink() {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(
                                        rows(
                                                "SELECT host, hour::TIMESTAMP, total FROM hours"
                                                        + " ORDER BY ALL"))
                                .isEqualTo(rows(BY_HOUR + " ORDER BY ALL")));
    }

    @Test
    void flowComputesOnlyWhatHasChangedAndKeepsResultsOfExpiredRows() throws Exception {
        cluster.sql(
                "CREATE TABLE brief (ts TIMESTAMP(0) TIME INDEX); INSERT INTO brief VALUES (0),"
                        + " (86400), (172800); CREATE FLOW daily SINK TO days EVAL INTERVAL '1h' AS"
                        + " SELECT date_trunc('day', ts) AS day, count(*) AS n FROM brief GROUP BY"
                        + " day");
        var flush = "ADMIN flush_flow('daily')";
        assertThat(rows(flush)).isEqualTo("[[3]]");
        assertThat(rows("INSERT INTO brief VALUES (1), (172801); " + flush)).isEqualTo("[[2]]");
        cluster.sql("ALTER TABLE brief SET ttl = '7d'; INSERT INTO brief VALUES (2); " + flush);
        assertThat(rows("SELECT n FROM days ORDER BY day")).isEqualTo("[[2],[1],[2]]");
        assertRefused("DROP TABLE days; " + flush, "TRN-010");
        assertThat(
                        rows(
                                "SELECT status, last_error FROM information_schema.flows WHERE"
                                        + " flow_name = 'daily'"))
                .contains("FAILED", "days");
    }

    @Test
    void tablesFollowTheTtlOfTheirDatabase() throws Exception {
        cluster.sql(
                "CREATE DATABASE aging; USE aging; CREATE TABLE a (ts TIMESTAMP TIME INDEX); CREATE"
                    + " TABLE b (ts TIMESTAMP TIME INDEX) WITH (ttl = 'forever'); INSERT INTO a"
                    + " VALUES (1); INSERT INTO b VALUES (2); ALTER DATABASE aging SET ttl = '1d'");
        assertThat(rows("FROM aging.a UNION FROM aging.b")).isEqualTo("[[2]]");
        assertThat(
                        rows(
                                "CREATE TABLE ageless CLONE aging.a; INSERT INTO ageless VALUES"
                                        + " (3); SELECT max(ts) FROM ageless"))
                .isEqualTo("[[3]]");
        assertRefused("DROP DATABASE aging; USE aging", "TRN-009");
        assertThat(rows("CREATE DATABASE aging; UNDROP TABLE aging.b; FROM aging.b"))
                .isEqualTo("[[2]]");
    }

    @Test
    void viewReadsTheTablesThatItsAuthorMeant() throws Exception {
        cluster.sql(
                "CREATE DATABASE seen; USE seen; CREATE TABLE t (ts TIMESTAMP TIME INDEX); INSERT"
                    + " INTO t VALUES (1); CREATE VIEW v (time) AS FROM t; CREATE VIEW w AS FROM"
                    + " v");
        assertThat(rows("WITH t AS (SELECT 5) SELECT seen.w.time FROM seen.w")).isEqualTo("[[1]]");
        assertRefused("CREATE VIEW leak AS FROM read_text('/etc/passwd')", "not allowed");
        assertRefused("USE seen; CREATE OR REPLACE VIEW v AS FROM w; FROM v", "read each other");
    }

    @ParameterizedTest
    @ValueSource(strings = {"parquet", "csv", "json"})
    void copyBringsEveryValueBack(String format) throws Exception {
        var use = "USE %s; SET time_zone = '+8:00'; ".formatted(format);
        cluster.sql(
                "CREATE DATABASE "
                        + format
                        + "; "
                        + use
                        + """
                        CREATE TABLE t (h STRING PRIMARY KEY, v DOUBLE, r BINARY, u UINT64,
                          d DECIMAL(30, 3), e VECTOR(2), ts TIMESTAMP(9) TIME INDEX);
                        INSERT INTO t VALUES ('', '-inf', NULL, NULL, NULL, NULL, 5),
                          ('a,"😀', 'NaN', X'00ff', 18446744073709551615,
                           12345678901234567890.125, '[1, 2.5]', 1123456789)
                        """);
        var before = rows(use + "SELECT COLUMNS(*)::VARCHAR FROM t ORDER BY ALL");
        cluster.sql(
                use
                        + "COPY t TO 'shared://t.%s'; TRUNCATE t; COPY t FROM 'shared://t.%s'"
                                .formatted(format, format));
        assertThat(rows(use + "SELECT COLUMNS(*)::VARCHAR FROM t ORDER BY ALL")).isEqualTo(before);
        assertRefused(use + "INSERT INTO t (e, ts) VALUES ('[1]', 1)", "Vector(2)");
        assertRefused(use + "ALTER TABLE t ADD COLUMN f VECTOR(2) DEFAULT '[1]'", "Vector(2)");
        cluster.sql(use + "ALTER TABLE t ADD COLUMN f VECTOR(2) DEFAULT '[1, 2]' VECTOR INDEX");
        assertThat(rows(use + "SELECT DISTINCT vec_to_string(f) FROM t").toString())
                .contains("[1,2]");
    }

    @Test
    void copyReachesNoOtherFiles() {
        for (var path :
                List.of(
                        "shared://../x",
                        "shared://a/../../x",
                        "shared:///x",
                        "/etc/x",
                        "http://host/x")) {
            assertRefused("COPY (SELECT 1) TO '" + path + "'", "frontend.copy.folder");
        }
        assertRefused(
                "COPY (SELECT 1) TO 's3://bucket/x' CONNECTION (ENDPOINT = 'http://%s')"
                        .formatted(cluster.frontendHttp()),
                "frontend.copy.endpoints");
        assertRefused("COPY (FROM read_text('/etc/passwd')) TO 'shared://x'", "not allowed");
    }
}
