package terrane.datanode.maintenance;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Node;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.ParallelTasks;
import terrane.core.time.Threads;
import terrane.core.wal.IdempotencyWindow;
import terrane.core.wal.InheritedKeys;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.datanode.write.WriteBufferManager;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.FlushedFile;
import terrane.engine.region.RegionData;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.ObjectStore;

import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/// Flushes memtables to files: when a region has many unflushed rows, when the datanode has many,
/// before a migration, and when a client or the [DeadlineFlusher] asks for it.
public final class FlushScheduler implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(FlushScheduler.class.getName());

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// Between two rounds of flushes. A replica that is not the leader yet may take most of the
    /// memory, and flushing the others again and again would only make many small files.
    private static final Duration PAUSE = Duration.ofMillis(100);

    /// Longer than a handover takes. Afterwards the rows are written to a new file.
    private static final Duration THAW_TIMEOUT = Duration.ofSeconds(10);

    /// Longer than a compaction takes to create a manifest version.
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(1);

    /// Of a small node, one thread writes all files. The other regions meanwhile wait for shared
    /// storage.
    private static final int REGIONS_MAX = 4;

    /// Of one flush.
    private static final int UPLOADS_MAX = 4;

    private final WriteBufferManager writeBuffers;
    private final RegionEngine engine;
    private final ObjectStore store;
    private final FileCache cache;
    private final Node node;
    private final Clock clock;
    private final Settings settings;
    private final LevelCheck level;
    private final Listener listener;

    /// The files of one flush for each region. While storage is not available, the next try need
    /// not write them again.
    private final Map<RegionReplica, Written> notUploaded = new ConcurrentHashMap<>();

    private volatile boolean isClosed;

    /// @param folder for files that are being written
    public record Settings(Path folder, Randomness randomness) {}

    public interface LevelCheck {
        /// Whether the cluster has this format level. May ask shared storage.
        boolean has(FormatLevel wanted) throws InterruptedException;
    }

    public interface Listener {
        /// @param files which a manifest lists from now on
        void onFlush(List<Manifest.DataFile> files);
    }

    /// Files that were written and are not uploaded yet.
    ///
    /// @param rows what is in the files
    private record Written(Epoch epoch, RegionData.Flushing rows, List<FlushedFile> files) {
        /// Whether the files have these rows. A failed flush is repeated with the same rows.
        boolean isOf(Epoch leading, RegionData.Flushing flushing) {
            return epoch.equals(leading)
                    && rows.equals(flushing)
                    && files.stream().allMatch(file -> Files.exists(file.path()));
        }

        void discard() {
            files.forEach(file -> CompactionFiles.discard(file.path()));
        }
    }

    public FlushScheduler(
            WriteBufferManager writeBuffers,
            RegionEngine engine,
            ObjectStore store,
            FileCache cache,
            Node node,
            Clock clock,
            Settings settings,
            LevelCheck level,
            Listener listener) {
        this.writeBuffers = writeBuffers;
        this.engine = engine;
        this.store = store;
        this.cache = cache;
        this.node = node;
        this.clock = clock;
        this.settings = settings;
        this.level = level;
        this.listener = listener;
    }

    public void start() {
        Threads.virtual("flusher", this::run);
    }

    private void run() {
        try {
            while (!isClosed) {
                boolean isDone = flushDue();
                long earliestNanos = clock.nanosAfter(isDone ? PAUSE : CHECK_INTERVAL);
                var _ = writeBuffers.awaitShortage(clock, clock.untilTick(CHECK_INTERVAL));
                clock.sleep(clock.until(earliestNanos));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Does not throw: without this thread, the datanode would soon refuse all writes.
    ///
    /// @return whether the rows of all regions that were due are in files now
    boolean flushDue() throws InterruptedException {
        try {
            discardForeign();
            writeBuffers.retained().enforceLimit();
            var isDone = new AtomicBoolean(true);
            ParallelTasks.forEach(
                    writeBuffers.findDue(),
                    REGIONS_MAX,
                    replica -> {
                        if (!flushQuietly(replica)) {
                            isDone.set(false);
                        }
                        writeBuffers.retained().enforceLimit();
                    });
            return isDone.get();
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "cannot find the regions to flush; this is tried again", e);
            return false;
        }
    }

    /// @return whether the rows are in files now
    boolean flushQuietly(RegionReplica replica) throws InterruptedException {
        try {
            if (replica.role() instanceof RegionRole.Leading leading
                    && replica.manifestLock().tryAcquire()) {
                flush(replica, leading.epoch());
                return true;
            }
        } catch (TerraneException e) {
            LOG.log(
                    Level.WARNING,
                    "a flush failed and is tried again: region={0} cause={1}",
                    replica.region(),
                    e.getMessage());
        } catch (RuntimeException e) {
            // A replica may be closed at any moment of a flush. The others are still flushed.
            LOG.log(Level.WARNING, "a flush failed unexpectedly: region=" + replica.region(), e);
        }
        return false;
    }

    /// Flushes everything that is applied now. Blocks until it is in files.
    ///
    /// @throws TerraneException.Unavailable if a flush is under way, or the region is being moved
    public void flushNow(RegionReplica replica, Epoch epoch) throws InterruptedException {
        replica.position(epoch); // throws unless it leads under that epoch
        acquire(replica);
        boolean isRepetition = replica.data().isFlushing();
        flush(replica, epoch);
        if (isRepetition) { // the earlier flush that had failed did not have the latest rows
            acquire(replica);
            flush(replica, epoch);
        }
    }

    private static void acquire(RegionReplica replica) throws InterruptedException {
        if (!replica.manifestLock().acquire(LOCK_TIMEOUT)) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the region is being flushed already: region=%s",
                    replica.region());
        }
    }

    /// Flushes before a handover what is due anyway. A flush that starts later cannot finish,
    /// because its manifest version has to wait while the manifest is frozen. A region that moves
    /// often would never be flushed, and would fill the memory of every datanode that it comes to.
    ///
    /// @throws TerraneException.Unavailable if a flush is running, or storage is not available
    public void flushIfDue(RegionReplica replica, Epoch epoch) throws InterruptedException {
        if (!writeBuffers.isDue(replica)) {
            if (FlushDeadlines.hasOutlivedManyEpochs(replica)) {
                var _ = flushQuietly(replica); // memory is not short, so a failure stops no move
            }
            return;
        }
        try {
            flushNow(replica, epoch);
        } catch (TerraneException.Unavailable e) {
            if (e.code() != ErrorCode.FOLDER_FAILED) {
                throw e;
            }
            // A broken disk is a reason to move the region. The next datanode flushes it.
            LOG.log(
                    Level.WARNING,
                    "a region moves without a flush: region={0} cause={1}",
                    replica.region(),
                    e.getMessage());
        }
    }

    /// Flushes once, and releases the manifest lock when the outcome is known.
    private void flush(RegionReplica replica, Epoch epoch) throws InterruptedException {
        try {
            var flushing = replica.beginFlush();
            if (flushing.isPresent()) {
                var deletions = deletionsToStore(flushing.get());
                var files = write(replica, epoch, flushing.get());
                commit(replica, epoch, flushing.get(), files, deletions);
            }
        } finally {
            replica.manifestLock().release();
        }
    }

    private List<Manifest.Deletion> deletionsToStore(RegionData.Flushing flushing)
            throws InterruptedException {
        var deletions = flushing.deleted().summary();
        return deletions.isEmpty() || level.has(FormatLevel.FLOW_CHANGES) ? deletions : List.of();
    }

    /// Uploads files with these rows. Each try uses new names, because an earlier upload may still
    /// arrive late, and so may the deletion of its file as an orphan.
    ///
    /// @return empty if the rows only delete what no file has
    private List<Manifest.DataFile> write(
            RegionReplica replica, Epoch epoch, RegionData.Flushing flushing)
            throws InterruptedException {
        if (flushing.memtable().rowCount() == 0) {
            return List.of(); // after a TRUNCATE
        }
        var written = written(replica, epoch, flushing);
        var paths = new RegionPaths(replica.region());
        var files = written.files().stream().map(file -> file.named(newName(epoch))).toList();
        var sources =
                IntStream.range(0, files.size())
                        .mapToObj(i -> new SourceFile(written.files().get(i).path(), files.get(i)))
                        .toList();
        try {
            ParallelTasks.forEach(
                    sources,
                    UPLOADS_MAX,
                    each -> store.upload(paths.object(each.file()), each.path()));
            for (var source : sources) {
                engine.preload(source, flushing.schema()); // dashboards read the newest rows most
            }
        } catch (TerraneException.Unavailable e) {
            notUploaded.put(replica, written);
            throw e;
        } catch (InterruptedException | RuntimeException e) {
            written.discard();
            throw e;
        }
        for (int i = 0; i < files.size(); i++) {
            var local = written.files().get(i);
            cache.adopt(paths.object(files.get(i)), local.path(), local.sizeBytes());
        }
        return files;
    }

    private String newName(Epoch epoch) {
        return RegionPaths.newFile(epoch, settings.randomness().nextLong());
    }

    private Written written(RegionReplica replica, Epoch epoch, RegionData.Flushing flushing)
            throws InterruptedException {
        var before = notUploaded.remove(replica);
        if (before != null && before.isOf(epoch, flushing)) {
            return before;
        }
        if (before != null) {
            before.discard();
        }
        var local = replica.region() + "-" + newName(epoch).replace('/', '-');
        try {
            var files =
                    engine.write(
                            flushing.memtable().snapshot(),
                            flushing.schema(),
                            replica.data().files().stream().map(Manifest.DataFile::times).toList(),
                            settings.folder().resolve(local));
            return new Written(epoch, flushing, files);
        } catch (TerraneException.Unavailable e) {
            if (e.code() == ErrorCode.FOLDER_FAILED) {
                cache.evictUnused();
            }
            throw e;
        }
    }

    /// Deletes the files of regions that this datanode no longer leads. Their new leaders flush
    /// them.
    void discardForeign() {
        notUploaded.forEach((replica, written) -> {
            boolean leads =
                    replica.role() instanceof RegionRole.Leading leading
                            && leading.epoch().equals(written.epoch());
            if (!leads && notUploaded.remove(replica, written)) {
                written.discard();
            }
        });
    }

    private void commit(
            RegionReplica replica,
            Epoch epoch,
            RegionData.Flushing flushing,
            List<Manifest.DataFile> flushed,
            List<Manifest.Deletion> deletions)
            throws InterruptedException {
        var now = replica.data().manifest();
        var files = new ArrayList<>(replica.data().files());
        files.addAll(flushed);
        var next =
                now.withContent(
                                flushing.schema(),
                                flushing.upTo(),
                                flushing.fenceEpoch(),
                                files,
                                flushing.keys())
                        .withDeletions(deletions)
                        .with(now.lineage().with(keptInheritance(replica, flushing)))
                        .next(replica.manifests().writer(epoch, node.incarnation()));
        awaitThaw(replica);
        var created = replica.create(next);
        if (created.isPresent()) {
            replica.data().endFlush(created.get());
            replica.recordFlush(flushing);
            listener.onFlush(flushed);
            LOG.log(
                    Level.INFO,
                    "flushed: region={0} rows={1} files={2} flushed={3} manifest={4}",
                    replica.region(),
                    flushed.stream().mapToLong(Manifest.DataFile::rowCount).sum(),
                    flushed.size(),
                    flushing.upTo(),
                    next.version());
        }
    }

    /// Inherited keys are older than all of the region's own, so they go when its window is full.
    private static InheritedKeys keptInheritance(
            RegionReplica replica, RegionData.Flushing flushing) {
        return flushing.keys().entries().size() < IdempotencyWindow.KEYS_MAX
                ? replica.data().inheritedKeys()
                : InheritedKeys.NONE;
    }

    /// A handover freezes the manifest for a moment. The uploaded file can wait for that long.
    private static void awaitThaw(RegionReplica replica) throws InterruptedException {
        if (!replica.manifestLock().beginCreating(THAW_TIMEOUT)) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY, "the region is being moved: region=%s", replica.region());
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
