package terrane.sim.cluster;

import static terrane.sim.cluster.FaultKind.COMPACT;
import static terrane.sim.cluster.FaultKind.DEPOSE_METASRV;
import static terrane.sim.cluster.FaultKind.KILL_DATANODE;
import static terrane.sim.cluster.FaultKind.MIGRATE;
import static terrane.sim.cluster.FaultKind.PAUSE_DATANODE;
import static terrane.sim.cluster.FaultKind.STORAGE_FAULTS;

import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.migration.MigrationPlan;
import terrane.core.recovery.CatalogCopy;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.metasrv.raft.CatalogStore;
import terrane.sim.cluster.SimCluster.Shape;
import terrane.sim.cluster.SimulationRun.Report;
import terrane.sim.cluster.SimulationRun.Scenario;
import terrane.sim.log.SimBroker;
import terrane.sim.storage.SimStorage;
import terrane.sim.world.RunFolder;
import terrane.sim.world.World;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Runs one scenario of disasters under one seed. Clients write and read from start to end, and
/// datanodes and frontends run on, while the metasrvs or Kafka lose what they have, twice.
public final class RecoveryRun {
    private static final String CATALOG = "lost-catalog";
    private static final String LOG = "lost-log";
    private static final String BOTH = "lost-both";

    private static final String REPARTITIONING = "-repartitioning";

    public static final List<String> SCENARIOS =
            List.of(
                    CATALOG,
                    LOG,
                    BOTH,
                    CATALOG + REPARTITIONING,
                    LOG + REPARTITIONING,
                    BOTH + REPARTITIONING);

    private static final Set<FaultKind> FAULTS =
            Set.of(MIGRATE, COMPACT, KILL_DATANODE, PAUSE_DATANODE, DEPOSE_METASRV, STORAGE_FAULTS);

    private static final Duration FAULTS_DURATION = Duration.ofSeconds(6);
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(2);

    /// Longer than an election, and shorter than most leaders go on believing that they lead.
    private static final Duration DEPOSED_PAUSE = Duration.ofMillis(1_500);

    /// Longer than the interval at which the log is pruned.
    private static final Duration PRUNING_DURATION = Duration.ofSeconds(35);

    private final String name;
    private final long seed;
    private final World world;

    public RecoveryRun(String name, long seed) {
        this.name = name;
        this.seed = seed;
        this.world = new World(seed);
    }

    private String disaster() {
        return name.replace(REPARTITIONING, "");
    }

    /// Adds splits and merges if the scenario has them.
    private Set<FaultKind> withRepartitions(Set<FaultKind> kinds) {
        if (!name.endsWith(REPARTITIONING)) {
            return kinds;
        }
        var all = EnumSet.of(FaultKind.REPARTITION);
        all.addAll(kinds);
        return all;
    }

    /// Call this once.
    public Report execute() {
        var shapes =
                List.of(
                        Shape.USUAL,
                        Shape.FOLLOWED,
                        Shape.READING_BACK,
                        Shape.USUAL.aging(Duration.ofSeconds(4)));
        var shape = shapes.get(Math.floorMod(seed, shapes.size()));
        var problems = new ArrayList<String>();
        long began = world.nowNanos();
        long acknowledged;
        try (var folder = new RunFolder();
                var cluster = new SimCluster(world, shape, folder.path())) {
            problems.addAll(new Story(cluster, shape).run());
            acknowledged = cluster.invariantChecker().acknowledged();
        }
        problems.addAll(0, world.failures());
        return new Report(
                new Scenario(name, FAULTS, FAULTS_DURATION, shape),
                seed,
                problems,
                world.trace().digest(),
                Map.of(),
                acknowledged,
                Duration.ofNanos(world.nowNanos() - began),
                world.steps(),
                world.trace().lines());
    }

    /// The steps of a run. After a failure the world stands still, so each of them returns at once.
    private final class Story {
        private final SimCluster cluster;
        private final Workload work;
        private final RecoveryChecker checker;
        private final RecoveryOperator operator;
        private final FrontendClient clients;
        private int changes;

        Story(SimCluster cluster, Shape shape) {
            this.cluster = cluster;
            checker = new RecoveryChecker(cluster);
            operator = new RecoveryOperator(cluster);
            clients = new FrontendClient(cluster);
            work = new Workload(cluster);
            if (name.endsWith(REPARTITIONING)) {
                work.prepareRepartitions(seed % 2 == 0);
            }
            if (shape.isAging()) {
                work.restTables();
            }
        }

        List<String> run() {
            work.start();
            expect(world.run(work::hasTables, SETTLE_TIMEOUT), "the tables are not created");
            work.markStorage();
            injectFaults();
            switch (disaster()) {
                case CATALOG -> loseCatalogTwice();
                case LOG -> loseLogTwice();
                default -> loseBoth();
            }
            injectFaults();
            if (!world.failures().isEmpty()) {
                return List.of();
            }
            return disaster().equals(CATALOG)
                    ? FinalCheck.problems(world, cluster, work)
                    : readAll();
        }

        private void loseCatalogTwice() {
            deposeWhileCopying();
            changeWithoutCopy();
            recoverCatalog(loseCatalog(), true);
            // The metasrvs do not reach the storage yet, so the next recovery finds no new copy.
            if (world.random().percent(50)) {
                world.run(Duration.ofSeconds(8));
            } else {
                cluster.healAll();
                settle();
                world.run(PRUNING_DURATION); // past the tables that the recovery has left out
                changeWithoutCopy();
            }
            recoverCatalog(loseCatalog(), true);
            cluster.healAll();
            settle();
            alter();
        }

        private void loseLogTwice() {
            if (world.random().percent(50)) {
                var other = new SimBroker(world, cluster.network());
                expect(operator.recoverWal(other), "recover wal fails for an empty Kafka");
                cluster.raft().depose();
                injectFaults();
            }
            alter();
            loseTopics();
            recoverWal();
            // The second loss may come before the regions have left the first topics.
            world.run(world.random().between(Duration.ZERO, Duration.ofSeconds(12)));
            loseTopics();
            recoverWal();
            settle();
        }

        private void loseBoth() {
            changeWithoutCopy();
            var lost = loseCatalog();
            cluster.healAll();
            lost.walPartitions().forEach(cluster.broker()::lose);
            boolean isWalFirst = world.random().percent(50);
            if (isWalFirst) {
                recoverWal();
            }
            recoverCatalog(lost, false);
            if (!isWalFirst) {
                recoverWal();
            }
            settle();
            alter();
        }

        // -------------------------------------------------------- disasters

        private void injectFaults() {
            var nemesis = new Nemesis(cluster, work, withRepartitions(FAULTS));
            nemesis.start();
            world.run(FAULTS_DURATION);
            nemesis.stop();
            settle();
        }

        /// The leader stands still while a copy is due, and goes on after its successor's copy.
        private void deposeWhileCopying() {
            var leader = cluster.metasrvLeader();
            var request = TestTables.busy("due");
            begin(parts -> parts.changer().create(request));
            world.run(
                    () ->
                            cluster.catalog(now -> now.table(request.name()).isPresent())
                                    .orElse(false),
                    SETTLE_TIMEOUT);
            leader.ifPresent(host -> {
                host.pause(DEPOSED_PAUSE, false);
                cluster.metasrvs().forEach(other -> cut(host.name(), other.name()));
            });
            world.run(
                    () ->
                            cluster.metasrvLeader().isPresent()
                                    && !cluster.metasrvLeader().equals(leader),
                    DEPOSED_PAUSE);
            world.run(Duration.ofMillis(100));
            changeOutline();
            world.run(DEPOSED_PAUSE.multipliedBy(2));
            cluster.healAll();
            settle();
        }

        /// Not through a frontend, which may wait for a metasrv that stands still.
        private void changeOutline() {
            var store = cluster.raft().leader();
            if (store != null) {
                store.process().spawn("outline", () -> raiseLongestLease(store));
            }
        }

        private void raiseLongestLease(CatalogStore store) {
            try {
                store.commit(new Change.RaiseLongestLease(SimCluster.LEASE.plusMillis(1)));
            } catch (TerraneException e) {
                world.trace().log(world.nowNanos(), "the outline may not have changed");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /// Uses table ids, column ids and epochs that no copy knows, and may prune the log.
        private void changeWithoutCopy() {
            cluster.metasrvs().forEach(host -> cut(host.name(), SimStorage.HOST));
            create();
            var nemesis = new Nemesis(cluster, work, withRepartitions(Set.of(MIGRATE)));
            nemesis.start();
            world.run(world.random().percent(25) ? PRUNING_DURATION : FAULTS_DURATION);
            alter();
            nemesis.stop();
            cluster.metasrvs().forEach(host -> cut(host.name(), SimStorage.HOST));
        }

        private void cut(String one, String other) {
            if (!one.equals(other)) {
                cluster.network().cut(one, other);
                cluster.network().cut(other, one);
            }
        }

        /// The hosts try to start again and again.
        private Catalog loseCatalog() {
            cluster.metasrvs().forEach(host -> host.kill(Duration.ofSeconds(1)));
            var lost = cluster.raft().committed();
            cluster.raft().loseFolders();
            return lost;
        }

        /// Loses one topic or all. Someone may create them again, empty.
        private void loseTopics() {
            var all = cluster.raft().committed().walPartitions();
            List<WalPartition> lost =
                    world.random().percent(50) ? all : List.of(world.random().pick(all));
            lost.forEach(cluster.broker()::lose);
            if (world.random().percent(40)) {
                lost.forEach(cluster.broker()::create);
            }
            world.run(world.random().between(Duration.ZERO, Duration.ofSeconds(12)));
        }

        // -------------------------------------------------------- recoveries

        /// Runs the command once for each metasrv.
        private void recoverCatalog(Catalog lost, boolean hasLog) {
            var given = new ArrayList<CatalogCopy>();
            cluster.metasrvs().forEach(_ -> operator.recoverCatalog().ifPresent(given::add));
            if (!expect(
                    given.size() == cluster.metasrvs().size(),
                    "recover catalog fails: " + operator.lastFailure())) {
                return;
            }
            var first = given.getFirst();
            expect(
                    given.stream().allMatch(each -> Arrays.equals(each.content(), first.content())),
                    "metasrvs begin with different catalogs");
            checker.checkRecovered(lost, first.catalog());
            if (hasLog) {
                checker.checkSchemas(lost, first.catalog());
            }
            cluster.raft().recoverFolders(first);
        }

        private void recoverWal() {
            boolean isDone = operator.recoverWal(cluster.broker());
            expect(isDone, "recover wal fails: " + operator.lastFailure());
        }

        // -------------------------------------------------------- clients

        private void create() {
            var request = TestTables.busy("more" + ++changes);
            change(parts -> parts.changer().create(request));
        }

        private void alter() {
            var column =
                    new Column(
                            1, "more" + ++changes, ColumnType.INT64, Column.Semantic.FIELD, true);
            var request =
                    new FrontendRequest.AlterTable(
                            TableName.of(TestTables.GAUGE),
                            List.of(new TableAlteration.AddColumn(column, Optional.empty(), true)));
            change(parts -> parts.changer().alter(request));
        }

        private void change(SimClient.Change change) {
            expect(world.run(begin(change), SETTLE_TIMEOUT), "a table cannot be changed");
        }

        /// @return whether the change is done
        private BooleanSupplier begin(SimClient.Change change) {
            return SimClient.begin(cluster, clients, change);
        }

        private void settle() {
            // A merge may wait for dozens of inherited files, which take a second each here.
            var timeout = SETTLE_TIMEOUT.plus(MigrationPlan.Limits.DEFAULT.replayTimeout());
            if (!world.run(() -> findUnsettled().isEmpty(), timeout)) {
                expect(false, "the cluster has not recovered: " + findUnsettled().orElse(""));
            }
        }

        private Optional<String> findUnsettled() {
            return cluster.findUnsettled()
                    .or(() ->
                            cluster.catalog(Catalog::pruneFloors).orElseThrow().keySet().stream()
                                    .filter(partition -> !cluster.broker().has(partition))
                                    .findFirst()
                                    .map(partition -> "regions use a lost topic: " + partition));
        }

        /// Acknowledged rows may be lost, so the history says nothing. Clients must read what the
        /// files had, and over that all that was written since.
        private List<String> readAll() {
            long before = cluster.invariantChecker().acknowledged();
            world.run(Duration.ofSeconds(2));
            // All clients may still wait for requests that began during the faults.
            world.run(() -> cluster.invariantChecker().acknowledged() > before, SETTLE_TIMEOUT);
            work.stop();
            expect(world.run(work::hasEnded, SETTLE_TIMEOUT), "the clients do not stop");
            expect(cluster.invariantChecker().acknowledged() > before, "no write is acknowledged");
            work.readAll();
            return expect(world.run(work::hasReadAll, SETTLE_TIMEOUT), "the tables cannot be read")
                            && !work.rowsInLog().equals(work.rowsInLastReads())
                    ? List.of("clients read other rows than the files and the log hold")
                    : List.of();
        }

        /// Reports only the first problem: the others follow from it.
        private boolean expect(boolean holds, String problem) {
            if (!holds && world.failures().isEmpty()) {
                world.fail(problem);
            }
            return holds;
        }
    }
}
