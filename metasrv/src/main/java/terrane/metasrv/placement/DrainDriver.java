package terrane.metasrv.placement;

import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.Drain;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.NodeRecord;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.RegionRecord;
import terrane.core.drain.DrainPlanner;
import terrane.core.drain.DrainPlanner.Move;
import terrane.core.drain.DrainPlanner.Region;
import terrane.core.drain.DrainPlanner.Target;
import terrane.core.migration.Migration;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationPlan.Cause;
import terrane.core.migration.MigrationState.RolledBack;
import terrane.core.time.Clock;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.heartbeat.RegionLoads;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.DatanodeRequest;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;

/// Moves regions off datanodes that are drained, and back to datanodes that may lead again.
/// [DrainPlanner] chooses the regions and their targets; each move is an ordinary migration.
///
/// The catalog has the orders. What this class remembers only avoids useless attempts, so a new
/// metasrv leader continues without it.
final class DrainDriver {
    private static final System.Logger LOG = System.getLogger(DrainDriver.class.getName());

    /// Every change of the catalog wakes the driver earlier.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /// Before a region is moved again after its move has failed.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /// A move that is predicted to stop writers for longer fails and is tried again. The second
    /// attempt has no such limit, because a drain must end. Neither has any attempt for a datanode
    /// that shuts down: without the move its writers would wait for longer.
    private static final Duration PAUSE_MAX = Duration.ofMillis(100);

    private static final Duration REPLAY_TIMEOUT = Duration.ofMinutes(5);

    /// An ordered drain begins its moves a few at a time, over about this time. At full speed 64
    /// regions left in 1.3 s, but clients on the same two cores wrote half as much meanwhile.
    private static final Duration SPREAD = Duration.ofMillis(4_200);

    /// So many regions take all of [#SPREAD], and fewer take a part of it.
    private static final int SPREAD_REGIONS = 64;

    /// Into how many groups the moves of these are divided. The moves of a group share entries of
    /// the catalog's log, and the reading of their partition.
    private static final int SPREAD_GROUPS = 8;

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final RegionMigrationManager migrations;
    private final RegionLoads loads;
    private final Clock clock;

    /// The last move of each region that this driver has begun or tried to begin. At most one for
    /// each region of the cluster.
    private final ConcurrentHashMap<RegionId, Attempt> attempts = new ConcurrentHashMap<>();

    /// When the next moves of each drain may begin.
    private final Map<PeerId, Long> nextMovesNanos = new ConcurrentHashMap<>();

    /// @param procedure empty if the migration was refused
    /// @param refusal why; empty if it was not refused
    private record Attempt(
            PeerId target, Optional<ProcedureId> procedure, String refusal, long beganNanos) {}

    DrainDriver(
            CatalogStore store,
            Mailbox mailbox,
            RegionMigrationManager migrations,
            RegionLoads loads,
            Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.migrations = migrations;
        this.loads = loads;
        this.clock = clock;
    }

    /// Moves regions until the thread is interrupted.
    void run() throws InterruptedException {
        while (true) {
            long version = store.read(Catalog::version);
            checkOnce();
            store.awaitChange(
                    version,
                    nextMovesNanos.values().stream()
                            .map(clock::until)
                            .min(Duration::compareTo)
                            .orElseGet(() -> clock.untilTick(CHECK_INTERVAL)));
        }
    }

    /// Begins all moves that can begin now.
    void checkOnce() throws InterruptedException {
        nextMovesNanos.values().removeIf(clock::passed);
        var drains = store.read(catalog -> List.copyOf(catalog.drains()));
        if (drains.isEmpty()) {
            attempts.clear();
            return;
        }
        for (var drain : drains) {
            if (nextMovesNanos.containsKey(drain.peer())) {
                continue;
            }
            switch (drain.phase()) {
                case ORDERED, LEAVING -> moveAway(drain);
                case RETURNING -> moveBack(drain);
            }
        }
    }

    private void moveAway(Drain drain) throws InterruptedException {
        var followers = followers();
        var leaving = store.read(catalog -> leaving(catalog, drain.peer(), followers));
        var targets = targets();
        var moves = DrainPlanner.plan(leaving.waiting(), leaving.moving(), targets);
        begin(
                nextGroup(drain, moves),
                leaving.leaders(),
                Cause.DRAINED,
                drain.phase() != Drain.Phase.LEAVING);
    }

    private void moveBack(Drain drain) throws InterruptedException {
        var away = store.read(catalog -> returning(catalog, drain));
        if (away.waiting().isEmpty() && away.moving() == 0 && away.others() == 0) {
            store.commit(new Change.EndDrain(drain.peer(), false));
            LOG.log(Level.INFO, "all regions are back: peer={0}", drain.peer());
            return;
        }
        var home = targets().stream().filter(each -> each.peer().equals(drain.peer())).toList();
        var moves = DrainPlanner.plan(away.waiting(), away.moving(), home);
        begin(nextGroup(drain, moves), away.leaders(), Cause.RETURNED, true);
    }

    /// Returns the moves that begin now, and notes when the next ones may. A datanode that shuts
    /// down has no time for that.
    private List<Move> nextGroup(Drain drain, List<Move> moves) {
        int regions = Math.max(SPREAD_REGIONS, drain.regions().size());
        if (drain.phase() == Drain.Phase.LEAVING || moves.isEmpty()) {
            return moves;
        }
        int count = Math.min(moves.size(), regions / SPREAD_GROUPS);
        nextMovesNanos.put(
                drain.peer(), clock.nanosAfter(SPREAD.multipliedBy(count).dividedBy(regions)));
        return moves.subList(0, count);
    }

    /// Submits the migrations together, so that they share the round trips of the catalog's log and
    /// the reading of their partition.
    ///
    /// @param isPatient whether the first attempt may fail because of [#PAUSE_MAX]
    private void begin(
            List<Move> moves, Map<RegionId, PeerId> leaders, Cause cause, boolean isPatient) {
        try (var tasks = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var move : moves) {
                var source = Optional.ofNullable(leaders.get(move.region())).orElseThrow();
                tasks.execute(() -> submit(move, source, cause, isPatient));
            }
        }
    }

    private void submit(Move move, PeerId source, Cause cause, boolean isPatient) {
        boolean isFirst = store.read(catalog -> failure(catalog, move.region())).isEmpty();
        var maxPause = isFirst && isPatient ? Optional.of(PAUSE_MAX) : Optional.<Duration>empty();
        var limits = new MigrationPlan.Limits(REPLAY_TIMEOUT, maxPause, false);
        var request =
                new RegionMigrationManager.Move(
                        move.region(), source, move.target(), limits, Optional.empty());
        long now = clock.nanos();
        try {
            var id = migrations.submit(request, cause);
            attempts.put(move.region(), new Attempt(move.target(), id, "", now));
        } catch (TerraneException e) {
            attempts.put(
                    move.region(), new Attempt(move.target(), Optional.empty(), e.text(), now));
            LOG.log(
                    Level.INFO,
                    "cannot move a region yet, retry soon: region={0} target={1} {2}",
                    move.region(),
                    move.target(),
                    e.text());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // ------------------------------------------------------------ what is to move

    /// The regions of one drain.
    ///
    /// @param waiting those that may move now
    /// @param moving how many are moving
    /// @param others how many neither move nor may move now
    /// @param leaders the leaders of `waiting`
    private record Work(
            List<Region> waiting, int moving, int others, Map<RegionId, PeerId> leaders) {}

    private Work leaving(Catalog catalog, PeerId peer, Map<RegionId, PeerId> followers) {
        var homes = homes(catalog);
        var preferred = new HashMap<>(followers);
        preferred.putAll(homes);
        var regions = catalog.regions().stream().filter(each -> isLedBy(each, peer)).toList();
        return work(catalog, regions, preferred);
    }

    private Work returning(Catalog catalog, Drain drain) {
        return work(catalog, away(catalog, drain), Map.of());
    }

    /// Returns the regions that have still to return, with those whose return has not ended.
    static List<RegionRecord> away(Catalog catalog, Drain drain) {
        return drain.regions().stream()
                .flatMap(id -> catalog.region(id).stream())
                .filter(region -> !isLedBy(region, drain.peer()) || isMoving(region))
                .toList();
    }

    private static boolean isMoving(RegionRecord region) {
        return region.procedure().isPresent();
    }

    private Work work(
            Catalog catalog, List<RegionRecord> regions, Map<RegionId, PeerId> preferred) {
        var waiting = new ArrayList<Region>();
        var leaders = new HashMap<RegionId, PeerId>();
        int moving = 0;
        int others = 0;
        for (var region : regions) {
            var failure = failedAttempt(catalog, region.id());
            if (isMoving(region)) {
                moving++;
            } else if (region.leadership() instanceof Leadership.Led led
                    && mailbox.isAlive(led.leader())
                    && failure.map(this::mayRetry).orElse(true)) {
                leaders.put(region.id(), led.leader().peer());
                waiting.add(
                        new Region(
                                region.id(),
                                region.wal(),
                                unflushedBytes(region.id()),
                                Optional.ofNullable(preferred.get(region.id())),
                                failure.flatMap(attempt -> blamedTarget(catalog, attempt))));
            } else {
                others++; // a failover gives it a leader, or its next attempt is not due yet
            }
        }
        return new Work(waiting, moving, others, leaders);
    }

    /// A long write gap is predicted from the source and from earlier handovers, whatever the
    /// target. If each such move went elsewhere, the datanode that should get most would get none.
    private static Optional<PeerId> blamedTarget(Catalog catalog, Attempt attempt) {
        return failure(catalog, attempt)
                .filter(reason -> !Migration.isGapExceeded(reason))
                .map(_ -> attempt.target());
    }

    private boolean mayRetry(Attempt attempt) {
        return clock.nanos() - attempt.beganNanos() >= RETRY_DELAY.toNanos();
    }

    /// Returns the last move of the region if it has failed.
    private Optional<Attempt> failedAttempt(Catalog catalog, RegionId region) {
        return Optional.ofNullable(attempts.get(region))
                .filter(attempt -> failure(catalog, attempt).isPresent());
    }

    private static Optional<String> failure(Catalog catalog, Attempt attempt) {
        if (!attempt.refusal().isEmpty()) {
            return Optional.of(attempt.refusal());
        }
        return attempt.procedure()
                .flatMap(catalog::procedure)
                .flatMap(procedure ->
                        procedure instanceof Procedure.Migrating migrating
                                        && migrating.state() instanceof RolledBack back
                                ? Optional.of(back.reason())
                                : Optional.empty());
    }

    /// Returns why the region's last move has failed; empty if it has not.
    Optional<String> failure(Catalog catalog, RegionId region) {
        return Optional.ofNullable(attempts.get(region))
                .flatMap(attempt -> failure(catalog, attempt));
    }

    /// Whether the datanode leads the region, or does until its handover has ended.
    static boolean isLedBy(RegionRecord region, PeerId peer) {
        return switch (region.leadership()) {
            case Leadership.Led led -> led.leader().peer().equals(peer);
            case Leadership.HandingOver h ->
                    h.source().peer().equals(peer) || h.target().peer().equals(peer);
            case Leadership.Reclaiming r -> r.claimant().peer().equals(peer);
        };
    }

    // ------------------------------------------------------------ targets

    /// Returns how much memory the other datanodes lack for what this one has not flushed yet.
    long missingBytes(PeerId peer) {
        var others = targets().stream().filter(each -> !each.peer().equals(peer)).toList();
        var unflushed =
                store.read(catalog ->
                        catalog.regions().stream()
                                .filter(region -> isLedBy(region, peer))
                                .map(region -> unflushedBytes(region.id()))
                                .toList());
        return DrainPlanner.missingBytes(unflushed, others);
    }

    /// Zero if no datanode has reported the region to this metasrv leader.
    private long unflushedBytes(RegionId region) {
        return loads.region(region).map(load -> load.latest().memoryBytes()).orElse(0L);
    }

    /// Returns for each region that is to return the datanode that it returns to.
    private static Map<RegionId, PeerId> homes(Catalog catalog) {
        var homes = new HashMap<RegionId, PeerId>();
        for (var drain : catalog.drains()) {
            if (!drain.isDraining()) {
                drain.regions().forEach(region -> homes.put(region, drain.peer()));
            }
        }
        return homes;
    }

    /// Returns the datanode that follows each region and has applied its whole log.
    private Map<RegionId, PeerId> followers() {
        var followers = new HashMap<RegionId, PeerId>();
        for (var follower : migrations.followers().all()) {
            if (follower.caughtUp()) {
                followers.put(follower.region(), follower.node().peer());
            }
        }
        return followers;
    }

    /// Returns the datanodes that can take regions now.
    List<Target> targets() {
        var fit = new HashSet<Node>();
        for (var node : store.read(DrainDriver::placeable)) {
            if (mailbox.isAlive(node)) {
                fit.add(node);
            }
        }
        return store.read(catalog -> targets(catalog, fit));
    }

    private static List<Node> placeable(Catalog catalog) {
        return catalog.nodes().stream()
                .filter(NodeRecord::fit)
                .map(NodeRecord::node)
                .filter(node -> !catalog.isDraining(node.peer()))
                .toList();
    }

    private List<Target> targets(Catalog catalog, Set<Node> fit) {
        var counts = new TreeMap<PeerId, Map<WalPartition, Integer>>();
        var freeBytes = new HashMap<PeerId, Long>();
        for (var node : fit) {
            counts.put(node.peer(), new HashMap<>());
            var measured = loads.node(node).map(DatanodeRequest.Measurement::freeMemoryBytes);
            freeBytes.put(node.peer(), measured.orElse(Target.UNKNOWN_BYTES));
        }
        for (var region : catalog.regions()) {
            var partitions = counts.get(nextLeader(catalog, region));
            if (partitions != null) {
                partitions.merge(region.wal(), 1, Integer::sum);
            }
        }
        return counts.entrySet().stream()
                .map(entry ->
                        new Target(
                                entry.getKey(),
                                entry.getValue(),
                                freeBytes.getOrDefault(entry.getKey(), Target.UNKNOWN_BYTES)))
                .toList();
    }

    /// The datanode that leads the region, or that its procedure makes the leader.
    private static PeerId nextLeader(Catalog catalog, RegionRecord region) {
        var target =
                region.procedure()
                        .flatMap(catalog::procedure)
                        .flatMap(procedure ->
                                procedure instanceof Procedure.Migrating migrating
                                        ? Optional.of(migrating.plan().target())
                                        : Optional.empty());
        return target.orElseGet(() -> region.leadership().leaseHolder().peer());
    }
}
