package terrane.metasrv.placement;

import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.Drain;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.NodeRecord;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.RegionRecord;
import terrane.core.drain.DrainPlanner;
import terrane.core.lease.LeaseLedger;
import terrane.core.time.Clock;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.heartbeat.DrainService;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.heartbeat.RegionLoads;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.DatanodeRequest.DrainReply;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Takes the orders to drain datanodes, from operators and from datanodes that shut down, and
/// reports what is left. [DrainDriver] moves the regions. Lives for one leadership.
public final class DrainManager implements DrainService {
    private static final System.Logger LOG = System.getLogger(DrainManager.class.getName());

    /// A drain is stalled if no region has left for this long, and none has come closer to it.
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    /// A datanode that is gone and leads nothing is forgotten after this time.
    private static final Duration FORGET_TIMEOUT = Duration.ofDays(1);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// How long a new metasrv leader waits for the first heartbeats of the datanodes, which find it
    /// within a third of a lease. Before that it must not say that there is no other datanode.
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(50);

    /// How often datanodes report their memory.
    private static final Duration MEASUREMENT_INTERVAL = Duration.ofSeconds(10);

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final RegionMigrationManager migrations;
    private final LeaseLedger ledger;
    private final Clock clock;
    private final DrainDriver driver;
    private final long beganNanos;

    /// One for each drain.
    private final ConcurrentHashMap<DrainKey, Progress> progress = new ConcurrentHashMap<>();

    /// The processes that have asked this leader to drain them. One for each restart of a datanode.
    private final Set<Node> leaving = ConcurrentHashMap.newKeySet();

    /// When this leader first found that the datanode is gone.
    private final ConcurrentHashMap<Node, Long> goneSinceNanos = new ConcurrentHashMap<>();

    private record DrainKey(PeerId peer, Drain.Phase phase, Instant began) {
        static DrainKey of(Drain drain) {
            return new DrainKey(drain.peer(), drain.phase(), drain.began());
        }
    }

    /// How far a drain has come.
    ///
    /// @param first how many regions were left when this leader first looked
    /// @param left how many were left at the last progress
    /// @param lagRecords how far the moving regions were behind at the last progress
    /// @param nanos when that was
    private record Progress(int first, long firstNanos, int left, long lagRecords, long nanos) {}

    public DrainManager(
            CatalogStore store,
            Mailbox mailbox,
            RegionMigrationManager migrations,
            RegionLoads loads,
            LeaseLedger ledger,
            Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.migrations = migrations;
        this.ledger = ledger;
        this.clock = clock;
        this.driver = new DrainDriver(store, mailbox, migrations, loads, clock);
        this.beganNanos = clock.nanos();
    }

    /// Moves regions until the thread is interrupted.
    ///
    /// @throws TerraneException if a commit fails; call this method again to continue
    public void run() throws InterruptedException {
        driver.run();
    }

    // ------------------------------------------------------------ orders of operators

    /// Begins to drain a datanode. Does nothing if an operator has begun that already.
    ///
    /// @throws TerraneException.Rejected if there is no such datanode, or the others cannot take
    ///   its regions
    public void drain(PeerId peer, String owner, String reason) throws InterruptedException {
        check(peer);
        commit(new Change.BeginDrain(peer, Optional.empty(), owner, reason, clock.now()));
        LOG.log(Level.INFO, "drains datanode: peer={0} owner={1} {2}", peer, owner, reason);
    }

    /// Whether a datanode can be drained.
    ///
    /// @return how many regions would move
    /// @throws TerraneException.Rejected if there is no such datanode, or the others cannot take
    ///   its regions
    public int check(PeerId peer) throws InterruptedException {
        if (store.read(catalog -> catalog.node(peer)).isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.PEER_NOT_FOUND, "no such datanode: peer_id=%s", peer);
        }
        while (isNew() && !hasTargetFor(peer)) {
            clock.sleep(HEARTBEAT_INTERVAL);
        }
        int regions = store.read(catalog -> countLed(catalog, peer));
        if (regions > 0 && !hasTargetFor(peer)) {
            throw TerraneException.rejected(
                    ErrorCode.PEER_UNFIT,
                    "datanode %s cannot be drained, because no other datanode can take its %d"
                            + " regions: start one, or end the drain of another",
                    peer,
                    regions);
        }
        checkMemory(peer);
        return regions;
    }

    /// A region moves with its unflushed rows, and a datanode without memory refuses writes.
    private void checkMemory(PeerId peer) {
        long missing = driver.missingBytes(peer);
        if (missing > 0) {
            throw TerraneException.rejected(
                    ErrorCode.PEER_UNFIT,
                    "datanode %s cannot be drained, because the other datanodes lack memory for its"
                            + " unflushed rows: flush its tables with ADMIN flush_table('…') and"
                            + " try again after %d s, or start another datanode: missing=%d MiB",
                    peer,
                    MEASUREMENT_INTERVAL.toSeconds(),
                    Math.ceilDiv(missing, 1L << 20));
        }
    }

    private boolean isNew() {
        return clock.nanos() - beganNanos < HEARTBEAT_TIMEOUT.toNanos();
    }

    private boolean hasTargetFor(PeerId peer) {
        return driver.targets().stream().anyMatch(each -> !each.peer().equals(peer));
    }

    /// Lets a datanode lead regions again. What it led returns to it if the drain is not older than
    /// [Drain#RETURN_TIMEOUT].
    ///
    /// @throws TerraneException.Rejected if the datanode is not drained
    public void undrain(PeerId peer) throws InterruptedException {
        if (!store.read(catalog -> catalog.isDraining(peer))) {
            throw TerraneException.rejected(
                    store.read(catalog -> catalog.node(peer)).isPresent()
                            ? ErrorCode.INVALID_ARGUMENT
                            : ErrorCode.PEER_NOT_FOUND,
                    "datanode %s is not drained",
                    peer);
        }
        commit(new Change.EndDrain(peer, true));
        LOG.log(Level.INFO, "datanode may lead again: peer={0}", peer);
    }

    /// Forgets a datanode that has ended and leads nothing. It may register again later.
    ///
    /// @throws TerraneException.Rejected if there is no such datanode, it runs, or it leads regions
    public void remove(PeerId peer) throws InterruptedException {
        var record =
                store.read(catalog -> catalog.node(peer))
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.PEER_NOT_FOUND,
                                        "no such datanode: peer_id=%s",
                                        peer));
        if (!isGone(record)) {
            throw TerraneException.rejected(
                    ErrorCode.PEER_UNFIT,
                    "datanode %s still runs, at %s: drain it and stop it first",
                    peer,
                    record.rpc());
        }
        commit(new Change.RemoveNode(record.node()));
        LOG.log(Level.INFO, "datanode was removed: peer={0}", peer);
    }

    /// Whether the process has ended, so that no region can still have a lease there.
    private boolean isGone(NodeRecord record) {
        return !mailbox.isAlive(record.node())
                && (record.left() || ledger.hasExpired(record.node(), clock.nanos()));
    }

    private void commit(Change change) throws InterruptedException {
        switch (store.commit(change)) {
            case ChangeResult.Done _, ChangeResult.Created _, ChangeResult.Repeated _ -> {}
            case ChangeResult.Stale stale ->
                    throw TerraneException.unavailable(ErrorCode.NOT_READY, "%s", stale.text());
            case ChangeResult.Refused refused ->
                    throw new TerraneException.Rejected(refused.code(), refused.text(), null);
        }
    }

    /// Watches the progress of drains, and forgets datanodes that have been gone for a day, until
    /// the thread is interrupted.
    ///
    /// @throws TerraneException if a commit fails; call this method again to continue
    public void watch() throws InterruptedException {
        while (true) {
            var keys = new HashSet<DrainKey>();
            reports().forEach(report -> keys.add(DrainKey.of(report.drain())));
            progress.keySet().retainAll(keys);
            for (var record : store.read(catalog -> List.copyOf(catalog.nodes()))) {
                if (!isGone(record)) {
                    goneSinceNanos.remove(record.node());
                } else if (hasBeenGone(record.node(), FORGET_TIMEOUT)) {
                    // The catalog refuses that while the datanode leads a region.
                    store.commit(new Change.RemoveNode(record.node()));
                    goneSinceNanos.remove(record.node());
                }
            }
            clock.sleepUntilTick(CHECK_INTERVAL);
        }
    }

    private boolean hasBeenGone(Node node, Duration time) {
        long since = goneSinceNanos.computeIfAbsent(node, _ -> clock.nanos());
        return clock.nanos() - since >= time.toNanos();
    }

    // ------------------------------------------------------------ datanodes that shut down

    /// Drains a process that shuts down. It asks again until nothing is left.
    @Override
    public DrainReply leave(Node node) throws InterruptedException {
        leaving.add(node);
        if (isClusterEnding(node) || !(isNew() || hasTargetFor(node.peer()))) {
            if (store.read(catalog -> isLeaving(catalog, node.peer()))) {
                commit(new Change.EndDrain(node.peer(), false));
            }
            return new DrainReply(false, store.read(catalog -> countLed(catalog, node.peer())));
        }
        if (!store.read(catalog -> catalog.isDraining(node.peer()))) {
            commit(
                    new Change.BeginDrain(
                            node.peer(),
                            Optional.of(node),
                            "datanode " + node.peer(),
                            "it shuts down",
                            clock.now()));
        }
        return new DrainReply(true, store.read(catalog -> countLed(catalog, node.peer())));
    }

    @Override
    public int returning(Node node) {
        return store.read(catalog ->
                catalog.drain(node.peer())
                        .filter(drain -> !drain.isDraining())
                        .map(drain -> DrainDriver.away(catalog, drain).size())
                        .orElse(0));
    }

    private static boolean isLeaving(Catalog catalog, PeerId peer) {
        return catalog.drain(peer)
                .filter(drain -> drain.phase() == Drain.Phase.LEAVING)
                .isPresent();
    }

    /// Whether most datanodes shut down. Then the whole cluster probably does, and moving regions
    /// from one datanode to the next would only take time.
    private boolean isClusterEnding(Node node) {
        leaving.removeIf(each -> !mailbox.isAlive(each) && !each.equals(node));
        var up = new HashSet<Node>(leaving);
        store.read(NodeHealth::fitNodes).stream()
                .filter(each -> isNew() || mailbox.isAlive(each))
                .forEach(up::add);
        return leaving.size() * 2 > up.size();
    }

    // ------------------------------------------------------------ reports

    /// How a drain is doing.
    public enum State {
        /// Regions leave the datanode.
        DRAINING,
        /// The datanode leads nothing, follows nothing, and takes part in no migration. It is safe
        /// to stop it.
        DRAINED,
        /// Nothing has changed for 30 s.
        STALLED,
        /// The drain is over, and regions return to the datanode.
        RETURNING
    }

    /// @param regionsLeft how many regions the datanode leads; while regions return, how many of
    ///   them are still elsewhere
    /// @param followersLeft how many regions it follows
    /// @param expected how long the rest will take if it goes on as before; empty if unknown
    /// @param waiting what each region that is left waits for; those that cannot move come first
    public record Report(
            Drain drain,
            State state,
            int regionsLeft,
            int followersLeft,
            Optional<Duration> expected,
            List<Waiting> waiting) {
        public Report {
            waiting = List.copyOf(waiting);
        }
    }

    /// @param reason what the region waits for, for people
    public record Waiting(RegionId region, String reason) {}

    /// All drains, in the order of the datanodes' ids.
    public List<Report> reports() {
        return store.read(catalog -> List.copyOf(catalog.drains())).stream()
                .map(this::report)
                .toList();
    }

    public Optional<Report> report(PeerId peer) {
        return store.read(catalog -> catalog.drain(peer)).map(this::report);
    }

    private Report report(Drain drain) {
        int followers =
                (int)
                        migrations.followers().all().stream()
                                .filter(each -> each.node().peer().equals(drain.peer()))
                                .count();
        boolean hasTarget = !driver.targets().isEmpty();
        var left = store.read(catalog -> regionsLeft(catalog, drain));
        var waiting = store.read(catalog -> waiting(catalog, left, hasTarget));
        long lag = store.read(catalog -> lagRecords(catalog, left));
        var latest = update(DrainKey.of(drain), left.size() + followers, lag);
        boolean isStalled = clock.nanos() - latest.nanos() >= STALL_TIMEOUT.toNanos();
        boolean isDrained = left.isEmpty() && followers == 0;
        var state =
                !drain.isDraining()
                        ? State.RETURNING
                        : isDrained ? State.DRAINED : isStalled ? State.STALLED : State.DRAINING;
        return new Report(drain, state, left.size(), followers, expected(latest), waiting);
    }

    private static List<RegionRecord> regionsLeft(Catalog catalog, Drain drain) {
        if (!drain.isDraining()) {
            return drain.regions().stream()
                    .flatMap(id -> catalog.region(id).stream())
                    .filter(region -> !DrainDriver.isLedBy(region, drain.peer()))
                    .toList();
        }
        return catalog.regions().stream()
                .filter(region ->
                        DrainDriver.isLedBy(region, drain.peer())
                                || migration(catalog, region)
                                        .filter(each -> each.plan().target().equals(drain.peer()))
                                        .isPresent())
                .toList();
    }

    private static int countLed(Catalog catalog, PeerId peer) {
        return (int)
                catalog.regions().stream()
                        .filter(region -> DrainDriver.isLedBy(region, peer))
                        .count();
    }

    private Progress update(DrainKey drain, int left, long lagRecords) {
        long now = clock.nanos();
        return progress.compute(
                drain,
                (_, known) -> {
                    if (known == null || left > known.first()) {
                        return new Progress(left, now, left, lagRecords, now);
                    }
                    boolean isNearer = left == known.left() && lagRecords < known.lagRecords();
                    return left < known.left() || isNearer
                            ? new Progress(known.first(), known.firstNanos(), left, lagRecords, now)
                            : known;
                });
    }

    private static Optional<Duration> expected(Progress progress) {
        int done = progress.first() - progress.left();
        if (done == 0) {
            return Optional.empty();
        }
        long each = (progress.nanos() - progress.firstNanos()) / done;
        return Optional.of(Duration.ofNanos(each * progress.left()));
    }

    private static Optional<Procedure.Migrating> migration(Catalog catalog, RegionRecord region) {
        return region.procedure()
                .flatMap(catalog::procedure)
                .flatMap(procedure ->
                        procedure instanceof Procedure.Migrating migrating
                                ? Optional.of(migrating)
                                : Optional.empty());
    }

    private static long lagRecords(Catalog catalog, List<RegionRecord> regions) {
        return regions.stream()
                .flatMap(region -> migration(catalog, region).stream())
                .mapToLong(each -> each.measured().lagRecords().orElse(0L))
                .sum();
    }

    /// A reason, and how urgently a person has to read it.
    private record Obstacle(int rank, Waiting waiting) {}

    private List<Waiting> waiting(Catalog catalog, List<RegionRecord> regions, boolean hasTarget) {
        var obstacles = new ArrayList<Obstacle>();
        for (var region : regions) {
            obstacles.add(obstacle(catalog, region, hasTarget));
        }
        return obstacles.stream()
                .sorted(Comparator.comparingInt(Obstacle::rank))
                .map(Obstacle::waiting)
                .toList();
    }

    private Obstacle obstacle(Catalog catalog, RegionRecord region, boolean hasTarget) {
        var migration = migration(catalog, region);
        if (migration.isPresent()) {
            return new Obstacle(3, new Waiting(region.id(), describe(migration.get())));
        }
        if (region.leadership() instanceof Leadership.Led led && !mailbox.isAlive(led.leader())) {
            var text =
                    "datanode "
                            + led.leader().peer()
                            + " does not answer; the region gets another leader when its lease has"
                            + " expired";
            return new Obstacle(0, new Waiting(region.id(), text));
        }
        if (!hasTarget) {
            return new Obstacle(
                    1, new Waiting(region.id(), "no other datanode can take it: start one"));
        }
        var failure = driver.failure(catalog, region.id());
        return failure.isPresent()
                ? new Obstacle(
                        2,
                        new Waiting(
                                region.id(),
                                "its last move failed and is tried again: " + failure.get()))
                : new Obstacle(
                        4,
                        new Waiting(
                                region.id(),
                                "its turn: %d regions move at a time"
                                        .formatted(DrainPlanner.MOVES_MAX)));
    }

    private static String describe(Procedure.Migrating migration) {
        return "its move to datanode %s: stage=%s lag_records=%s procedure_id=%s"
                .formatted(
                        migration.plan().target(),
                        Procedure.label(migration.state()),
                        migration.measured().lagRecords().map(Object::toString).orElse("unknown"),
                        migration.id());
    }
}
