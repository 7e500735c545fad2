package terrane.metasrv.procedure;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Procedure;
import terrane.core.lease.LeaseLedger;
import terrane.core.lease.PhiAccrualFailureDetector;
import terrane.core.migration.MigrationPlan;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.metasrv.failover.FailureDetector;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.failover.Quarantine;
import terrane.metasrv.failover.RegionSupervisor;
import terrane.metasrv.heartbeat.DatanodeListener;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.migration.AbortCheck;
import terrane.metasrv.migration.CatchUpExecutor;
import terrane.metasrv.migration.CleanupExecutor;
import terrane.metasrv.migration.HandoverExecutor;
import terrane.metasrv.migration.InstructionSender;
import terrane.metasrv.migration.LeaseRefresher;
import terrane.metasrv.migration.MigrationProcedure;
import terrane.metasrv.migration.ReclaimExecutor;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.placement.FollowerAllocator;
import terrane.metasrv.placement.Selector;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.repartition.RepartitionProcedure;
import terrane.metasrv.repartition.RetiredRegionSweeper;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Runs every unfinished procedure of the catalog, each on a virtual thread of its own, and starts
/// failovers. To start a procedure it is enough to commit it to the catalog.
///
/// Each leadership has a manager of its own: it is started when this metasrv becomes the leader,
/// and closed when it no longer is.
public final class ProcedureManager implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ProcedureManager.class.getName());
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final CatalogStore store;
    private final RetryLoop retryLoop;
    private final FailureDetector failureDetector;
    private final FollowerAllocator followerAllocator;
    private final AbortCheck abortCheck;
    private final Quarantine quarantine;
    private final RegionSupervisor regionSupervisor;
    private final MigrationProcedure migrations;
    private final AlterTableProcedure alters;
    private final DropTableProcedure drops;
    private final RegionMigrationManager migrationManager;
    private final RepartitionProcedure repartitions;
    private final RetiredRegionSweeper retiredSweeper;

    /// One thread for each unfinished procedure; there is at most one for each region and table.
    private final ConcurrentHashMap<ProcedureId, Thread> running = new ConcurrentHashMap<>();

    private @Nullable Thread procedureThread;
    private @Nullable Thread supervisorThread;
    private @Nullable Thread followerThread;

    /// @param ledger of this leadership
    /// @param suspicion when a datanode that misses heartbeats is suspected
    public ProcedureManager(
            CatalogStore store,
            Mailbox mailbox,
            LeaseLedger ledger,
            PhiAccrualFailureDetector.Parameters suspicion,
            Clock clock,
            Randomness randomness) {
        this.store = store;
        retryLoop = new RetryLoop(clock);
        failureDetector = new FailureDetector(suspicion, ledger.terms(), clock);
        var nodeHealth = new NodeHealth(store, mailbox, ledger, failureDetector, clock);
        followerAllocator = new FollowerAllocator(store, mailbox, nodeHealth, clock);
        var selector = new Selector(store, nodeHealth, followerAllocator, clock);
        abortCheck = new AbortCheck(store, nodeHealth, selector, clock);
        regionSupervisor =
                new RegionSupervisor(
                        store, nodeHealth, followerAllocator, failureDetector, clock, randomness);
        alters = new AlterTableProcedure(store, mailbox, clock);
        drops = new DropTableProcedure(store, mailbox, ledger, nodeHealth, clock);
        migrationManager = new RegionMigrationManager(store, mailbox, this, clock, randomness);
        repartitions =
                new RepartitionProcedure(store, mailbox, migrationManager, clock, randomness);
        retiredSweeper = new RetiredRegionSweeper(store, mailbox, ledger, nodeHealth, clock);
        var instructionSender = new InstructionSender(mailbox, clock);
        var leaseRefresher = new LeaseRefresher(mailbox, ledger, clock);
        var reclaim =
                new ReclaimExecutor(
                        store, mailbox, instructionSender, ledger, abortCheck, selector, clock);
        quarantine = reclaim.quarantine();
        migrations =
                new MigrationProcedure(
                        store,
                        new CatchUpExecutor(
                                store,
                                instructionSender,
                                abortCheck,
                                selector,
                                leaseRefresher,
                                clock),
                        new HandoverExecutor(
                                store, mailbox, leaseRefresher, nodeHealth, selector, clock),
                        reclaim,
                        new CleanupExecutor(store, mailbox, nodeHealth, clock),
                        clock);
    }

    /// Starts to run procedures and to watch for lost datanodes.
    public synchronized void start() {
        if (procedureThread == null && !retryLoop.isStopped()) {
            procedureThread =
                    Threads.virtual("procedures", () -> retryLoop.run(this::runProcedures));
            supervisorThread =
                    Threads.virtual("failover", () -> retryLoop.run(regionSupervisor::run));
            followerThread =
                    Threads.virtual("followers", () -> retryLoop.run(followerAllocator::run));
        }
    }

    /// The listener that must be told about registrations, heartbeats and losses of datanodes.
    public DatanodeListener datanodeListener() {
        return regionSupervisor;
    }

    /// How suspicious the silence of each datanode is; see [PhiAccrualFailureDetector#phi].
    public Map<PeerId, Double> phi() {
        return failureDetector.phi();
    }

    public RegionMigrationManager migrationManager() {
        return migrationManager;
    }

    public RetiredRegionSweeper retiredSweeper() {
        return retiredSweeper;
    }

    public FollowerAllocator followers() {
        return followerAllocator;
    }

    /// The regions that no datanode can lead because of an unreadable record.
    public Quarantine quarantine() {
        return quarantine;
    }

    /// For tests that run a migration on their own thread.
    public MigrationProcedure migrations() {
        return migrations;
    }

    /// Checks once whether the leader of any region is lost.
    public void checkLeaders() throws InterruptedException {
        regionSupervisor.checkOnce();
    }

    @Override
    public synchronized void close() {
        retryLoop.stop();
        if (procedureThread != null) {
            procedureThread.interrupt();
        }
        if (supervisorThread != null) {
            supervisorThread.interrupt();
        }
        if (followerThread != null) {
            followerThread.interrupt();
        }
        running.values().forEach(Thread::interrupt);
    }

    private void runProcedures() throws InterruptedException {
        while (!retryLoop.isStopped()) {
            long version = store.read(Catalog::version);
            if (store.leadingTerm().isPresent()) {
                store.read(ProcedureManager::unfinished).forEach(this::start);
            }
            store.awaitChange(version, CHECK_INTERVAL);
        }
    }

    /// Includes migrations that have ended but still pin the log: they have to be cleaned up.
    private static List<Procedure> unfinished(Catalog catalog) {
        return catalog.procedures().stream()
                .filter(procedure -> !procedure.finished() || catalog.pinned(procedure.id()))
                .toList();
    }

    private void start(Procedure procedure) {
        var id = procedure.id();
        if (running.containsKey(id) || retryLoop.isStopped()) {
            return;
        }
        // Entered before it starts, because the thread removes the entry when it ends.
        var thread = Thread.ofVirtual().name("procedure-" + id).unstarted(() -> run(procedure));
        running.put(id, thread);
        thread.start();
        // If `close` ran meanwhile, it may not have seen the entry.
        if (retryLoop.isStopped()) {
            thread.interrupt();
        }
    }

    private void run(Procedure procedure) {
        var id = procedure.id();
        try {
            retryLoop.run(() -> {
                switch (procedure) {
                    case Procedure.Migrating migration -> migrate(id, migration.plan().cause());
                    case Procedure.Altering _ -> alters.run(id);
                    case Procedure.Dropping _ -> drops.run(id);
                    case Procedure.Repartitioning _ -> repartitions.run(id);
                }
            });
        } finally {
            abortCheck.forget(id);
            running.remove(id);
        }
    }

    private void migrate(ProcedureId id, MigrationPlan.Cause cause) throws InterruptedException {
        try {
            var finished = migrations.run(id);
            // One write may create hundreds of regions.
            LOG.log(
                    cause == MigrationPlan.Cause.CREATED ? Level.DEBUG : Level.INFO,
                    "finished procedure={0} state={1}",
                    id,
                    finished);
        } catch (TerraneException.Rejected e) {
            // If the table was dropped, the region no longer exists and the procedure has ended.
            boolean isFinished =
                    store.read(
                            catalog -> catalog.procedure(id).map(Procedure::finished).orElse(true));
            if (!isFinished || e.code() != ErrorCode.REGION_NOT_FOUND) {
                throw e;
            }
        }
    }
}
