package terrane.engine.fetch;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.table.TableSchema;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.scan.ScanStep;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.StoreTraffic;
import terrane.engine.storage.StoredFile;
import terrane.engine.storage.Transfers;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The files that one query has open. It fetches those that are not in the cache many at a time.
/// For one thread.
public final class QueryFiles implements AutoCloseable {
    /// A scan in Java that needs a larger part of a file gets all of it, which the next one then
    /// has.
    private static final double JAVA_PART_MAX = 0.75;

    /// The same for DuckDB, whose copies of columns are not kept.
    private static final int BYTES_SHARE = 3;

    /// Of a larger part of the rows, DuckDB reads the columns faster itself.
    private static final int ROWS_SHARE = 8;

    /// Where whole files would not fit, pages of one with this size cost less than a copy of its
    /// columns for each query.
    private static final int KEPT_PARTS_BYTES_MIN = 512 << 10;

    /// One fetch takes at most this part of the cache's room.
    private static final int FETCH_SHARE = 4;

    private final FileFetcher fetcher;
    private final FileCache cache;
    private final StoreTraffic traffic;

    /// What [#close] does. Fetching threads add to it.
    private final Queue<Runnable> releases = new ConcurrentLinkedQueue<>();

    /// Who will read the files.
    public enum Access {
        /// DuckDB, which gets the rows of a file that is not local from a scan in Java. That is
        /// slow for many rows.
        DUCKDB,
        /// A scan that reads through [terrane.engine.parquet.RangeReader#open].
        JAVA
    }

    /// @param wanted one for each scan of the files; is asked only if a file is not in the cache
    /// @param hasSteps whether the query can be repeated step by step if the cache has no room for
    ///   all of its files
    public record Need(
            TableSchema schema,
            Supplier<List<WantedRows>> wanted,
            Access access,
            boolean hasSteps) {}

    /// Runs the fetches of a query, and interrupts them if it is cancelled.
    @FunctionalInterface
    public interface Waiter {
        void await(Transfers.Transfer fetches) throws InterruptedException;
    }

    public QueryFiles(FileFetcher fetcher, StoreTraffic traffic) {
        this.fetcher = fetcher;
        this.cache = fetcher.cache();
        this.traffic = traffic;
    }

    /// Opens files until [#close]. Of large ones that are not in the cache, it fetches only the
    /// pages or columns that the scan needs, if that saves much or they would take much of the
    /// cache. What does not fit comes while the scan reads. When it throws, no fetch runs any more.
    ///
    /// @param waiter is not called if all files are in the cache
    /// @return the paths, in the order of the files
    /// @throws TerraneException as [FileCache#open]
    public List<Path> open(RegionId region, List<Manifest.DataFile> files, Need need, Waiter waiter)
            throws InterruptedException {
        var objects = new RegionPaths(region);
        long sizeBytes = files.stream().mapToLong(Manifest.DataFile::sizeBytes).sum();
        boolean isLarge = sizeBytes > cache.bytesMax() / 2;
        var paths = new Path[files.size()];
        var missing = new ArrayList<Integer>();
        long openBytes =
                isLarge && need.access() == Access.JAVA ? openBytesMax(objects, files) : sizeBytes;
        for (int i = 0; i < paths.length; i++) {
            var file = files.get(i);
            var cached =
                    file.sizeBytes() <= openBytes
                            ? cache.openIfReady(objects.object(file), !isLarge)
                            : Optional.<FileCache.Handle>empty();
            if (cached.isPresent()) {
                paths[i] = keep(cached.get());
                openBytes -= file.sizeBytes();
            } else {
                missing.add(i);
            }
        }
        if (!missing.isEmpty()) {
            var round =
                    new Round(objects, need, isLarge, missing.stream().map(files::get).toList());
            var fetches =
                    missing.stream()
                            .<Transfers.Transfer>map(i -> () -> paths[i] = round.open(files.get(i)))
                            .toList();
            waiter.await(() -> Transfers.runAll(fetches, FileFetcher.FETCHES_MAX));
        }
        return List.of(paths);
    }

    /// Open files must leave room for the pages of the missing ones. Further copies are read like
    /// pages, and may be evicted meanwhile.
    private long openBytesMax(RegionPaths objects, List<Manifest.DataFile> files) {
        long missingBytes =
                files.stream()
                        .filter(file -> !cache.has(objects.object(file)))
                        .mapToLong(Manifest.DataFile::sizeBytes)
                        .sum();
        return Math.max(cache.bytesMax() / 2, cache.bytesMax() - FETCH_SHARE * missingBytes);
    }

    /// The fetches of one call of [#open]. Thread-safe.
    private final class Round {
        private final RegionPaths objects;
        private final Need need;
        private final boolean isLarge;

        /// One for each scan; none if there must be no plan.
        private final List<PagePlanner> planners;

        private final Set<Integer> fieldIds;

        private final long missingBytes;
        private final ReadAhead.OfQuery readAhead;

        /// How much more may be fetched before the scan begins, without replacing what it needs.
        private final AtomicLong aheadBytes;

        /// @param isLarge whether the files would take much of the cache
        Round(RegionPaths objects, Need need, boolean isLarge, List<Manifest.DataFile> missing) {
            long roomBytes = fetcher.blocks().roomBytes();
            this.aheadBytes = new AtomicLong(roomBytes / 2);
            this.readAhead = new ReadAhead.OfQuery(roomBytes / FETCH_SHARE);
            this.missingBytes = missing.stream().mapToLong(Manifest.DataFile::sizeBytes).sum();
            this.objects = objects;
            this.need = need;
            this.isLarge = isLarge;
            var wanted = need.wanted().get();
            var schema = need.schema();
            this.fieldIds =
                    wanted.stream()
                            .flatMap(each -> ScanStep.columns(each.rows(), schema).stream())
                            .collect(Collectors.toSet());
            // The scan refuses columns that the region does not know, and says why.
            boolean canPlan = wanted.stream().allMatch(each -> each.fits(schema));
            this.planners =
                    canPlan
                            ? wanted.stream()
                                    .map(each ->
                                            new PagePlanner(
                                                    schema,
                                                    each,
                                                    isJava(),
                                                    missing.size(),
                                                    fetcher))
                                    .toList()
                            : List.of();
        }

        private boolean isJava() {
            return need.access() == Access.JAVA;
        }

        Path open(Manifest.DataFile data) throws InterruptedException {
            var file = new StoredFile(objects.object(data), data.sizeBytes());
            if (planners.isEmpty() || !wantsParts(data, file)) {
                return copy(file, isLarge);
            }
            try {
                return openParts(data, file);
            } catch (InterruptedIOException e) {
                Thread.interrupted(); // the new exception reports the interrupt
                var interrupted =
                        new InterruptedException("interrupted during a read of " + file.object());
                interrupted.initCause(e);
                throw interrupted;
            } catch (IOException e) {
                throw new TerraneException.Corrupt(
                        ErrorCode.CORRUPT_FILE,
                        "data file is shorter than its footer says: object=" + file.object(),
                        e);
            }
        }

        private boolean wantsParts(Manifest.DataFile data, StoredFile file) {
            if (isLarge && isJava()) {
                return file.sizeBytes() >= KEPT_PARTS_BYTES_MIN;
            }
            return planners.stream().allMatch(planner -> planner.canSaveBytes(data))
                    && (isJava()
                            ? fetcher.isWorthRanges(file, missingBytes)
                            : fetcher.isWorthRanges(file));
        }

        private Path openParts(Manifest.DataFile data, StoredFile file)
                throws IOException, InterruptedException {
            var completed =
                    isLarge ? Optional.<FileCache.Handle>empty() : cache.openIfComplete(file);
            if (completed.isPresent()) {
                return keep(completed.get());
            }
            var remote = remote(file);
            var footer = fetcher.learned().head(data.name(), remote.path()).footer();
            var plan = PagePlan.EMPTY;
            for (var planner : planners) {
                plan = plan.plus(planner.plan(data, footer, remote));
            }
            long planBytes = Blocks.sizeBytes(plan.needed());
            boolean isPart =
                    isJava()
                            ? (isLarge
                                    || fetcher.costBytes(file, plan.needed())
                                            <= file.sizeBytes() * JAVA_PART_MAX)
                            : (planBytes <= file.sizeBytes() / BYTES_SHARE
                                    && plan.rowCount() <= data.rowCount() / ROWS_SHARE);
            if (!isPart) {
                return isJava() ? copy(file, false) : copyForDuckDb(file, footer);
            }
            remote.expect(plan, footer);
            boolean fits = remote.canKeep(plan.needed()) && aheadBytes.addAndGet(-planBytes) >= 0;
            remote.fetch(fits ? plan.needed() : plan.of(PagePlan.Tier.HEAD));
            countParts(file, 0);
            return remote.path();
        }

        private void countParts(StoredFile file, long lostBytes) {
            if (!isLarge) {
                fetcher.later().count(file, lostBytes);
            }
        }

        private Path copyForDuckDb(StoredFile file, ParquetFooter footer)
                throws InterruptedException {
            long columnBytes =
                    fieldIds.stream()
                            .flatMap(id -> footer.extents(id).stream())
                            .mapToLong(extent -> extent.end() - extent.start())
                            .sum();
            boolean hasFewColumns = columnBytes <= file.sizeBytes() / BYTES_SHARE;
            var path = copy(file, isLarge || hasFewColumns);
            if (hasFewColumns) {
                countParts(file, columnBytes);
            }
            return path;
        }

        /// Makes a local copy. If there is no room for one, the scan reads from the store.
        private Path copy(StoredFile file, boolean onlyColumns) throws InterruptedException {
            var whole =
                    onlyColumns
                            ? Optional.<FileCache.Handle>empty()
                            : fetcher.complete(file, FileFetcher.FETCHES_MAX, traffic);
            if (whole.isPresent()) {
                return keep(whole.get());
            }
            var path = new AtomicReference<Path>();
            try {
                fetcher.run(
                        file.sizeBytes(),
                        () ->
                                path.set(
                                        keep(
                                                onlyColumns
                                                        ? cache.openColumns(
                                                                file.object(),
                                                                file.sizeBytes(),
                                                                fieldIds,
                                                                traffic)
                                                        : cache.open(
                                                                file.object(),
                                                                file.sizeBytes(),
                                                                fieldIds,
                                                                traffic))));
                return Objects.requireNonNull(path.get());
            } catch (TerraneException.Unavailable e) {
                boolean stepsHelp = need.hasSteps() && file.sizeBytes() <= cache.bytesMax();
                if (e.code() != ErrorCode.OVERLOADED || stepsHelp) {

                    throw e;
                }
            }
            var remote = remote(file);
            remote.fetchTail();
            return remote.path();
        }

        private RemoteFile remote(StoredFile file) {
            var remote = new RemoteFile(fetcher, file, readAhead, traffic);
            releases.add(remote::release);
            return remote;
        }
    }

    private Path keep(FileCache.Handle handle) {
        releases.add(handle::close);
        return handle.path();
    }

    @Override
    public void close() {
        releases.forEach(Runnable::run);
        releases.clear();
    }
}
