package terrane.datanode.maintenance;

import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.core.time.ParallelTasks;
import terrane.core.time.Threads;
import terrane.datanode.DatanodeConfig.FlushLimits;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Flushes the regions that [FlushDeadlines] finds due. It has a thread of its own, so that a flush
/// which frees memory never waits behind hundreds of small ones.
public final class DeadlineFlusher implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DeadlineFlusher.class.getName());

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// A small flush waits for three requests to storage. At 30 ms each, these flush 40 regions in
    /// a second, and leave most connections to queries.
    private static final int FLUSHES_MAX = 4;

    /// A failed flush is tried again after this part of the age limit: 15 s by default. Each try
    /// may upload files and logs a warning, for hundreds of regions if storage is away.
    private static final int FAILED_DELAY_PARTS = 40;

    private final RegionMap regionMap;
    private final FlushScheduler flushScheduler;
    private final Supplier<Map<WalPartition, WalOffset>> ends;
    private final FlushDeadlines deadlines;
    private final Clock clock;
    private final Duration failedDelay;

    /// Until when a region is left alone after a failed flush.
    private final Map<RegionReplica, Long> failedUntilNanos = new ConcurrentHashMap<>();

    private volatile boolean isClosed;

    /// @param ends where each partition of the log has ended a short while ago; must not block
    public DeadlineFlusher(
            RegionMap regionMap,
            FlushScheduler flushScheduler,
            Supplier<Map<WalPartition, WalOffset>> ends,
            FlushLimits limits,
            Clock clock) {
        this.regionMap = regionMap;
        this.flushScheduler = flushScheduler;
        this.ends = ends;
        this.deadlines = new FlushDeadlines(limits, clock.nanos());
        this.failedDelay = limits.age().dividedBy(FAILED_DELAY_PARTS);
        this.clock = clock;
    }

    public void start() {
        Threads.virtual("deadline-flusher", this::run);
    }

    private void run() {
        try {
            while (!isClosed) {
                clock.sleepUntilTick(CHECK_INTERVAL);
                flushDue();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void flushDue() throws InterruptedException {
        try {
            var due = deadlines.findDue(regionMap.leading(), ends.get(), clock.nanos());
            failedUntilNanos.values().removeIf(clock::passed);
            ParallelTasks.forEach(due, FLUSHES_MAX, this::flush);
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "cannot flush the regions with old rows; this is tried again", e);
        }
    }

    /// A region that is being handed over is left to its next leader.
    private void flush(RegionReplica replica) throws InterruptedException {
        if (isClosed
                || replica.manifestLock().isFrozen()
                || failedUntilNanos.containsKey(replica)) {
            return;
        }
        if (!flushScheduler.flushQuietly(replica)) {
            failedUntilNanos.put(replica, clock.nanosAfter(failedDelay));
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
