package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Reads from followers in every way that a query can run, while the region changes.
@ExtendWith(SharedCluster.class)
class FollowerReadE2E {
    private static final Duration AT_MOST = Duration.ofSeconds(60);
    private static final String FOLLOWER = "SET read_preference = 'follower'; ";
    private static final String PREFERENCE = "x-greptime-read-preference";
    private static final String COUNT = "SELECT count(*) FROM followed";
    private static final int HOSTS = 40;
    private static final int RACES = Boolean.getBoolean("terrane.soak") ? 300 : 24;

    /// Each counts the rows by another method.
    private static final List<String> COUNTS =
            List.of(
                    COUNT,
                    "SELECT count(*) FROM followed WHERE v * 2 > 1",
                    "SET direct_scan = FALSE; " + COUNT,
                    "SET direct_scan = FALSE; SET datanode_query = FALSE; " + COUNT);

    private int rounds;

    @Test
    void followersShowEveryWriteWhileTheRegionChanges(TestCluster cluster) throws Exception {
        cluster.sql(
                "CREATE TABLE followed (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v DOUBLE)"
                        + " WITH (followers = 1)");
        writeAndRead(cluster);
        for (var change : List.of("flush_table", "flush_table", "compact_table")) {
            cluster.sql("ADMIN %s('followed')".formatted(change));
            writeAndRead(cluster);
        }
        readWhileTheLeaderIsPaused(cluster);

        long region = ofLeader(cluster, "region_id");
        long source = ofLeader(cluster, "peer_id");
        cluster.sql(
                "ADMIN migrate_region(%d, %d, %d)"
                        .formatted(region, source, (source + 1) % TestCluster.DATANODES));
        writeUntil(cluster, () -> ofLeader(cluster, "peer_id") != source);
        writeAndRead(cluster);

        // It is refused until the move has ended.
        writeUntil(
                cluster,
                () -> send(cluster, "ADMIN split_region(%d)".formatted(region)).isSuccess());
        writeUntil(cluster, () -> ofLeader(cluster, "region_id") != region);
        writeAndRead(cluster);

        assertThat(cluster.sql(FOLLOWER + "EXPLAIN " + COUNT)).contains("follower on datanode");
        writeUntil(cluster, () -> send(cluster, "DROP TABLE followed").isSuccess());
    }

    private void writeUntil(TestCluster cluster, Callable<Boolean> isDone) {
        await().atMost(AT_MOST)
                .pollInSameThread()
                .until(() -> {
                    write(cluster);
                    assertThat(number(cluster, FOLLOWER + COUNT)).isEqualTo(rowCount());
                    return isDone.call();
                });
    }

    private long rowCount() {
        return (long) rounds * HOSTS;
    }

    private void write(TestCluster cluster) throws Exception {
        rounds++;
        cluster.sql(
                IntStream.range(0, HOSTS)
                        .mapToObj(host -> "('h%d', %d, %d)".formatted(host, rounds * 1_000, rounds))
                        .collect(Collectors.joining(", ", "INSERT INTO followed VALUES ", "")));
    }

    /// Every answer must be right. A follower may lag, so each query is repeated until followers
    /// have answered it.
    private void writeAndRead(TestCluster cluster) throws Exception {
        write(cluster);
        for (var sql : COUNTS) {
            untilFollowersAnswer(
                    cluster,
                    () ->
                            assertThat(number(cluster, FOLLOWER + sql))
                                    .as(sql)
                                    .isEqualTo(rowCount()));
        }
        var newest = "SELECT v::BIGINT FROM followed WHERE host = 'h1' ORDER BY ts DESC LIMIT 1";
        untilFollowersAnswer(
                cluster, () -> assertThat(number(cluster, FOLLOWER + newest)).isEqualTo(rounds));
        var rows = "SELECT host, v FROM followed ORDER BY ts DESC LIMIT 1";
        untilFollowersAnswer(
                cluster,
                () -> assertThat(cluster.sql(FOLLOWER + rows)).contains("," + rounds + ".0]"));
        var all = "SELECT v FROM followed";
        untilFollowersAnswer(
                cluster,
                () -> assertThat(cluster.sql(FOLLOWER + all)).contains("[" + rounds + ".0]"));
        var promql =
                "http://%s/v1/prometheus/api/v1/query?timeout=30s&time=%d&query=sum(followed)"
                        .formatted(cluster.frontendHttp(), rounds);
        untilFollowersAnswer(
                cluster,
                () ->
                        assertThat(
                                        cluster.calls()
                                                .post(promql, "", Map.of(PREFERENCE, "follower"))
                                                .body())
                                .contains("\"" + rowCount() + "\""));
        awaitFollowerInPlan(cluster, FOLLOWER);
    }

    private static void untilFollowersAnswer(TestCluster cluster, ThrowingRunnable check) {
        await().atMost(AT_MOST)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .pollInSameThread()
                .until(() -> {
                    long before = followerReads(cluster);
                    Assertions.assertDoesNotThrow(check::run);
                    return followerReads(cluster) > before;
                });
    }

    private static void awaitFollowerInPlan(TestCluster cluster, String settings) {
        await().atMost(AT_MOST)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .untilAsserted(() ->
                        assertThat(cluster.sql(settings + "EXPLAIN ANALYZE " + COUNT))
                                .contains("\"follower\"")
                                .doesNotContain("leader, because"));
    }

    private void readWhileTheLeaderIsPaused(TestCluster cluster) throws Exception {
        var stale = FOLLOWER + "SET max_staleness = '1m'; ";
        awaitFollowerInPlan(cluster, stale);
        untilFollowersAnswer(
                cluster,
                () -> {
                    var leader = cluster.datanode((int) ofLeader(cluster, "peer_id"));
                    leader.pause();
                    try {
                        assertThat(number(cluster, stale + COUNT)).isEqualTo(rowCount());
                    } finally {
                        leader.resume();
                    }
                });
        long before = followerReads(cluster);
        cluster.sql(
                stale
                        + "INSERT INTO followed SELECT * FROM followed; DELETE FROM followed WHERE"
                        + " v < 0");
        assertThat(followerReads(cluster)).as("what is written rests on leaders").isEqualTo(before);
    }

    /// The follower often has records behind the position here, with series that it must not show.
    @Test
    void readsBesideAWriterNeverGoBackInTime(TestCluster cluster) throws Exception {
        cluster.sql(
                """
                CREATE TABLE raced (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v DOUBLE);
                ALTER TABLE raced SET followers = 1
                """);
        var counts =
                List.of(
                        "SELECT count(*) FROM raced",
                        "SELECT count(*) FROM (SELECT host, max(v) FROM raced GROUP BY host)",
                        "SELECT count(*) FROM (SELECT DISTINCT ON (host) * FROM raced ORDER BY"
                                + " host, ts DESC)",
                        "SET direct_scan = FALSE; SELECT count(*) FROM raced");
        untilFollowersAnswer(cluster, () -> cluster.sql(FOLLOWER + counts.getFirst()));
        var isDone = new AtomicBoolean();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var writer =
                    threads.submit(() -> {
                        for (int i = 0; !isDone.get(); i++) {
                            cluster.sql(
                                    "INSERT INTO raced VALUES ('h%d', %d, 1)".formatted(i, i % 7));
                        }
                        return true;
                    });
            try {
                for (int i = 0; i < RACES; i++) {
                    var sql = counts.get(i % counts.size());
                    long before =
                            number(
                                    cluster,
                                    counts.getFirst()
                                            + (i % 9 == 0 ? "; ADMIN flush_table('raced')" : ""));
                    long seen = number(cluster, FOLLOWER + sql);
                    assertThat(seen).as(sql).isBetween(before, number(cluster, counts.getFirst()));
                }
            } finally {
                isDone.set(true);
            }
            assertThat(writer.get()).isTrue();
        }
        cluster.sql("DROP TABLE raced");
    }

    @Test
    void metricsAreReadFromTheFollowersOfTheirPhysicalTable(TestCluster cluster) throws Exception {
        cluster.sql(
                """
                CREATE TABLE followed_metrics (ts TIMESTAMP TIME INDEX, v DOUBLE)
                  ENGINE = metric WITH (physical_metric_table = '');
                ALTER TABLE followed_metrics SET followers = 1;
                CREATE TABLE followed_up (ts TIMESTAMP TIME INDEX, v DOUBLE, job STRING PRIMARY KEY)
                  ENGINE = metric WITH (on_physical_table = 'followed_metrics');
                INSERT INTO followed_up (ts, v, job) VALUES (1000, 42, 'a')
                """);
        for (var sql : List.of("TQL EVAL (1, 1, '1s') followed_up", "SELECT v FROM followed_up")) {
            untilFollowersAnswer(
                    cluster, () -> assertThat(cluster.sql(FOLLOWER + sql)).contains("42.0"));
        }
        cluster.sql("DROP TABLE followed_up; DROP TABLE followed_metrics");
    }

    @Test
    void wrongPreferencesAreRefusedWithAdvice(TestCluster cluster) throws Exception {
        cluster.sql("CREATE TABLE unfollowed (ts TIMESTAMP TIME INDEX)");
        var count = "SELECT count(*) FROM unfollowed";

        assertThat(send(cluster, FOLLOWER + count).body()).contains("the table has no followers");
        assertThat(number(cluster, "SET read_preference = follower_preferred; " + count)).isZero();
        assertThat(send(cluster, "SET read_preference = 'nearest'").body())
                .contains("write leader, follower or follower_preferred");
        assertThat(send(cluster, "SET max_staleness = '61s'").body())
                .contains("more than a minute");
        assertThat(
                        cluster.calls()
                                .sql(cluster.frontendHttp(), count, Map.of(PREFERENCE, "1"))
                                .body())
                .contains(PREFERENCE + " cannot be");
        assertThat(cluster.sql(FOLLOWER + "SELECT current_setting('read_preference')"))
                .contains("[\"follower\"]");
        cluster.sql("DROP TABLE unfollowed");
    }

    @Test
    void clientsOfPostgresAndMySqlSetAndResetThePreference(TestCluster cluster) throws Exception {
        cluster.sql("CREATE TABLE lonely (ts TIMESTAMP TIME INDEX)");
        for (var url :
                List.of(
                        "jdbc:postgresql://%s/public".formatted(cluster.frontendPort("postgres")),
                        "jdbc:mysql://%s/public".formatted(cluster.frontendPort("mysql")))) {
            try (var connection = DriverManager.getConnection(url, "terrane", "");
                    var statement = connection.createStatement()) {
                statement.execute("SET max_staleness = '5s'");
                statement.execute("SET read_preference = 'follower'");
                assertThatThrownBy(() -> statement.execute("SELECT * FROM lonely"))
                        .as(url)
                        .hasMessageContaining("the table has no followers");
                try (var shown =
                        statement.executeQuery(
                                url.contains("mysql")
                                        ? "SELECT @@max_staleness"
                                        : "SHOW max_staleness")) {
                    assertThat(shown.next()).isTrue();
                    assertThat(shown.getString(1)).isEqualTo("5000");
                }
                statement.execute(
                        url.contains("mysql") ? "SET read_preference = DEFAULT" : "RESET ALL");
                assertThat(statement.execute("SELECT * FROM lonely")).isTrue();
            }
        }
        cluster.sql("DROP TABLE lonely");
    }

    private static HttpCalls.Response send(TestCluster cluster, String sql) throws Exception {
        return cluster.calls().sql(cluster.frontendHttp(), sql, Map.of());
    }

    private static long ofLeader(TestCluster cluster, String column) throws Exception {
        return number(
                cluster,
                ("SELECT coalesce(min(%s), 0) FROM information_schema.region_peers"
                                + " WHERE table_name = 'followed' AND is_leader = 'Yes'")
                        .formatted(column));
    }

    private static long number(TestCluster cluster, String sql) throws Exception {
        return find("\"rows\":\\[\\[(\\d+)", cluster.sql(sql));
    }

    private static long followerReads(TestCluster cluster) throws Exception {
        long sum = 0;
        for (int peer = 0; peer < TestCluster.DATANODES; peer++) {
            var metrics = cluster.calls().get("http://" + cluster.datanodeHttp(peer) + "/metrics");
            sum += find("(?m)^terrane_datanode_follower_reads_total (\\d+)", metrics.body());
        }
        return sum;
    }

    private static long find(String regex, String text) {
        var matcher = Pattern.compile(regex).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return Long.parseLong(matcher.group(1));
    }
}
