package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.e2e.load.Mover;

import java.util.List;
import java.util.Optional;

/// Ends every process of a cluster with SIGTERM and starts it again while clients write and read:
/// the metasrvs, the datanodes, the frontend, and at last the broker. The next one ends when
/// `/ready` of the last one says so, as `docs/operating/maintenance.md` tells operators. No request
/// fails, and no row is lost.
@Tag("soak")
class RollingRestartE2E {
    @Test
    void everyProcessIsRestartedWithoutAFailedRequest() throws Exception {
        var plan =
                ClusterPlan.usual("rolling", new StorageChoice.LocalFolder())
                        .with("frontend", "frontend.drain=5s");
        try (var cluster = TestCluster.start(plan);
                var load = Load.start(cluster, "rolling")) {
            load.awaitProgress();
            for (int i = 0; i < TestCluster.METASRVS; i++) {
                cluster.shutDown(cluster.metasrv(i));
                cluster.restart(cluster.metasrv(i));
                cluster.awaitNextMayRestart(cluster.metasrvHttp().get(i));
                load.awaitProgress();
            }
            restartDatanodes(cluster, load);
            cluster.restartFrontend();
            load.awaitProgress();
            cluster.shutDown(cluster.broker());
            cluster.restart(cluster.broker());
            load.awaitProgress();

            assertThat(load.finishAndCheck().unknownRows()).isZero();
        }
    }

    private static void restartDatanodes(TestCluster cluster, Load load) throws Exception {
        var mover = new Mover(cluster);
        var before = leaders(mover);
        for (int peer = 0; peer < TestCluster.DATANODES; peer++) {
            cluster.shutDown(cluster.datanode(peer));
            load.awaitProgress();
            cluster.restart(cluster.datanode(peer));
            cluster.awaitNextMayRestart(cluster.datanodeHttp(peer));
            assertThat(leaders(mover)).as("the regions are back").isEqualTo(before);
        }
        assertThat(new Admin(cluster).procedures())
                .extracting(procedure -> procedure.path("kind").asString())
                .contains("region_drain", "region_return")
                .doesNotContain("region_failover");
    }

    private static List<Optional<Integer>> leaders(Mover mover) {
        return mover.regions().stream().map(region -> region.leader()).toList();
    }
}
