package terrane.metasrv.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ClusterId;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/// Runs real Ratis members in this process. Shows that committed changes survive a restart and a
/// change of the leader, and that all members have the same catalog.
class RaftCatalogStoreIT {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));

    @TempDir Path directory;

    private static byte[] bytes(CatalogStore store) {
        return store.read(catalog -> {
            var out = new ByteWriter();
            catalog.encode(out);
            return out.toBytes();
        });
    }

    /// Returns a follower when it knows the leader.
    private static RaftCatalogStore follower(RaftCluster cluster) {
        var follower =
                cluster.all().stream()
                        .filter(store -> store.leadingTerm().isEmpty())
                        .findFirst()
                        .orElseThrow();
        await().until(() -> follower.leader().isPresent());
        return follower;
    }

    private static Change lease(long seconds) {
        return new Change.RaiseLongestLease(Duration.ofSeconds(seconds));
    }

    @Test
    void singleMemberLeadsAndKeepsItsStateAcrossARestart() throws Exception {
        try (var cluster = new RaftCluster(1, directory)) {
            var before = cluster.leader();
            assertThat(before.commit(new Change.Initialize(CLUSTER)))
                    .isEqualTo(new ChangeResult.Done(1));
            before.commit(lease(3));
            byte[] state = bytes(before);
            var member = cluster.leadingMember();
            cluster.stop(member);
            cluster.start(member);
            assertThat(bytes(cluster.leader())).isEqualTo(state);
        }
    }

    @Test
    void changesSurviveTheirLeaderAndReachEveryMember() throws Exception {
        try (var cluster = new RaftCluster(3, directory)) {
            cluster.leader().commit(new Change.Initialize(CLUSTER));
            var first = cluster.leadingMember();
            long term = cluster.leader().leadingTerm().orElseThrow();
            cluster.stop(first);
            var second = cluster.leader();
            assertThat(second.leadingTerm().orElseThrow()).isGreaterThan(term);
            assertThat(second.read(Catalog::cluster)).contains(CLUSTER);
            second.commit(lease(7));
            cluster.start(first);
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertThat(cluster.all())
                                    .allMatch(store ->
                                            store.read(Catalog::longestLease)
                                                    .equals(Duration.ofSeconds(7))));
        }
    }

    @Test
    void followerRefusesAndNamesTheLeader() throws Exception {
        try (var cluster = new RaftCluster(3, directory)) {
            var leader = cluster.leadingMember();
            var follower = follower(cluster);
            assertThat(follower.leader()).contains(leader);
            assertThatThrownBy(follower::quorumRound)
                    .isInstanceOfSatisfying(
                            TerraneException.NotLeader.class,
                            refusal -> assertThat(refusal.metasrv()).contains(leader.rpc()));
        }
    }

    /// The leader stays alive, so that Raft's own timeout cannot be what starts the election.
    @Test
    void followerStartsAnElectionOnlyIfTheLeadersPortIsClosed() throws Exception {
        try (var cluster = new RaftCluster(3, directory)) {
            var leader = cluster.leadingMember();
            long term = cluster.leader().leadingTerm().orElseThrow();
            var follower = follower(cluster);
            var closedPort = RaftCluster.member(9).raft();
            var ended =
                    new CatalogStore.Member(leader.id(), leader.rpc(), leader.http(), closedPort);

            assertThat(follower.electIfEnded(leader)).isFalse();
            assertThat(follower.electIfEnded(ended)).isTrue();

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> cluster.leader().leadingTerm().orElse(0) > term);
        }
    }

    @Test
    void membersOfOneProcessNeedNoEntryForAQuorumRoundWhileAllAreInTheTerm() throws Exception {
        try (var cluster = new RaftCluster(3, directory)) {
            var local = new LocalMembers();
            cluster.all().forEach(store -> store.among(local));
            var leader = cluster.leader();
            var all = cluster.members().stream().map(member -> member.raft()).toList();
            long term = leader.leadingTerm().orElseThrow();
            await().until(() -> local.areInTerm(all, term));
            assertThat(local.areInTerm(all, term - 1)).isFalse();
            leader.quorumRound();

            var alone = cluster.leadingMember();
            cluster.members().stream()
                    .filter(member -> !member.equals(alone))
                    .forEach(cluster::stop);
            assertThatThrownBy(leader::quorumRound)
                    .isInstanceOfAny(
                            TerraneException.Uncertain.class, TerraneException.NotLeader.class);
        }
    }

    @Test
    void membersOfOneProcessElectALeaderAndReplaceOneThatEnds() throws Exception {
        var snapshots = RaftSettings.Snapshots.DEFAULT;
        try (var cluster = new RaftCluster(3, directory, snapshots, RaftPace.ONE_PROCESS)) {
            var local = new LocalMembers();
            cluster.all().forEach(store -> store.among(local));
            var first = cluster.leadingMember();
            cluster.leader().quorumRound();

            cluster.stop(first);

            assertThat(cluster.leadingMember()).isNotEqualTo(first);
        }
    }

    @Test
    void followersOfOneProcessLearnOfACommitWithoutAHeartbeat() throws Exception {
        var snapshots = RaftSettings.Snapshots.DEFAULT;
        try (var cluster = new RaftCluster(3, directory, snapshots, RaftPace.ONE_PROCESS)) {
            var local = new LocalMembers();
            cluster.all().forEach(store -> store.among(local));
            cluster.leader().commit(new Change.Initialize(CLUSTER));

            for (var store : cluster.all()) {
                assertThat(store.awaitChange(0, Duration.ofSeconds(8))).isTrue();
                assertThat(store.leaderHeardWithin(Duration.ZERO))
                        .contains(cluster.leadingMember());
            }
        }
    }

    @Test
    void quorumRoundFailsWithoutAMajority() throws Exception {
        try (var cluster = new RaftCluster(3, directory)) {
            var leader = cluster.leader();
            var alone = cluster.leadingMember();
            leader.quorumRound();
            cluster.members().stream()
                    .filter(member -> !member.equals(alone))
                    .forEach(cluster::stop);
            assertThatThrownBy(leader::quorumRound)
                    .isInstanceOfAny(
                            TerraneException.Uncertain.class, TerraneException.NotLeader.class);
        }
    }

    @Test
    void followerWithoutAMajorityDoesNotNameTheDeadLeader() throws Exception {
        try (var cluster = new RaftCluster(3, directory)) {
            var dead = cluster.leadingMember();
            var survivor =
                    cluster.all().stream()
                            .filter(store -> store.leadingTerm().isEmpty())
                            .findFirst()
                            .orElseThrow();
            await().until(() -> survivor.leader().equals(Optional.of(dead)));
            cluster.members().stream()
                    .filter(member -> !member.equals(cluster.memberOf(survivor)))
                    .forEach(cluster::stop);
            await().atMost(Duration.ofSeconds(2)).until(() -> survivor.leader().isEmpty());
            await().during(Duration.ofSeconds(3))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> survivor.leader().isEmpty());
        }
    }

    @Test
    void memberWhoseVotesAFullDiskHasLostCountsForTheMajorityAgain() throws Exception {
        try (var cluster = new RaftCluster(3, directory)) {
            cluster.leader().commit(new Change.Initialize(CLUSTER));
            var leader = cluster.leadingMember();
            var others =
                    cluster.members().stream().filter(member -> !member.equals(leader)).toList();
            cluster.stop(others.getFirst());
            var votes =
                    MemberFolder.raftFolder(cluster.folder(others.getFirst()))
                            .resolve("current")
                            .resolve("raft-meta");
            Files.write(votes, new byte[0]); // as Ratis leaves it when the disk is full
            cluster.start(others.getFirst());
            cluster.stop(others.getLast());
            await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(cluster.leader().commit(lease(7)))
                                    .isInstanceOf(ChangeResult.Done.class));
            assertThat(cluster.leader().leadingTerm().orElseThrow()).isGreaterThan(1_000_000);
        }
    }

    @Test
    void waiterIsWokenByAChange() throws Exception {
        try (var cluster = new RaftCluster(1, directory)) {
            var leader = cluster.leader();
            assertThat(leader.awaitChange(0, Duration.ofMillis(10))).isFalse();
            leader.commit(new Change.Initialize(CLUSTER));
            assertThat(leader.awaitChange(0, Duration.ofSeconds(30))).isTrue();
        }
    }
}
