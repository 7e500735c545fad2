package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.SmallDisk;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.e2e.load.Mover;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The disk of one metasrv is full under load: the metasrv exits and says why, the others continue,
/// and no writer notices. When the disk has room, the metasrv restarts and counts for the majority
/// again.
@Tag("soak")
class MetasrvDiskE2E {
    private static final int FULL = 0;

    /// Hardly more than a start needs.
    private static final int DISK_MEGABYTES = 2;

    /// The log has allocated some space when the disk is full. Each table takes some kilobytes of
    /// it.
    private static final int TABLES_MAX = 200;

    private static final String COLUMNS =
            IntStream.range(0, 100)
                    .mapToObj("a_column_with_quite_a_long_name_%d DOUBLE, "::formatted)
                    .collect(Collectors.joining());

    @Test
    void metasrvWithoutRoomEndsAndComesBackWhenItHasSome() throws Exception {
        var disk =
                new SmallDisk(
                        "metasrv-" + FULL,
                        TestCluster.emptyFolder("metasrv-disk-disk"),
                        DISK_MEGABYTES);
        var plan = ClusterPlan.usual("metasrv-disk", new StorageChoice.LocalFolder()).at(disk);
        try (var cluster = TestCluster.start(plan);
                var load = Load.start(cluster, "metasrv-disk")) {
            load.awaitProgress();
            disk.fill();
            fillLogUntilMetasrvExits(cluster);
            load.awaitProgress();
            assertThat(cluster.startExpectingRefusal(cluster.metasrv(FULL)))
                    .contains("TRN-028", "no room", "metasrv.folder=")
                    .doesNotContain("ready: ");
            disk.free();
            cluster.restart(cluster.metasrv(FULL));
            checkCountsForMajority(cluster);
            load.awaitProgress();
            load.finishAndCheck();
        }
    }

    private static void fillLogUntilMetasrvExits(TestCluster cluster) throws Exception {
        var full = cluster.metasrv(FULL);
        for (int i = 0; i < TABLES_MAX && full.isRunning(); i++) {
            cluster.sql(
                    "CREATE TABLE wide_%d (%s ts TIMESTAMP(3) TIME INDEX)".formatted(i, COLUMNS));
        }
        full.awaitEnd();
        assertThat(full.output()).contains("TRN-028", "cannot write its log", "metasrv.folder=");
    }

    private static void checkCountsForMajority(TestCluster cluster) throws Exception {
        int leader = cluster.metasrvLeader();
        int dead = leader == FULL ? FULL + 1 : leader;
        cluster.metasrv(dead).kill();
        assertThat(cluster.metasrvLeader()).isNotEqualTo(dead);
        new Mover(cluster).move(1);
        cluster.restart(cluster.metasrv(dead));
    }
}
