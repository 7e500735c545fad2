package terrane.sim.cluster;

import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.RegionRecord;
import terrane.datanode.AckMode;
import terrane.datanode.DatanodeConfig.Cleanup;
import terrane.datanode.DatanodeConfig.FlushLimits;
import terrane.datanode.write.NumberedTables;
import terrane.sim.log.SimBroker;
import terrane.sim.net.Network;
import terrane.sim.raft.SimRaft;
import terrane.sim.storage.SimStorage;
import terrane.sim.world.World;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/// A whole cluster in a simulated world.
public final class SimCluster implements AutoCloseable {
    public static final Duration LEASE = Duration.ofSeconds(3);

    private final World world;
    private final SimEnvironment environment;
    private final ManifestChecker manifests;
    private final List<MetasrvHost> metasrvs;
    private final List<DatanodeHost> datanodes;
    private final List<FrontendHost> frontends;
    private final List<SimHost> hosts = new ArrayList<>();

    /// The size and the settings of a cluster.
    ///
    /// @param partitions log partitions, which regions share
    /// @param ack `datanode.ack`
    /// @param followers number of followers of each region
    /// @param flushBytes `datanode.region.flush.size`
    /// @param cleanup when datanodes delete files that no region needs any more
    /// @param rowCost processor time that datanodes report for each row that they write. Computing
    ///   takes no time in a simulation, so without it all datanodes are idle
    /// @param flush `datanode.region.flush.age` and `datanode.region.flush.records`
    /// @param numbered `datanode.wal.series_numbers`; the simulation has no physical tables
    public record Shape(
            int metasrvs,
            int datanodes,
            int frontends,
            int partitions,
            AckMode ack,
            int followers,
            long flushBytes,
            Cleanup cleanup,
            Duration rowCost,
            FlushLimits flush,
            NumberedTables numbered) {
        /// Some thirty records, so that every run has flushes.
        private static final long FLUSH_BYTES = 6_000;

        public static final Shape USUAL = shape(AckMode.LEASE, 0, FLUSH_BYTES);
        public static final Shape READING_BACK = shape(AckMode.READBACK, 0, FLUSH_BYTES);
        public static final Shape FOLLOWED = shape(AckMode.LEASE, 1, FLUSH_BYTES);

        /// Flushes after every few rows.
        public static final Shape FLUSHING = shape(AckMode.LEASE, 0, 1);

        /// The same, and files are deleted soon after merges have replaced them. The grace period
        /// is longer than most scans; one that takes longer fails and is repeated.
        public static final Shape CLEANING =
                new Shape(
                        3,
                        3,
                        2,
                        2,
                        AckMode.LEASE,
                        0,
                        1,
                        new Cleanup(
                                Duration.ofSeconds(2),
                                Duration.ofSeconds(8),
                                Duration.ofSeconds(2)),
                        Duration.ZERO,
                        FlushLimits.DEFAULT,
                        NumberedTables.METRICS);

        /// Four datanodes that are busy for some hours with few rows.
        static final Shape BUSY =
                new Shape(
                        3,
                        4,
                        2,
                        4,
                        AckMode.LEASE,
                        0,
                        20 * FLUSH_BYTES,
                        Cleanup.DEFAULT,
                        Duration.ofMillis(150),
                        FlushLimits.DEFAULT,
                        NumberedTables.METRICS);

        private static Shape shape(AckMode ack, int followers, long flushBytes) {
            return new Shape(
                    3,
                    3,
                    2,
                    2,
                    ack,
                    followers,
                    flushBytes,
                    Cleanup.DEFAULT,
                    Duration.ZERO,
                    FlushLimits.DEFAULT,
                    NumberedTables.METRICS);
        }

        /// The same cluster, in which only their age has rows flushed.
        public Shape aging(Duration age) {
            return new Shape(
                    metasrvs,
                    datanodes,
                    frontends,
                    partitions,
                    ack,
                    followers,
                    Long.MAX_VALUE,
                    cleanup,
                    rowCost,
                    new FlushLimits(age, FlushLimits.DEFAULT.records()),
                    numbered);
        }

        /// The same cluster, whose records name series by numbers.
        public Shape numbering() {
            return new Shape(
                    metasrvs,
                    datanodes,
                    frontends,
                    partitions,
                    ack,
                    followers,
                    flushBytes,
                    cleanup,
                    rowCost,
                    flush,
                    NumberedTables.ALL);
        }

        /// The same cluster, which deletes what nothing needs within a run.
        public Shape cleaningSoon() {
            var soon =
                    new Cleanup(
                            Duration.ofSeconds(1), Duration.ofSeconds(6), Duration.ofSeconds(2));
            return new Shape(
                    metasrvs,
                    datanodes,
                    frontends,
                    partitions,
                    ack,
                    followers,
                    flushBytes,
                    soon,
                    rowCost,
                    flush,
                    numbered);
        }

        boolean isNumbering() {
            return numbered == NumberedTables.ALL;
        }

        boolean isAging() {
            return !flush.equals(FlushLimits.DEFAULT);
        }
    }

    /// @param folder for the files of its processes, empty
    public SimCluster(World world, Shape shape, Path folder) {
        this.world = world;
        var metasrvNames =
                IntStream.rangeClosed(1, shape.metasrvs()).mapToObj(i -> "m" + i).toList();
        var network = new Network(world);
        var broker = new SimBroker(world, network);
        var storage = new SimStorage(world, network);
        var invariantChecker = new InvariantChecker(world);
        broker.observe(invariantChecker);
        manifests = new ManifestChecker(world, invariantChecker, storage, new LeaderCatalog());
        invariantChecker.setManifestChecker(manifests);
        environment =
                new SimEnvironment(
                        world,
                        network,
                        broker,
                        storage,
                        new SimRaft(world, network, metasrvNames),
                        invariantChecker,
                        metasrvNames.stream().map(SimEnvironment::member).toList(),
                        IntStream.range(0, shape.partitions())
                                .mapToObj(i -> new WalPartition("wal-" + i, 0))
                                .toList(),
                        LEASE,
                        shape.ack(),
                        shape.numbered(),
                        shape.followers(),
                        shape.flushBytes(),
                        shape.flush(),
                        shape.cleanup(),
                        shape.rowCost(),
                        folder);
        metasrvs =
                IntStream.range(0, metasrvNames.size())
                        .mapToObj(i -> new MetasrvHost(environment, metasrvNames.get(i), 1 + i))
                        .toList();
        datanodes =
                IntStream.rangeClosed(1, shape.datanodes())
                        .mapToObj(i -> new DatanodeHost(environment, new PeerId(i), 10 + i))
                        .toList();
        frontends =
                IntStream.rangeClosed(1, shape.frontends())
                        .mapToObj(i -> new FrontendHost(environment, "f" + i, 30 + i))
                        .toList();
        hosts.addAll(metasrvs);
        hosts.addAll(datanodes);
        hosts.addAll(frontends);
        hosts.forEach(SimHost::start);
    }

    private final class LeaderCatalog implements ManifestChecker.CatalogView {
        @Override
        public Optional<WalOffset> pinned(WalPartition wal) {
            return catalog(c -> c.pinned(wal)).flatMap(pinned -> pinned);
        }

        @Override
        public boolean exists(RegionId region) {
            return catalog(c -> c.region(region).isPresent()).orElse(false);
        }
    }

    public World world() {
        return world;
    }

    public Network network() {
        return environment.network();
    }

    public SimBroker broker() {
        return environment.broker();
    }

    public SimStorage storage() {
        return environment.storage();
    }

    public SimRaft raft() {
        return environment.raft();
    }

    public InvariantChecker invariantChecker() {
        return environment.invariantChecker();
    }

    ManifestChecker manifests() {
        return manifests;
    }

    public List<MetasrvHost> metasrvs() {
        return metasrvs;
    }

    public List<DatanodeHost> datanodes() {
        return datanodes;
    }

    public List<FrontendHost> frontends() {
        return frontends;
    }

    /// Returns the number of followers of each region.
    int followers() {
        return environment.followers();
    }

    /// Returns the hosts of all metasrvs, datanodes and frontends.
    public List<SimHost> hosts() {
        return hosts;
    }

    SimHost host(String name) {
        return hosts.stream().filter(host -> host.name().equals(name)).findFirst().orElseThrow();
    }

    /// Returns the host of the metasrv leader.
    public Optional<MetasrvHost> metasrvLeader() {
        var leader = raft().leader();
        return metasrvs.stream()
                .filter(host -> leader != null && host.name().equals(leader.host()))
                .findFirst();
    }

    /// Reads from the catalog of the metasrv leader; empty while no metasrv leads.
    public <T> Optional<T> catalog(Function<Catalog, T> question) {
        var leader = raft().leader();
        return leader == null ? Optional.empty() : Optional.of(leader.read(question));
    }

    /// Returns why the cluster has not recovered yet; empty if it has. Every host must run, every
    /// procedure must have ended, and every region must have a live leader.
    public Optional<String> findUnsettled() {
        for (var host : hosts) {
            if (!host.isRunning()) {
                return Optional.of(host.name() + " does not run");
            }
        }
        return catalog(this::findUnsettled).orElse(Optional.of("no metasrv leads"));
    }

    private Optional<String> findUnsettled(Catalog catalog) {
        for (var procedure : catalog.procedures()) {
            if (!procedure.finished()) {
                return Optional.of("procedure has not ended: " + describe(procedure));
            }
        }
        for (var region : catalog.regions()) {
            if (!isServed(catalog, region)) {
                return Optional.of("region has no live leader: " + region);
            }
        }
        for (var snapshot : catalog.snapshots()) {
            if (!snapshot.pending().isEmpty()) {
                return Optional.of("snapshot is neither taken nor released: " + snapshot);
            }
        }
        return findDrainWithoutEnd(catalog);
    }

    /// Every drain must end: a datanode that is drained leads nothing, unless all are drained, and
    /// what has to return to a datanode has returned.
    private Optional<String> findDrainWithoutEnd(Catalog catalog) {
        boolean hasTarget = datanodes.stream().anyMatch(host -> !catalog.isDraining(host.peer()));
        for (var drain : catalog.drains()) {
            boolean leads =
                    catalog.regions().stream()
                            .anyMatch(region ->
                                    region.leadership() instanceof Leadership.Led led
                                            && led.leader().peer().equals(drain.peer()));
            if (!drain.isDraining() || (leads && hasTarget)) {
                return Optional.of("drain has not ended: " + drain);
            }
        }
        return Optional.empty();
    }

    private static String describe(Procedure procedure) {
        return procedure.id() + " " + procedure.stages();
    }

    private boolean isServed(Catalog catalog, RegionRecord region) {
        return region.leadership() instanceof Leadership.Led led
                && catalog.registered(led.leader())
                && datanodes.stream()
                        .filter(host -> host.peer().equals(led.leader().peer()))
                        .anyMatch(host -> {
                            var datanode = host.datanode();
                            return datanode != null && datanode.node().equals(led.leader());
                        });
    }

    /// Ends every fault. Killed processes restart by themselves.
    public void healAll() {
        network().healAll();
        network().slow(0, Duration.ZERO);
        broker().setDown(false);
        broker().setSlowness(Duration.ZERO);
        broker().setGapPercent(0);
        storage().setDown(false);
        storage().setSlowness(Duration.ZERO);
        storage().setFaultPercent(0);
        raft().setUnknownPercent(0);
        invariantChecker().clearFenceListeners();
        broker().cancelDelay();
        for (var host : hosts) {
            host.drift(0);
            var process = host.process();
            if (process != null) {
                process.atClockReads(0, () -> {});
            }
        }
    }

    @Override
    public void close() {
        for (var host : hosts) {
            var process = host.process();
            if (process != null) {
                process.kill();
            }
        }
    }
}
