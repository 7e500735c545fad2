package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import picocli.CommandLine;

import terrane.cli.bench.metrics.MetricsCommand;
import terrane.cli.process.ExitCode;

/// `terrane bench metrics` against the addresses of a server.
@ExtendWith(CaseCluster.Shared.class)
class MetricsBenchTest {
    @Test
    void allSamplesArriveAndEveryQueryHasAResult(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("metrics_bench")) {
            run(cluster, "metrics_bench", "--series 600 --churn 50");
            assertThat(session.run("SELECT count(*), count(DISTINCT instance) FROM up").rows())
                    .containsExactly("| 24 | 3 |");
        }
    }

    @Test
    void samplesGoOnUnderLoad(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("loaded_bench")) {
            run(cluster, "loaded_bench", "--series 500 --range 2m --long-windows --under-load");
            assertThat(session.run("SELECT count(*) > 12 FROM up").rows())
                    .containsExactly("| true |");
        }
    }

    @Test
    void nativeHistogramsArrive(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("histogram_bench")) {
            run(cluster, "histogram_bench", "--series 50 --histograms");
            assertThat(
                            session.run(
                                            "SELECT count(greptime_histogram) FROM"
                                                    + " http_request_seconds")
                                    .rows())
                    .containsExactly("| 576 |");
            assertThat(session.run("TQL EXPLAIN sum(histogram_count(http_request_seconds))").rows())
                    .anyMatch(row -> row.contains("sum by () of histogram_count(sample)"));
        }
    }

    @Test
    void seriesOfPodsArrive(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("pod_bench")) {
            run(cluster, "pod_bench", "--series 1000 --pods");
            assertThat(
                            session.run(
                                            "SELECT count(*), count(DISTINCT le) FROM"
                                                    + " orders_request_seconds_bucket")
                                    .rows())
                    .containsExactly("| 2400 | 10 |");
        }
    }

    private static void run(CaseCluster cluster, String database, String options) {
        var url = "http://" + cluster.address() + "/v1/prometheus/%s?db=" + database;
        var arguments =
                options
                        + " --samples 12 --pause 1ms --rounds 1 --json"
                        + (" --write-url " + url.formatted("write"))
                        + (" --query-url " + url.formatted("api/v1"));
        assertThat(new CommandLine(new MetricsCommand()).execute(arguments.split(" ", -1)))
                .isEqualTo(ExitCode.OK);
    }
}
