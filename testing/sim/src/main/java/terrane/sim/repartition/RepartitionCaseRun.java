package terrane.sim.repartition;

import terrane.core.ProcedureId;
import terrane.core.catalog.Procedure.Repartitioning;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.repartition.RepartitionState;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.sim.cluster.FinalCheck;
import terrane.sim.cluster.Operator;
import terrane.sim.cluster.SimCluster;
import terrane.sim.cluster.TestTables;
import terrane.sim.cluster.Workload;
import terrane.sim.table.FaultTarget;
import terrane.sim.table.InjectedFault;
import terrane.sim.world.RunFolder;
import terrane.sim.world.World;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Runs one [RepartitionCase] under one seed: a cluster under load, the split or merge, the fault
/// in its state, and the recovery. The seed chooses the table, and whether its rule has comparisons
/// or a hash.
public final class RepartitionCaseRun {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// Enough for some dozen rows in each region.
    private static final Duration WARM_UP = Duration.ofMillis(500);

    private final RepartitionCase cell;
    private final long seed;
    private final World world;
    private final List<String> problems = new ArrayList<>();

    public RepartitionCaseRun(RepartitionCase cell, long seed) {
        this.cell = cell;
        this.seed = seed;
        this.world = new World(seed);
    }

    /// Call this once.
    ///
    /// @return empty if the cell holds
    public List<String> execute() {
        try (var folder = new RunFolder();
                var cluster =
                        new SimCluster(
                                world, SimCluster.Shape.USUAL.cleaningSoon(), folder.path())) {
            run(cluster);
        }
        problems.addAll(0, world.failures());
        return problems;
    }

    public List<String> events() {
        return world.trace().lines();
    }

    private void run(SimCluster cluster) {
        var work = new Workload(cluster);
        work.prepareRepartitions(seed % 2 == 0);
        work.start();
        if (!await(work::hasTables, "the tables are not created")) {
            return;
        }
        world.run(WARM_UP);
        var name = TableName.of(world.random().pick(List.of(TestTables.LOG, TestTables.GAUGE)));
        var orders = new RepartitionOrders(world.random());
        if (cell.isMerge()) {
            var split = begin(cluster, orders.split(table(cluster, name)));
            if (!await(
                    () -> hasEntered(cluster, split, RepartitionState.COMPLETED),
                    "the first split does not end")) {
                return;
            }
            world.run(WARM_UP);
        }
        var table = table(cluster, name);
        var id = begin(cluster, cell.isMerge() ? orders.merge(table) : orders.split(table));
        if (!await(() -> hasEntered(cluster, id, cell.state()), "the state is not reached")) {
            return;
        }
        injectFault(cluster, find(cluster, id).orElseThrow());
        if (await(
                () ->
                        find(cluster, id).filter(Repartitioning::finished).isPresent()
                                && cluster.findUnsettled().isEmpty(),
                "the cluster has not recovered")) {
            var ended = find(cluster, id).orElseThrow();
            if (!cell.state().canRollBack() && ended.state() != RepartitionState.COMPLETED) {
                problems.add("rolled back behind the switch: " + ended.ending());
            }
            problems.addAll(FinalCheck.problems(world, cluster, work));
        }
    }

    private boolean await(BooleanSupplier condition, String otherwise) {
        boolean holds = world.run(condition, TIMEOUT);
        if (!holds) {
            problems.add(otherwise);
        }
        return holds;
    }

    private static Table table(SimCluster cluster, TableName name) {
        return cluster.catalog(catalog -> catalog.table(name))
                .flatMap(found -> found)
                .orElseThrow()
                .table();
    }

    private ProcedureId begin(SimCluster cluster, RepartitionOrder order) {
        var id = ProcedureId.random(world.random());
        new Operator(cluster).repartition(id, order);
        return id;
    }

    private static Optional<Repartitioning> find(SimCluster cluster, ProcedureId id) {
        return cluster.catalog(catalog -> catalog.procedure(id))
                .flatMap(found -> found)
                .map(Repartitioning.class::cast);
    }

    private static boolean hasEntered(SimCluster cluster, ProcedureId id, RepartitionState state) {
        return find(cluster, id).filter(found -> found.state() == state).isPresent();
    }

    private void injectFault(SimCluster cluster, Repartitioning procedure) {
        var leaders =
                procedure.ancestry().regions().stream()
                        .flatMap(region ->
                                cluster
                                        .catalog(catalog -> catalog.region(region))
                                        .flatMap(found -> found)
                                        .stream())
                        .map(region -> region.leadership().leaseHolder().peer())
                        .toList();
        var hosts =
                cluster.datanodes().stream()
                        .sorted(
                                Comparator.comparingInt(host ->
                                        leaders.contains(host.peer())
                                                ? leaders.indexOf(host.peer())
                                                : leaders.size()))
                        .toList();
        world.trace().log(world.nowNanos(), "injected " + cell);
        var injected =
                InjectedFault.inject(
                        cluster,
                        role -> hosts.get(role == FaultTarget.SOURCE ? 0 : 1),
                        cell.role(),
                        cell.fault());
        world.run(injected.length());
        injected.end();
    }
}
