package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.core.table.MetricTables;
import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.ClusterInvariants;
import terrane.e2e.cluster.FaultCluster;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.Ports;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// A real Prometheus scrapes itself and sends its samples, while their region moves and splits, and
/// its leader is killed. Then Terrane has what Prometheus' own store has, and answers queries as it
/// does. With `-Dterrane.soak=true` it sends for ten minutes.
@ExtendWith(FaultCluster.class)
class PrometheusE2E {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int SCRAPES = Boolean.getBoolean("terrane.soak") ? 1_200 : 24;

    private static final String SENDER =
            """
            global: {scrape_interval: 500ms, scrape_timeout: 500ms}
            scrape_configs:
              - job_name: self
                static_configs: [{targets: ['%s']}]
            remote_write:
              - url: http://%s/v1/prometheus/write
                queue_config: {batch_send_deadline: 100ms, max_backoff: 500ms}
                metadata_config: {send_interval: 2s}
            """;

    private static final String READER =
            """
            # %s scrapes nothing.
            remote_read: [{url: 'http://%s/v1/prometheus/read', read_recent: true}]
            """;

    private static final List<String> QUERIES =
            List.of(
                    "{__name__=~'go_memstats_.*_bytes'}",
                    "sum by (handler) (prometheus_http_requests_total) / ignoring (handler)"
                            + " group_left sum(prometheus_http_requests_total)",
                    "irate(go_memstats_mallocs_total[$range])",
                    "delta(go_memstats_heap_alloc_bytes[$range])",
                    "stddev_over_time(scrape_duration_seconds[$range] offset 1s)",
                    "max by (job) (quantile_over_time(0.9, scrape_duration_seconds[$range]))",
                    "histogram_quantile(0.9, sum by (le)"
                            + " (prometheus_http_request_duration_seconds_bucket))",
                    "count({job='self', quantile!=''}) > 0 or absent(nothing)");

    private record Prometheus(Process process, String address) implements AutoCloseable {
        static Prometheus start(String name, String settings, TestCluster cluster)
                throws IOException {
            var folder = TestCluster.emptyFolder(name).toAbsolutePath();
            var address = "127.0.0.1:" + Ports.free(1).getFirst();
            var file = folder.resolve("prometheus.yml");
            Files.writeString(file, settings.formatted(address, cluster.frontendHttp()));
            var process =
                    new ProcessBuilder(
                                    "prometheus",
                                    "--config.file=" + file,
                                    "--storage.tsdb.path=" + folder.resolve("data"),
                                    "--web.listen-address=" + address)
                            .redirectErrorStream(true)
                            .redirectOutput(folder.resolve("log").toFile())
                            .start();
            return new Prometheus(process, address);
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }

    private record Api(HttpCalls calls, String root) {
        JsonNode get(String path) throws IOException, InterruptedException {
            var reply = calls.get("http://" + root + "/api/v1/" + path);
            if (reply.status() == 503) {
                throw new IOException("not ready: " + reply.body());
            }
            assertThat(reply.status()).as("%s: %s", path, reply.body()).isEqualTo(200);
            return JsonMapper.shared().readTree(reply.body()).path("data");
        }

        /// The values of each series by their times.
        Map<String, Map<Double, Double>> matrix(String path)
                throws IOException, InterruptedException {
            var all = new TreeMap<String, Map<Double, Double>>();
            for (var series : get(path).path("result")) {
                var values = new TreeMap<Double, Double>();
                for (var point : series.path("values")) {
                    var value = point.path(1).asString().replace("Inf", "Infinity");
                    assertThat(values.put(point.path(0).asDouble(), Double.valueOf(value)))
                            .as("a sample came twice: %s", series)
                            .isNull();
                }
                all.put(series.path("metric").toString(), values);
            }
            return all;
        }

        List<Double> scrapeTimes() throws IOException, InterruptedException {
            return matrix("query?query=up%5B1h%5D").values().stream()
                    .flatMap(values -> values.keySet().stream())
                    .toList();
        }

        void awaitMoreScrapes(int count) {
            int before =
                    await().atMost(TIMEOUT)
                            .ignoreExceptionsInstanceOf(IOException.class)
                            .until(this::scrapeTimes, times -> !times.isEmpty())
                            .size();
            await().atMost(TIMEOUT).until(() -> scrapeTimes().size() >= before + count);
        }
    }

    @Test
    void noSampleIsLostOrDoubledAndQueriesAnswerAsPrometheusDoes(TestCluster cluster)
            throws Exception {
        try (var sender = Prometheus.start("prometheus-sender", SENDER, cluster);
                var reader = Prometheus.start("prometheus-reader", READER, cluster)) {
            var ours = new Api(cluster.calls(), cluster.frontendHttp() + "/v1/prometheus");
            var theirs = new Api(cluster.calls(), sender.address());
            disturb(cluster, ours);
            compare(cluster, ours, theirs, reader);
        }
    }

    /// The limit for a split is lowered, so that a Prometheus that scrapes only itself reaches it.
    @Tag("soak")
    @Test
    void theTableSplitsAndSpreadsByItselfWhenDatanodesJoinAndMergesWhenItIsQuiet()
            throws Exception {
        try (var cluster = TestCluster.start("prometheus-split", new StorageChoice.LocalFolder())) {
            cluster.shutDown(cluster.datanode(1));
            cluster.shutDown(cluster.datanode(2));
            cluster.sql("ALTER DATABASE public SET split_load = '0.1%'");
            Cli.run(
                    List.of(
                            "balance",
                            "mode",
                            "on",
                            "--metasrv",
                            String.join(",", cluster.metasrvHttp())));
            try (var sender = Prometheus.start("prometheus-sender", SENDER, cluster);
                    var reader = Prometheus.start("prometheus-reader", READER, cluster)) {
                var ours = new Api(cluster.calls(), cluster.frontendHttp() + "/v1/prometheus");
                var theirs = new Api(cluster.calls(), sender.address());
                ours.awaitMoreScrapes(2);
                cluster.restart(cluster.datanode(1));
                cluster.restart(cluster.datanode(2));
                awaitLeaders(
                        cluster, leaders -> Set.copyOf(leaders).size() == TestCluster.DATANODES);
                compare(cluster, ours, theirs, reader);
                cluster.sql("ALTER DATABASE public SET split_load = '100%', merge_after = '1s'");
                awaitLeaders(cluster, leaders -> leaders.size() == 1);
                compare(cluster, ours, theirs, reader);
            }
        }
    }

    private static void awaitLeaders(TestCluster cluster, Predicate<List<Integer>> condition) {
        var admin = new Admin(cluster);
        await().atMost(Duration.ofMinutes(15))
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () ->
                                admin.route(MetricTables.DEFAULT_NAME).stream()
                                        .flatMap(region -> region.leader().stream())
                                        .toList(),
                        condition);
    }

    private static void compare(TestCluster cluster, Api ours, Api theirs, Prometheus reader)
            throws Exception {
        double end = theirs.scrapeTimes().getLast();
        var all = "query?query=%s&time=%.3f".formatted(HttpCalls.encoded("{job='self'}[1h]"), end);
        var expected = theirs.matrix(all);
        assertThat(expected).hasSizeGreaterThan(300);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(ours.matrix(all)).isEqualTo(expected));
        assertThat(new Api(cluster.calls(), reader.address()).matrix(all)).isEqualTo(expected);
        var range = range(theirs.scrapeTimes(), end);
        for (var template : QUERIES) {
            var query = template.replace("$range", range);
            var path =
                    "query_range?query=%s&start=%.3f&end=%.3f&step=1"
                            .formatted(HttpCalls.encoded(query), end - 8, end);
            assertClose(query, ours.matrix(path), theirs.matrix(path));
        }
        checkLookups(ours, theirs);
        ClusterInvariants.check(cluster);
    }

    /// In Prometheus 2 a window includes its start. So no sample may lie there, at any whole second
    /// before the end.
    private static String range(List<Double> scrapes, double end) {
        var taken =
                scrapes.stream()
                        .map(time -> Math.floorMod(Math.round((end - time) * 1_000), 1_000))
                        .toList();
        return IntStream.range(250, 1_000)
                .filter(millis -> !taken.contains(millis))
                .mapToObj(millis -> "4s" + millis + "ms")
                .findFirst()
                .orElseThrow();
    }

    private static void disturb(TestCluster cluster, Api ours) throws Exception {
        var admin = new Admin(cluster);
        var table = MetricTables.DEFAULT_NAME;
        ours.awaitMoreScrapes(2);
        for (int round = 0; round < 2 || ours.scrapeTimes().size() < SCRAPES; round++) {
            admin.moveDuring(table, _ -> assertThat(ours.scrapeTimes()).isNotEmpty());
            ours.awaitMoreScrapes(2);
            if (round % 16 == 0) {
                cluster.sql("ADMIN flush_table('" + table + "')");
                cluster.sql(
                        "ADMIN split_region(%s)".formatted(admin.route(table).getLast().region()));
                ClusterInvariants.check(cluster);
            } else if (round % 64 == 1) {
                var leader = cluster.datanode(admin.route(table).getFirst().leader().orElseThrow());
                leader.kill();
                cluster.restart(leader);
                ours.awaitMoreScrapes(2);
            }
        }
    }

    private static void assertClose(
            String query,
            Map<String, Map<Double, Double>> actual,
            Map<String, Map<Double, Double>> expected) {
        assertThat(actual.keySet()).as(query).isNotEmpty().isEqualTo(expected.keySet());
        expected.forEach((series, values) -> {
            var found = actual.getOrDefault(series, Map.of());
            assertThat(found.keySet()).as("%s: %s", query, series).isEqualTo(values.keySet());
            values.forEach((time, value) ->
                    assertThat(found.get(time))
                            .as("%s: %s at %s", query, series, time)
                            .isCloseTo(value, withinPercentage(1e-6)));
        });
    }

    /// What Grafana asks for its editor and its variables.
    private static void checkLookups(Api ours, Api theirs) throws Exception {
        var match = "?match%5B%5D=" + HttpCalls.encoded("{__name__=~'go_gc_dur.*|up'}");
        for (var path :
                List.of("labels", "label/quantile/values", "label/__name__/values", "series")) {
            assertThat(ours.get(path + match).values())
                    .as(path)
                    .isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(theirs.get(path + match).values());
        }
        var metadata = "metadata?metric=go_goroutines";
        assertThat(ours.get(metadata)).isNotEmpty().isEqualTo(theirs.get(metadata));
    }
}
