package terrane.metasrv;

import terrane.core.ClusterId;
import terrane.core.FormatLevel;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.lease.LeaseLedger;
import terrane.core.lease.LeaseTerms;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.metasrv.failover.LostLogWatcher;
import terrane.metasrv.frontend.ClusterInfo;
import terrane.metasrv.frontend.FrontendService;
import terrane.metasrv.heartbeat.DatanodeRegistry;
import terrane.metasrv.heartbeat.DatanodeService;
import terrane.metasrv.heartbeat.RegionStats;
import terrane.metasrv.heartbeat.SharedStorageCheck;
import terrane.metasrv.heartbeat.StorageProbe;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.placement.BalanceDriver;
import terrane.metasrv.placement.DrainManager;
import terrane.metasrv.placement.MaintenanceManager;
import terrane.metasrv.placement.ResizeDriver;
import terrane.metasrv.procedure.ProcedureManager;
import terrane.metasrv.procedure.RetryLoop;
import terrane.metasrv.procedure.SnapshotManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.recovery.CatalogArchiver;
import terrane.metasrv.recovery.RecoveryConfig;
import terrane.metasrv.repartition.RepartitionManager;
import terrane.metasrv.wal.WalPruner;
import terrane.metasrv.wal.WalSetup;
import terrane.metasrv.wal.WalTopics;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Everything that a metasrv does only while it leads the Raft group: it registers datanodes and
/// grants leases, answers frontends, runs procedures and failovers, and prunes the log.
///
/// [MetasrvServer] creates one for each leadership and closes it when the leadership ends, so that
/// nothing is carried over.
public final class MetasrvLeader implements AutoCloseable {
    private final long term;
    private final ProcedureManager procedures;
    private final RegionMigrationManager migrations;
    private final RepartitionManager repartitions;
    private final WalSetup walSetup;
    private final DrainManager drains;
    private final MaintenanceManager maintenance;
    private final ResizeDriver resizes;
    private final BalanceDriver balanceDriver;
    private final DatanodeService datanodeService;
    private final FrontendService frontendService;
    private final RetryLoop retryLoop;
    private final List<Thread> threads;
    private final List<Thread> recoveryThreads;

    /// Settings and services that all leaderships of one metasrv share.
    record Dependencies(
            LeaseConfig leases,
            Duration dropKeep,
            long logicalBytesMax,
            StorageProbe storage,
            WalTopics topics,
            Optional<RecoveryConfig> recovery,
            ClusterInfo.ThisMetasrv thisMetasrv) {}

    private MetasrvLeader(
            long term,
            CatalogStore store,
            Dependencies dependencies,
            LeaseLedger ledger,
            Clock clock,
            Randomness randomness) {
        this.term = term;
        var storageCheck = new SharedStorageCheck(dependencies.storage(), randomness);
        var registry = new DatanodeRegistry(store, ledger, storageCheck, clock);
        var regionStats = new RegionStats(store, clock);
        var detector = dependencies.leases().failureDetector();
        procedures = new ProcedureManager(store, registry, ledger, detector, clock, randomness);
        registry.setListener(procedures.datanodeListener());
        migrations = procedures.migrationManager();
        repartitions = new RepartitionManager(store, registry, clock, randomness);
        drains = new DrainManager(store, registry, migrations, regionStats.loads(), ledger, clock);
        maintenance = new MaintenanceManager(store, clock, randomness);
        resizes = new ResizeDriver(store, registry, regionStats.loads(), repartitions, clock);
        balanceDriver =
                new BalanceDriver(store, registry, regionStats.loads(), migrations, resizes, clock);
        datanodeService =
                new DatanodeService(
                        store,
                        ledger,
                        registry,
                        regionStats,
                        drains,
                        procedures.datanodeListener(),
                        clock);
        frontendService =
                new FrontendService(
                        store,
                        registry,
                        regionStats,
                        migrations,
                        repartitions,
                        dependencies.dropKeep(),
                        dependencies.logicalBytesMax(),
                        drains,
                        maintenance,
                        balanceDriver,
                        dependencies.thisMetasrv(),
                        clock,
                        randomness);
        procedures.start();
        retryLoop = new RetryLoop(clock);
        walSetup = new WalSetup(store, dependencies.topics(), clock);
        threads =
                start(
                        regionStats,
                        new SnapshotManager(store, registry, clock),
                        new WalPruner(store, dependencies.topics(), clock));
        recoveryThreads = startRecovery(store, dependencies, clock);
    }

    private List<Thread> startRecovery(CatalogStore store, Dependencies uses, Clock clock) {
        if (uses.recovery().isEmpty()) {
            return List.of();
        }
        var config = uses.recovery().get();
        var watcher = new LostLogWatcher(store, uses.topics(), config.records(), procedures, clock);
        return List.of(
                start("catalog-copies", new CatalogArchiver(store, config, clock)::run),
                start("lost-topics", watcher::run));
    }

    private List<Thread> start(
            RegionStats regionStats, SnapshotManager snapshots, WalPruner walPruner) {
        return List.of(
                start("heartbeats", datanodeService::run),
                start("flushed-offsets", regionStats::run),
                start("snapshots", snapshots::run),
                start("dropped-tables", frontendService.droppedTables()::run),
                start("temporary-snapshots", frontendService.snapshots()::run),
                start("wal-topics", walSetup::run),
                start("wal-pruning", walPruner::run),
                start("drains", drains::run),
                start("drain-progress", drains::watch),
                start("balancing", balanceDriver::run),
                start("region-sizes", resizes::run),
                start("maintenance", maintenance::run),
                start("retired-regions", procedures.retiredSweeper()::run));
    }

    private Thread start(String name, RetryLoop.Task task) {
        return Threads.virtual(name, () -> retryLoop.run(task));
    }

    /// Begins a leadership. First commits what must be in the catalog before any lease is granted:
    /// the format level and id of a new cluster, and the longest lease. Blocks for these commits at
    /// most, and once after a recovery for the shared storage.
    ///
    /// @throws TerraneException.NotLeader if the leadership is already over
    /// @throws TerraneException.Uncertain if it may be over
    static MetasrvLeader begin(
            long term,
            CatalogStore store,
            Dependencies dependencies,
            Clock clock,
            Randomness randomness)
            throws InterruptedException {
        // The previous leader granted no lease after this moment.
        long since = clock.nanos();
        if (dependencies.recovery().isPresent()) {
            new CatalogArchiver(store, dependencies.recovery().get(), clock).beginEra();
        }
        var longestBefore = store.read(Catalog::longestLease);
        if (store.read(Catalog::cluster).isEmpty()) {
            // First, so that a cluster that has an id and an old level is never a new one.
            store.commit(new Change.RaiseFormatLevel(FormatLevel.CURRENT));
            store.commit(new Change.Initialize(ClusterId.random(randomness)));
        }
        var lease = dependencies.leases().duration();
        if (lease.compareTo(longestBefore) > 0) {
            store.commit(new Change.RaiseLongestLease(lease));
        }
        var ledger = new LeaseLedger(new LeaseTerms(lease), longestBefore, since);
        return new MetasrvLeader(term, store, dependencies, ledger, clock, randomness);
    }

    /// The Raft term of this leadership.
    public long term() {
        return term;
    }

    public ProcedureManager procedures() {
        return procedures;
    }

    public RegionMigrationManager migrations() {
        return migrations;
    }

    public WalSetup walSetup() {
        return walSetup;
    }

    public RepartitionManager repartitions() {
        return repartitions;
    }

    public DrainManager drains() {
        return drains;
    }

    public MaintenanceManager maintenance() {
        return maintenance;
    }

    public BalanceDriver balanceDriver() {
        return balanceDriver;
    }

    public DatanodeService datanodeService() {
        return datanodeService;
    }

    public FrontendService frontendService() {
        return frontendService;
    }

    @Override
    public void close() {
        retryLoop.stop();
        datanodeService.close();
        procedures.close();
        threads.forEach(Thread::interrupt);
        recoveryThreads.forEach(Thread::interrupt);
    }
}
