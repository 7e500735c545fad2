package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.e2e.load.Mover;

/// With `datanode.ack=readback`, no acknowledged row is lost or doubled while regions move, a
/// leader is killed, and another is stopped for longer than its lease.
@Tag("soak")
class ReadbackE2E {
    private static final int MIGRATIONS = 10;

    @Test
    void regionsMoveAndLeadersDieUnderLoad() throws Exception {
        var plan =
                ClusterPlan.usual("readback", new StorageChoice.LocalFolder())
                        .with("datanode", "datanode.ack=readback");
        try (var cluster = TestCluster.start(plan);
                var load = Load.start(cluster, "readback")) {
            var mover = new Mover(cluster);
            assertThat(mover.move(MIGRATIONS))
                    .as("certificates")
                    .allMatch(each -> each.path("certificate").path("agreed").asBoolean(false));

            var killed = mover.begin(0);
            cluster.datanode(killed.source()).kill();
            cluster.restart(cluster.datanode(killed.source()));
            mover.awaitEnd(killed);

            var slept = mover.begin(1);
            cluster.datanode(slept.source()).pause();
            try {
                mover.awaitEnd(slept);
            } finally {
                cluster.datanode(slept.source()).resume();
            }

            load.finishAndCheck();
        }
    }
}
