package terrane.sim.table;

import terrane.core.PeerId;
import terrane.sim.cluster.FinalCheck;
import terrane.sim.cluster.Operator;
import terrane.sim.cluster.SimCluster;
import terrane.sim.cluster.Workload;
import terrane.sim.log.SimBroker;
import terrane.sim.world.RunFolder;
import terrane.sim.world.World;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs one cell of the fault table under one seed: a cluster under load, a migration, the fault at
/// its moment, and the recovery.
public final class FaultCaseRun {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration MOMENT_TIMEOUT = Duration.ofSeconds(20);

    /// Enough for a lease to expire, an election, and one or two failovers. A lost storage request
    /// is retried after ten seconds. The longest recovery seen is 9.3 s.
    static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(30);

    /// Enough for some dozen rows in each region.
    private static final Duration WARM_UP = Duration.ofMillis(500);

    private final FaultCase cell;
    private final long seed;
    private final World world;
    private final List<String> problems = new ArrayList<>();
    private Duration calm = Duration.ZERO;

    /// The result of a cell.
    ///
    /// @param problems empty if the cell holds
    /// @param end how the migration ended, if it did
    /// @param calm time from the end of the fault until the cluster had recovered
    /// @param events the last events of the run
    public record Report(
            FaultCase cell,
            long seed,
            List<String> problems,
            Optional<MigrationEnd> end,
            Duration calm,
            String digest,
            List<String> events) {
        public boolean isGood() {
            return problems.isEmpty();
        }

        public Report withoutEvents() {
            return new Report(cell, seed, problems, end, calm, digest, List.of());
        }

        /// Returns how to repeat the run, and what is wrong.
        public String text() {
            return "-Dterrane.cell=%s -Dterrane.seed=%d digest=%s end=%s%n  %s"
                    .formatted(cell, seed, digest, end, String.join("\n  ", problems));
        }
    }

    public FaultCaseRun(FaultCase cell, long seed) {
        this.cell = cell;
        this.seed = seed;
        this.world = new World(seed);
    }

    public Report execute() {
        Optional<MigrationEnd> end;
        try (var folder = new RunFolder();
                var cluster = new SimCluster(world, SimCluster.Shape.USUAL, folder.path())) {
            end = run(cluster);
        }
        problems.addAll(0, world.failures());
        var trace = world.trace();
        return new Report(
                cell, seed, List.copyOf(problems), end, calm, trace.digest(), trace.lines());
    }

    private Optional<MigrationEnd> run(SimCluster cluster) {
        var work = new Workload(cluster);
        work.start();
        if (!world.run(work::hasTables, START_TIMEOUT)) {
            problems.add(
                    "the tables were not created within "
                            + START_TIMEOUT
                            + ": "
                            + cluster.findUnsettled());
            return Optional.empty();
        }
        world.run(WARM_UP);
        var drawn = ObservedMigration.pick(cluster);
        if (drawn.isEmpty()) {
            problems.add("no region is led");
            return Optional.empty();
        }
        var migration = drawn.get();
        if (!injectFault(migration)) {
            return Optional.empty();
        }
        awaitSettled(cluster);
        problems.addAll(FinalCheck.problems(world, cluster, work));
        return checkEnd(migration);
    }

    private void awaitSettled(SimCluster cluster) {
        long ended = world.nowNanos();
        if (!world.run(() -> cluster.findUnsettled().isEmpty(), SETTLE_TIMEOUT)) {
            problems.add(
                    "the cluster has not recovered within "
                            + SETTLE_TIMEOUT
                            + ": "
                            + cluster.findUnsettled().orElse("it has now"));
        }
        calm = Duration.ofNanos(world.nowNanos() - ended);
    }

    /// @return whether the migration reached the moment and the fault was injected
    private boolean injectFault(ObservedMigration migration) {
        var observer = new MigrationObserver(migration);
        var operator = new Operator(migration.cluster());
        operator.migrate(migration.region(), migration.source(), migration.target());
        bringAboutState(observer, operator, migration);
        if (!world.run(() -> observer.reached(cell.moment()), MOMENT_TIMEOUT)) {
            problems.add("the migration did not reach " + cell.moment() + ": " + migration.state());
            return false;
        }
        var state = migration.state();
        if (!state.equals(Optional.of(cell.moment().state()))) {
            problems.add("at " + cell.moment() + " the state is " + state);
            return false;
        }
        world.trace().log(world.nowNanos(), "injected " + cell);
        var injected = InjectedFault.inject(migration, cell.role(), cell.fault());
        world.run(injected.length());
        injected.end();
        return true;
    }

    /// Makes the migration enter the state of the cell's moment.
    private void bringAboutState(
            MigrationObserver observer, Operator operator, ObservedMigration migration) {
        switch (cell.moment().state()) {
            case "Reclaiming" -> {
                // The fence does not reach the log, and both nodes live.
                world.run(() -> observer.reached(FaultMoment.HANDING_OVER), MOMENT_TIMEOUT);
                cutFromLog(migration, migration.source());
            }
            case "RolledBack" -> {
                // The target can neither warm up nor follow the log, so that there is time to
                // cancel.
                world.run(() -> observer.reached(FaultMoment.OPENING), MOMENT_TIMEOUT);
                cutFromLog(migration, migration.target());
                migration.procedure().ifPresent(found -> operator.cancel(found.id()));
            }
            default -> {}
        }
    }

    private static void cutFromLog(ObservedMigration migration, PeerId peer) {
        var network = migration.cluster().network();
        var host = migration.host(peer).name();
        network.cut(host, SimBroker.HOST);
        network.cut(SimBroker.HOST, host);
    }

    private Optional<MigrationEnd> checkEnd(ObservedMigration migration) {
        var stages = migration.ended();
        if (stages.isEmpty()) {
            problems.add("the migration has not ended: " + migration.state());
            return Optional.empty();
        }
        var end = MigrationEnd.of(stages.get());
        if (!ExpectedEnds.of(cell).contains(end)) {
            problems.add(
                    "ended as "
                            + stages.get()
                            + ", not "
                            + ExpectedEnds.of(cell)
                            + state(migration));
        }
        return Optional.of(end);
    }

    private static String state(ObservedMigration migration) {
        return migration.procedure().map(found -> ": " + found.state()).orElse("");
    }
}
