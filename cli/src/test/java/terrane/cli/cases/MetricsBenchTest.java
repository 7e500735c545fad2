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
            var url = "http://" + cluster.address() + "/v1/prometheus/%s?db=metrics_bench";
            var arguments =
                    "--series 600 --samples 12 --churn 50 --pause 1ms --rounds 1 --json"
                            + (" --write-url " + url.formatted("write"))
                            + (" --query-url " + url.formatted("api/v1"));

            assertThat(new CommandLine(new MetricsCommand()).execute(arguments.split(" ", -1)))
                    .isEqualTo(ExitCode.OK);
            assertThat(session.run("SELECT count(*), count(DISTINCT instance) FROM up").rows())
                    .containsExactly("| 24 | 3 |");
        }
    }
}
