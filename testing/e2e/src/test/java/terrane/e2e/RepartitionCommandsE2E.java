package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.cli.InProcessCli;
import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.util.List;

/// The commands that split and merge regions, and those that measure it.
@ExtendWith(SharedCluster.class)
class RepartitionCommandsE2E {
    private static Cli.Outcome attempt(String line) {
        return InProcessCli.run(List.of(line.split(" ", -1)));
    }

    private static String run(String line) {
        var outcome = attempt(line);
        assertThat(outcome.exitCode()).as("%s: %s", line, outcome.output()).isZero();
        return outcome.output();
    }

    private static String metasrvs(TestCluster cluster) {
        return " --metasrv " + String.join(",", cluster.metasrvHttp());
    }

    @Test
    void regionIsSplitMergedAndGetsAnotherLog(TestCluster cluster) throws Exception {
        cluster.sql(
                """
                CREATE TABLE cut (host STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX);
                INSERT INTO cut VALUES ('a', 1), ('b', 2), ('c', 3), ('d', 4)
                """);
        var at = metasrvs(cluster);

        assertThat(run("region split cut/0 --dry-run" + at))
                .contains("dry run, nothing has changed");
        var refused = attempt("region split cut/0 --max-pause 1ms" + at);
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains("exceeds max_pause");
        assertThat(run("region split cut/0" + at))
                .contains("Switching", "moved region", "parents and children agree");

        var children =
                new Admin(cluster).route("cut").stream().map(Admin.RegionAt::region).toList();
        assertThat(children).hasSize(2);
        assertThat(run("region list --shares --table cut --frontend " + cluster.frontendHttp()))
                .containsSubsequence(children.getFirst(), "hash(host)", children.getLast());
        assertThat(attempt("region split cut/0" + at).exitCode()).isEqualTo(1);
        assertThat(run("region merge " + String.join(" ", children) + at))
                .contains(
                        "merge of regions " + String.join(" and ", children),
                        "parents and children agree");

        var merged = new Admin(cluster).route("cut").getFirst().region();
        var changed =
                new ObjectMapper()
                        .readTree(run("region change-wal " + merged + " --output json" + at));
        assertThat(run("procedure show " + changed.path("procedure_id").asString() + at))
                .containsPattern("parents +" + merged)
                .containsPattern(
                        "children +" + new Admin(cluster).route("cut").getFirst().region());
        assertThat(run("procedure list" + at))
                .containsPattern("region_merge .*regions \\d+, \\d+ .*region \\d+");
        assertThat(cluster.sql("SELECT count(*) FROM cut")).contains("[[4]]");
        cluster.sql("DROP TABLE cut");
    }

    /// Returns the report of a benchmark.
    private static JsonNode bench(TestCluster cluster, String line) {
        return new ObjectMapper()
                .readTree(
                        run(
                                "bench "
                                        + line
                                        + " --json --frontend "
                                        + cluster.frontendHttp()
                                        + metasrvs(cluster)));
    }

    @Test
    void benchmarkOfSplitsCountsEveryRow(TestCluster cluster) {
        var report = bench(cluster, "split --rounds 1 --writers 2 --rows 20 --warm-up 2s");

        assertThat(report.path("rounds").asInt()).isEqualTo(1);
        assertThat(report.at("/rows/acknowledged").asLong()).isPositive();
        for (var kind : List.of("migration", "split", "merge")) {
            assertThat(report.at("/longest/" + kind + "/p50").asDouble()).as(kind).isPositive();
        }
    }

    @Test
    void benchmarkOfPartitionsAsksBothTables(TestCluster cluster) {
        var report =
                bench(
                        cluster,
                        "partitions --regions 3 --hosts 10 --hours 1 --rows 1200 --passes 1 --runs"
                                + " 1");

        assertThat(report.at("/stored/many").asLong()).isEqualTo(3_600);
        assertThat(report.at("/queryMillis/dashboard/ratio").asDouble()).isPositive();
    }
}
