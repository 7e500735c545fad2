package terrane.metasrv.raft;

import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore.Member;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Checks whether a new member may replace a lost one, and whether it has.
final class MemberReplacement {
    private static final Duration VOTER_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration VOTER_INTERVAL = Duration.ofMillis(20);

    private MemberReplacement() {}

    /// @param self the id of the leader, which is this metasrv
    /// @return the members after the replacement
    /// @throws TerraneException.Rejected if the replacement is not allowed
    static List<Member> nextMembers(
            List<Member> members,
            String self,
            String lostId,
            Member successor,
            CatalogStore store) {
        if (members.stream().noneMatch(member -> member.id().equals(lostId))) {
            throw refused("no such metasrv: id=%s members=%s", lostId, ids(members));
        }
        if (lostId.equals(self)) {
            throw refused("the leader cannot replace itself; stop it first: id=%s", lostId);
        }
        if (members.stream().anyMatch(member -> member.id().equals(successor.id()))) {
            throw refused("another metasrv has this id; choose a new one: id=%s", successor.id());
        }
        var remaining = members.stream().filter(member -> !member.id().equals(lostId)).toList();
        var reachable =
                remaining.stream()
                        .filter(member -> member.id().equals(self) || store.isReachable(member))
                        .toList();
        if (reachable.size() <= members.size() / 2) {
            throw refused(
                    "the remaining metasrvs that reply are no majority; start another one first:"
                            + " members=%s replying=%s",
                    ids(members), ids(reachable));
        }
        return Stream.concat(remaining.stream(), Stream.of(successor)).toList();
    }

    /// The old members can commit a replacement without the successor, which votes only once it has
    /// learned of it. Until then the group does not survive the loss of its leader.
    ///
    /// @throws TerraneException.Uncertain if the successor does not report the commit in time
    static void awaitVoter(RaftServer.Division leader, Member successor, Clock clock)
            throws InterruptedException {
        long replaced = leader.getRaftLog().getLastCommittedIndex();
        var id = RaftPeerId.valueOf(successor.id()).toByteString();
        long deadline = clock.nanosAfter(VOTER_TIMEOUT);
        while (leader.getCommitInfos().stream()
                .noneMatch(each ->
                        each.getServer().getId().equals(id) && each.getCommitIndex() >= replaced)) {
            if (clock.passed(deadline)) {
                throw new TerraneException.Uncertain(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "the member was replaced, but the new metasrv has not confirmed it: make"
                                + " sure that the leader reaches it before you stop another one",
                        null);
            }
            clock.sleep(VOTER_INTERVAL);
        }
    }

    private static List<String> ids(List<Member> members) {
        return members.stream().map(Member::id).toList();
    }

    private static TerraneException.Rejected refused(String format, Object... args) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, args);
    }

    /// Translates the error of Ratis.
    static TerraneException failure(@Nullable Exception cause) {
        boolean unchanged =
                cause instanceof ReconfigurationTimeoutException
                        || cause instanceof ReconfigurationInProgressException;
        return unchanged
                ? new TerraneException.Unavailable(
                        ErrorCode.UNREACHABLE,
                        "the new metasrv did not catch up, and nothing was changed: start it with"
                                + " metasrv.join=true and an empty folder, and try again",
                        Duration.ofSeconds(1),
                        cause)
                : new TerraneException.Uncertain(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "the metasrv does not know whether the member was replaced: look at GET"
                                + " /admin/members before you try again",
                        cause);
    }
}
