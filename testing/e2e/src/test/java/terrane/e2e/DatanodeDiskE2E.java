package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.FaultCluster;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.SmallDisk;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.e2e.load.LoadTables;
import terrane.e2e.load.Mover;
import terrane.e2e.load.Probe;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// A datanode's disk holds nothing that cannot be rebuilt. When it is full, or its folder is
/// deleted while the datanode runs, writes are still acknowledged and regions can move away, also
/// with rows that should have been flushed long ago.
@ExtendWith(FaultCluster.class)
class DatanodeDiskE2E {
    private static final List<String> TABLES = List.of(LoadTables.LOG, LoadTables.GAUGE, "probe");
    private static final int FULL = 0;

    /// Enough for caches and a few flushes.
    private static final int DISK_MEGABYTES = 16;

    private static final String FLUSH = "datanode.region.flush.size=256KiB";

    /// A few of these rows reach the flush size.
    private static final String BIG = "x".repeat(100_000);

    private static final int BIG_ROWS = 6;

    @Test
    @Tag("soak")
    void datanodeWithoutRoomServesAndCanBeLeft() throws Exception {
        var name = "datanode-" + FULL;
        var folder = TestCluster.emptyFolder("datanode-disk-disk");
        var disk = new SmallDisk(name, folder, DISK_MEGABYTES);
        var plan =
                ClusterPlan.usual("datanode-disk", new StorageChoice.LocalFolder())
                        .at(disk)
                        .with("datanode", FLUSH);
        try (var cluster = TestCluster.start(plan);
                var load = Load.start(cluster, "datanode-disk")) {
            var probe = new Probe(cluster);
            moveAll(cluster, FULL);
            disk.fill();
            writeBig(probe);
            assertThat(flush(cluster).body()).contains("TRN-028", "local disk failed");
            load.awaitProgress();

            moveAll(cluster, FULL + 1);
            checkFlush(cluster);
            load.awaitProgress();

            moveAll(cluster, FULL);
            writeBig(probe);
            disk.free();
            checkFlush(cluster);
            assertThat(cluster.datanode(FULL).output()).doesNotContain("flush failed unexpectedly");
            finish(load);
        }
    }

    @Test
    void datanodeMayLoseItsFolder(TestCluster cluster) throws Exception {
        try (var load = Load.start(cluster, "datanode-folder")) {
            var probe = new Probe(cluster);
            moveAll(cluster, FULL);
            writeBig(probe);
            checkFlush(cluster);
            delete(cluster.datanodeFolder(FULL));
            count(cluster);
            delete(cluster.datanodeFolder(FULL));
            writeBig(probe);
            checkFlush(cluster);
            cluster.sql("ADMIN flush_table('" + LoadTables.LOG + "')");
            new Mover(cluster).move(2);
            finish(load);
        }
    }

    private static void finish(Load load) throws Exception {
        load.awaitProgress();
        load.finishAndCheck();
    }

    private static void writeBig(Probe probe) throws Exception {
        for (int i = 0; i < BIG_ROWS; i++) {
            var observation = probe.write(BIG);
            assertThat(observation.answer().isSuccess()).as("%s", observation).isTrue();
        }
    }

    private static HttpCalls.Response flush(TestCluster cluster) throws Exception {
        return cluster.calls().sql(cluster.frontendHttp(), "ADMIN flush_table('probe')", Map.of());
    }

    private static void checkFlush(TestCluster cluster) throws Exception {
        assertThat(cluster.sql("ADMIN flush_table('probe')")).contains("\"output\"");
        count(cluster);
    }

    private static void count(TestCluster cluster) throws Exception {
        cluster.sql("SELECT count(text) FROM probe");
    }

    /// Moves every region to the target.
    private static void moveAll(TestCluster cluster, int target) {
        var admin = new Admin(cluster);
        for (var table : TABLES) {
            for (var region : admin.route(table)) {
                int source = region.leader().orElseThrow();
                if (source != target) {
                    var request = UUID.randomUUID().toString();
                    var id = admin.migrate(region.region(), source, target, request);
                    var ended = admin.awaitEnd(id.orElseThrow());
                    assertThat(ended.path("status").asString()).as("%s", ended).isEqualTo("Done");
                }
            }
        }
    }

    /// Deletes a folder, except files that the datanode writes at the same moment.
    private static void delete(Path folder) throws Exception {
        new ProcessBuilder("rm", "-rf", folder.toString()).inheritIO().start().waitFor();
    }
}
