package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.e2e.cluster.Child;
import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.e2e.load.Mover;
import terrane.e2e.release.Release;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Replaces each process of an earlier release by this build, one at a time, while clients write
/// and read, and then raises the format level. No request fails, and no row is lost.
///
/// After each step a region moves and new tables are written and flushed, so that old and new
/// processes read each other's messages, records and manifests.
@Tag("soak")
class RollingUpgradeE2E {
    private static final ObjectMapper JSON = new ObjectMapper();

    private int steps;

    /// If not, nothing tells its processes from those of this build.
    private boolean hasLowerLevel;

    /// The first release cannot run beside a later one.
    static Stream<Release> releases() {
        return Release.ALL.stream().skip(1);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everyProcessIsUpgradedWithoutAFailedRequest(Release earlier) throws Exception {
        var release = earlier.classPath();
        hasLowerLevel = earlier.format() < FormatLevel.CURRENT.number();
        var plan =
                ClusterPlan.usual(
                                "rolling-upgrade-" + earlier.format(),
                                new StorageChoice.LocalFolder())
                        .with("frontend", "frontend.drain=5s");
        try (var cluster = TestCluster.startRelease(plan, release);
                var load = Load.start(cluster, "upgrade")) {
            work(cluster, load);
            assertUpgradeIsRefused(cluster, "metasrv");
            replaceMetasrvs(cluster, load);
            replaceDatanodes(cluster, load);
            assertUpgradeIsRefused(cluster, "frontend");
            cluster.frontend().useThisBuild();
            cluster.restartFrontend();
            work(cluster, load);

            var upgrade = upgrade(cluster);

            assertThat(upgrade.exitCode()).as(upgrade.output()).isZero();
            await("the storage has its mark")
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(levelMark(cluster)).exists());
            var format = "http://" + cluster.metasrvHttp().getFirst() + "/admin/format";
            var id = JSON.readTree(cluster.calls().get(format).body()).path("cluster_id");
            assertThat(levelMark(cluster).resolveSibling("id")).hasContent(id.asString());
            work(cluster, load);
            if (hasLowerLevel) {
                assertOldDatanodeIsRefused(cluster, release);
            }
            replace(cluster, cluster.broker());
            work(cluster, load);
            var result = load.finishAndCheck();
            System.out.println("rolling upgrade: " + result);
            assertThat(result.unknownRows()).isZero();
            assertRowsOfAllSteps(cluster);
        }
    }

    private void replaceMetasrvs(TestCluster cluster, Load load) throws Exception {
        var mover = new Mover(cluster);
        for (int i = 0; i < TestCluster.METASRVS; i++) {
            if (i == TestCluster.METASRVS - 1) {
                assertUpgradeIsRefused(cluster, "metasrv");
            }
            var move = mover.begin(0);
            replace(cluster, cluster.metasrv(i));
            cluster.awaitNextMayRestart(cluster.metasrvHttp().get(i));
            assertDone(mover.awaitEnd(move));
            work(cluster, load);
        }
    }

    private void replaceDatanodes(TestCluster cluster, Load load) throws Exception {
        for (int peer = 0; peer < TestCluster.DATANODES; peer++) {
            if (peer == TestCluster.DATANODES - 1) {
                assertUpgradeIsRefused(cluster, "datanode " + peer);
            }
            replace(cluster, cluster.datanode(peer));
            cluster.awaitNextMayRestart(cluster.datanodeHttp(peer));
            work(cluster, load);
        }
    }

    private static void replace(TestCluster cluster, Child child) throws Exception {
        cluster.shutDown(child);
        child.useThisBuild();
        cluster.restart(child);
    }

    /// Writes a new table and a logical one, flushes them, and moves a region of the load once
    /// around, so that it passes from each datanode to the next.
    private void work(TestCluster cluster, Load load) throws Exception {
        steps++;
        cluster.sql(
                """
                CREATE TABLE IF NOT EXISTS physical (ts TIMESTAMP TIME INDEX, val DOUBLE)
                    ENGINE = metric WITH (physical_metric_table = '');
                CREATE TABLE logical_N (ts TIMESTAMP TIME INDEX, val DOUBLE, k STRING PRIMARY KEY)
                    ENGINE = metric WITH (on_physical_table = 'physical');
                INSERT INTO logical_N (ts, val, k) VALUES (1, 1, 'a');
                ADMIN flush_table('physical');
                CREATE TABLE step_N (k INT PRIMARY KEY, ts TIMESTAMP TIME INDEX)
                    PARTITION ON COLUMNS (k) (k < 1, k >= 1 AND k < 2, k >= 2);
                INSERT INTO step_N VALUES (0, 1), (1, 1), (2, 1);
                ADMIN flush_table('step_N');
                INSERT INTO step_N VALUES (0, 2), (1, 2), (2, 2)
                """
                        .replace("_N", "_" + steps));
        var lines = "lines_N_a v=1 1\nlines_N_b v=1 1".replace("_N", "_" + steps);
        var url = "http://" + cluster.frontendHttp() + "/api/v2/write";
        var written = cluster.calls().post(url, lines, Map.of());
        assertThat(written.status()).as(written.body()).isEqualTo(204);
        var mover = new Mover(cluster);
        for (int i = 0; i < TestCluster.DATANODES; i++) {
            assertDone(mover.awaitEnd(mover.begin(0)));
        }
        load.awaitProgress();
    }

    private void assertRowsOfAllSteps(TestCluster cluster) throws Exception {
        var count =
                "SELECT (FROM step_N SELECT count(*)), (FROM logical_N SELECT count(*)),"
                        + " (FROM lines_N_a SELECT count(*)), (FROM lines_N_b SELECT count(*))";
        for (int step = 1; step <= steps; step++) {
            assertThat(cluster.sql(count.replace("_N", "_" + step))).contains("[[6,1,1,1]]");
        }
    }

    private static void assertDone(JsonNode move) {
        assertThat(move.path("status").asString()).as("%s", move).isEqualTo("Done");
    }

    private static Cli.Outcome upgrade(TestCluster cluster) throws Exception {
        return Cli.attempt(
                List.of("upgrade", "--config", cluster.configFile().toString(), "--yes"));
    }

    private void assertUpgradeIsRefused(TestCluster cluster, String oldProcess) throws Exception {
        if (!hasLowerLevel) {
            return;
        }
        var outcome = upgrade(cluster);
        assertThat(outcome.exitCode()).as(outcome.output()).isNotZero();
        assertThat(outcome.output()).contains(ErrorCode.FORMAT_TOO_OLD.text(), oldProcess);
        assertThat(levelMark(cluster)).doesNotExist();
    }

    private static void assertOldDatanodeIsRefused(TestCluster cluster, String release)
            throws Exception {
        var datanode = cluster.datanode(0);
        cluster.shutDown(datanode);
        datanode.useRelease(release);

        var log = cluster.startExpectingRefusal(datanode);

        assertThat(log).contains("format level").doesNotContain("ready: ");
        datanode.useThisBuild();
        cluster.restart(datanode);
        cluster.awaitNextMayRestart(cluster.datanodeHttp(0));
    }

    private static Path levelMark(TestCluster cluster) {
        return cluster.folder().resolve("storage/cluster/format-" + FormatLevel.CURRENT);
    }
}
