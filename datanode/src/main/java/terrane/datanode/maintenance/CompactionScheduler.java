package terrane.datanode.maintenance;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.time.Clock;
import terrane.core.time.ParallelTasks;
import terrane.core.time.Threads;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.engine.compaction.ObsoleteRows;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.region.RegionEngine;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.ObjectStore;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Compacts the regions that this datanode leads, in the background and for clients. They take
/// turns: in each round, every region that is due does one step of its [RegionCompactor].
public final class CompactionScheduler implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(CompactionScheduler.class.getName());

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /// Of a small node, one thread computes all merges. The other regions meanwhile wait for shared
    /// storage.
    private static final int REGIONS_MAX = 8;

    /// A scan has a quarter of the cache for one step, and a step may have two files of one time.
    private static final int FILES_IN_CACHE = 8;

    private final RegionMap regionMap;
    private final Clock clock;
    private final FileReplacer.Dependencies uses;
    private final long fileBytesMax;
    private final RewriteBudget rewrites;

    /// Only for the scheduler's thread.
    private final Map<RegionReplica, RegionCompactor> compactors = new HashMap<>();

    /// What clients wait for.
    private final Map<RegionReplica, Requested> requested = new ConcurrentHashMap<>();

    private final AtomicLong requestCount = new AtomicLong();

    /// Ends the pause between two checks. One element is enough.
    private final ArrayBlockingQueue<Boolean> wakeUp = new ArrayBlockingQueue<>(1);

    private volatile boolean isClosed;

    public interface Listener {
        /// @param files which `merged` has replaced
        void onCompaction(List<DataFile> files, RegionEngine.Merged merged);

        /// Takes the rows that the options `retention` and `downsample` have removed.
        default void onThinning(long expiredRows, long thinnedRows) {}
    }

    /// @param number tells it from one that it has replaced, whose last step may have seen an older
    ///   schema
    private record Requested(long number, RegionCompactor.Goal goal, CompletableFuture<Void> done) {
        Requested and(Requested later) {
            var upTo = WalOffset.max(goal.upTo(), later.goal.upTo());
            return new Requested(
                    later.number, new RegionCompactor.Goal(upTo, later.goal.askedAt()), done);
        }
    }

    /// @param settings where files are written, as for flushes
    public CompactionScheduler(
            RegionMap regionMap,
            RegionEngine engine,
            ObjectStore store,
            FileCache cache,
            Node node,
            Clock clock,
            FlushScheduler.Settings settings,
            Listener listener) {
        this.regionMap = regionMap;
        this.clock = clock;
        this.uses =
                new FileReplacer.Dependencies(
                        engine,
                        new CompactionFiles(store, cache, settings),
                        node,
                        clock,
                        listener,
                        () -> isClosed);
        this.fileBytesMax = cache.bytesMax() / FILES_IN_CACHE;
        this.rewrites = new RewriteBudget(clock);
    }

    /// A merge of regions or a snapshot waits until the region has rewritten its inherited files.
    public void hurry(RegionId region) {
        rewrites.hurry(region);
        var _ = wakeUp.offer(true);
    }

    public void start() {
        Threads.virtual("compaction", this::run);
    }

    private void run() {
        try {
            while (!isClosed) {
                var _ = clock.poll(wakeUp, clock.untilTick(CHECK_INTERVAL));
                compactDue();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }

    /// Does rounds until no region has advanced.
    public void compactDue() throws InterruptedException {
        var hasAdvanced = new AtomicBoolean(true);
        while (hasAdvanced.getAndSet(false) && !isClosed) {
            ParallelTasks.forEach(
                    findDue(),
                    REGIONS_MAX,
                    region -> {
                        if (stepQuietly(region)) {
                            hasAdvanced.set(true);
                        }
                    });
            requested
                    .keySet()
                    .forEach(replica -> {
                        if (!(replica.role() instanceof RegionRole.Leading)
                                || replica.state().hasEnded()) {
                            fail(replica, notDone(replica, null));
                        }
                    });
        }
    }

    private List<RegionCompactor> findDue() {
        var leading = regionMap.leading();
        compactors.keySet().retainAll(Set.copyOf(leading));
        var due = new ArrayList<RegionCompactor>();
        for (var replica : leading) {
            var region =
                    compactors.computeIfAbsent(
                            replica,
                            _ -> new RegionCompactor(replica, rewrites, clock, fileBytesMax));
            if (requested.containsKey(replica)) {
                due.addFirst(region);
            } else if (region.isDue()) {
                due.add(region);
            }
        }
        return due;
    }

    /// @return whether it has advanced
    private boolean stepQuietly(RegionCompactor region) throws InterruptedException {
        var replica = region.replica();
        if (isClosed
                || !(replica.role() instanceof RegionRole.Leading leading)
                || replica.state().hasEnded()) {
            return false;
        }
        var request = Optional.ofNullable(requested.get(replica));
        try {
            var replacer =
                    new FileReplacer(uses, replica, leading.epoch(), replica.data().schema());
            var progress = region.step(replacer, request.map(Requested::goal));
            if (progress == RegionCompactor.Progress.DONE) {
                request.filter(same -> requested.remove(replica, same))
                        .ifPresent(met -> met.done().complete(null));
            }
            return progress == RegionCompactor.Progress.ADVANCED;
        } catch (TerraneException e) {
            LOG.log(
                    Level.WARNING,
                    "a compaction failed and is tried again: region={0} cause={1}",
                    replica.region(),
                    e.getMessage());
            fail(replica, e);
        } catch (RuntimeException e) {
            // A replica may be closed at any moment; the other regions are compacted all the same.
            LOG.log(
                    Level.WARNING,
                    "a compaction failed unexpectedly: region=" + replica.region(),
                    e);
            fail(replica, e);
        } finally {
            uses.files().release(replica.region());
        }
        region.pauseAfterFailure();
        return false;
    }

    private void fail(RegionReplica replica, RuntimeException cause) {
        var request = requested.remove(replica);
        if (request != null) {
            request.done.completeExceptionally(cause);
        }
    }

    /// Merges the files that the region has now as far as possible, and removes [ObsoleteRows].
    /// Blocks until it is done.
    ///
    /// @throws TerraneException.NotLeader unless this replica leads under `epoch`
    /// @throws TerraneException.Unavailable if it is not done in time. It continues all the same,
    ///   and the request can be repeated to wait for it
    public void compactNow(RegionReplica replica, Epoch epoch, Duration timeout)
            throws InterruptedException {
        var flushed = replica.position(epoch).flushed();
        replica.data().checkNotPending();
        var goal = new RegionCompactor.Goal(flushed, clock.now());
        var own = new Requested(requestCount.incrementAndGet(), goal, new CompletableFuture<>());
        var request = requested.merge(replica, own, Requested::and);
        var _ = wakeUp.offer(true);
        try {
            clock.get(request.done, timeout);
        } catch (TimeoutException e) {
            throw notDone(replica, e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TerraneException cause
                    ? cause
                    : new IllegalStateException("compaction failed", e.getCause());
        }
        try (var _ = replica.state().lock()) {
            replica.state().checkServing(epoch);
        }
    }

    /// The client repeats its request, with the region's next leader if it has one.
    private static TerraneException notDone(RegionReplica replica, @Nullable Exception e) {
        return new TerraneException.Unavailable(
                ErrorCode.NOT_READY,
                "the region is still being compacted: region=%s files=%d"
                        .formatted(replica.region(), replica.data().manifest().files().size()),
                RETRY_DELAY,
                e);
    }

    /// The names of files that are or will be in storage before a manifest has them.
    public Set<String> unpublished() {
        return uses.files().unpublished();
    }
}
