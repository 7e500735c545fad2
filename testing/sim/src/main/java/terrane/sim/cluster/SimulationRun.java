package terrane.sim.cluster;

import terrane.core.catalog.Catalog;
import terrane.core.table.TableName;
import terrane.sim.world.RunFolder;
import terrane.sim.world.World;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Runs one scenario under one seed: clients write and read from start to end, faults happen for a
/// while, and then the cluster must recover within a bound.
public final class SimulationRun {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /// If some kind of fault has not happened yet, the run waits for it up to this long.
    private static final Duration EXTRA_FAULTS_TIMEOUT = Duration.ofMinutes(2);

    /// Under these faults, a cluster that looks settled can flush.
    private static final Set<FaultKind> FLUSHES_GO_ON =
            Set.of(FaultKind.MIGRATE, FaultKind.KILL_DATANODE, FaultKind.RESTART_DATANODE);

    /// The name of the scenario in which small writes share records.
    public static final String COALESCING = "coalescing";

    /// In the names of the scenarios in which clients read from followers.
    public static final String READING_FOLLOWERS = "-reading-followers";

    /// In the name of a scenario whose frontends send the numbers of series.
    public static final String BY_NUMBER = "-by-number";

    /// Ends the names of the scenarios in which the log has partitions by batch.
    public static final String BY_BATCH = "-by-batch";

    private static final int LATE_LEVEL_EVERY = 5;
    private static final Duration LATE_LEVEL_DELAY = Duration.ofSeconds(4);

    private final Scenario scenario;
    private final long seed;

    /// What happens to the cluster.
    ///
    /// @param kinds kinds of fault; a run that did not inject each of them has failed
    /// @param faults for how long faults are injected
    public record Scenario(
            String name, Set<FaultKind> kinds, Duration faults, SimCluster.Shape shape) {
        public Scenario {
            kinds = Set.copyOf(kinds);
        }
    }

    /// The result of a run.
    ///
    /// @param problems empty if the run passed
    /// @param events the last events of the run
    public record Report(
            Scenario scenario,
            long seed,
            List<String> problems,
            String digest,
            Map<FaultKind, Integer> injected,
            long acknowledged,
            Duration simulated,
            long steps,
            List<String> events) {
        public boolean isGood() {
            return problems.isEmpty();
        }

        /// Returns how to repeat the run, and what is wrong.
        public String text() {
            return "scenario=%s -Dterrane.seed=%d digest=%s acknowledged=%d%n  %s"
                    .formatted(
                            scenario.name(),
                            seed,
                            digest,
                            acknowledged,
                            String.join("\n  ", problems));
        }
    }

    public SimulationRun(Scenario scenario, long seed) {
        this.scenario = scenario;
        this.seed = seed;
    }

    public Report execute() {
        var world = new World(seed);
        var problems = new ArrayList<String>();
        Map<FaultKind, Integer> injected = new EnumMap<>(FaultKind.class);
        long acknowledged;
        long began = world.nowNanos();
        try (var folder = new RunFolder();
                var cluster = new SimCluster(world, scenario.shape(), folder.path())) {
            run(world, cluster, injected, problems);
            acknowledged = cluster.invariantChecker().acknowledged();
        }
        problems.addAll(0, world.failures());
        return new Report(
                scenario,
                seed,
                problems,
                world.trace().digest(),
                injected,
                acknowledged,
                Duration.ofNanos(world.nowNanos() - began),
                world.steps(),
                world.trace().lines());
    }

    /// Marks the storage before the first write, or under some seeds while the clients write.
    private void raiseLevel(World world, SimCluster cluster, Workload work) {
        world.run(
                () -> cluster.catalog(Catalog::cluster).flatMap(id -> id).isPresent(),
                START_TIMEOUT);
        work.markStorage(seed % LATE_LEVEL_EVERY == 0 ? LATE_LEVEL_DELAY : Duration.ZERO);
        world.run(Duration.ofSeconds(1));
    }

    private void run(
            World world,
            SimCluster cluster,
            Map<FaultKind, Integer> injected,
            List<String> problems) {
        var work = workload(cluster);
        if (scenario.shape().isNumbering()) {
            raiseLevel(world, cluster, work);
        }
        work.start();
        if (!world.run(work::hasTables, START_TIMEOUT)) {
            problems.add(
                    "the tables were not created within "
                            + START_TIMEOUT
                            + ": "
                            + cluster.findUnsettled());
            return;
        }
        var ages = new FlushAgeCheck(cluster, scenario.shape().flush().age());
        if (scenario.shape().isAging()) {
            work.markStorage();
            world.run(Duration.ofSeconds(1));
            if (FLUSHES_GO_ON.containsAll(scenario.kinds())) {
                ages.start();
            }
        }
        var nemesis = injectFaults(world, cluster, work);
        work.stopRecreatingTable();
        injected.putAll(nemesis.injected());
        if (lacksFollowerRead(cluster)) {
            // Faults may have come so thick that no follower caught up between them.
            world.run(() -> !lacksFollowerRead(cluster), EXTRA_FAULTS_TIMEOUT);
        }
        if (lacksNumberedRecord(cluster)) {
            // Faults may have kept the datanodes from learning that the level has risen.
            world.run(() -> !lacksNumberedRecord(cluster), EXTRA_FAULTS_TIMEOUT);
        }
        var after = FinalCheck.problems(world, cluster, work);
        problems.addAll(after);
        if (scenario.name().equals(COALESCING) && !work.hasSharedRecord()) {
            problems.add("no writes shared a record");
        }
        if (lacksFollowerRead(cluster)) {
            problems.add("no read went to a follower");
        }
        if (scenario.shape().isAging()) {
            ages.awaitLogReleased().ifPresent(problems::add);
        }
        if (lacksNumberedRecord(cluster)) {
            problems.add("no record has named a series by its number alone");
        }
        for (var kind : scenario.kinds()) {
            if (injected.getOrDefault(kind, 0) == 0) {
                problems.add("no fault of kind " + kind + " was injected");
            }
        }
    }

    /// Goes on beyond the scenario's time until each kind has been injected.
    private Nemesis injectFaults(World world, SimCluster cluster, Workload work) {
        var nemesis = new Nemesis(cluster, work, scenario.kinds());
        nemesis.start();
        world.run(scenario.faults());
        BooleanSupplier hasAll = () -> nemesis.injected().keySet().containsAll(scenario.kinds());
        if (!world.run(hasAll, EXTRA_FAULTS_TIMEOUT)) {
            nemesis.injectOnlyMissing();
            world.run(hasAll, EXTRA_FAULTS_TIMEOUT);
        }
        nemesis.stop();
        return nemesis;
    }

    private Workload workload(SimCluster cluster) {
        var work = new Workload(cluster);
        if (scenario.name().contains(READING_FOLLOWERS)) {
            work.readFollowers();
        }
        if (scenario.kinds().contains(FaultKind.RECREATE_TABLE)) {
            work.remake();
        }
        if (scenario.kinds().contains(FaultKind.CLOCK_DRIFT_TOO_LARGE)) {
            work.checkLastReadsOnly(); // reads rest on leases, and those on clocks
        }
        if (scenario.kinds().contains(FaultKind.UNREADABLE_RECORD)) {
            work.addOneRegionWriters();
        }
        if (scenario.name().endsWith(BY_BATCH)) {
            work.prepareRepartitionsByBatch();
        } else if (scenario.kinds().contains(FaultKind.REPARTITION)) {
            work.prepareRepartitions(seed / 4 % 2 == 0);
        }
        if (scenario.name().startsWith(COALESCING)) {
            work.addSmallWriters();
        }
        if (scenario.name().contains(BY_NUMBER)) {
            work.addNumberingWriters();
        }
        if (scenario.shape().isAging()) {
            work.restTables();
        }
        if (scenario.shape().isNumbering()) {
            work.shareSeries();
        }
        return work;
    }

    private boolean lacksNumberedRecord(SimCluster cluster) {
        var checker = cluster.invariantChecker();
        return (scenario.shape().isNumbering() && checker.dependentRecords() == 0)
                || (scenario.name().contains(BY_NUMBER)
                        && checker.numberedWrites() == 0
                        && !isLogByBatch(cluster));
    }

    /// A first split that finds few series chooses such partitions, to which no frontend sends
    /// numbers.
    private static boolean isLogByBatch(SimCluster cluster) {
        return cluster.catalog(catalog -> catalog.table(TableName.of(TestTables.LOG)))
                .flatMap(found -> found)
                .filter(found -> found.table().partitions().isByBatch())
                .isPresent();
    }

    private boolean lacksFollowerRead(SimCluster cluster) {
        return scenario.name().contains(READING_FOLLOWERS)
                && cluster.invariantChecker().followerReads() == 0;
    }
}
