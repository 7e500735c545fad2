package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.HistogramCodec;
import terrane.core.histogram.NativeHistogram;
import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A cluster with every kind of object is backed up and lost. A new one gets everything back, by a
/// restore that is killed and repeated.
class WholeBackupE2E {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, String> BOSS = basic("boss", "secret of the boss");

    private static final String RULES =
            """
            groups:
              - name: node
                interval: 1h
                rules:
                  - record: never:sum
                    expr: sum(never)
            """;

    private static final String PIPELINE =
            """
            processors:
              - dissect:
                  field: message
                  pattern: '%{word} %{rest}'
            """;

    private final HttpCalls calls = new HttpCalls(TIMEOUT);
    @TempDir private Path backups;
    private int tables;
    private int metrics;

    @Test
    void everythingComesBackOnAnEmptyCluster() throws Exception {
        backUpAndRestore("whole-backup", 6, 20);
    }

    @Test
    @Tag("soak")
    void hundredsOfTablesAndThousandsOfMetricsComeBack() throws Exception {
        backUpAndRestore("large-backup", 500, 3_000);
    }

    private void backUpAndRestore(String name, int tableCount, int metricCount) throws Exception {
        tables = tableCount;
        metrics = metricCount;
        try (calls) {
            Map<String, String> before;
            String token;
            Path lostStorage;
            try (var old = start(name + "-old")) {
                token = addUsers(old);
                fill(old);
                before = observe(old);
                lostStorage = storage(old);
                backUp(old);
            }
            try (var fresh = start(name + "-new")) {
                refusesWhatWouldHarm(fresh, lostStorage);
                restore(fresh);
                assertThat(observe(fresh)).isEqualTo(before);
                loginsWork(fresh, token);
                flowGoesOn(fresh);
                metricComesBackUnderAnotherName(fresh);
            }
        }
    }

    private String addUsers(UpProcess cluster) throws Exception {
        sql(cluster, "CREATE USER boss PASSWORD 'secret of the boss'");
        sql(
                cluster,
                """
                CREATE ROLE readers; GRANT READ ON TABLE cpu TO readers;
                CREATE USER ann PASSWORD 'secret of ann'; GRANT readers TO ann;
                CREATE USER admin PASSWORD 'manages users only'; GRANT ADMIN ON * TO admin
                """);
        return rows(cluster, "CREATE TOKEN grafana FOR ann").get(0).get(0).asString();
    }

    private void fill(UpProcess cluster) throws Exception {
        sql(
                cluster,
                """
                CREATE DATABASE plant WITH (ttl = '100y'); CREATE DATABASE vacant;
                CREATE TABLE plant.valves (ts TIMESTAMP TIME INDEX, v DOUBLE);
                INSERT INTO plant.valves VALUES (1000, 1), (2000, 2);
                CREATE TABLE cpu (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v BIGINT)
                    PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');
                INSERT INTO cpu VALUES ('a', 0, 1), ('a', 1000, 2), ('z', 0, 4);
                CREATE VIEW busy AS SELECT host, sum(v) AS total FROM cpu GROUP BY host;
                CREATE FLOW minutes SINK TO by_minute EVAL INTERVAL '1h' AS
                    SELECT host, date_bin('1 minute', ts) AS minute, sum(v) AS total FROM cpu
                    GROUP BY host, minute;
                ADMIN flush_flow('minutes'); ADMIN flush_table('cpu');
                INSERT INTO cpu VALUES ('a', 86400000, 8);
                CREATE TABLE gone (ts TIMESTAMP TIME INDEX); DROP TABLE gone;
                CREATE TABLE physical (ts TIMESTAMP TIME INDEX, val DOUBLE) ENGINE = metric
                    WITH (physical_metric_table = '')
                """);
        var metric =
                """
                CREATE TABLE m%1$d (ts TIMESTAMP TIME INDEX, val DOUBLE, job STRING PRIMARY KEY)
                    ENGINE = metric WITH (on_physical_table = 'physical');
                INSERT INTO m%1$d (ts, val, job) VALUES (1000, %1$d, 'a'), (1000, 1, 'b');
                """;
        runForEach(cluster, metrics, metric);
        var histogram = NativeHistogram.custom(new double[] {1}, 3, 2, HistogramBuckets.of(0, 3));
        sql(
                cluster,
                """
                ALTER TABLE m5 ADD COLUMN greptime_histogram BINARY;
                INSERT INTO m5 (ts, greptime_histogram, job) VALUES (9000, X'%s', 'a')
                """
                        .formatted(HexFormat.of().formatHex(HistogramCodec.encode(histogram))));
        runForEach(
                cluster,
                tables,
                "CREATE TABLE t%1$d (ts TIMESTAMP TIME INDEX, v BIGINT);"
                        + " INSERT INTO t%1$d VALUES (1, %1$d), (2, 1);");
        post(cluster, "/v1/prometheus/rules/node.yml", RULES);
        post(cluster, "/v1/pipelines/words", PIPELINE);
        await("the rules have their table")
                .atMost(TIMEOUT)
                .until(() ->
                        calls.sql(cluster.frontend(), "SELECT * FROM __rule_state", BOSS)
                                .isSuccess());
    }

    private void runForEach(UpProcess cluster, int count, String statements) throws Exception {
        for (int at = 0; at < count; at += 50) {
            sql(
                    cluster,
                    IntStream.range(at, Math.min(count, at + 50))
                            .mapToObj(statements::formatted)
                            .collect(Collectors.joining()));
        }
    }

    /// The replies that must be the same on both clusters.
    private Map<String, String> observe(UpProcess cluster) throws Exception {
        var queries =
                new ArrayList<>(
                        List.of(
                                "SHOW TABLES",
                                "SHOW CREATE DATABASE plant",
                                "SHOW CREATE DATABASE vacant",
                                "SHOW CREATE TABLE cpu",
                                "SHOW CREATE FLOW minutes",
                                "SHOW USERS",
                                "SHOW GRANTS",
                                "SHOW TOKENS",
                                "SELECT * FROM plant.valves ORDER BY ts",
                                "SELECT * FROM busy ORDER BY host",
                                "SELECT * FROM by_minute ORDER BY host",
                                "SELECT * FROM m7 ORDER BY job"));
        IntStream.range(0, tables).forEach(i -> queries.add("SELECT count(*), sum(v) FROM t" + i));
        var replies = new LinkedHashMap<String, String>();
        for (var query : queries) {
            replies.put(query, rows(cluster, query).toString());
        }
        assertThat(replies).containsEntry("SELECT count(*), sum(v) FROM t5", "[[2,6]]");
        var promql = HttpCalls.encoded("count({__name__=~\"m.+\"})");
        var count = get(cluster, "/v1/prometheus/api/v1/query?time=2&query=" + promql);
        assertThat(count).contains("\"" + 2 * metrics + "\"");
        assertThat(rows(cluster, "SELECT sum(histogram_count(greptime_histogram)) FROM m5"))
                .hasToString("[[3.0]]");
        assertThat(get(cluster, "/v1/prometheus/rules/node.yml")).isEqualTo(RULES);
        var pipeline = JSON.readTree(get(cluster, "/v1/pipelines/words")).required("pipelines");
        replies.put("pipeline", pipeline.toString());
        return replies;
    }

    private void backUp(UpProcess cluster) throws Exception {
        assertThat(succeed(command(cluster, "run", "--table", "m3")))
                .contains("of physical:", metrics + " logical tables");
        assertThat(succeed(command(cluster, "run")))
                .contains(metrics + " logical tables", "3 databases", "1 flow", "4 users");
        assertThat(succeed(List.of("backup", "prune", backups.toString(), "--older-than", "1ms")))
                .contains("deleted 1 backup and 0 files");
    }

    private void refusesWhatWouldHarm(UpProcess cluster, Path foreign) throws Exception {
        assertThat(fail(command(cluster, "restore", "--all", "--set", folder(foreign))))
                .contains("TRN-082");
        assertThat(foreign.resolve("restores")).doesNotExist();
        for (var place : List.of(foreign, storage(cluster).resolve("regions/backups"))) {
            var words = command(cluster, "run");
            words.set(2, place.toString());
            assertThat(fail(words)).contains("TRN-082");
            assertThat(place.resolve("locks")).doesNotExist();
        }
        sql(cluster, "CREATE TABLE busy (ts TIMESTAMP TIME INDEX)");
        assertThat(fail(command(cluster, "restore", "--all")))
                .contains("nothing was restored", "view 'busy'");
        sql(cluster, "DROP TABLE busy NOW");
        assertThat(succeed(command(cluster, "restore", "--all", "--dry-run")))
                .contains("would restore %d tables".formatted(tables + 5));
        assertThat(rows(cluster, "SHOW TABLES")).isEmpty();
    }

    private void restore(UpProcess cluster) throws Exception {
        var before = ProcessHandle.current().children().toList();
        var first = new FutureTask<>(() -> attempt(command(cluster, "restore", "--all")));
        Thread.ofVirtual().start(first);
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> first.isDone() || !rows(cluster, "SHOW TABLES").isEmpty());
        ProcessHandle.current()
                .children()
                .filter(child -> !before.contains(child))
                .forEach(ProcessHandle::destroyForcibly);
        first.get();
        succeed(command(cluster, "restore", "--all"));
        assertThat(succeed(command(cluster, "restore", "--all"))).contains("nothing is left");
    }

    private void loginsWork(UpProcess cluster, String token) throws Exception {
        var count = "SELECT count(*) FROM cpu";
        var frontend = cluster.frontend();
        assertThat(calls.sql(frontend, count, Map.of()).status()).isEqualTo(401);
        for (var ann :
                List.of(
                        basic("ann", "secret of ann"),
                        Map.of("Authorization", "Bearer " + token))) {
            assertThat(calls.sql(frontend, count, ann).body()).contains("[[4]]");
            assertThat(calls.sql(frontend, "SELECT * FROM t1", ann).isSuccess()).isFalse();
            assertThat(calls.sql(frontend, "ADMIN users_content()", ann).status()).isEqualTo(403);
        }
        assertThat(rows(cluster, "SELECT * FROM information_schema.events").toString())
                .contains("\"ADMIN restore_objects\"")
                .doesNotContain("restore_users(");
    }

    /// The flow had not seen the last row when the backup was taken.
    private void flowGoesOn(UpProcess cluster) throws Exception {
        assertThat(rows(cluster, "ADMIN flush_flow('minutes')")).hasToString("[[1]]");
        sql(cluster, "INSERT INTO cpu VALUES ('z', 2000, 16); ADMIN flush_flow('minutes')");
        assertThat(rows(cluster, "SELECT host, total FROM by_minute ORDER BY host, minute"))
                .hasToString("[[\"a\",3],[\"a\",8],[\"z\",20]]");
    }

    private void metricComesBackUnderAnotherName(UpProcess cluster) throws Exception {
        sql(cluster, "TRUNCATE TABLE m7");
        succeed(command(cluster, "restore", "--table", "m7", "--as", "m7_old"));
        assertThat(rows(cluster, "SELECT count(*), sum(val) FROM m7_old")).hasToString("[[2,8.0]]");
        assertThat(rows(cluster, "SELECT count(*) FROM m7")).hasToString("[[0]]");
    }

    private static Map<String, String> basic(String user, String password) {
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return Map.of("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    private String sql(UpProcess cluster, String sql) throws Exception {
        return body(calls.sql(cluster.frontend(), sql, BOSS));
    }

    private JsonNode rows(UpProcess cluster, String sql) throws Exception {
        return JSON.readTree(sql(cluster, sql)).at("/output/0/records/rows");
    }

    private String get(UpProcess cluster, String path) throws Exception {
        return body(calls.send("GET", "http://" + cluster.frontend() + path, "", BOSS));
    }

    private void post(UpProcess cluster, String path, String text) throws Exception {
        body(calls.post("http://" + cluster.frontend() + path, text, BOSS));
    }

    private static String body(HttpCalls.Response response) {
        assertThat(response.isSuccess()).as("%s", response.body()).isTrue();
        return response.body();
    }

    private static String folder(Path storage) {
        return "storage.local.folder=" + storage;
    }

    private static UpProcess start(String name) throws Exception {
        return UpProcess.start(TestCluster.emptyFolder(name).resolve("data"));
    }

    private static Path storage(UpProcess cluster) {
        return cluster.data().resolve("storage");
    }

    private List<String> command(UpProcess cluster, String verb, String... more) {
        var words = new ArrayList<>(List.of("backup", verb, backups.toString()));
        words.addAll(List.of("--frontend", cluster.frontend(), "--set", folder(storage(cluster))));
        words.addAll(List.of(more));
        return words;
    }

    private static Cli.Outcome attempt(List<String> words) throws Exception {
        return Cli.attempt(
                words, Map.of("TERRANE_USER", "boss", "TERRANE_PASSWORD", "secret of the boss"));
    }

    private static String succeed(List<String> words) throws Exception {
        return run(words, 0);
    }

    private static String fail(List<String> words) throws Exception {
        return run(words, 1);
    }

    private static String run(List<String> words, int exitCode) throws Exception {
        var outcome = attempt(words);
        assertThat(outcome.exitCode()).as("%s", outcome.output()).isEqualTo(exitCode);
        return outcome.output();
    }
}
