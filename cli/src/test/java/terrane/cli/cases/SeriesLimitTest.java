package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.cli.cases.RemoteRequests.message;
import static terrane.cli.cases.RemoteRequests.outcome;

import com.google.protobuf.ByteString;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.core.time.SystemClock;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

@ExtendWith(CaseCluster.Shared.class)
class SeriesLimitTest {
    private final long now = new SystemClock().now().toEpochMilli();

    /// @param series each a metric and a job: `up/a`
    private HttpResponse<String> write(CaseSession session, String... series)
            throws IOException, InterruptedException {
        var request = ByteString.EMPTY;
        for (var each : series) {
            var parts = each.split("/", -1);
            request =
                    request.concat(
                            RemoteRequests.series(parts[0], parts[1], 2, message(1, 1.0, 2, now)));
        }
        return RemoteRequests.write(session, request);
    }

    private static void set(CaseSession session, String options)
            throws IOException, InterruptedException {
        session.execute("ALTER DATABASE %s SET %s".formatted(session.database(), options));
    }

    @Test
    void newSeriesAboveALimitAreRefusedAndTheRestIsWritten(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("limited")) {
            set(session, "max_series_per_metric = '2, wide = 3', max_series = 6");
            var reply = write(session, "up/a", "up/b", "up/c", "wide/a", "wide/b", "wide/c");
            assertThat(outcome(reply)).isEqualTo("400: 5 0 0");
            assertThat(reply.body())
                    .contains(
                            "TRN-029", "metric 'up'", "max_series_per_metric=2", "ALTER DATABASE");
            assertThat(write(session, "x/a", "y/a", "up/a").body())
                    .contains("2 samples were written and 1 refused", "max_series=6");
            assertThat(session.run("SELECT job FROM up ORDER BY job").rows())
                    .containsExactly("| a |", "| b |");
            var refused =
                    "SELECT table_name FROM information_schema.refused_rows WHERE table_schema ="
                            + " 'limited'";
            assertThat(session.run(refused).rows()).containsExactlyInAnyOrder("| up |", "| y |");

            session.execute("DROP TABLE x");
            assertThat(outcome(write(session, "y/a"))).isEqualTo("204: 1 0 0");

            session.execute("ALTER DATABASE limited UNSET max_series_per_metric, max_series");
            assertThat(outcome(write(session, "up/c", "y/a"))).isEqualTo("204: 2 0 0");
            set(session, "max_new_series_per_metric = 1");
            assertThat(write(session, "z/a", "z/b").body())
                    .contains("1 refused", "new series in this minute");
        }
    }

    @Test
    void limitsHoldForEveryProtocolAndForExemplars(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("limited_protocols")) {
            set(session, "max_series = 1");
            assertThat(outcome(write(session, "up/a"))).isEqualTo("204: 1 0 0");

            var sample = message(1, 1.0, 2, now + 1);
            var exemplar = message(1, new byte[] {3, 4}, 2, 1.0, 3, now);
            var second =
                    message(4, "", 4, "__name__", 4, "up", 4, "job", 4, "a", 4, "b")
                            .concat(
                                    message(
                                            5,
                                            message(
                                                    1,
                                                    new byte[] {1, 2, 3, 5},
                                                    2,
                                                    sample,
                                                    4,
                                                    exemplar)))
                            .concat(
                                    message(
                                            5,
                                            message(
                                                    1,
                                                    new byte[] {1, 2, 3, 4},
                                                    2,
                                                    sample,
                                                    4,
                                                    exemplar)));
            assertThat(outcome(RemoteRequests.writeSecond(session, second)))
                    .isEqualTo("400: 1 0 1");

            var point =
                    """
                    {"timeUnixNano":"%d000000","asInt":"1",
                     "attributes":[{"key":"job","value":{"stringValue":"%s"}}]}\
                    """;
            var otlp =
                    """
                    {"resourceMetrics":[{"scopeMetrics":[{"metrics":[
                     {"name":"up","gauge":{"dataPoints":[%s,%s]}}]}]}]}\
                    """
                            .formatted(
                                    point.formatted(now + 2, "b"), point.formatted(now + 2, "a"));
            var reply =
                    session.post(
                            "/v1/otlp/v1/metrics",
                            "application/json",
                            otlp.getBytes(StandardCharsets.UTF_8));
            assertThat(reply.body())
                    .contains("\"rejectedDataPoints\": \"1\"", "too many active series");
            assertThat(session.run("SELECT job, count(*) FROM up GROUP BY job").rows())
                    .containsExactly("| a | 3 |");
        }
    }

    @Test
    void newLeaderKnowsTheSeriesOfItsFilesAndMemtable(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("limited_and_moved")) {
            assertThat(outcome(write(session, "up/a"))).isEqualTo("204: 1 0 0");
            // The frontend does not remember these, so it must ask the leader.
            var insert =
                    "INSERT INTO up (job, greptime_timestamp, greptime_value) VALUES ('%s', %s, 1)";
            session.execute(insert.formatted("flushed", "now()"));
            session.execute(insert.formatted("ended", "now() - INTERVAL '61 minutes'"));
            session.execute("ADMIN flush_table('up')");
            session.execute(insert.formatted("unflushed", "now()"));
            set(session, "max_series = 4");

            var leader =
                    "SELECT region_id, peer_id FROM information_schema.region_peers"
                            + " WHERE table_schema = 'limited_and_moved' AND is_leader = 'Yes'";
            var cells = Answer.cells(session.run(leader).rows().getFirst());
            int from = Integer.parseInt(cells.get(2));
            session.execute(
                    "ADMIN migrate_region(%s, %d, %d)".formatted(cells.get(1), from, 3 - from));
            var moved = "| %s | %d |".formatted(cells.get(1), 3 - from);
            DeleteSeriesTest.awaitRow(session, leader, moved);

            assertThat(outcome(write(session, "up/b", "up/c"))).isEqualTo("400: 1 0 0");
            assertThat(outcome(write(session, "up/a", "up/flushed", "up/unflushed")))
                    .isEqualTo("204: 3 0 0");
            assertThat(outcome(write(session, "up/ended"))).isEqualTo("400: 0 0 0");
        }
    }

    @Test
    void limitOfADatabaseCountsAllItsRegions(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("limited_regions")) {
            session.execute(
                    """
                    CREATE TABLE greptime_physical_table
                    (ts TIMESTAMP TIME INDEX, val DOUBLE, p STRING PRIMARY KEY)
                    PARTITION ON COLUMNS (p) (p < 'g', p >= 'g' AND p < 'm', p >= 'm')
                    ENGINE = metric WITH (physical_metric_table = '')
                    """);
            set(session, "max_series = 20");
            var series =
                    IntStream.range(0, 30).mapToObj(i -> "m" + i + "/a").toArray(String[]::new);
            assertThat(outcome(write(session, series))).isEqualTo("400: 20 0 0");
            assertThat(outcome(write(session, series))).isEqualTo("400: 20 0 0");
        }
    }

    @Test
    void wrongLimitsAreRefused(CaseCluster cluster) throws IOException, InterruptedException {
        try (var session = cluster.open("limited_wrongly")) {
            for (var wrong :
                    List.of(
                            "max_series = 0",
                            "max_series = '1e6'",
                            "max_series = 'up = 5'",
                            "max_series = ''",
                            "max_series_per_metric = '1, 2'",
                            "max_series_per_metric = '= 2'",
                            "max_series_per_metric = 'node_* = 2'")) {
                assertThat(session.run("ALTER DATABASE limited_wrongly SET " + wrong).toString())
                        .as(wrong)
                        .contains("expected a number above 0");
            }
            assertThat(outcome(write(session, "up/a"))).isEqualTo("204: 1 0 0");
            for (var wrong :
                    List.of(
                            "ALTER TABLE up SET max_series = 1",
                            "CREATE TABLE t (ts TIMESTAMP TIME INDEX) WITH (max_series = 1)")) {
                assertThat(session.run(wrong).toString()).contains("options of a database");
            }
        }
    }
}
