package terrane.datanode.maintenance;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.AppendSwitch;
import terrane.core.table.TableSchema;
import terrane.core.table.ThinningOptions;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.engine.compaction.CompactionPicker;
import terrane.engine.compaction.ObsoleteRows;
import terrane.engine.compaction.PeriodPicker;
import terrane.engine.compaction.RowSieve;
import terrane.engine.compaction.ThinningPicker.Task;
import terrane.engine.manifest.FileThinning;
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
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/// Merges data files of the regions that this datanode leads, in the background. When a region
/// needs no merge, it thins the old files of a physical table as [RegionThinning] says.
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

    /// Files grow old without a change of the manifest.
    private static final Duration THINNING_INTERVAL = Duration.ofMinutes(1);

    /// While the region is being flushed or moved.
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /// A scan has a quarter of the cache for one step, and a step may have two files of one time.
    private static final int FILES_IN_CACHE = 8;

    private final RegionMap regionMap;
    private final RegionEngine engine;
    private final ObjectStore store;
    private final FileCache cache;
    private final Node node;
    private final Clock clock;
    private final FlushScheduler.Settings settings;
    private final Listener listener;
    private final RewriteBudget rewrites;

    /// Only for the scheduler's thread.
    private final Map<RegionReplica, FlushHistory> histories = new HashMap<>();

    /// What clients wait for.
    private final Map<RegionReplica, Compaction> requested = new ConcurrentHashMap<>();

    /// The names of merged files that no manifest has yet.
    private volatile Set<String> unpublished = Set.of();

    private volatile boolean isClosed;

    public interface Listener {
        /// @param files which `merged` has replaced
        void onCompaction(List<DataFile> files, RegionEngine.Merged merged);

        /// Takes the rows that the options `retention` and `downsample` have removed.
        default void onThinning(long expiredRows, long thinnedRows) {}
    }

    /// A request to merge all files that a region had.
    private static final class Compaction {
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        /// Files that reach beyond this offset came later. Without this limit a region that is
        /// flushed often would never be done.
        private volatile WalOffset upTo = WalOffset.ZERO;

        /// Rows that expire later may stay, for the same reason.
        private volatile Instant askedAt;

        Compaction(Instant askedAt) {
            this.askedAt = askedAt;
        }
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

        /// The schema version with which nothing was left to do, and when to look again if the
        /// table is thinned or has a ttl.
        private int doneSchema;

        private long doneUntilNanos;

        /// The files without rows of the logical tables that were dropped by that schema version.
        private final Set<String> sifted = new HashSet<>();

        private int siftedSchema;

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
        this.rewrites = new RewriteBudget(clock);
    }

    public RewriteBudget rewrites() {
        return rewrites;
    }

    public void start() {
        Threads.virtual("compaction", this::run);
    }

    private void run() {
        try {
            while (!isClosed) {
                clock.sleepUntilTick(CHECK_INTERVAL);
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
            var round = List.copyOf(due);
            due.clear();
            for (var replica : round) {
                if (compactQuietly(replica)) {
                    due.add(replica);
                }
            }
        }
        requested.forEach((replica, request) -> {
            if (!(replica.role() instanceof RegionRole.Leading) || replica.state().hasEnded()) {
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
                    && !replica.state().hasEnded()
                    && (rewriteInherited(replica, leading.epoch(), history, request.isPresent())
                            || compactOnce(replica, leading.epoch(), history, request));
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

    /// Replaces the newest inherited file by one of the region's own. Queries read the newest most.
    private boolean rewriteInherited(
            RegionReplica replica, Epoch epoch, FlushHistory history, boolean isRequested)
            throws InterruptedException {
        if (replica.data().manifest().lineage().ancestry().isEmpty()
                || (history.isPaused && !isRequested && !clock.passed(history.pausedUntilNanos))) {
            return false;
        }
        var file =
                replica.data().files().stream()
                        .filter(each -> each.inheritance().isPresent())
                        .max(Comparator.comparingLong(DataFile::maxTime))
                        .filter(newest ->
                                isRequested
                                        || rewrites.trySpend(replica.region(), newest.sizeBytes()));
        return file.isPresent() && rewriteInherited(replica, epoch, file.get());
    }

    private boolean rewriteInherited(RegionReplica replica, Epoch epoch, DataFile file)
            throws InterruptedException {
        try {
            var files = List.of(file);
            var name = newName(epoch);
            var own = writeWhole(replica, files, name, sifter(replica)::rewrite);
            return replace(replica, epoch, files, results(files, own, name, file.thinning()));
        } finally {
            unpublished = Set.of();
        }
    }

    private ShareSifter sifter(RegionReplica replica) {
        return new ShareSifter(engine, replica.data().manifest());
    }

    private boolean compactOnce(
            RegionReplica replica, Epoch epoch, FlushHistory history, Optional<Compaction> request)
            throws InterruptedException {
        if (request.isPresent()) {
            return compactOnRequest(replica, epoch, history, request.get());
        }
        var manifest = replica.data().manifest();
        var schema = replica.data().schema();
        var quiet = history.advance(clock, manifest.flushed());
        boolean mayHaveAged =
                (ThinningOptions.areIn(schema.options()) || schema.ttl().isPresent())
                        && clock.passed(history.doneUntilNanos);
        boolean isDone =
                history.doneVersion == manifest.version()
                        && history.doneQuiet.equals(quiet)
                        && history.doneSchema == schema.version()
                        && !mayHaveAged;
        if (isDone
                || manifest.files().isEmpty()
                || (history.isPaused && !clock.passed(history.pausedUntilNanos))) {
            return false;
        }
        history.isPaused = false;
        var thinning = new RegionThinning(schema, clock.now());
        var files = thinning.young(replica.data().files());
        var picked =
                new CompactionPicker(schema.timeIndex().type())
                        .pick(files, quiet)
                        .or(() -> periodPicker(schema, thinning).pick(files));
        if (picked.isPresent()) {
            return merge(replica, epoch, picked.get());
        }
        var obsolete = new ObsoleteRows(replica.region().table(), schema, clock.now());
        var expired = obsolete.pickExpired(replica.data().files());
        if (expired.isPresent()) {
            return purge(replica, epoch, schema, obsolete.sieveOfExpired(), expired.get())
                    .isPresent();
        }
        var task = thinning.pick(replica.data(), quiet);
        if (task.isEmpty()) {
            history.doneVersion = manifest.version();
            history.doneQuiet = quiet;
            history.doneSchema = schema.version();
            history.doneUntilNanos = clock.nanosAfter(THINNING_INTERVAL);
        }
        return task.isPresent() && thin(replica, epoch, thinning, task.get());
    }

    private PeriodPicker periodPicker(TableSchema schema, RegionThinning thinning) {
        var bounds =
                new PeriodPicker.Bounds(
                        schema.ttl(), thinning.widthMax(), cache.bytesMax() / FILES_IN_CACHE);
        return new PeriodPicker(schema.timeIndex().type(), bounds, clock.now());
    }

    private boolean compactOnRequest(
            RegionReplica replica, Epoch epoch, FlushHistory history, Compaction request)
            throws InterruptedException {
        var schema = replica.data().schema();
        var files = filesBelow(replica, request.upTo);
        var expired = CompactionPicker.expired(files, replica.retention(schema));
        if (!expired.isEmpty()) {
            return replace(replica, epoch, expired, List.of());
        }
        var thinning = new RegionThinning(schema, clock.now());
        var task = thinning.pickOnRequest(replica.data(), request.upTo);
        if (task.isPresent()) {
            return thin(replica, epoch, thinning, task.get());
        }
        var young = new ArrayList<>(thinning.young(replica.data().files()));
        young.retainAll(Set.copyOf(files));
        var periods = periodPicker(schema, thinning);
        var picked =
                new CompactionPicker(schema.timeIndex().type())
                        .pickAny(young)
                        .or(() -> periods.pickOverlapping(young))
                        .or(() -> periods.pick(young))
                        .or(() -> unmerged(replica, files));
        return picked.isPresent()
                ? merge(replica, epoch, picked.get())
                : purgeOnRequest(replica, epoch, history, request);
    }

    /// The last part of a request: passes one file after the other through the sieve.
    private boolean purgeOnRequest(
            RegionReplica replica, Epoch epoch, FlushHistory history, Compaction request)
            throws InterruptedException {
        var schema = replica.data().schema();
        var files = filesBelow(replica, request.upTo);
        history.sifted.retainAll(
                history.siftedSchema == schema.version()
                        ? files.stream().map(DataFile::name).collect(Collectors.toSet())
                        : Set.of());
        history.siftedSchema = schema.version();
        var obsolete = new ObsoleteRows(replica.region().table(), schema, request.askedAt);
        var expired = obsolete.pickAnyExpired(files);
        if (expired.isPresent()) {
            return purge(replica, epoch, schema, obsolete.sieveOfExpired(), expired.get())
                    .isPresent();
        }
        var file = obsolete.pickUnsifted(files, history.sifted);
        if (file.isEmpty()) {
            finish(replica, request);
            return true;
        }
        var left = purge(replica, epoch, schema, obsolete.sieve(List.of()), file.get());
        left.ifPresent(all -> all.forEach(each -> history.sifted.add(each.name())));
        return left.isPresent();
    }

    /// Replaces a file by one without obsolete rows, if it has any.
    ///
    /// @return what is left of the file; empty if the result was not needed any more
    private Optional<List<DataFile>> purge(
            RegionReplica replica, Epoch epoch, TableSchema schema, RowSieve sieve, DataFile file)
            throws InterruptedException {
        try {
            var files = List.of(file);
            var name = newName(epoch);
            // With older files everywhere, the deletes of other rows stay.
            var sifted = write(replica, files, name, sifting(List.of(TimeRange.ALL), sieve));
            var left = results(files, sifted, name, file.thinning());
            if (sifted.isPresent()) {
                if (!hasSameTtl(replica, schema) || !replace(replica, epoch, files, left)) {
                    return Optional.empty();
                }
                listener.onCompaction(files, sifted.get());
            }
            return Optional.of(left);
        } finally {
            unpublished = Set.of();
        }
    }

    /// A user may have taken a mistake back while rows were being removed.
    private static boolean hasSameTtl(RegionReplica replica, TableSchema before) {
        return replica.data().schema().ttl().equals(before.ttl());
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
        var request = requested.computeIfAbsent(replica, _ -> new Compaction(clock.now()));
        request.askedAt = clock.now();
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
        try (var _ = replica.state().lock()) {
            replica.state().checkServing(epoch);
        }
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
        return unpublished;
    }

    /// Replaces files by one, without the obsolete rows that no older file has versions of.
    ///
    /// @return false if the result was not needed any more
    private boolean merge(RegionReplica replica, Epoch epoch, List<DataFile> files)
            throws InterruptedException {
        var oldest = files.getFirst().firstOffset();
        var older =
                replica.data().files().stream()
                        .filter(file -> file.lastOffset().isBelow(oldest))
                        .filter(file ->
                                files.stream().anyMatch(own -> own.times().overlaps(file.times())))
                        .map(DataFile::times)
                        .toList();
        var before = replica.data().schema();
        var obsolete = new ObsoleteRows(replica.region().table(), before, clock.now());
        // One file alone is here for its deletes, and must be rewritten.
        FileWriter writer =
                files.size() > 1 && files.stream().anyMatch(obsolete::mayBeIn)
                        ? sifting(older, obsolete.sieve(older))
                        : (sources, schema, local) ->
                                Optional.of(engine.merge(sources, older, schema, local));
        try {
            var name = newName(epoch);
            var merged = write(replica, files, name, writer);
            var result = results(files, merged, name, FileThinning.ofMerged(files));
            boolean isReplaced =
                    hasSameTtl(replica, before) && replace(replica, epoch, files, result);
            if (isReplaced) {
                merged.ifPresent(written -> listener.onCompaction(files, written));
            }
            return isReplaced;
        } finally {
            unpublished = Set.of();
        }
    }

    /// @return false if the result was not needed any more
    private boolean thin(RegionReplica replica, Epoch epoch, RegionThinning thinning, Task task)
            throws InterruptedException {
        try {
            return switch (task) {
                // The region's own rows of a partial file may all lie on one side.
                case Task.Cut(var file, long time) ->
                        file.isPartial()
                                ? rewriteInherited(replica, epoch, file)
                                : cut(replica, epoch, file, time);
                case Task.Rewrite rewrite -> rewrite(replica, epoch, thinning, rewrite);
            };
        } finally {
            unpublished = Set.of();
        }
    }

    private boolean cut(RegionReplica replica, Epoch epoch, DataFile file, long time)
            throws InterruptedException {
        var files = List.of(file);
        var pieces = new ArrayList<DataFile>();
        var halves =
                List.of(
                        new TimeRange(Long.MIN_VALUE, time - 1),
                        new TimeRange(time, Long.MAX_VALUE));
        for (var times : halves) {
            var name = newName(epoch);
            // With older files everywhere, all deletes stay.
            var half = sifting(List.of(TimeRange.ALL), RowSieve.of(times));
            pieces.addAll(results(files, write(replica, files, name, half), name, file.thinning()));
        }
        return replace(replica, epoch, files, pieces);
    }

    private boolean rewrite(
            RegionReplica replica, Epoch epoch, RegionThinning thinning, Task.Rewrite task)
            throws InterruptedException {
        var files = task.files();
        var sieve = thinning.sieve(task.times().to());
        var name = newName(epoch);
        var merged = write(replica, files, name, sifting(List.of(), sieve));
        if (!thinning.isCurrent(replica.data().schema())) {
            return false; // a user may have taken a mistake back
        }
        var done =
                FileThinning.ofMerged(files)
                        .and(sieve.thinnedSeconds(), task.times())
                        .withRules(thinning.rulesAt(task.times().to()));
        boolean isReplaced = replace(replica, epoch, files, results(files, merged, name, done));
        if (isReplaced) {
            merged.ifPresent(result -> listener.onCompaction(files, result));
            listener.onThinning(sieve.expiredRows(), sieve.thinnedRows());
        }
        return isReplaced;
    }

    /// @param merged empty if the one file stays
    private static List<DataFile> results(
            List<DataFile> files,
            Optional<RegionEngine.Merged> merged,
            String name,
            FileThinning thinning) {
        var results =
                merged.isEmpty()
                        ? files.stream()
                        : merged.get().file().map(file -> file.named(name)).stream();
        return results.map(file -> file.with(thinning)).toList();
    }

    /// Names a file, and keeps [Housekeeping] from deleting it.
    private String newName(Epoch epoch) {
        var name = RegionPaths.newFile(epoch, settings.randomness().nextLong());
        var names = new HashSet<>(unpublished);
        names.add(name);
        unpublished = Set.copyOf(names);
        return name;
    }

    /// Makes one local file of some others, as [RegionEngine#sift] does.
    interface FileWriter {
        Optional<RegionEngine.Merged> write(List<SourceFile> files, TableSchema schema, Path target)
                throws InterruptedException;
    }

    private FileWriter sifting(List<TimeRange> older, RowSieve sieve) {
        return (files, schema, target) -> engine.sift(files, older, sieve, schema, target);
    }

    /// As [#writeWhole], and the writer sees only the rows that belong to the region.
    private Optional<RegionEngine.Merged> write(
            RegionReplica replica, List<DataFile> files, String name, FileWriter writer)
            throws InterruptedException {
        return writeWhole(replica, files, name, sifter(replica).before(writer));
    }

    /// Writes and uploads the merged file. Nothing of it stays on the disk if this fails.
    private Optional<RegionEngine.Merged> writeWhole(
            RegionReplica replica, List<DataFile> files, String name, FileWriter writer)
            throws InterruptedException {
        var paths = new RegionPaths(replica.region());
        var local = settings.folder().resolve(replica.region() + "-" + name.replace('/', '-'));
        var open = new ArrayList<FileCache.Handle>();
        Optional<RegionEngine.Merged> merged;
        try {
            var sources = new ArrayList<SourceFile>();
            for (var file : files) {
                open.add(cache.openOnce(paths.object(file), file.sizeBytes()));
                sources.add(new SourceFile(open.getLast().path(), file));
            }
            merged = writer.write(sources, replica.data().manifest().schema(), local);
        } finally {
            open.forEach(FileCache.Handle::close);
        }
        var file = merged.flatMap(RegionEngine.Merged::file);
        if (file.isPresent()) {
            upload(paths.object(name), file.get());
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

    static void discard(Path local) {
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
            RegionReplica replica, Epoch epoch, List<DataFile> files, List<DataFile> merged)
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
            RegionReplica replica, Epoch epoch, List<DataFile> files, List<DataFile> merged)
            throws InterruptedException {
        var now = replica.data().manifest();
        if (!replica.data().files().containsAll(files) || replica.state().hasEnded()) {
            return false; // they were truncated or have expired, or belong to the children
        }
        var left = new ArrayList<>(now.files());
        left.removeAll(Set.copyOf(files));
        left.addAll(merged);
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
