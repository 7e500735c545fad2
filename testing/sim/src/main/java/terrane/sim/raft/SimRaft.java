package terrane.sim.raft;

import org.jspecify.annotations.Nullable;

import terrane.core.Invariant;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.ChangeCodec;
import terrane.core.recovery.CatalogCopy;
import terrane.sim.net.Network;
import terrane.sim.world.World;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The Raft group as one object: its log, its leader and term, and its running members.
///
/// A majority elects a leader when it has not heard from one for an election timeout. The former
/// leader may believe for the same time that it still leads. What it submits meanwhile has an
/// unknown outcome and is not in the log.
public final class SimRaft {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);
    private static final long ELECTION_MIN_NANOS = Duration.ofMillis(300).toNanos();
    private static final long ELECTION_MAX_NANOS = Duration.ofMillis(900).toNanos();

    private final World world;
    private final Network network;
    private final List<String> hosts;
    private final List<byte[]> log = new ArrayList<>();
    private final Map<String, SimCatalogStore> members = new LinkedHashMap<>();
    private @Nullable SimCatalogStore leader;
    private Optional<CatalogCopy> initial = Optional.empty();
    private boolean hasFolders = true;
    private long term;
    private long electionAtNanos;
    private int unknownPercent;

    /// @param hosts of all members
    public SimRaft(World world, Network network, List<String> hosts) {
        this.world = world;
        this.network = network;
        this.hosts = List.copyOf(hosts);
        world.after(CHECK_INTERVAL, this::check);
    }

    World world() {
        return world;
    }

    Network network() {
        return network;
    }

    /// Makes this percentage of commits succeed but report an unknown outcome.
    public void setUnknownPercent(int percent) {
        unknownPercent = percent;
    }

    boolean isReplyUnknown() {
        return world.random().percent(unknownPercent);
    }

    /// Returns the leader; null while there is none.
    public @Nullable SimCatalogStore leader() {
        return leader;
    }

    /// Deposes the leader, so that the members elect a new one.
    public void depose() {
        if (leader != null) {
            leader = null;
            electionAtNanos = world.nowNanos() + world.random().between(1, ELECTION_MAX_NANOS);
        }
    }

    void joined(SimCatalogStore member) {
        members.put(member.host(), member);
    }

    void left(SimCatalogStore member) {
        members.remove(member.host(), member);
        if (leader == member) {
            leaderLost();
        }
    }

    /// Returns the catalog before the first entry of the log.
    Catalog initialCatalog() {
        return initial.map(CatalogCopy::catalog).orElseGet(Catalog::new);
    }

    /// Returns the catalog after the last committed entry.
    public Catalog committed() {
        var catalog = initialCatalog();
        log.forEach(change -> catalog.apply(ChangeCodec.decode(change)));
        return catalog;
    }

    /// Empties the folders of all members, none of which may run.
    public void loseFolders() {
        Invariant.check(members.isEmpty(), "members still run");
        log.clear();
        hasFolders = false;
    }

    public void recoverFolders(CatalogCopy recovered) {
        initial = Optional.of(recovered);
        hasFolders = true;
    }

    /// Whether members can start.
    public boolean hasFolders() {
        return hasFolders;
    }

    List<byte[]> log() {
        return log;
    }

    /// Returns the number of committed entries.
    public int entries() {
        return log.size();
    }

    long term() {
        return term;
    }

    boolean leads(SimCatalogStore member) {
        return leader == member && hasMajority(member);
    }

    /// Appends and commits an entry at once.
    int append(byte[] change) {
        world.trace().add(change);
        log.add(change);
        members.values().forEach(SimCatalogStore::applyLater);
        return log.size();
    }

    private boolean hasMajority(SimCatalogStore of) {
        int reached = 0;
        for (var host : hosts) {
            var member = members.get(host);
            if (member == of
                    || (member != null
                            && member.isRunning()
                            && network.reachesBothWays(of.host(), host))) {
                reached++;
            }
        }
        return of.isRunning() && 2 * reached > hosts.size();
    }

    private void leaderLost() {
        leader = null;
        electionAtNanos =
                world.nowNanos() + world.random().between(ELECTION_MIN_NANOS, ELECTION_MAX_NANOS);
    }

    /// Does what heartbeats and election timeouts do: drops a leader without a majority, and elects
    /// a new one.
    private void check() {
        var current = leader;
        if (current != null && !hasMajority(current)) {
            leaderLost();
        }
        if (leader == null && world.nowNanos() >= electionAtNanos) {
            elect();
        }
        members.values().forEach(SimCatalogStore::check);
        world.after(CHECK_INTERVAL, this::check);
    }

    private void elect() {
        var fit = members.values().stream().filter(this::hasMajority).toList();
        if (!fit.isEmpty()) {
            var elected = world.random().pick(fit);
            leader = elected;
            term++;
            world.trace().log(world.nowNanos(), "raft leader: " + elected.host() + " term " + term);
            elected.elected(term, log.size());
        }
    }
}
