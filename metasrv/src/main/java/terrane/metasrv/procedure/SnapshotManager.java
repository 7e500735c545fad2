package terrane.metasrv.procedure;

import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.RegionRecord;
import terrane.core.catalog.Snapshot;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.Instruction;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;

/// Has the leaders of regions keep their rows for snapshots, and release them when a snapshot was
/// dropped. The catalog says which regions have not confirmed yet, so a new metasrv leader simply
/// continues.
public final class SnapshotManager {
    private static final System.Logger LOG = System.getLogger(SnapshotManager.class.getName());

    /// Each region writes files first. More at a time would only wait for the datanodes' disks.
    private static final int REGIONS_AT_ONCE_MAX = 64;

    /// The regions of some large tables. The others follow when these are done.
    private static final int TASKS_MAX = 4_096;

    /// Longer than a flush takes.
    private static final Duration INSTRUCTION_TIMEOUT = Duration.ofSeconds(30);

    /// After a round in which a region has not confirmed.
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final Clock clock;

    public SnapshotManager(CatalogStore store, Mailbox mailbox, Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.clock = clock;
    }

    /// What a region has to do for a snapshot.
    private record Task(ProcedureId snapshot, RegionId region, boolean isRelease) {}

    /// Runs until this thread is interrupted.
    public void run() throws InterruptedException {
        while (true) {
            long version = store.read(Catalog::version);
            var tasks = store.read(SnapshotManager::tasks);
            runAll(tasks);
            var left = store.read(SnapshotManager::tasks);
            if (tasks.stream().anyMatch(left::contains)) {
                clock.sleep(RETRY_DELAY);
            } else if (left.isEmpty()) {
                store.awaitChange(version, clock.untilTick(CHECK_INTERVAL));
            }
        }
    }

    private static List<Task> tasks(Catalog catalog) {
        return catalog.snapshots().stream()
                .flatMap(snapshot ->
                        snapshot.pending().stream()
                                .map(region ->
                                        new Task(snapshot.id(), region, snapshot.isReleasing())))
                .limit(TASKS_MAX)
                .toList();
    }

    private void runAll(List<Task> tasks) throws InterruptedException {
        var slots = new Semaphore(REGIONS_AT_ONCE_MAX);
        var threads =
                tasks.stream()
                        .map(task -> Threads.virtual("snapshot", () -> run(task, slots)))
                        .toList();
        try {
            for (var thread : threads) {
                thread.join();
            }
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    private void run(Task task, Semaphore slots) {
        try {
            slots.acquire();
            try {
                var region = store.read(catalog -> catalog.region(task.region()));
                if (region.map(RegionRecord::leadership).orElse(null)
                        instanceof Leadership.Led led) {
                    carryOut(task, led);
                } else if (region.isEmpty() && task.isRelease()) {
                    // The region is retired. Its objects are deleted when no snapshot names it.
                    store.commit(new Change.ReleaseRegion(task.snapshot(), task.region()));
                }
            } finally {
                slots.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TerraneException e) {
            LOG.log(
                    Level.INFO,
                    "a region has not changed what it keeps for a snapshot, retry soon: region={0}"
                            + " snapshot={1} cause={2}",
                    task.region(),
                    task.snapshot(),
                    e.text());
        }
    }

    private void carryOut(Task task, Leadership.Led led) throws InterruptedException {
        if (task.isRelease()) {
            var release = new Instruction.Release(task.snapshot(), task.region(), led.epoch());
            mailbox.send(led.leader(), release, INSTRUCTION_TIMEOUT);
            store.commit(new Change.ReleaseRegion(task.snapshot(), task.region()));
            return;
        }
        var hold = new Instruction.Hold(task.snapshot(), task.region(), led.epoch());
        var held = mailbox.send(led.leader(), hold, INSTRUCTION_TIMEOUT);
        store.commit(
                new Change.HoldRegion(
                        task.snapshot(),
                        task.region(),
                        new Snapshot.Held(
                                held.manifestVersion(), held.rowCount(), held.sizeBytes()),
                        clock.now()));
    }
}
