package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;

import org.junit.jupiter.api.Test;

import terrane.core.time.SystemClock;
import terrane.e2e.cluster.ClusterInvariants;
import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.Ports;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// A cluster keeps its own metrics, from which the dashboard for Grafana can be drawn. Rules over
/// them tell a real Alertmanager of a dead datanode, and outlive the frontend that evaluates them.
class MonitoringE2E {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Path DASHBOARD =
            Path.of(System.getProperty("terrane.root"), "packaging/grafana/terrane.json");

    private static final String RULES =
            """
            groups:
              - name: cluster
                interval: 1s
                rules:
                  - record: role:down
                    expr: count by (role) (up == 0) or vector(0)
                  - record: clock
                    expr: time()
                  - alert: NodeDown
                    expr: role:down > 0
                    for: 2s
                    labels: {severity: page}
                    annotations: {summary: '{{ $value }} {{ $labels.role }} is down'}
            """;

    private record Alertmanager(Process process, String address) implements AutoCloseable {
        static Alertmanager start() throws IOException {
            var folder = TestCluster.emptyFolder("alertmanager").toAbsolutePath();
            var address = "127.0.0.1:" + Ports.free(1).getFirst();
            var file = folder.resolve("alertmanager.yml");
            Files.writeString(file, "{route: {receiver: nobody}, receivers: [{name: nobody}]}");
            var process =
                    new ProcessBuilder(
                                    "prometheus-alertmanager",
                                    "--config.file=" + file,
                                    "--storage.path=" + folder,
                                    "--cluster.listen-address=",
                                    "--web.listen-address=" + address)
                            .redirectErrorStream(true)
                            .redirectOutput(folder.resolve("log").toFile())
                            .start();
            return new Alertmanager(process, address);
        }

        void awaitSummaries(TestCluster cluster, String... summaries) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        var alerts = cluster.calls().get("http://" + address + "/api/v2/alerts");
                        assertThat(
                                        JsonMapper.shared()
                                                .readTree(alerts.body())
                                                .findValuesAsString("summary"))
                                .containsExactly(summaries);
                    });
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }

    @Test
    void clusterWatchesItself() throws Exception {
        try (var alertmanager = Alertmanager.start();
                var cluster =
                        TestCluster.start(
                                ClusterPlan.usual("monitoring", new StorageChoice.LocalFolder())
                                        .with(
                                                "frontend",
                                                "frontend.metrics.interval=2s",
                                                "frontend.alertmanagers=http://"
                                                        + alertmanager.address()))) {
            cluster.sql("CREATE TABLE watched (ts TIMESTAMP TIME INDEX)");
            awaitValue(cluster, "sum(up{job='terrane'})", "7");
            checkDashboard(cluster);
            checkConsole(cluster);
            var upload =
                    "http://"
                            + cluster.frontendHttp()
                            + "/v1/prometheus/rules/own?db=terrane_metrics";
            assertThat(cluster.calls().post(upload, RULES, Map.of()).body()).contains("success");
            awaitValue(cluster, "count(clock)", "1");

            cluster.datanode(0).kill();
            alertmanager.awaitSummaries(cluster, "1 datanode is down");
            await().atMost(TIMEOUT)
                    .until(() ->
                            get(cluster, "rules?type=alert")
                                    .at("/groups/0/rules/0/state")
                                    .asString()
                                    .equals("firing"));
            var since = get(cluster, "alerts?").at("/alerts/0/activeAt").asString();
            assertThat(get(cluster, "rules?type=alert").at("/groups/0/rules/0/alerts")).hasSize(1);
            var rule = get(cluster, "rules?type=alert&exclude_alerts=true").at("/groups/0/rules/0");
            assertThat(rule.get("state").asString()).isEqualTo("firing");
            assertThat(rule.get("alerts")).isEmpty();

            cluster.frontend().kill();
            cluster.restart(cluster.frontend());
            awaitValue(
                    cluster,
                    "count(clock > %d)".formatted(new SystemClock().now().getEpochSecond()),
                    "1");
            assertThat(get(cluster, "alerts?").at("/alerts/0/activeAt").asString())
                    .isEqualTo(since);
            awaitValue(cluster, "count(ALERTS{alertstate='firing', severity='page'})", "1");
            // One sample in each second, also of the time without a frontend.
            var samples = query(cluster, "clock[1h]").at("/0/values");
            double seconds =
                    samples.path(samples.size() - 1).path(0).asDouble()
                            - samples.path(0).path(0).asDouble();
            assertThat(samples).hasSize((int) Math.round(seconds) + 1);

            cluster.restart(cluster.datanode(0));
            alertmanager.awaitSummaries(cluster);
            awaitValue(cluster, "absent(ALERTS)", "1");
            ClusterInvariants.check(cluster);
        }
    }

    private static void checkDashboard(TestCluster cluster) throws Exception {
        awaitValue(cluster, "count(rate(terrane_frontend_rows_written_total[1m]) > 0)", "1");
        var expressions = JsonMapper.shared().readTree(DASHBOARD).findValuesAsString("expr");
        assertThat(expressions).hasSizeGreaterThan(20);
        for (var expression : expressions) {
            query(cluster, expression.replace("$job", ".*").replace("$__rate_interval", "1m"));
        }
    }

    private static void checkConsole(TestCluster cluster) {
        awaitValue(cluster, "count(sum(rate(terrane_region_written_rows_total[1m])) > 0)", "1");
        try (var browser = new ConsoleBrowser()) {
            var page = browser.open(cluster.frontendHttp(), "charts");
            page.getByText("day", new Page.GetByTextOptions().setExact(true)).click();
            page.getByText("from the stored metrics").waitFor();
            assertThat(page.locator("main").textContent())
                    .contains("Rows written", "Heap", "datanode 2");
            browser.finish(page, "charts-stored");
        }
    }

    private static void awaitValue(TestCluster cluster, String promql, String value) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(query(cluster, promql).at("/0/value/1").asString(""))
                                .as(promql)
                                .isEqualTo(value));
    }

    private static JsonNode query(TestCluster cluster, String promql) throws Exception {
        return get(cluster, "query?query=" + HttpCalls.encoded(promql)).path("result");
    }

    /// @param path with a question mark
    private static JsonNode get(TestCluster cluster, String path) throws Exception {
        var url =
                "http://%s/v1/prometheus/api/v1/%s&db=terrane_metrics"
                        .formatted(cluster.frontendHttp(), path);
        var reply = cluster.calls().get(url);
        assertThat(reply.status()).as("%s: %s", path, reply.body()).isEqualTo(200);
        return JsonMapper.shared().readTree(reply.body()).path("data");
    }
}
