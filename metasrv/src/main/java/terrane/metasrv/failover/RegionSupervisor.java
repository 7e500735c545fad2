package terrane.metasrv.failover;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.Leadership.Led;
import terrane.core.catalog.RegionRecord;
import terrane.core.migration.Migration;
import terrane.core.migration.MigrationOutcome.Selection;
import terrane.core.migration.MigrationPlan;
import terrane.core.time.Clock;
import terrane.metasrv.heartbeat.DatanodeListener;
import terrane.metasrv.placement.FollowerAllocator;
import terrane.metasrv.placement.MaintenanceManager;
import terrane.metasrv.raft.CatalogStore;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Finds regions whose leader is lost, and starts a failover for each of them.
///
/// When a datanode misses heartbeats:
///
/// 1. [FailureDetector] suspects it after a while.
/// 2. Once all its leases have expired too, [NodeHealth] counts it as lost.
/// 3. The next check of this class, which is due at that moment, submits a migration for each
///    region that the datanode led. It chooses a datanode that follows the region, or else spreads
///    the regions evenly ([ClaimantAllocator]).
/// 4. `MigrationProcedure` makes the chosen datanode the leader.
///
/// Safety does not depend on this class: the migration waits until no lease of the old leader can
/// still be held.
public final class RegionSupervisor implements DatanodeListener {
    private static final System.Logger LOG = System.getLogger(RegionSupervisor.class.getName());

    /// Regions that share a log partition follow one another.
    private static final Comparator<LeaderlessRegion> BY_PARTITION =
            Comparator.comparing((LeaderlessRegion each) -> each.region().wal().toString())
                    .thenComparing(each -> each.region().id());

    /// How many failovers are committed together: as many entries as the catalog's log takes in one
    /// round trip.
    private static final int BATCH_MAX = 64;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /// While every region has a leader whose leases last.
    private static final Duration QUIET_INTERVAL = Duration.ofMillis(250);

    /// With more, checks take a noticeable part of a processor, so there is a pause after each.
    private static final int MANY_NODES = 200;

    private final CatalogStore store;
    private final NodeHealth nodeHealth;
    private final FollowerAllocator followerAllocator;
    private final FailureDetector failureDetector;
    private final Clock clock;
    private final Randomness randomness;

    /// Wakes [#run] before its next check is due. One element is enough for any number of events.
    private final ArrayBlockingQueue<Boolean> events = new ArrayBlockingQueue<>(1);

    /// The nodes that led regions at the last check and were not lost.
    private List<Node> leaders = List.of();

    /// What the last check saw if every region had a leader. As long as it is the same, only the
    /// loss of a datanode can leave a region without one.
    private Optional<Seen> seen = Optional.empty();

    /// Until then the leases of all `leaders` last.
    private long noLossUntilNanos;

    private record Seen(long catalogVersion, long giveUpCount) {}

    public RegionSupervisor(
            CatalogStore store,
            NodeHealth nodeHealth,
            FollowerAllocator followerAllocator,
            FailureDetector failureDetector,
            Clock clock,
            Randomness randomness) {
        this.store = store;
        this.nodeHealth = nodeHealth;
        this.followerAllocator = followerAllocator;
        this.failureDetector = failureDetector;
        this.clock = clock;
        this.randomness = randomness;
    }

    // ------------------------------------------------------------ events

    @Override
    public void registered(Node node) {
        nodeHealth.recordRegistration(node);
        failureDetector.recordHeartbeat(node);
        // The node may replace a leader, or be the only one that can lead the waiting regions.
        events.offer(true);
    }

    @Override
    public void heartbeat(Node node, long nanos) {
        nodeHealth.recordHeartbeat(node);
        failureDetector.recordHeartbeat(node);
    }

    @Override
    public void disconnected(Node node) {
        // The node may connect again before its leases expire.
    }

    @Override
    public void left(Node node) {
        events.offer(true);
    }

    @Override
    public void gaveUp(Node node, RegionId region, Epoch epoch, String reason) {
        LOG.log(
                Level.WARNING,
                "leader gave up region={0} epoch={1} node={2} {3}",
                region,
                epoch,
                node,
                reason);
        nodeHealth.recordGivenUp(region, epoch);
        events.offer(true);
    }

    // ------------------------------------------------------------ checks

    /// Checks again and again until the thread is interrupted.
    ///
    /// @throws terrane.core.TerraneException.NotLeader if this metasrv is no longer the leader
    public void run() throws InterruptedException {
        while (true) {
            failureDetector.tick();
            checkOnce();
            clock.poll(events, untilNextCheck());
            // After a change of leader all datanodes register at once, and each check looks at all
            // of them.
            if (leaders.size() > MANY_NODES) {
                clock.sleep(CHECK_INTERVAL);
            }
        }
    }

    /// If the leases of a silent leader expire before the next regular check, the next check is at
    /// that moment.
    private Duration untilNextCheck() {
        if (leaders.size() > MANY_NODES) {
            return CHECK_INTERVAL;
        }
        var next = seen.isPresent() ? clock.untilTick(QUIET_INTERVAL) : CHECK_INTERVAL;
        for (var leader : leaders) {
            var left = nodeHealth.untilLeasesExpire(leader);
            var due = left.isPositive() ? left : CHECK_INTERVAL;
            next = due.compareTo(next) < 0 ? due : next;
        }
        return next;
    }

    /// A region whose leader is lost, and for which no procedure runs.
    private record LeaderlessRegion(RegionRecord region, Led led, String reason) {}

    public void checkOnce() throws InterruptedException {
        var regions = leaderlessRegions();
        if (regions.isEmpty()) {
            return;
        }
        var claimants = new ClaimantAllocator(nodeHealth, regions.size());
        for (int from = 0; from < regions.size(); from += BATCH_MAX) {
            int to = Math.min(regions.size(), from + BATCH_MAX);
            failOver(regions.subList(from, to), claimants);
        }
    }

    private List<LeaderlessRegion> leaderlessRegions() {
        // Read before the regions: what changes in between is seen by the next check.
        var now = new Seen(store.read(Catalog::version), nodeHealth.giveUpCount());
        if (seen.equals(Optional.of(now)) && !isLeaderLost()) {
            return List.of();
        }
        noLossUntilNanos = clock.nanos();
        var lossReasons = new HashMap<Node, Optional<String>>();
        var leaderless = new ArrayList<LeaderlessRegion>();
        for (var region : store.read(RegionSupervisor::regionsWithoutProcedure)) {
            if (region.leadership() instanceof Led led) {
                var reason =
                        lossReasons
                                .computeIfAbsent(led.leader(), nodeHealth::lossReason)
                                .or(() -> nodeHealth.giveUpReason(region.id(), led));
                reason.ifPresent(text -> leaderless.add(new LeaderlessRegion(region, led, text)));
            }
        }
        lossReasons.values().removeIf(Optional::isPresent);
        leaders = List.copyOf(lossReasons.keySet());
        seen = leaderless.isEmpty() ? Optional.of(now) : Optional.empty();
        leaderless.sort(BY_PARTITION);
        return Collections.unmodifiableList(leaderless);
    }

    /// While the catalog stays the same, a leader is lost only after its leases have expired. So
    /// this looks at the leaders again when the first leases would expire without a renewal.
    private boolean isLeaderLost() {
        if (!clock.passed(noLossUntilNanos)) {
            return false;
        }
        long now = clock.nanos();
        var least = Optional.<Duration>empty();
        for (var node : leaders) {
            var until = nodeHealth.untilLeasesExpire(node);
            if (until.isZero() && nodeHealth.lossReason(node).isPresent()) {
                return true;
            }
            if (least.isEmpty() || until.compareTo(least.get()) < 0) {
                least = Optional.of(until);
            }
        }
        noLossUntilNanos = now + least.orElse(Duration.ZERO).toNanos();
        return false;
    }

    private static List<RegionRecord> regionsWithoutProcedure(Catalog catalog) {
        return catalog.regions().stream()
                .filter(region -> region.procedure().isEmpty())
                .filter(region -> region.leadership() instanceof Led)
                .toList();
    }

    // ------------------------------------------------------------ failovers

    /// Commits the failovers together, so that they share the round trips of the catalog's log, and
    /// so that regions which share a log partition are replayed together.
    private void failOver(List<LeaderlessRegion> regions, ClaimantAllocator claimants)
            throws InterruptedException {
        try (var tasks = Executors.newVirtualThreadPerTaskExecutor()) {
            var commits = new ArrayList<Callable<@Nullable Void>>();
            for (var region : regions) {
                // If no datanode is alive, the next check tries again.
                claimant(region, claimants)
                        .ifPresent(claimant -> commits.add(() -> submit(region, claimant)));
            }
            for (var commit : tasks.invokeAll(commits)) {
                await(commit);
            }
        }
    }

    private static void await(Future<@Nullable Void> commit) throws InterruptedException {
        try {
            commit.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case TerraneException known -> throw known;
                case InterruptedException interrupted -> throw interrupted;
                case Error error -> throw error;
                case null, default -> throw new IllegalStateException("failover failed", e);
            }
        }
    }

    private @Nullable Void submit(LeaderlessRegion leaderless, Node claimant)
            throws InterruptedException {
        var region = leaderless.region();
        var leader = leaderless.led().leader();
        var plan =
                new MigrationPlan(
                        region.id(),
                        MigrationPlan.Cause.FAILED_OVER,
                        Optional.of(leader.peer()),
                        claimant.peer(),
                        MigrationPlan.Limits.DEFAULT,
                        clock.now());
        var selection = new Selection(leader, claimant, claimant, region.lastEpoch().next());
        var id = ProcedureId.random(randomness);
        var result =
                store.commit(
                        new Change.SubmitMigration(
                                id,
                                plan,
                                Migration.begin(plan, false, selection),
                                Optional.empty()));
        LOG.log(
                Level.WARNING,
                "failover region={0} procedure={1} claimant={2} reason={3} result={4}",
                region.id(),
                id,
                claimant,
                leaderless.reason(),
                result);
        return null;
    }

    /// Chooses the old leader if it only gave up this region and is alive, because it has the files
    /// in its cache; else a datanode that follows the region; else the same datanode if it was
    /// restarted; else the next of `claimants`.
    ///
    /// While an operator has stopped failovers, only the datanode that led the region can lead it
    /// again, once it is back.
    private Optional<Node> claimant(LeaderlessRegion leaderless, ClaimantAllocator claimants) {
        var leader = leaderless.led().leader();
        if (store.read(MaintenanceManager::isFailoverStopped)) {
            return nodeHealth.fitNode(leader.peer());
        }
        if (nodeHealth.lossReason(leader).isEmpty()
                && nodeHealth.fitNode(leader.peer()).isPresent()) {
            return Optional.of(leader);
        }
        if (nodeHealth.isAwaited(leader.peer())) {
            return Optional.empty();
        }
        return followerAllocator
                .findFollower(leaderless.region().id(), Optional.of(leader))
                .or(() -> nodeHealth.placeableNode(leader.peer()))
                .or(() -> claimants.allocate(leaderless.region().wal(), leader));
    }

    /// Spreads the regions of one check evenly over the live datanodes. Regions that share a log
    /// partition go to the same datanode as far as that is even, because a datanode reads a
    /// partition once for all its regions. So each partition is read once, and there is at most one
    /// more read for each datanode but the first.
    ///
    /// The caller must allocate the regions of one partition one after the other.
    static final class ClaimantAllocator {
        private final NodeHealth nodeHealth;
        private final int regionsPerNodeMax;
        private final Map<Node, Integer> allocated = new HashMap<>();
        private @Nullable WalPartition lastPartition;
        private Optional<Node> lastNode = Optional.empty();

        /// @param regions how many regions there are to allocate
        ClaimantAllocator(NodeHealth nodeHealth, int regions) {
            this.nodeHealth = nodeHealth;
            int nodes = Math.max(1, nodeHealth.countFitNodes());
            this.regionsPerNodeMax = (regions + nodes - 1) / nodes;
        }

        /// @param avoid returned only if no other node is alive
        /// @return empty if no node is alive
        Optional<Node> allocate(WalPartition partition, Node avoid) {
            boolean canReuse =
                    partition.equals(lastPartition) && lastNode.filter(this::hasRoom).isPresent();
            if (!canReuse) {
                lastPartition = partition;
                lastNode = nodeHealth.leastLoaded(Optional.of(avoid), allocated);
            }
            lastNode.ifPresent(node -> allocated.merge(node, 1, Integer::sum));
            return lastNode;
        }

        private boolean hasRoom(Node node) {
            return allocated.getOrDefault(node, 0) < regionsPerNodeMax;
        }
    }
}
