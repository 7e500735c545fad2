package terrane.metasrv.failover;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.NodeRecord;
import terrane.core.lease.LeaseLedger;
import terrane.core.time.Clock;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Knows which datanodes are alive, which are lost, and how many regions each of them leads.
///
/// A node is *alive* while it is connected and its last heartbeat is younger than a lease. It is
/// *lost* in three cases:
///
/// 1. It has left the cluster.
/// 2. Its datanode was restarted, so that another incarnation has its peer id.
/// 3. It is not alive, all its leases have expired, and [FailureDetector] suspects it because of
///    the heartbeats that it missed.
///
/// A node that is neither alive nor lost may come back and keep its regions. So a broken connection
/// or a pause of this metasrv does not cause a failover.
public final class NodeHealth {
    /// Datanodes that are started together register within this time.
    private static final Duration START_WAIT = Duration.ofSeconds(5);

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final LeaseLedger ledger;
    private final FailureDetector failureDetector;
    private final Clock clock;

    /// The newest epoch of each region that its leader gave up. Removed when the table is dropped.
    private final ConcurrentHashMap<RegionId, Epoch> givenUp = new ConcurrentHashMap<>();

    /// While the whole cluster starts: until when the regions of each datanode wait for it.
    private final ConcurrentHashMap<PeerId, Long> awaited = new ConcurrentHashMap<>();

    public NodeHealth(
            CatalogStore store,
            Mailbox mailbox,
            LeaseLedger ledger,
            FailureDetector failureDetector,
            Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.ledger = ledger;
        this.failureDetector = failureDetector;
        this.clock = clock;
    }

    // ------------------------------------------------------------ lost nodes

    /// Returns why the node is lost; empty if it is not.
    public Optional<String> lossReason(Node node) {
        boolean isMember =
                store.read(catalog -> catalog.node(node.peer()))
                        .filter(record -> record.node().equals(node) && !record.left())
                        .isPresent();
        if (!isMember) {
            return Optional.of("node has left or was replaced: node=" + node);
        }
        boolean isSilent = !mailbox.isAlive(node) && ledger.hasExpired(node, clock.nanos());
        return isSilent && failureDetector.isSuspected(node)
                ? Optional.of("node was silent for longer than its lease: node=" + node)
                : Optional.empty();
    }

    /// The longest time until all leases of the node have expired, if it sends no more heartbeats.
    Duration untilLeasesExpire(Node node) {
        return ledger.untilExpiry(node, clock.nanos());
    }

    // ------------------------------------------------------------ leaders that gave up a region

    /// Enters that the leader gave up the region and will never again acknowledge under `epoch`.
    void recordGivenUp(RegionId region, Epoch epoch) {
        givenUp.merge(region, epoch, (one, other) -> one.isAbove(other) ? one : other);
    }

    /// Grows whenever a leader gives up a region.
    long giveUpCount() {
        return ledger.finalCount();
    }

    /// Forgets a region whose table was dropped.
    public void forget(RegionId region) {
        givenUp.remove(region);
    }

    /// Returns why the region has lost its leader; empty if it has not.
    public Optional<String> leaderLossReason(RegionId region, Leadership.Led led) {
        return giveUpReason(region, led).or(() -> lossReason(led.leader()));
    }

    /// Returns a text if the leader gave up the region; empty if it did not.
    Optional<String> giveUpReason(RegionId region, Leadership.Led led) {
        var last = givenUp.get(region);
        boolean isGivenUp = last != null && !led.epoch().isAbove(last);
        return isGivenUp || ledger.isFinal(region, led.epoch())
                ? Optional.of(
                        "leader gave up its epoch: node=%s epoch=%s"
                                .formatted(led.leader(), led.epoch()))
                : Optional.empty();
    }

    // ------------------------------------------------------------ the start of the whole cluster

    /// If a datanode has just started and no other one can lead, the others are probably starting
    /// too. Their regions wait for them, or this one would get them all.
    void recordRegistration(Node node) {
        if (!store.read(catalog -> catalog.fit(node)) && countFitNodes() == 0) {
            long deadline = clock.nanosAfter(START_WAIT);
            store.read(catalog -> List.copyOf(catalog.nodes()))
                    .forEach(each -> awaited.put(each.node().peer(), deadline));
        }
    }

    void recordHeartbeat(Node node) {
        awaited.remove(node.peer());
    }

    /// Whether the regions of this datanode should not go to another one yet.
    public boolean isAwaited(PeerId peer) {
        var deadline = awaited.get(peer);
        return deadline != null && !clock.passed(deadline) && fitNode(peer).isEmpty();
    }

    /// As [#fitNode], unless the datanode is drained.
    public Optional<Node> placeableNode(PeerId peer) {
        return fitNode(peer).filter(_ -> !store.read(catalog -> catalog.isDraining(peer)));
    }

    // ------------------------------------------------------------ nodes that can lead

    public boolean isAlive(Node node) {
        return mailbox.isAlive(node);
    }

    /// Returns the present incarnation of the datanode if it is alive and may lead regions.
    public Optional<Node> fitNode(PeerId peer) {
        return store.read(
                        catalog -> catalog.node(peer).filter(NodeRecord::fit).map(NodeRecord::node))
                .filter(mailbox::isAlive);
    }

    /// Returns the nodes that may lead regions according to the catalog, alive or not.
    public static List<Node> fitNodes(Catalog catalog) {
        return catalog.nodes().stream().filter(NodeRecord::fit).map(NodeRecord::node).toList();
    }

    /// Returns the nodes of [#fitNodes] that are not drained.
    public static List<Node> placeableNodes(Catalog catalog) {
        return fitNodes(catalog).stream().filter(node -> !catalog.isDraining(node.peer())).toList();
    }

    /// Returns the live nodes that can get regions. Those that are drained are among them only if
    /// there are no others, because a region without a leader is worse than a longer drain.
    private List<Node> liveNodes() {
        var placeable =
                store.read(NodeHealth::placeableNodes).stream().filter(mailbox::isAlive).toList();
        return placeable.isEmpty()
                ? store.read(NodeHealth::fitNodes).stream().filter(mailbox::isAlive).toList()
                : placeable;
    }

    /// Returns how many nodes are alive and can get regions.
    int countFitNodes() {
        return liveNodes().size();
    }

    /// Returns how many regions each node leads or is about to lead.
    private static Map<Node, Integer> countRegions(Catalog catalog) {
        var regions = new HashMap<Node, Integer>();
        for (var region : catalog.regions()) {
            regions.merge(region.leadership().leaseHolder(), 1, Integer::sum);
        }
        return regions;
    }

    /// Returns the live node that leads the fewest regions; empty if no node is alive.
    ///
    /// @param avoid returned only if no other node is alive
    /// @param planned how many more regions the caller has already planned for each node
    public Optional<Node> leastLoaded(Optional<Node> avoid, Map<Node, Integer> planned) {
        var counts = store.read(NodeHealth::countRegions);
        var alive = liveNodes();
        var others = alive.stream().filter(node -> !avoid.equals(Optional.of(node))).toList();
        return (others.isEmpty() ? alive : others)
                .stream()
                        .min(
                                Comparator.<Node>comparingInt(node ->
                                                counts.getOrDefault(node, 0)
                                                        + planned.getOrDefault(node, 0))
                                        .thenComparing(Node::peer));
    }
}
