package terrane.metasrv.raft;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

import terrane.core.Address;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// The metasrvs that run in one process, as in `terrane up`. Their leader needs no entry in the log
/// to learn that it still leads: a member enters a later term before it votes in it, so there is no
/// later leader while all are in the leader's term. Nor do they need a timeout to learn that none
/// leads.
///
/// Thread-safe.
public final class LocalMembers {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Map<Address, RaftServer.Division> divisions = new ConcurrentHashMap<>();

    void add(Address raft, RaftServer.Division division) {
        divisions.put(raft, division);
    }

    void remove(Address raft) {
        divisions.remove(raft);
    }

    /// Whether all these members run in this process and are in this term.
    boolean areInTerm(Collection<Address> members, long term) {
        for (var member : members) {
            var local = divisions.get(member);
            if (local == null || local.getInfo().getCurrentTerm() != term) {
                return false;
            }
        }
        return true;
    }

    /// Sees to it that the group of a member has a leader, until this thread is interrupted.
    void keepElecting(RaftServer.Division member, Clock clock) {
        try {
            while (true) {
                var members = RaftPeers.members(member.getRaftConf().getCurrentPeers());
                electIfAllFollow(members.stream().map(CatalogStore.Member::raft).toList());
                clock.sleepUntilTick(CHECK_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Has the member with the longest log begin an election, if all these run in this process and
    /// wait for a leader. No safety argument depends on it.
    private synchronized void electIfAllFollow(Collection<Address> members) {
        var local = members.stream().map(divisions::get).filter(Objects::nonNull).toList();
        if (local.size() == members.size()
                && local.stream().allMatch(each -> each.getInfo().isFollower())) {
            local.stream()
                    .max(Comparator.comparing(LocalMembers::lastEntry))
                    .ifPresent(EarlyElection::startNow);
        }
    }

    private static TermIndex lastEntry(RaftServer.Division member) {
        return Objects.requireNonNullElse(
                member.getRaftLog().getLastEntryTermIndex(), TermIndex.valueOf(0, -1));
    }
}
