package terrane.metasrv.raft;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

import terrane.core.Address;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The metasrvs that run in one process, as in `terrane up`. Their leader needs no entry in the log
/// to learn that it still leads: a member enters a later term before it votes in it, so there is no
/// later leader while all are in the leader's term. Nor do they need heartbeats to learn who leads,
/// or that none does.
///
/// Thread-safe.
public final class LocalMembers {
    private static final System.Logger LOG = System.getLogger(LocalMembers.class.getName());
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Map<Address, Local> running = new ConcurrentHashMap<>();

    /// Also those that have ended.
    private final Set<Address> known = ConcurrentHashMap.newKeySet();

    private record Local(RaftServer.Division division, CatalogStore store) {
        long version() {
            return store.read(Catalog::version);
        }
    }

    void add(Address raft, RaftServer.Division division, CatalogStore store) {
        running.put(raft, new Local(division, store));
        known.add(raft);
    }

    void remove(Address raft) {
        running.remove(raft);
    }

    boolean isRunning(Address raft) {
        return running.containsKey(raft);
    }

    boolean isLeader(Address raft) {
        var local = running.get(raft);
        return local != null && local.division().getInfo().isLeader();
    }

    /// Whether all these members run in this process and are in this term.
    boolean areInTerm(Collection<Address> members, long term) {
        for (var member : members) {
            var local = running.get(member);
            if (local == null || local.division().getInfo().getCurrentTerm() != term) {
                return false;
            }
        }
        return true;
    }

    /// Does for a member what Raft's heartbeats would, until this thread is interrupted. No safety
    /// argument depends on it.
    void watch(CatalogStore member, Clock clock) {
        try {
            while (true) {
                if (member.leadingTerm().isPresent()) {
                    announceCommits(member);
                } else if (running.keySet().stream().noneMatch(this::isLeader)) {
                    electIfAllFollow(rafts(member));
                }
                clock.sleepUntilTick(CHECK_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<Address> rafts(CatalogStore member) {
        return member.members().stream().map(CatalogStore.Member::raft).toList();
    }

    /// Followers learn that an entry is committed only with the next one.
    private void announceCommits(CatalogStore leader) throws InterruptedException {
        long version = leader.read(Catalog::version);
        if (running.values().stream().anyMatch(each -> each.version() < version)) {
            try {
                var _ = leader.commit(new Change.Noop());
            } catch (TerraneException e) {
                LOG.log(System.Logger.Level.DEBUG, "followers stay behind: {0}", e.text());
            }
        }
    }

    /// Has the member with the longest log begin an election, if all these belong to this process,
    /// and those that run wait for a leader.
    private synchronized void electIfAllFollow(Collection<Address> members) {
        var local =
                members.stream()
                        .map(running::get)
                        .filter(Objects::nonNull)
                        .map(Local::division)
                        .toList();
        if (known.containsAll(members)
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
