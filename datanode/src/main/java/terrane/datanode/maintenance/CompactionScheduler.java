package terrane.datanode.maintenance;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.table.AppendSwitch;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.engine.compaction.CompactionPicker;
import terrane.engine.compaction.SmallFilePicker;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.FlushedFile;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.ObjectStore;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Merges small data files of the regions that this datanode leads, in the background.
///
/// A merge holds no lock, so writes, flushes and handovers never wait for one. Only the manifest
/// version that replaces the files is created under the `ManifestLock`. If the region has another
/// leader by then, or one of the files is gone, the merged file is deleted. The replaced files stay
/// in storage until no scan can read them: [Housekeeping] deletes them.
public final class CompactionScheduler implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(CompactionScheduler.class.getName());

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// After a failed merge. A damaged file fails every time.
    private static final Duration FAILED_DELAY = Duration.ofMinutes(1);

    /// See [CompactionPicker#pick].
    private static final Duration QUIET_TIME = Duration.ofHours(1);

    /// While the region is being flushed or moved.
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final RegionMap regionMap;
    private final RegionEngine engine;
    private final ObjectStore store;
    private final FileCache cache;
    private final Node node;
    private final Clock clock;
    private final FlushScheduler.Settings settings;
    private final Listener listener;

    /// Only for the scheduler's thread.
    private final Map<RegionReplica, FlushHistory> histories = new HashMap<>();

    /// What clients wait for.
    private final Map<RegionReplica, Compaction> requested = new ConcurrentHashMap<>();

    /// The name of a merged file that no manifest has yet.
    private volatile Optional<String> unpublished = Optional.empty();

    private volatile boolean isClosed;

    public interface Listener {
        /// @param files which `merged` has replaced
        void onCompaction(List<DataFile> files, RegionEngine.Merged merged);
    }

    /// A request to merge all files that a region had.
    private static final class Compaction {
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        /// Files that reach beyond this offset came later. Without this limit a region that is
        /// flushed often would never be done.
        private volatile WalOffset upTo = WalOffset.ZERO;
    }

    /// When a region reached which flushed offset.
    private static final class FlushHistory {
        /// One a minute for an hour.
        private static final Duration INTERVAL = Duration.ofMinutes(1);

        private record Entry(long nanos, WalOffset flushed) {}

        private final ArrayDeque<Entry> entries = new ArrayDeque<>();

        /// The manifest version with which nothing was left to do.
        private long doneVersion;

        private WalOffset doneQuiet = WalOffset.ZERO;

        /// Until then nothing is tried after a failure.
        private long pausedUntilNanos;

        private boolean isPaused;

        /// @return the flushed offset of an hour ago; 0 if the region was not led here then
        WalOffset advance(Clock clock, WalOffset flushed) {
            long now = clock.nanos();
            boolean isDue =
                    entries.isEmpty()
                            || (now - entries.getLast().nanos >= INTERVAL.toNanos()
                                    && entries.getLast().flushed.isBelow(flushed));
            if (isDue) {
                entries.add(new Entry(now, flushed));
            }
            var quiet = WalOffset.ZERO;
            while (!entries.isEmpty() && now - entries.getFirst().nanos >= QUIET_TIME.toNanos()) {
                quiet = entries.removeFirst().flushed;
            }
            if (!quiet.equals(WalOffset.ZERO)) {
                entries.addFirst(new Entry(now - QUIET_TIME.toNanos(), quiet));
            }
            return quiet;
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
        this.engine = engine;
        this.store = store;
        this.cache = cache;
        this.node = node;
        this.clock = clock;
        this.settings = settings;
        this.listener = listener;
    }

    public void start() {
        Threads.virtual("compaction", this::run);
    }

    private void run() {
        try {
            while (!isClosed) {
                clock.sleep(CHECK_INTERVAL);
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

    /// Does one merge after the other in each region, until none needs one.
    public void compactDue() throws InterruptedException {
        var due = new ArrayList<>(regionMap.leading());
        histories.keySet().retainAll(Set.copyOf(due));
        while (!due.isEmpty() && !isClosed) {
            for (var replica : List.copyOf(due)) {
                if (!compactQuietly(replica)) {
                    due.remove(replica);
                }
            }
        }
        requested.forEach((replica, request) -> {
            if (!(replica.role() instanceof RegionRole.Leading)) {
                finish(
                        replica,
                        request); // the client finds out that it has to ask another datanode
            }
        });
    }

    private void finish(RegionReplica replica, Compaction request) {
        requested.remove(replica, request);
        request.done.complete(null);
    }

    /// @return whether there may be more to do
    private boolean compactQuietly(RegionReplica replica) throws InterruptedException {
        var history = histories.computeIfAbsent(replica, _ -> new FlushHistory());
        var request = Optional.ofNullable(requested.get(replica));
        try {
            return replica.role() instanceof RegionRole.Leading leading
                    && compactOnce(replica, leading.epoch(), history, request);
        } catch (TerraneException e) {
            LOG.log(
                    Level.WARNING,
                    "a compaction failed and is tried again: region={0} cause={1}",
                    replica.region(),
                    e.getMessage());
            fail(replica, history, e);
        } catch (RuntimeException e) {
            // A replica may be closed at any moment; the other regions are compacted all the same.
            LOG.log(
                    Level.WARNING,
                    "a compaction failed unexpectedly: region=" + replica.region(),
                    e);
            fail(replica, history, e);
        }
        return false;
    }

    private void fail(RegionReplica replica, FlushHistory history, RuntimeException cause) {
        history.isPaused = true;
        history.pausedUntilNanos = clock.nanosAfter(FAILED_DELAY);
        var request = requested.remove(replica);
        if (request != null) {
            request.done.completeExceptionally(cause);
        }
    }

    private boolean compactOnce(
            RegionReplica replica, Epoch epoch, FlushHistory history, Optional<Compaction> request)
            throws InterruptedException {
        var manifest = replica.data().manifest();
        var picker = new CompactionPicker(manifest.schema().timeIndex().type());
        if (request.isPresent()) {
            var files = filesBelow(replica, request.get().upTo);
            var expired =
                    CompactionPicker.expired(files, replica.retention(replica.data().schema()));
            if (!expired.isEmpty()) {
                return replace(replica, epoch, expired, Optional.empty());
            }
            var picked = picker.pickAny(files).or(() -> unmerged(replica, files));
            if (picked.isEmpty()) {
                finish(replica, request.get());
            }
            return picked.isEmpty() || merge(replica, epoch, picked.get());
        }
        var quiet = history.advance(clock, manifest.flushed());
        boolean isDone =
                history.doneVersion == manifest.version() && history.doneQuiet.equals(quiet);
        if (isDone || (history.isPaused && !clock.passed(history.pausedUntilNanos))) {
            return false;
        }
        history.isPaused = false;
        var files = replica.data().files();
        var schema = replica.data().schema();
        var small = new SmallFilePicker(schema.timeIndex().type(), schema.ttl());
        var picked = picker.pick(files, quiet).or(() -> small.pick(files));
        if (picked.isEmpty()) {
            history.doneVersion = manifest.version();
            history.doneQuiet = quiet;
        }
        return picked.isPresent() && merge(replica, epoch, picked.get());
    }

    private static List<DataFile> filesBelow(RegionReplica replica, WalOffset offset) {
        return replica.data().files().stream()
                .filter(file -> file.lastOffset().isBelow(offset))
                .toList();
    }

    /// What must be merged before the table can change to append mode, if it is about to.
    private static Optional<List<DataFile>> unmerged(RegionReplica replica, List<DataFile> files) {
        return AppendSwitch.isPreparing(replica.data().schema())
                ? CompactionPicker.pickUnmerged(files)
                : Optional.empty();
    }

    /// Drops the expired files that the region has now, and merges the others as far as possible.
    /// Blocks until it is done.
    ///
    /// @throws TerraneException.NotLeader unless this replica leads under `epoch`
    /// @throws TerraneException.Unavailable if it is not done in time. It continues all the same,
    ///   and the request can be repeated to wait for it
    public void compactNow(RegionReplica replica, Epoch epoch, Duration timeout)
            throws InterruptedException {
        var flushed = replica.position(epoch).flushed();
        var request = requested.computeIfAbsent(replica, _ -> new Compaction());
        request.upTo = WalOffset.max(request.upTo, flushed);
        try {
            clock.get(request.done, timeout);
        } catch (TimeoutException e) {
            throw new TerraneException.Unavailable(
                    ErrorCode.NOT_READY,
                    "the region is still being compacted: region=%s files=%d"
                            .formatted(replica.region(), replica.data().manifest().files().size()),
                    RETRY_DELAY,
                    e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TerraneException cause
                    ? cause
                    : new IllegalStateException("compaction failed", e.getCause());
        }
        replica.position(epoch); // throws unless it still leads
        if (unmerged(replica, filesBelow(replica, flushed)).isPresent()) {
            // This request has joined an earlier one that was just ending.
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the region has unmerged files: region=%s",
                    replica.region());
        }
    }

    /// The names of files that are or will be in storage before a manifest has them.
    public Set<String> unpublished() {
        return unpublished.map(Set::of).orElse(Set.of());
    }

    /// Replaces files by one.
    ///
    /// @return false if the result was not needed any more
    private boolean merge(RegionReplica replica, Epoch epoch, List<DataFile> files)
            throws InterruptedException {
        var name = RegionPaths.newFile(epoch, settings.randomness().nextLong());
        unpublished = Optional.of(name);
        try {
            var merged = mergeFiles(replica, files, name);
            var result = merged.file().map(file -> file.named(name));
            boolean isReplaced = replace(replica, epoch, files, result);
            if (isReplaced) {
                listener.onCompaction(files, merged);
            }
            return isReplaced;
        } finally {
            unpublished = Optional.empty();
        }
    }

    /// Writes and uploads the merged file. Nothing of it stays on the disk if this fails.
    private RegionEngine.Merged mergeFiles(RegionReplica replica, List<DataFile> files, String name)
            throws InterruptedException {
        var oldest = files.getFirst().firstOffset();
        var older =
                replica.data().files().stream()
                        .filter(file -> file.lastOffset().isBelow(oldest))
                        .map(DataFile::times)
                        .toList();
        var paths = new RegionPaths(replica.region());
        var local = settings.folder().resolve(replica.region() + "-" + name.replace('/', '-'));
        var open = new ArrayList<FileCache.Handle>();
        RegionEngine.Merged merged;
        try {
            var sources = new ArrayList<SourceFile>();
            for (var file : files) {
                open.add(cache.openOnce(paths.object(file), file.sizeBytes()));
                sources.add(new SourceFile(open.getLast().path(), file));
            }
            merged = engine.merge(sources, older, replica.data().manifest().schema(), local);
        } finally {
            open.forEach(FileCache.Handle::close);
        }
        if (merged.file().isPresent()) {
            upload(paths.object(name), merged.file().get());
        }
        return merged;
    }

    private void upload(String object, FlushedFile file) throws InterruptedException {
        try {
            store.upload(object, file.path());
        } catch (InterruptedException | RuntimeException e) {
            discard(file.path());
            throw e;
        }
        cache.adopt(object, file.path(), file.sizeBytes());
    }

    private static void discard(Path local) {
        try {
            Files.deleteIfExists(local);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "could not delete an unused file: path=" + local, e);
        }
    }

    /// Creates the manifest version with the merged file. Waits while the region is being flushed
    /// or moved, but never keeps the manifest lock meanwhile.
    ///
    /// @return false if the merged file is not needed any more
    private boolean replace(
            RegionReplica replica, Epoch epoch, List<DataFile> files, Optional<DataFile> merged)
            throws InterruptedException {
        while (replica.role() instanceof RegionRole.Leading leading
                && leading.epoch().equals(epoch)
                && !isClosed) {
            if (replica.manifestLock().acquire(RETRY_DELAY)) {
                try {
                    if (replica.manifestLock().beginCreating(Duration.ZERO)) {
                        return replaceNow(replica, epoch, files, merged);
                    }
                } finally {
                    replica.manifestLock().release();
                }
                clock.sleep(RETRY_DELAY);
            }
        }
        return false;
    }

    private boolean replaceNow(
            RegionReplica replica, Epoch epoch, List<DataFile> files, Optional<DataFile> merged)
            throws InterruptedException {
        var now = replica.data().manifest();
        if (!replica.data().files().containsAll(files)) {
            return false; // they were truncated or have expired
        }
        var left = new ArrayList<>(now.files());
        left.removeAll(Set.copyOf(files));
        merged.ifPresent(left::add);
        var next =
                now.withContent(now.schema(), now.flushed(), now.fenceEpoch(), left, now.keys())
                        .next(replica.manifests().writer(epoch, node.incarnation()));
        var created = replica.create(next);
        created.ifPresent(replica.data()::adopt);
        created.ifPresent(manifest ->
                LOG.log(
                        Level.INFO,
                        "compacted: region={0} files={1} manifest={2}",
                        replica.region(),
                        files.size(),
                        manifest.version()));
        return created.isPresent();
    }
}
