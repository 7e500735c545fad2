package terrane.e2e.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import static terrane.e2e.cluster.HttpCalls.encoded;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.cli.InProcessCli;
import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/// Imports real databases, and asks both sides the same.
@ExtendWith(SharedCluster.class)
class HistoryImportE2E {
    /// 2024-03-01, in seconds.
    private static final long START = 1_709_251_200;

    private static final long DAY = 86_400;

    /// In Prometheus 2 a window includes its start, so queries run at times without a sample.
    private static final List<String> PROMQL =
            List.of(
                    "sum by (job) (rate(requests_total[10m]))",
                    "max_over_time(temperature[1h])",
                    "count_over_time(temperature{job='api'}[47m])",
                    "temperature / on (instance) group_right requests_total");

    private static final Map<String, String> INFLUXQL_AND_SQL =
            Map.of(
                    "SELECT host, usage, cores, up, note FROM cpu WHERE host = 'b, 2'",
                    "SELECT epoch_ns(greptime_timestamp)::STRING, host, usage, cores, up, note"
                            + " FROM cpu WHERE host = 'b, 2' ORDER BY greptime_timestamp",
                    "SELECT mean(usage), sum(cores), count(note) FROM cpu WHERE time >="
                            + " '2024-03-01' AND time < '2024-03-11' GROUP BY time(1d)",
                    "SELECT epoch_ns(date_trunc('day', greptime_timestamp))::STRING, avg(usage),"
                            + " sum(cores), count(note) FROM cpu GROUP BY 1 ORDER BY 1",
                    "SELECT level FROM \"tank 1\"",
                    "SELECT epoch_ns(greptime_timestamp)::STRING, level FROM \"tank 1\" ORDER BY 1",
                    "SELECT usage FROM hourly.cpu",
                    "SELECT epoch_ns(greptime_timestamp)::STRING, usage FROM history_hourly.cpu");

    private static final String EXPORT =
            """
            # INFLUXDB EXPORT: 1677-09-21T00:12:43Z - 2262-04-11T23:47:16Z
            # DDL
            CREATE DATABASE history_file WITH NAME autogen
            # DML
            # CONTEXT-DATABASE:history_file
            # CONTEXT-RETENTION-POLICY:autogen
            # writing tsm data
            m,host=a v=1i 1700000000000000001
            m,host=a s="two
            lines" 1700000000000000001
            m,host=a v=1.5 1710000000000000000
            # writing wal data
            m,host=a v=2i 1700000000000000001
            """;

    @Test
    void aDayOfPrometheusAnswersTheSame(TestCluster cluster) throws Exception {
        var folder = folder("history-prometheus");
        var history = samples(" %s %d.%03d\n") + "# EOF\n";
        try (var source = OtherDatabase.prometheus(folder, history)) {
            var outcome = run(cluster, folder, "prometheus", source.url(), "--db=history_prom");
            assertThat(outcome.output())
                    .contains("requests_total: 3 series in the source, 3 in Terrane")
                    .contains("requests_total: 4,320 samples in the source, 4,320 in Terrane")
                    .contains("The counts agree");
            assertThat(outcome.exitCode()).isZero();
            var raw = "query?time=%d&query=%s".formatted(START + DAY, encoded("{job=~'.+'}[2d]"));
            assertThat(ours(cluster, "history_prom", raw))
                    .hasSize(7)
                    .isEqualTo(theirs(source, raw));
            for (var query : PROMQL) {
                var path =
                        "query_range?start=%d&end=%d&step=600&query=%s"
                                .formatted(START + 30, START + DAY, encoded(query));
                assertClose(ours(cluster, "history_prom", path), theirs(source, path));
            }

            var part =
                    run(
                            cluster,
                            folder,
                            "prometheus",
                            source.url(),
                            "--db=history_part",
                            "--match=temperature{instance=~'i[01]'}",
                            "--match={instance='i1'}",
                            "--from=2024-03-01T02:00:00Z",
                            "--to=2024-03-01T04:00:00Z");
            assertThat(part.output())
                    .contains("temperature: 240 samples in the source, 240 in Terrane")
                    .contains("requests_total: 120 samples in the source, 120 in Terrane");
        }
    }

    @Test
    void aVictoriaMetricsWithALowLimitArrivesWhole(TestCluster cluster) throws Exception {
        var folder = folder("history-victoria");
        try (var source = OtherDatabase.victoriaMetrics(folder)) {
            source.post("/api/v1/import/prometheus", samples(" %s %d%03d\n"));
            var count =
                    "query?nocache=1&time=%d&query=%s"
                            .formatted(START + DAY, encoded("temperature[2d]"));
            await().atMost(Duration.ofSeconds(90))
                    .untilAsserted(() -> {
                        source.post("/internal/force_flush", "");
                        assertThat(theirs(source, count).values())
                                .hasSize(3)
                                .allMatch(values -> values.size() == 1_440);
                    });

            var outcome =
                    run(
                            cluster,
                            folder,
                            "victoriametrics",
                            source.url(),
                            "--db=history_vm",
                            "--from=2023-06-01",
                            "--to=2024-09-01");

            assertThat(outcome.output())
                    .contains("requests_total: 4,320 samples in the source, 4,320 in Terrane");
            assertThat(outcome.exitCode()).as(outcome.output()).isZero();
            assertClose(ours(cluster, "history_vm", count), theirs(source, count));
        }
    }

    @Test
    void influxQlAndSqlAnswerTheSame(TestCluster cluster) throws Exception {
        var folder = folder("history-influx");
        try (var source = OtherDatabase.influx(folder)) {
            var definitions =
                    "CREATE DATABASE history; CREATE RETENTION POLICY hourly ON history"
                            + " DURATION INF REPLICATION 1";
            source.post("/query?q=" + encoded(definitions), "");
            source.post("/write?db=history", points());
            source.post("/write?db=history&rp=hourly&precision=s", "cpu,host=a usage=7 " + START);

            var outcome = run(cluster, folder, "influxdb", source.url(), "--download-to=" + folder);

            assertThat(outcome.output())
                    .contains("history.cpu.usage: 28,800 values in the source, 28,800 in Terrane");
            assertThat(outcome.exitCode()).as(outcome.output()).isZero();
            for (var pair : INFLUXQL_AND_SQL.entrySet()) {
                var url = source.url() + "/query?db=history&epoch=ns&q=" + encoded(pair.getKey());
                var expected = OtherDatabase.get(url).at("/results/0/series/0/values");
                assertSameRows(pair.getKey(), sql(cluster, "history", pair.getValue()), expected);
            }
        }
    }

    @Test
    void anExportIsCheckedFirstAndItsFieldsJoinIntoRows(TestCluster cluster) throws Exception {
        var folder = folder("history-export");
        var file = Files.writeString(folder.resolve("export"), EXPORT).toString();

        assertThat(run(cluster, folder, "influxdb", file).exitCode()).isEqualTo(2);
        assertThat(
                        run(cluster, folder, "influxdb", file, "--conflicts=split", "--dry-run")
                                .output())
                .contains("history_file.m.v_integer: 2 values in the source");
        assertThat(sql(cluster, "public", "SHOW DATABASES").toString())
                .doesNotContain("history_file");

        for (var sent : List.of("Sent 4 rows", "Sent 0 rows")) {
            var outcome = run(cluster, folder, "influxdb", file, "--conflicts=split");
            assertThat(outcome.output()).contains(sent, "1 repeat the tags and the time");
            assertThat(outcome.exitCode()).isZero();
        }
        var query = "SELECT v, v_integer, s FROM m ORDER BY greptime_timestamp";
        assertThat(sql(cluster, "history_file", query))
                .hasToString("[[null,2,\"two\\nlines\"],[1.5,null,null]]");

        sql(cluster, "history_file", "DELETE FROM m WHERE v = 1.5");
        var lacking = run(cluster, folder, "influxdb", file, "--conflicts=split");
        assertThat(lacking.output()).contains("MISSING");
        assertThat(lacking.exitCode()).isEqualTo(1);
    }

    /// A sample each minute: for `i0` on the edges of the import's windows, for the others with
    /// jitter. `rare` has gaps of every width that a chunk can encode.
    ///
    /// @param format of a value, seconds and milliseconds
    private static String samples(String format) {
        var random = new Random(1);
        var text = new StringBuilder();
        for (var metric : List.of("requests_total", "temperature")) {
            for (int instance = 0; instance < 3; instance++) {
                double value = 0;
                for (long second = START; second < START + DAY; second += 60) {
                    value =
                            metric.equals("temperature")
                                    ? random.nextInt(-4_000, 4_000) / 100.0
                                    : (value + random.nextInt(100)) % 30_000;
                    int millis = instance * random.nextInt(5_000);
                    text.append("%s{job=\"api\",instance=\"i%d\"}".formatted(metric, instance));
                    text.append(format.formatted(value, second + millis / 1_000, millis % 1_000));
                }
            }
        }
        var values = List.of("NaN", "+Inf", "-Inf", "-0", "1e-300", "0.1", "0.1", "1e300", "3");
        long[] seconds = {0, 1, 2, 40, 41, 400, 401, 1_700, 1_701};
        for (int i = 0; i < seconds.length; i++) {
            text.append("rare{job=\"a \\\"b\\\" é\",greptime_value=\"x\",Job=\"y\"}");
            text.append(format.formatted(values.get(i), START + seconds[i], 0));
        }
        return text.toString();
    }

    /// Ten days, which are two shards. `level` has integers in the first and floats in the second.
    private static String points() {
        var random = new Random(2);
        var text = new StringBuilder();
        for (long second = START; second < START + 10 * DAY; second += 60) {
            for (var host : List.of("a", "b\\,\\ 2")) {
                text.append("cpu,host=%s usage=%s".formatted(host, random.nextDouble()));
                text.append(",cores=%di,up=%s".formatted(random.nextInt(9), random.nextBoolean()));
                text.append(random.nextInt(50) == 0 ? ",note=\"é \\\"x\\\"\n\\\\\"" : "");
                text.append(" %d000000007\n".formatted(second));
            }
        }
        text.append("tank\\ 1 level=3i %d000000000\n".formatted(START));
        text.append("tank\\ 1 level=3.5 %d000000000\n".formatted(START + 9 * DAY));
        return text.toString();
    }

    private static Path folder(String name) throws IOException {
        return TestCluster.emptyFolder(name).toAbsolutePath();
    }

    private static Cli.Outcome run(TestCluster cluster, Path folder, String... words) {
        var all = new ArrayList<>(List.of("import"));
        all.addAll(List.of(words));
        all.add("--frontend=" + cluster.frontendHttp());
        all.add("--state=" + folder.resolve("state"));
        return InProcessCli.run(all);
    }

    private static JsonNode sql(TestCluster cluster, String database, String sql) throws Exception {
        return OtherDatabase.get(
                        "http://%s/v1/sql?db=%s&sql=%s"
                                .formatted(cluster.frontendHttp(), database, encoded(sql)))
                .at("/output/0/records/rows");
    }

    private static void assertSameRows(String query, JsonNode actual, JsonNode expected) {
        assertThat(actual.size()).as(query).isPositive().isEqualTo(expected.size());
        for (int row = 0; row < expected.size(); row++) {
            for (int column = 0; column < expected.get(row).size(); column++) {
                var ours = actual.get(row).get(column);
                var theirs = expected.get(row).get(column);
                if (ours.isNumber()) {
                    assertThat(ours.asDouble())
                            .as(query)
                            .isCloseTo(theirs.asDouble(), withinPercentage(1e-10));
                } else {
                    assertThat(ours.asString()).as(query).isEqualTo(theirs.asString());
                }
            }
        }
    }

    private static Map<String, Map<Double, Double>> ours(
            TestCluster cluster, String database, String path) throws Exception {
        return matrix(
                "http://%s/v1/prometheus/api/v1/%s&db=%s"
                        .formatted(cluster.frontendHttp(), path, database));
    }

    private static Map<String, Map<Double, Double>> theirs(OtherDatabase source, String path)
            throws Exception {
        return matrix(source.url() + "/api/v1/" + path);
    }

    /// The values of each series by their times.
    private static Map<String, Map<Double, Double>> matrix(String url) throws Exception {
        var all = new TreeMap<String, Map<Double, Double>>();
        for (var series : OtherDatabase.get(url).at("/data/result")) {
            var values = new TreeMap<Double, Double>();
            for (var point : series.path("values")) {
                var value = point.path(1).asString().replace("Inf", "Infinity");
                values.put(point.path(0).asDouble(), Double.valueOf(value));
            }
            var labels = new TreeMap<String, String>();
            series.path("metric").forEachEntry((name, value) -> labels.put(name, value.asString()));
            all.put(labels.toString(), values);
        }
        return all;
    }

    private static void assertClose(
            Map<String, Map<Double, Double>> actual, Map<String, Map<Double, Double>> expected) {
        assertThat(actual.keySet()).isNotEmpty().isEqualTo(expected.keySet());
        expected.forEach((series, values) -> {
            var found = actual.getOrDefault(series, Map.of());
            assertThat(found.keySet()).as(series).isEqualTo(values.keySet());
            values.forEach((time, value) ->
                    assertThat(found.get(time))
                            .as("%s at %s", series, time)
                            .isCloseTo(value, withinPercentage(1e-6)));
        });
    }
}
