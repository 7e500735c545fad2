package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import picocli.CommandLine;

import terrane.cli.bench.BenchCommand;
import terrane.cli.client.SqlClient;
import terrane.cli.process.ExitCode;

/// `terrane bench query --suite ordinary` against a running cluster.
@ExtendWith(CaseCluster.Shared.class)
class OrdinaryQueryBenchTest {
    @Test
    void everyQueryIsAnswered(CaseCluster cluster) throws Exception {
        var arguments =
                "query --suite ORDINARY --hosts 10 --ticks 20 --runs 1 --json --frontend "
                        + cluster.address();

        int code = new CommandLine(new BenchCommand()).execute(arguments.split(" ", -1));

        try (var sql = new SqlClient(cluster.address())) {
            sql.run("DROP TABLE bench_query NOW", "public");
        }
        assertThat(code).isEqualTo(ExitCode.OK);
    }
}
