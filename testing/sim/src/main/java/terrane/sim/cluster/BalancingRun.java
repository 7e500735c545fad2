package terrane.sim.cluster;

import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.balance.BalancePolicy;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.Procedure;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationState;
import terrane.core.table.MergeMode;
import terrane.core.table.TableName;
import terrane.sim.history.History;
import terrane.sim.history.HistoryChecker;
import terrane.sim.history.Row;
import terrane.sim.world.RunFolder;
import terrane.sim.world.World;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Has a cluster balance itself for some simulated hours. At first the regions of one datanode are
/// twice as busy as the others. Then datanodes are killed and, while regions move, their sources,
/// their targets and metasrv leaders. In the end the regions must be spread evenly, nothing may
/// move any more, and no region may have gone back and forth.
public final class BalancingRun {
    private static final int TABLES = 8;
    private static final int ROWS = 1;
    private static final int MORE_ROWS = 2;

    /// Datanodes measure their load every ten seconds.
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(4);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /// The balancer measures for two minutes. Both averages must notice what has changed.
    private static final Duration LEVEL_TIMEOUT = Duration.ofMinutes(20);

    /// Each of them comes back without regions, so that the balancer has to move some.
    private static final int KILLED_LEADERS = 5;

    private static final Duration KILL_INTERVAL = Duration.ofMinutes(6);
    private static final Duration KILL_DELAY_MAX = Duration.ofMillis(100);
    private static final Duration RESTART_DELAY_MAX = Duration.ofSeconds(20);

    /// A region that has moved rests for 30 minutes, also because the metasrv leader has changed.
    private static final Duration CALM_TIMEOUT = Duration.ofMinutes(90);

    private static final Duration CALM = Duration.ofMinutes(20);
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(2);

    /// The balancer starts above 1.2; a datanode with a row more at the moment is no failure.
    private static final double LEVEL_MAX = 1.25;

    private final long seed;
    private final World world;
    private final List<String> problems = new ArrayList<>();
    private final List<String> tables =
            IntStream.range(0, TABLES).mapToObj(number -> "busy" + number).toList();

    /// The rows that a client writes at a time to each region.
    private final Map<RegionId, Integer> loads = new TreeMap<>();

    /// The moves that the balancer has completed.
    private final Set<ProcedureId> completed = new HashSet<>();

    private final Map<RegionId, Move> lastMoves = new TreeMap<>();

    /// The migrations during which a process was killed.
    private final Set<ProcedureId> disturbed = new HashSet<>();

    private final History history = new History();
    private boolean areTablesCreated;
    private boolean isModeRequested;
    private boolean isStopping;
    private boolean hasRead;
    private boolean isKilling;
    private int killedDatanodes;
    private int killedMetasrvs;
    private int entries;
    private long lastMoveNanos;

    /// @param killedDatanodes how many had been killed before. A datanode that was killed gets some
    ///   of its former regions back
    private record Move(MigrationPlan plan, int killedDatanodes) {}

    /// The result of a run.
    ///
    /// @param problems empty if the run passed
    /// @param firstMoves how many regions moved until the cluster was level for the first time
    /// @param moves how many regions the balancer moved in all
    /// @param killed how many datanodes and metasrvs were killed while regions moved
    /// @param busiest load of the busiest datanode at the end, as a multiple of the mean
    public record Report(
            long seed,
            List<String> problems,
            int firstMoves,
            int moves,
            int killed,
            double busiest,
            String digest,
            long steps,
            List<String> events) {
        /// Returns how to repeat the run, and what it did.
        public String text() {
            return "balancing -Dterrane.seed=%d digest=%s moves=%d+%d killed=%d busiest=%.2f%n  %s"
                    .formatted(
                            seed,
                            digest,
                            firstMoves,
                            moves - firstMoves,
                            killed,
                            busiest,
                            String.join("\n  ", problems));
        }
    }

    public BalancingRun(long seed) {
        this.seed = seed;
        this.world = new World(seed);
    }

    public Report execute() {
        int firstMoves;
        double busiest;
        try (var folder = new RunFolder();
                var cluster = new SimCluster(world, SimCluster.Shape.BUSY, folder.path())) {
            firstMoves = run(cluster);
            busiest = cluster.catalog(this::busiest).orElse(Double.NaN);
        }
        problems.addAll(0, world.failures());
        return new Report(
                seed,
                List.copyOf(problems),
                firstMoves,
                completed.size(),
                killedDatanodes + killedMetasrvs,
                busiest,
                world.trace().digest(),
                world.steps(),
                world.trace().lines());
    }

    /// @return how many regions moved until the cluster was level for the first time
    private int run(SimCluster cluster) {
        var clients = new FrontendClient(cluster);
        clients.process().spawn("client", () -> write(cluster, clients));
        if (!world.run(() -> areTablesCreated && setLoads(cluster), START_TIMEOUT)) {
            problems.add("the tables were not created within " + START_TIMEOUT);
            return 0;
        }
        world.run(() -> turnOn(cluster), START_TIMEOUT);
        if (!run(cluster, () -> isLevel(cluster), LEVEL_TIMEOUT)) {
            problems.add("the cluster is not level after " + LEVEL_TIMEOUT);
            return completed.size();
        }
        int firstMoves = completed.size();
        isKilling = true;
        for (int i = 0; i < KILLED_LEADERS; i++) {
            kill(world.random().pick(cluster.datanodes()), restartDelay());
            run(cluster, () -> false, KILL_INTERVAL);
        }
        isKilling = false;
        if (!run(cluster, () -> isLevel(cluster) && isCalm(), CALM_TIMEOUT)) {
            problems.add("the cluster is not level and calm after " + CALM_TIMEOUT);
        }
        cluster.findUnsettled().ifPresent(problems::add);
        checkMoves(firstMoves);
        checkRows();
        return firstMoves;
    }

    /// Runs until the condition holds, which it checks once a second, and looks at every change of
    /// the catalog.
    private boolean run(SimCluster cluster, BooleanSupplier until, Duration atMost) {
        long deadline = world.nowNanos() + atMost.toNanos();
        while (!until.getAsBoolean()) {
            if (world.nowNanos() >= deadline || !world.failures().isEmpty()) {
                return false;
            }
            world.run(() -> observe(cluster), CHECK_INTERVAL);
        }
        return true;
    }

    /// @return false, so that the world continues
    private boolean observe(SimCluster cluster) {
        int now = cluster.raft().entries();
        if (now != entries) {
            entries = now;
            cluster.catalog(catalog -> List.copyOf(catalog.procedures()))
                    .ifPresent(procedures -> procedures.forEach(each -> observe(cluster, each)));
        }
        return false;
    }

    private void observe(SimCluster cluster, Procedure procedure) {
        if (!(procedure instanceof Procedure.Migrating migration)
                || migration.plan().cause() != MigrationPlan.Cause.BALANCED) {
            return;
        }
        boolean canKill = isKilling && cluster.hosts().stream().allMatch(SimHost::isRunning);
        if (!migration.finished() && canKill && disturbed.add(migration.id())) {
            world.after(
                    world.random().between(Duration.ZERO, KILL_DELAY_MAX),
                    () -> killOne(cluster, migration.plan()));
        }
        if (migration.state() instanceof MigrationState.Completed
                && completed.add(migration.id())) {
            lastMoveNanos = world.nowNanos();
            add(new Move(migration.plan(), killedDatanodes));
        }
    }

    private void add(Move move) {
        var before = lastMoves.put(move.plan().region(), move);
        if (before != null
                && before.killedDatanodes() == move.killedDatanodes()
                && before.plan().source().equals(Optional.of(move.plan().target()))) {
            problems.add("a region moved back: %s, %s".formatted(before, move));
        }
    }

    private void killOne(SimCluster cluster, MigrationPlan plan) {
        var restart = restartDelay();
        switch (disturbed.size() % 3) {
            case 0 -> kill(datanode(cluster, plan.source().orElseThrow()), restart);
            case 1 -> kill(datanode(cluster, plan.target()), restart);
            default ->
                    cluster.metasrvLeader()
                            .filter(SimHost::isRunning)
                            .ifPresent(leader -> {
                                killedMetasrvs++;
                                leader.kill(restart);
                            });
        }
    }

    private Duration restartDelay() {
        return world.random().between(Duration.ZERO, RESTART_DELAY_MAX);
    }

    private void kill(DatanodeHost host, Duration restart) {
        if (host.isRunning()) {
            killedDatanodes++;
            host.kill(restart);
        }
    }

    private static DatanodeHost datanode(SimCluster cluster, PeerId peer) {
        return cluster.datanodes().stream()
                .filter(host -> host.peer().equals(peer))
                .findFirst()
                .orElseThrow();
    }

    // ------------------------------------------------------------ loads

    /// Makes the regions that one of the datanodes leads busier than the others.
    ///
    /// @return false while some region has no leader
    private boolean setLoads(SimCluster cluster) {
        var busy = cluster.datanodes().getFirst().peer();
        var leaders = cluster.catalog(BalancingRun::leaders).orElse(Map.of());
        if (leaders.size() < 2 * TABLES) {
            return false;
        }
        leaders.forEach((region, peer) -> loads.put(region, peer.equals(busy) ? MORE_ROWS : ROWS));
        return true;
    }

    private static Map<RegionId, PeerId> leaders(Catalog catalog) {
        var leaders = new TreeMap<RegionId, PeerId>();
        for (var region : catalog.regions()) {
            if (region.leadership() instanceof Leadership.Led led
                    && catalog.registered(led.leader())) {
                leaders.put(region.id(), led.leader().peer());
            }
        }
        return leaders;
    }

    /// Returns the load of the busiest datanode as a multiple of the mean.
    private double busiest(Catalog catalog) {
        var nodes = new TreeMap<PeerId, Integer>();
        leaders(catalog)
                .forEach((region, peer) ->
                        nodes.merge(peer, loads.getOrDefault(region, ROWS), Integer::sum));
        double sum = loads.values().stream().mapToInt(each -> each).sum();
        return nodes.values().stream().mapToInt(each -> each).max().orElse(0)
                * catalog.nodes().size()
                / sum;
    }

    private boolean isLevel(SimCluster cluster) {
        return cluster.findUnsettled().isEmpty()
                && cluster.catalog(this::busiest)
                        .filter(busiest -> busiest <= LEVEL_MAX)
                        .isPresent();
    }

    private boolean isCalm() {
        return world.nowNanos() - lastMoveNanos > CALM.toNanos();
    }

    private static boolean isOn(Catalog catalog) {
        return catalog.balancePolicy().mode() == BalancePolicy.Mode.ON;
    }

    private boolean turnOn(SimCluster cluster) {
        var host = cluster.metasrvLeader().filter(SimHost::isRunning);
        var leader = host.flatMap(MetasrvHost::leading);
        if (leader.isPresent() && !isModeRequested) {
            isModeRequested = true;
            var driver = leader.get().balanceDriver();
            Objects.requireNonNull(host.get().process())
                    .spawn(
                            "mode",
                            () -> {
                                try {
                                    driver.change(policy -> policy.withMode(BalancePolicy.Mode.ON));
                                } catch (TerraneException e) {
                                    problems.add("cannot turn balancing on: " + e.text());
                                } catch (InterruptedException e) {
                                    Thread.currentThread().interrupt();
                                }
                            });
        }
        return cluster.catalog(BalancingRun::isOn).orElse(false);
    }

    // ------------------------------------------------------------ clients

    private void write(SimCluster cluster, FrontendClient clients) {
        try {
            var client = new SimClient(0, cluster, clients, history);
            for (var table : tables) {
                client.retryUntilDone(parts -> parts.changer().create(TestTables.busy(table)));
            }
            areTablesCreated = true;
            for (long serial = 0; !isStopping; serial += MORE_ROWS) {
                for (var table : tables) {
                    client.write(table, rows(cluster, table, serial));
                }
                client.pause(WRITE_INTERVAL);
            }
            for (var table : tables) {
                while (!client.read(table)) {
                    client.pause(WRITE_INTERVAL);
                }
            }
            hasRead = true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Each host belongs to one region of the table, in their order.
    private List<Row> rows(SimCluster cluster, String table, long serial) {
        var regions =
                cluster.catalog(catalog -> catalog.table(TableName.of(table)))
                        .flatMap(found -> found)
                        .map(record -> record.table().regions())
                        .orElse(List.of());
        var hosts = TestTables.hosts(0);
        var rows = new ArrayList<Row>();
        for (int i = 0; i < hosts.size(); i++) {
            int count = i < regions.size() ? loads.getOrDefault(regions.get(i), ROWS) : ROWS;
            for (int number = 0; number < count; number++) {
                rows.add(TestTables.row(table, hosts.get(i), serial + number));
            }
        }
        return rows;
    }

    // ------------------------------------------------------------ checks

    /// A killed datanode comes back without regions, and needs its share of them.
    private void checkMoves(int firstMoves) {
        int share = 2 * TABLES / SimCluster.Shape.BUSY.datanodes();
        int most = killedDatanodes * (2 * share + 2);
        int later = completed.size() - firstMoves;
        if (later > most) {
            problems.add(
                    "too many moves: moves=%d most=%d killed datanodes=%d"
                            .formatted(later, most, killedDatanodes));
        }
        if (killedDatanodes <= KILLED_LEADERS) {
            problems.add("no datanode was killed while a region moved");
        }
    }

    private void checkRows() {
        isStopping = true;
        if (!world.run(() -> hasRead, READ_TIMEOUT)) {
            problems.add("the tables cannot be read within " + READ_TIMEOUT);
            return;
        }
        var modes = new TreeMap<String, MergeMode>();
        tables.forEach(table -> modes.put(table, MergeMode.APPEND));
        var result = HistoryChecker.check(history, modes);
        if (!result.violations().isEmpty() || result.acknowledgedRows() == 0) {
            problems.add(result.toString());
        }
    }
}
