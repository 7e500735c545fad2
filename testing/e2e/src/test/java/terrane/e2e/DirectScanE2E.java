package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/// The ways in which people and Grafana write a dashboard's query run without DuckDB, and have the
/// columns, types and rows that DuckDB gives.
@ExtendWith(SharedCluster.class)
class DirectScanE2E {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final List<String> SPANS =
            List.of(
                    "date_bin(INTERVAL '7 minutes', ts)",
                    "date_bin('1h'::interval, ts)",
                    "date_bin('90m', ts)",
                    "date_bin('45 s', ts)",
                    "date_bin('2min', ts)",
                    "date_bin('30 sec', ts)",
                    "date_bin('3d', ts)",
                    "date_bin('1w', ts)",
                    "date_bin(INTERVAL 1 WEEK, ts)",
                    "time_bucket(INTERVAL '5' MINUTE, ts)",
                    "date_trunc('DAY', ts)",
                    "floor(extract(epoch from ts)/300)*300");

    private static final List<String> CONDITIONS =
            List.of(
                    "ts >= '1970-01-01 05:00' AND ts < TIMESTAMP '1970-01-02'",
                    "(ts > '1969-12-31 20:00:00.5'::timestamp AND (host NOT IN ('a', 'x')))",
                    "ts BETWEEN '1969-12-31T22:00:00Z' AND '1970-01-01T09:00:00+02:00'",
                    "ts BETWEEN FROM_UNIXTIME(100) AND FROM_UNIXTIME(40000)",
                    "ts > now() - INTERVAL '3 hours' AND used BETWEEN 10 AND 80",
                    "ts < now() + '1h'::INTERVAL AND ts > now() - INTERVAL 2 DAY");

    private static final List<String> OTHERS =
            List.of(
                    "SELECT unix_timestamp(ts) // 600 * 600 AS \"time\", host AS metric, max(used)"
                        + " FROM spans WHERE ts >= FROM_UNIXTIME(0) GROUP BY 1, 2 ORDER BY 1, 2",
                    "SELECT host, sum(used) used FROM spans WHERE used > 50 GROUP BY host"
                            + " ORDER BY used DESC, host",
                    "SELECT date_bin('1d', ts) AS ts, min(used) AS host FROM spans"
                            + " GROUP BY date_bin('1d', ts) ORDER BY host, ts");

    @Test
    void resultsAreThoseOfDuckDb(TestCluster cluster) throws Exception {
        fill(cluster);
        var queries = new ArrayList<>(OTHERS);
        for (var span : SPANS) {
            queries.add("SELECT " + span + " AS t, count(*) FROM spans GROUP BY t ORDER BY t");
        }
        for (var condition : CONDITIONS) {
            queries.add("SELECT * FROM spans WHERE " + condition + " ORDER BY ts");
        }
        for (var zone : List.of("UTC", "Asia/Kathmandu")) {
            var set = "SET time_zone = '" + zone + "'; ";
            for (var query : queries) {
                assertThat(last(cluster, set + "EXPLAIN " + query).toString())
                        .as(query)
                        .doesNotContain("ROWS is not possible");
                var direct = last(cluster, set + query);
                assertThat(direct.path("rows")).as(query).isNotEmpty();
                assertThat(direct)
                        .as(set + query)
                        .isEqualTo(last(cluster, set + "SET direct_scan = FALSE; " + query));
            }
        }
        cluster.sql("DROP TABLE spans");
    }

    /// Rows around the begin of 1970, and recent ones that are far from the bounds of the queries.
    private static void fill(TestCluster cluster) throws Exception {
        var random = new Random(1);
        var hosts = List.of("'a'", "'b'", "'x'", "'y'", "NULL");
        var rows = new StringJoiner(", ");
        long now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toEpochMilli();
        for (int i = 0; i < 300; i++) {
            long time = i < 280 ? (i - 100) * 777_777L : now - (i - 280) * 7_200_000L - 60_000;
            var host = hosts.get(random.nextInt(hosts.size()));
            rows.add("(%s, %d, %d)".formatted(host, time, random.nextInt(100)));
        }
        cluster.sql(
                """
                CREATE TABLE spans (host STRING, ts TIMESTAMP(3) TIME INDEX, used BIGINT,
                  PRIMARY KEY (host))
                PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');
                INSERT INTO spans VALUES
                """
                        + rows);
    }

    private static JsonNode last(TestCluster cluster, String statements) throws Exception {
        var output = JSON.readTree(cluster.sql(statements)).path("output");
        return output.path(output.size() - 1).path("records");
    }
}
