package terrane.metasrv.placement;

import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.balance.AverageLoad;
import terrane.core.balance.BalancePlan;
import terrane.core.balance.BalancePolicy;
import terrane.core.balance.Balancer;
import terrane.core.balance.ClusterView;
import terrane.core.balance.ClusterView.NodeView;
import terrane.core.balance.ClusterView.RegionView;
import terrane.core.balance.ClusterView.Unfinished;
import terrane.core.balance.Verdict;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.Drain;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.Maintenance;
import terrane.core.catalog.NodeRecord;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.catalog.RegionRecord;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationState;
import terrane.core.time.Clock;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.heartbeat.RegionLoads;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.raft.CatalogStore;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Moves regions as [Balancer] plans, by ordinary migrations, and has them split and merge. What
/// operators have decided is in the catalog. The rest lives for one leadership: a new leader
/// measures the loads for two minutes before it moves anything, and regions that have moved rest
/// again.
public final class BalanceDriver {
    private static final System.Logger LOG = System.getLogger(BalanceDriver.class.getName());

    /// Long enough for most migrations to end, and for the averages to notice them.
    private static final Duration ROUND_INTERVAL = Duration.ofSeconds(40);

    /// A datanode that has joined gets regions at once.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Duration REST = Duration.ofMinutes(30);
    private static final Duration CACHE_PERIOD = Duration.ofHours(1);

    /// Nobody has asked for these migrations, so they must not be felt.
    private static final MigrationPlan.Limits LIMITS =
            new MigrationPlan.Limits(
                    Duration.ofMinutes(5), Optional.of(Duration.ofMillis(100)), false);

    /// Operators look at a plan and run it soon.
    private static final int PLANS_MAX = 16;

    private static final int ATTEMPTS_MAX = 5;

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final RegionLoads loads;
    private final RegionMigrationManager migrations;
    private final ResizeDriver resizes;
    private final Clock clock;

    // Guarded by this object.
    private Unfinished unfinished = Unfinished.NOTHING;
    private TreeMap<RegionId, Moved> moved = new TreeMap<>();
    private final ArrayDeque<Refill> refills = new ArrayDeque<>();
    private final LinkedHashMap<String, BalancePlan> plans = new LinkedHashMap<>();

    /// The last plan in the log.
    private String loggedId = "";

    /// The last migration of a region, and when this leader saw that it had ended.
    private record Moved(ProcedureId procedure, long nanos) {}

    private record Refill(long nanos, long bytes) {}

    public BalanceDriver(
            CatalogStore store,
            Mailbox mailbox,
            RegionLoads loads,
            RegionMigrationManager migrations,
            ResizeDriver resizes,
            Clock clock) {
        this.resizes = resizes;
        this.store = store;
        this.mailbox = mailbox;
        this.loads = loads;
        this.migrations = migrations;
        this.clock = clock;
    }

    // ------------------------------------------------------------ rounds

    /// Balances until the thread is interrupted.
    ///
    /// @throws TerraneException.NotLeader if this metasrv is no longer the leader
    public void run() throws InterruptedException {
        var nodes = knownNodes();
        long due = clock.nanosAfter(ROUND_INTERVAL);
        while (true) {
            clock.sleepUntilTick(CHECK_INTERVAL);
            var nodesNow = reportingNodes();
            if (clock.passed(due) || !nodes.containsAll(nodesNow)) {
                runRound();
                due = clock.nanosAfter(ROUND_INTERVAL);
            }
            nodes.addAll(nodesNow);
            nodes.retainAll(knownNodes());
        }
    }

    /// These have not joined just because they report to a new leader for the first time.
    private Set<Node> knownNodes() {
        return new HashSet<>(store.read(NodeHealth::fitNodes));
    }

    /// The datanodes that can lead regions, and whose processors and memory are known.
    private Set<Node> reportingNodes() {
        return store.read(catalog -> List.copyOf(catalog.nodes())).stream()
                .filter(node -> node.fit() && loads.node(node.node()).isPresent())
                .map(NodeRecord::node)
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Plans once, and does with the plan what the mode says.
    void runRound() throws InterruptedException {
        switch (policy().mode()) {
            case OFF -> {}
            case ADVISE -> advise(plan());
            case ON -> {
                var plan = plan();
                var _ = submit(plan);
            }
        }
    }

    private synchronized void advise(BalancePlan plan) {
        if (plan.moves().isEmpty()) {
            unfinished = plan.unfinished();
            if (plan.resize().isPresent() && !plan.id().equals(loggedId)) {
                loggedId = plan.id();
                var resize = plan.resize().get();
                LOG.log(
                        Level.INFO,
                        "regions should {0}: {1}, because {2}; ''terrane balance run {3}'' does it,"
                                + " and after ''terrane balance mode on'' it happens by itself",
                        resize.isSplit() ? "split" : "merge",
                        resize.regions(),
                        resize.why(),
                        plan.id());
            }
        } else if (!plan.id().equals(loggedId)) {
            loggedId = plan.id();
            LOG.log(
                    Level.INFO,
                    "regions should move: {0}; ''terrane balance run {1}'' moves them, and after"
                            + " ''terrane balance mode on'' they move by themselves",
                    plan.moves().stream()
                            .map(move ->
                                    "%s from datanode %s to %s"
                                            .formatted(move.region(), move.source(), move.target()))
                            .collect(Collectors.joining(", ")),
                    plan.id());
        }
    }

    // ------------------------------------------------------------ what operators ask for

    public BalancePolicy policy() {
        return store.read(Catalog::balancePolicy);
    }

    /// Changes the policy in the catalog.
    ///
    /// @return the new policy
    public BalancePolicy change(UnaryOperator<BalancePolicy> change) throws InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            var before = policy();
            var after = change.apply(before);
            switch (store.commit(new Change.SetBalancePolicy(before, after))) {
                case ChangeResult.Done _, ChangeResult.Created _, ChangeResult.Repeated _ -> {
                    return after;
                }
                case ChangeResult.Refused(var code, var text) ->
                        throw new TerraneException.Rejected(code, text, null);
                case ChangeResult.Stale _ -> {} // another operator was faster
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.OVERLOADED, "the balancing policy keeps changing, try again");
    }

    /// Plans the next moves and remembers the plan for [#run(String)].
    public synchronized BalancePlan plan() {
        var view = view();
        var policy = policy();
        var plan = resizes.complete(Balancer.plan(view, policy), view, policy);
        plans.putLast(plan.id(), plan);
        if (plans.size() > PLANS_MAX) {
            plans.pollFirstEntry();
        }
        return plan;
    }

    /// Says for each datanode whether the region would move there.
    ///
    /// @throws TerraneException.Rejected if there is no such region
    public SortedMap<PeerId, Verdict> explain(RegionId region) {
        var view = view();
        if (view.regions().stream().noneMatch(each -> each.id().equals(region))) {
            throw TerraneException.rejected(
                    ErrorCode.REGION_NOT_FOUND, "no such region: %s", region);
        }
        return Balancer.judge(view, policy(), region);
    }

    /// Carries out a plan that [#plan] has returned.
    ///
    /// @return the procedures that it has started
    /// @throws TerraneException.Rejected if one of its regions has another leader by now, or if
    ///   this metasrv does not remember the plan
    public List<ProcedureId> run(String planId) throws InterruptedException {
        var plan = find(planId).orElseThrow(() -> refused("there is no such plan", planId));
        if (!store.read(catalog -> isCurrent(catalog, plan))) {
            throw refused("regions have moved since this plan", planId);
        }
        return submit(plan);
    }

    private synchronized Optional<BalancePlan> find(String planId) {
        return Optional.ofNullable(plans.get(planId));
    }

    private static TerraneException.Rejected refused(String reason, String planId) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s; make a new one with 'terrane balance plan': plan_id=%s",
                reason,
                TerraneException.quoted(planId));
    }

    private static boolean isCurrent(Catalog catalog, BalancePlan plan) {
        return plan.resize().stream()
                        .flatMap(resize -> resize.regions().stream())
                        .allMatch(region -> catalog.region(region).isPresent())
                && plan.moves().stream()
                        .allMatch(move ->
                                catalog.region(move.region())
                                        .filter(region -> region.procedure().isEmpty())
                                        .flatMap(region -> leader(region, catalog::registered))
                                        .equals(Optional.of(move.source())));
    }

    /// A move that is refused because the cluster has just changed is left out; the next plan knows
    /// the change.
    private List<ProcedureId> submit(BalancePlan plan) throws InterruptedException {
        var started = new ArrayList<ProcedureId>();
        for (var move : plan.moves()) {
            try {
                migrations
                        .submit(
                                new RegionMigrationManager.Move(
                                        move.region(),
                                        move.source(),
                                        move.target(),
                                        LIMITS,
                                        Optional.empty()),
                                MigrationPlan.Cause.BALANCED)
                        .ifPresent(started::add);
                countRefill(move.region());
                LOG.log(
                        Level.INFO,
                        "balancing: region={0} from={1} to={2} {3}",
                        move.region(),
                        move.source(),
                        move.target(),
                        move.reason().text());
            } catch (TerraneException.Rejected | TerraneException.Unavailable e) {
                LOG.log(Level.INFO, "region does not move: {0} {1}", move.region(), e.text());
            }
        }
        if (plan.resize().isPresent()) {
            resizes.begin(plan.resize().get()).ifPresent(started::add);
        }
        synchronized (this) {
            unfinished = plan.unfinished();
        }
        return started;
    }

    private synchronized void countRefill(RegionId region) {
        refills.add(new Refill(clock.nanos(), cachedBytes(region)));
    }

    private long cachedBytes(RegionId region) {
        return loads.region(region).map(load -> load.latest().cachedBytes()).orElse(0L);
    }

    // ------------------------------------------------------------ the view

    /// What the plan needs of the catalog, copied so that the catalog is not locked for long.
    private record CatalogPart(
            List<NodeRecord> nodes,
            List<RegionRecord> regions,
            List<Migrating> migrations,
            SortedSet<PeerId> draining,
            Optional<String> maintenance) {
        static CatalogPart of(Catalog catalog) {
            return new CatalogPart(
                    List.copyOf(catalog.nodes()),
                    List.copyOf(catalog.regions()),
                    catalog.procedures().stream()
                            .filter(Migrating.class::isInstance)
                            .map(Migrating.class::cast)
                            .toList(),
                    catalog.drains().stream()
                            .filter(Drain::isDraining)
                            .map(Drain::peer)
                            .collect(Collectors.toCollection(TreeSet::new)),
                    catalog.maintenance().stream().findFirst().map(BalanceDriver::describe));
        }
    }

    private static String describe(Maintenance mode) {
        return mode.reason().isEmpty()
                ? "by " + mode.owner()
                : "by %s: %s".formatted(mode.owner(), mode.reason());
    }

    /// Empty if the leader was restarted and a failover is about to begin.
    private static Optional<PeerId> leader(RegionRecord region, Predicate<Node> isRegistered) {
        var leader =
                switch (region.leadership()) {
                    case Leadership.Led led -> Optional.of(led.leader());
                    case Leadership.HandingOver h -> Optional.of(h.source());
                    case Leadership.Reclaiming _ -> Optional.<Node>empty();
                };
        return leader.filter(isRegistered).map(Node::peer);
    }

    private synchronized ClusterView view() {
        var catalog = store.read(CatalogPart::of);
        updateMoved(catalog.migrations());
        while (!refills.isEmpty() && isOver(refills.getFirst().nanos(), CACHE_PERIOD)) {
            refills.removeFirst();
        }
        Predicate<Node> isRegistered =
                catalog.nodes().stream().map(NodeRecord::node).collect(Collectors.toSet())
                        ::contains;
        var regions =
                catalog.regions().stream()
                        .map(region -> view(region, leader(region, isRegistered)))
                        .toList();
        return new ClusterView(
                catalog.nodes().stream().map(this::view).toList(),
                regions,
                unfinished,
                (int) catalog.migrations().stream().filter(BalanceDriver::isRunning).count(),
                refills.stream().mapToLong(Refill::bytes).sum(),
                catalog.draining(),
                catalog.maintenance(),
                clock.now());
    }

    private static boolean isRunning(Migrating migration) {
        return !migration.finished() && migration.plan().cause() == MigrationPlan.Cause.BALANCED;
    }

    private boolean isOver(long beganNanos, Duration duration) {
        return clock.nanos() - beganNanos >= duration.toNanos();
    }

    /// The times of two metasrvs cannot be compared. So a new leader lets every region rest whose
    /// last migration the catalog remembers, however long ago that was.
    private void updateMoved(List<Migrating> migrations) {
        var latest = new TreeMap<RegionId, Moved>(moved);
        latest.values().removeIf(each -> isOver(each.nanos(), REST));
        for (var migration : migrations) {
            if (hasMoved(migration)) {
                var region = migration.plan().region();
                var known = moved.get(region);
                boolean isKnown = known != null && known.procedure().equals(migration.id());
                latest.put(region, isKnown ? known : new Moved(migration.id(), clock.nanos()));
            }
        }
        moved = latest;
    }

    /// A region that the balancer could not move rests too: otherwise it would try again for ever.
    private static boolean hasMoved(Migrating migration) {
        return switch (migration.plan().cause()) {
            case REQUESTED -> migration.state() instanceof MigrationState.Completed;
            case BALANCED -> migration.finished();
            case CREATED, FAILED_OVER, DRAINED, RETURNED -> false;
        };
    }

    private NodeView view(NodeRecord record) {
        var measured = loads.node(record.node());
        return new NodeView(
                record.node().peer(),
                !record.left() && mailbox.isAlive(record.node()),
                record.storageProven(),
                measured.map(each -> each.cpu().processors()).orElse(1),
                measured.map(each -> each.freeMemoryBytes()).orElse(0L));
    }

    private RegionView view(RegionRecord region, Optional<PeerId> leader) {
        var load = loads.region(region.id());
        var last = moved.get(region.id());
        var rest = last == null ? Duration.ZERO : clock.until(last.nanos() + REST.toNanos());
        return new RegionView(
                region.id(),
                leader,
                load.map(RegionLoads.RegionLoad::average).orElse(AverageLoad.UNKNOWN),
                load.map(each -> each.latest().memoryBytes()).orElse(0L),
                load.map(each -> each.latest().cachedBytes()).orElse(0L),
                region.procedure(),
                rest);
    }
}
