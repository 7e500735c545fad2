package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.ClusterInvariants;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.e2e.load.Mover;
import terrane.e2e.load.Probe;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Does what `docs/operating/metasrv.md` tells operators, with three real metasrvs and clients that
/// write. One metasrv loses its disk, is refused, and is replaced by another, which then belongs to
/// the majority that finishes a migration. In the soak, all metasrvs are also restored from a
/// backup.
@Tag("soak")
class MetasrvMembersE2E {

    /// A restore raises epochs by this much.
    private static final long JUMP = 1L << 40;

    @Test
    void metasrvThatLostItsDiskIsRefusedAndReplacedByOneThatCounts() throws Exception {
        try (var cluster = TestCluster.start("members", new StorageChoice.LocalFolder());
                var load = Load.start(cluster, "members")) {
            replaceUnderLoad(cluster, load);
            load.finishAndCheck();
        }
    }

    @Test
    void metasrvsAreReplacedAndThenRestored() throws Exception {
        try (var cluster = TestCluster.start("restored", new StorageChoice.LocalFolder());
                var load = Load.start(cluster, "restored")) {
            var probe = new Probe(cluster);
            replaceUnderLoad(cluster, load);
            long before = epoch(probe);
            assertThat(before).isBetween(1L, JUMP);

            long began = System.nanoTime();
            restoreFromBackup(cluster);
            probe.awaitSuccess();
            ClusterInvariants.check(cluster);
            load.allowOutage(began);
            load.awaitProgress();
            assertThat(epoch(probe)).isGreaterThan(JUMP + before);
            new Mover(cluster).move(1);
            load.finishAndCheck();
        }
    }

    private static void replaceUnderLoad(TestCluster cluster, Load load) throws Exception {
        int lost = deleteDiskOfFollower(cluster);
        load.awaitProgress();
        replace(cluster, lost);
        checkCountsForMajority(cluster, lost);
        load.awaitProgress();
    }

    private static long epoch(Probe probe) throws IOException, InterruptedException {
        var answer = probe.write().answer();
        assertThat(answer.epochs()).as("%s", answer).matches("\\d+=\\d+");
        return Long.parseLong(answer.epochs().split("=", 2)[1]);
    }

    /// @return the metasrv that lost its disk, a follower
    private static int deleteDiskOfFollower(TestCluster cluster) throws Exception {
        int leader = cluster.metasrvLeader();
        int lost = (leader + 1) % TestCluster.METASRVS;
        var metasrv = cluster.metasrv(lost);
        metasrv.kill();
        delete(cluster.metasrvFolder(lost));
        for (int i = 0; i < 2; i++) { // a supervisor would try again
            assertThat(cluster.startExpectingRefusal(metasrv))
                    .contains("TRN-027", "metasrv.join = true", "POST /admin/member/replace")
                    .doesNotContain("ready: ");
        }
        var _ = cluster.metasrvLeader(); // fails unless the other two still have a leader
        return lost;
    }

    private static void delete(Path folder) throws IOException {
        try (var paths = Files.walk(folder)) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static void replace(TestCluster cluster, int lost) throws Exception {
        int id = TestCluster.METASRVS;
        cluster.joinMetasrv(lost, id);
        var leader = cluster.metasrvHttp().get(cluster.metasrvLeader());
        var query = "?id=%d&by=%s".formatted(lost, cluster.metasrvMember(lost));
        var answer =
                cluster.calls()
                        .post("http://" + leader + "/admin/member/replace" + query, "", Map.of());
        assertThat(answer.status()).as("%s", answer).isEqualTo(200);
        assertThat(answer.body())
                .contains("\"id\":\"%d\"".formatted(id))
                .doesNotContain("\"id\":\"%d\"".formatted(lost));
    }

    /// When the leader is dead, the new metasrv is one of the two that are left.
    private static void checkCountsForMajority(TestCluster cluster, int replaced) throws Exception {
        int dead = cluster.metasrvLeader();
        assertThat(dead).isNotEqualTo(replaced);
        cluster.metasrv(dead).kill();
        assertThat(cluster.metasrvLeader()).isNotEqualTo(dead);
        new Mover(cluster).move(1);
        cluster.restart(cluster.metasrv(dead));
        ClusterInvariants.check(cluster);
    }

    private static void restoreFromBackup(TestCluster cluster) throws Exception {
        var backup = TestCluster.emptyFolder("restored-backup").resolve("metasrv");
        var http = String.join(",", cluster.metasrvHttp());
        Cli.run(List.of("metasrv", "backup", "--metasrv", http, backup.toString()));
        new Mover(cluster).move(2); // of which the backup does not know
        cluster.stopMetasrvs();
        for (int i = 0; i < TestCluster.METASRVS; i++) {
            var folder = cluster.metasrvFolder(i);
            Files.move(folder, folder.resolveSibling(folder.getFileName() + "-old"));
            var words = new ArrayList<>(List.of("metasrv", "restore"));
            words.addAll(cluster.metasrv(i).flags());
            words.add(backup.toString());
            assertThat(Cli.run(words)).contains("restored into " + folder);
        }
        cluster.startMetasrvs();
    }
}
