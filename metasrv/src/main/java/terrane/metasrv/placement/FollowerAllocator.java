package terrane.metasrv.placement;

import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.RegionRecord;
import terrane.core.catalog.TableRecord;
import terrane.core.table.TableRoute;
import terrane.core.time.Clock;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.Instruction;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;

/// Decides which datanode follows which region, and asks the datanodes to do so. Each region of a
/// table with `followers = 1` gets one follower, so that a failover finds a replica that has
/// already replayed the log. Safety does not depend on followers.
///
/// The choice is computed from the region and the live nodes. So the metasrv does not store it, and
/// a new metasrv leader chooses the same followers. While a region has no leader or a procedure
/// runs for it, it keeps its follower, because that datanode is about to become the leader.
public final class FollowerAllocator {
    private static final System.Logger LOG = System.getLogger(FollowerAllocator.class.getName());

    /// Half of the interval at which a datanode checks its followers; each round sends one small
    /// instruction to each node.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private static final Duration INSTRUCTION_TIMEOUT = Duration.ofSeconds(1);

    /// A datanode closes a follower if the metasrv has not named it for this long.
    private static final Duration FOLLOWER_TIMEOUT = Duration.ofMinutes(1);

    private static final String OPTION = "followers";

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final NodeHealth nodeHealth;
    private final Clock clock;

    /// The last report about the follower of each region that has one.
    private final ConcurrentHashMap<RegionId, Report> reports = new ConcurrentHashMap<>();

    /// The last version of the catalog that had neither followers nor drains.
    private long idleVersion = -1;

    private record Report(Node node, Instruction.Progress progress, long nanos) {}

    /// A follower according to its last report.
    ///
    /// @param caughtUp whether it had applied all records that it knew of
    public record Follower(RegionId region, Node node, boolean caughtUp) {}

    public FollowerAllocator(
            CatalogStore store, Mailbox mailbox, NodeHealth nodeHealth, Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.nodeHealth = nodeHealth;
        this.clock = clock;
    }

    /// Asks the datanodes again and again until the thread is interrupted.
    public void run() throws InterruptedException {
        while (true) {
            checkOnce();
            clock.sleepUntilTick(CHECK_INTERVAL);
        }
    }

    void checkOnce() throws InterruptedException {
        if (store.read(this::hasNothingToDo)) {
            reports.clear();
            return;
        }
        var nodes =
                store.read(NodeHealth::placeableNodes).stream()
                        .filter(node -> nodeHealth.lossReason(node).isEmpty())
                        .toList();
        var assignments = store.read(catalog -> assign(catalog, nodes));
        // An empty list closes the followers of a datanode that is drained.
        store.read(FollowerAllocator::drainedNodes).stream()
                .filter(nodeHealth::isAlive)
                .forEach(node -> assignments.put(node, List.of()));
        reports.keySet().removeIf(region -> !store.read(catalog -> hasFollower(catalog, region)));
        try (var tasks = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var entry : assignments.entrySet()) {
                tasks.execute(() -> requestFollowers(entry.getKey(), entry.getValue()));
            }
        }
    }

    private boolean hasNothingToDo(Catalog catalog) {
        if (catalog.version() != idleVersion
                && catalog.drains().isEmpty()
                && catalog.tables().stream().noneMatch(FollowerAllocator::hasFollowers)) {
            idleVersion = catalog.version();
        }
        return catalog.version() == idleVersion;
    }

    private static List<Node> drainedNodes(Catalog catalog) {
        return NodeHealth.fitNodes(catalog).stream()
                .filter(node -> catalog.isDraining(node.peer()))
                .toList();
    }

    private void requestFollowers(Node node, List<Instruction.FollowedRegion> regions) {
        try {
            var reply = mailbox.send(node, new Instruction.Follow(regions), INSTRUCTION_TIMEOUT);
            if (regions.isEmpty()) {
                reports.values().removeIf(report -> report.node().equals(node));
            }
            for (var each : reply.regions()) {
                reports.put(each.region(), new Report(node, each.progress(), clock.nanos()));
            }
        } catch (TerraneException e) {
            LOG.log(
                    Level.DEBUG,
                    "cannot request followers, retry soon: node={0} {1}",
                    node,
                    e.text());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // ------------------------------------------------------------ choice of followers

    private static boolean hasFollower(Catalog catalog, RegionId region) {
        return catalog.table(region.table()).filter(FollowerAllocator::hasFollowers).isPresent();
    }

    private static boolean hasFollowers(TableRecord record) {
        return record.table().options().getOrDefault(OPTION, "0").equals("1");
    }

    /// Returns the regions that each node is to follow.
    private Map<Node, List<Instruction.FollowedRegion>> assign(Catalog catalog, List<Node> nodes) {
        var assignments = new HashMap<Node, List<Instruction.FollowedRegion>>();
        for (var table : catalog.tables()) {
            if (hasFollowers(table)) {
                for (var region : catalog.regions(table.table().id())) {
                    chooseFollower(region, nodes)
                            .ifPresent(node ->
                                    assignments
                                            .computeIfAbsent(node, _ -> new ArrayList<>())
                                            .add(
                                                    new Instruction.FollowedRegion(
                                                            region.id(),
                                                            region.wal(),
                                                            region.flushed())));
                }
            }
        }
        return assignments;
    }

    private Optional<Node> chooseFollower(RegionRecord region, List<Node> nodes) {
        var present = Optional.ofNullable(reports.get(region.id())).map(Report::node);
        return switch (region.leadership()) {
            case Leadership.Led led when region.procedure().isEmpty() ->
                    nodes.stream()
                            .filter(node -> !node.equals(led.leader()))
                            .max(
                                    Comparator.comparingLong((Node node) -> rank(region.id(), node))
                                            .thenComparing(Node::peer));
            case Leadership.Led _, Leadership.HandingOver _, Leadership.Reclaiming _ ->
                    present.filter(nodes::contains);
        };
    }

    /// Hashes region and node, so that each region ranks the nodes differently. So the regions of a
    /// lost node are spread over all others.
    private static long rank(RegionId region, Node node) {
        long z = region.value() * 0x9E3779B97F4A7C15L + node.peer().value();
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    // ------------------------------------------------------------ present followers

    /// Returns the follower that can take over the region with the least to replay.
    ///
    /// @param avoid a node that must not be returned
    public Optional<Node> findFollower(RegionId region, Optional<Node> avoid) {
        return Optional.ofNullable(reports.get(region))
                .filter(this::isRecent)
                .map(Report::node)
                .filter(node -> !avoid.equals(Optional.of(node)))
                .filter(node -> nodeHealth.fitNode(node.peer()).equals(Optional.of(node)))
                .filter(node -> !store.read(catalog -> catalog.isDraining(node.peer())));
    }

    private boolean isRecent(Report report) {
        return clock.nanos() - report.nanos() < FOLLOWER_TIMEOUT.toNanos();
    }

    /// Returns all followers that have reported recently, ordered by region.
    public List<Follower> all() {
        return reports.entrySet().stream()
                .filter(entry -> isRecent(entry.getValue()))
                .filter(entry -> !isLeader(entry.getKey(), entry.getValue().node()))
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> follower(entry.getKey(), entry.getValue()))
                .toList();
    }

    /// Returns the addresses of the followers in [#all].
    public Map<RegionId, TableRoute.Leader> addresses() {
        var addresses = new TreeMap<RegionId, TableRoute.Leader>();
        for (var follower : all()) {
            store.read(catalog -> catalog.node(follower.node().peer()))
                    .map(record -> new TableRoute.Leader(follower.node(), record.rpc()))
                    .ifPresent(address -> addresses.put(follower.region(), address));
        }
        return addresses;
    }

    private static Follower follower(RegionId region, Report report) {
        var progress = report.progress();
        return new Follower(region, report.node(), !progress.applied().isBelow(progress.end()));
    }

    private boolean isLeader(RegionId region, Node node) {
        return store.read(catalog ->
                catalog.region(region)
                        .filter(record ->
                                record.leadership() instanceof Leadership.Led led
                                        && led.leader().equals(node))
                        .isPresent());
    }
}
