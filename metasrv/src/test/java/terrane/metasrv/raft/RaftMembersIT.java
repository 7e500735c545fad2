package terrane.metasrv.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.Change;
import terrane.metasrv.raft.CatalogStore.Member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Shows with real Ratis that the log does not grow for ever, and that a member catches up by a
/// snapshot when the part of the log that it needs is deleted: a member that was down, and a new
/// one that replaces a lost one.
class RaftMembersIT {
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(60);

    /// So often that this test makes Ratis delete parts of the log several times.
    private static final RaftSettings.Snapshots OFTEN = new RaftSettings.Snapshots(10, 5);

    /// Each has 300 KiB: 12 MB in all, which is three segments of the log.
    private static final int CHANGES = 40;

    @TempDir Path directory;

    private static Change large(int number) {
        return new Change.ConfigureWal(
                IntStream.range(0, 10_000)
                        .mapToObj(i ->
                                new WalPartition("a-topic-of-many-%d-%d".formatted(number, i), 0))
                        .toList());
    }

    private static void write(RaftCluster cluster) throws InterruptedException {
        for (int i = 0; i < CHANGES; i++) {
            cluster.commit(large(i));
        }
    }

    private static byte[] bytes(CatalogStore store) {
        return store.read(catalog -> {
            var out = new ByteWriter();
            catalog.encode(out);
            return out.toBytes();
        });
    }

    private static Member follower(RaftCluster cluster) {
        var leader = cluster.leadingMember();
        return cluster.members().stream()
                .filter(member -> !member.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> files(RaftCluster cluster, Member member) throws IOException {
        try (var paths = Files.walk(cluster.folder(member))) {
            return paths.map(path -> path.getFileName().toString()).toList();
        }
    }

    private static void awaitLogDeleted(RaftCluster cluster, Member member) {
        await("the beginning of the log is gone")
                .atMost(CATCH_UP_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(files(cluster, member))
                                .noneMatch(name -> name.matches("log(_inprogress)?_0.*")));
    }

    private static void awaitSame(RaftCluster cluster, Member member) {
        await(member.id() + " has caught up")
                .atMost(CATCH_UP_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(bytes(cluster.store(member)))
                                .isEqualTo(bytes(cluster.leader())));
    }

    private static void delete(Path folder) throws IOException {
        try (var paths = Files.walk(folder)) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    @Test
    void followerThatWasDownWhileTheLogWasCutCatchesUp() throws Exception {
        try (var cluster = new RaftCluster(3, directory, OFTEN)) {
            var follower = follower(cluster);
            cluster.commit(large(0));
            cluster.stop(follower);
            write(cluster);
            awaitLogDeleted(cluster, cluster.leadingMember());
            cluster.start(follower);
            awaitSame(cluster, follower);
            cluster.commit(large(1_000)); // which it gets from the log again
            awaitSame(cluster, follower);
        }
    }

    @Test
    void memberWithAnEmptyFolderDoesNotVote() throws Exception {
        try (var cluster = new RaftCluster(3, directory)) {
            var leader = cluster.leadingMember();
            var emptied = follower(cluster);
            cluster.commit(large(0));
            cluster.stop(emptied);
            delete(cluster.folder(emptied));
            cluster.stop(leader);
            cluster.join(emptied);
            awaitNoLeader(cluster);
            cluster.stop(emptied);
            cluster.start(emptied); // it still remembers that it joins
            awaitNoLeader(cluster);
        }
    }

    /// Waits for longer than several elections take.
    private static void awaitNoLeader(RaftCluster cluster) {
        await().during(Duration.ofSeconds(3))
                .atMost(Duration.ofSeconds(10))
                .until(() ->
                        cluster.all().stream().allMatch(store -> store.leadingTerm().isEmpty()));
    }

    @Test
    void deadMemberIsReplacedByOneAtAnotherAddress() throws Exception {
        try (var cluster = new RaftCluster(3, directory, OFTEN)) {
            var dead = follower(cluster);
            cluster.stop(dead);
            write(cluster);
            var successor = RaftCluster.member(3);
            cluster.join(successor);
            cluster.leader().replace(dead.id(), successor);
            awaitSame(cluster, successor);
            assertThat(cluster.leader().members()).contains(successor).doesNotContain(dead);
            var third =
                    cluster.members().stream()
                            .filter(m -> !m.equals(dead) && !m.equals(cluster.leadingMember()))
                            .findFirst()
                            .orElseThrow();
            cluster.stop(third);
            cluster.commit(large(1_000)); // only the successor can complete the majority
            cluster.start(third); // its configuration still names the dead member
            awaitSame(cluster, third);
            assertThat(cluster.store(third).members()).contains(successor).doesNotContain(dead);
            cluster.stop(successor);
            cluster.start(successor); // and remembers that it is a member
            cluster.commit(large(1_001));
            awaitSame(cluster, successor); // there is no majority without it below
            cluster.stop(third);
            cluster.commit(large(1_002));
        }
    }

    @Test
    void successorVotesAsSoonAsTheReplacementIsReported() throws Exception {
        try (var cluster = new RaftCluster(3, directory)) {
            var dead = follower(cluster);
            cluster.stop(dead);
            var successor = RaftCluster.member(3);
            cluster.join(successor);
            var leader = cluster.leadingMember();

            cluster.store(leader).replace(dead.id(), successor);

            assertThat(cluster.store(successor).members()).contains(successor).doesNotContain(dead);
            cluster.stop(leader);
            cluster.commit(large(1));
        }
    }

    @Test
    void memberIsNotReplacedWhileThoseThatStayAreNoMajority() throws Exception {
        try (var cluster = new RaftCluster(3, directory)) {
            var dead = follower(cluster);
            var leader = cluster.leader();
            var before = leader.members();
            var alive =
                    before.stream()
                            .filter(m -> !m.equals(dead) && !m.equals(cluster.leadingMember()))
                            .findFirst()
                            .orElseThrow();
            cluster.stop(dead);
            await().until(() -> !leader.isReachable(dead));
            assertThatThrownBy(() -> leader.replace(alive.id(), RaftCluster.member(3)))
                    .isInstanceOf(TerraneException.Rejected.class)
                    .hasMessageContaining("no majority");
            assertThat(leader.members()).isEqualTo(before);
        }
    }
}
