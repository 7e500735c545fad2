package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.ClusterInvariants;
import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.time.Duration;

/// A cluster keeps its own metrics, and the dashboard for Grafana can be drawn from them.
class MonitoringE2E {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Path DASHBOARD =
            Path.of(System.getProperty("terrane.root"), "packaging/grafana/terrane.json");

    @Test
    void clusterWatchesItself() throws Exception {
        var plan =
                ClusterPlan.usual("monitoring", new StorageChoice.LocalFolder())
                        .with("frontend", "frontend.metrics.interval=2s");
        try (var cluster = TestCluster.start(plan)) {
            cluster.sql("CREATE TABLE watched (ts TIMESTAMP TIME INDEX)");
            awaitValue(cluster, "sum(up{job='terrane'})", "7");
            awaitValue(cluster, "count(rate(terrane_frontend_rows_written_total[1m]) > 0)", "1");
            var expressions = JsonMapper.shared().readTree(DASHBOARD).findValuesAsString("expr");
            assertThat(expressions).hasSizeGreaterThan(20);
            for (var expression : expressions) {
                query(cluster, expression.replace("$job", ".*").replace("$__rate_interval", "1m"));
            }
            cluster.datanode(0).kill();
            awaitValue(cluster, "count(up{role='datanode'} == 0)", "1");
            cluster.restart(cluster.datanode(0));
            ClusterInvariants.check(cluster);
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
        var url = "http://%s/v1/prometheus/api/v1/query?db=terrane_metrics&query=%s";
        var reply =
                cluster.calls()
                        .get(url.formatted(cluster.frontendHttp(), HttpCalls.encoded(promql)));
        assertThat(reply.status()).as("%s: %s", promql, reply.body()).isEqualTo(200);
        return JsonMapper.shared().readTree(reply.body()).at("/data/result");
    }
}
