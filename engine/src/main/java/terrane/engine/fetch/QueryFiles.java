package terrane.engine.fetch;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.StoreTraffic;
import terrane.engine.storage.StoredFile;
import terrane.engine.storage.Transfers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/// The files that one query has open. It fetches those that are not in the cache many at a time.
/// For one thread.
public final class QueryFiles implements AutoCloseable {
    private final FileFetcher fetcher;
    private final FileCache cache;
    private final StoreTraffic traffic;

    /// What [#close] does. Fetching threads add to it.
    private final Queue<Runnable> releases = new ConcurrentLinkedQueue<>();

    /// How a scan will read its files.
    public enum Access {
        /// It needs local files, as DuckDB does.
        LOCAL,
        /// It reads through [terrane.engine.parquet.RangeReader#open], and perhaps all rows.
        ALL_SERIES,
        /// As [#ALL_SERIES], but probably few of the rows.
        FEW_SERIES
    }

    /// @param fieldIds of the columns that the scan may read
    /// @param hasSteps whether the query can be repeated step by step if the cache has no room for
    ///   all of its files
    public record Need(Set<Integer> fieldIds, Access access, boolean hasSteps) {}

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

    /// Opens files until [#close]. If they would take much of the cache, copies only the needed
    /// columns of those that are not there yet. When it throws, no fetch runs any more.
    ///
    /// @param waiter is not called if all files are at hand
    /// @return the paths, in the order of the files
    /// @throws TerraneException as [FileCache#open]
    public List<Path> open(List<StoredFile> files, Need need, Waiter waiter)
            throws InterruptedException {
        long sizeBytes = files.stream().mapToLong(StoredFile::sizeBytes).sum();
        boolean isLarge = sizeBytes > cache.bytesMax() / 2;
        var paths = new Path[files.size()];
        var fetches = new ArrayList<Transfers.Transfer>();
        for (int i = 0; i < paths.length; i++) {
            var file = files.get(i);
            var cached = cache.openIfReady(file.object(), !isLarge);
            if (cached.isPresent()) {
                paths[i] = keep(cached.get());
            } else if (need.access() == Access.FEW_SERIES && fetcher.isWorthRanges(file)) {
                var remote = remote(file, false);
                paths[i] = remote.path();
                if (!fetcher.blocks().has(file.object(), file.sizeBytes() - 1)) {
                    fetches.add(() -> fetcher.run(0, remote::fetchTail));
                }
            } else {
                int place = i;
                fetches.add(() ->
                        fetcher.run(
                                file.sizeBytes(), () -> paths[place] = fetch(file, need, isLarge)));
            }
        }
        if (!fetches.isEmpty()) {
            waiter.await(() -> Transfers.runAll(fetches, FileFetcher.FETCHES_MAX));
        }
        return List.of(paths);
    }

    private Path fetch(StoredFile file, Need need, boolean isLarge) throws InterruptedException {
        try {
            return keep(
                    isLarge
                            ? cache.openColumns(
                                    file.object(), file.sizeBytes(), need.fieldIds(), traffic)
                            : cache.open(
                                    file.object(), file.sizeBytes(), need.fieldIds(), traffic));
        } catch (TerraneException.Unavailable e) {
            boolean stepsHelp = need.hasSteps() && file.sizeBytes() <= cache.bytesMax();
            if (e.code() != ErrorCode.OVERLOADED || need.access() == Access.LOCAL || stepsHelp) {
                throw e;
            }
        }
        var remote = remote(file, true);
        remote.fetchTail();
        return remote.path();
    }

    private Path keep(FileCache.Handle handle) {
        releases.add(handle::close);
        return handle.path();
    }

    private RemoteFile remote(StoredFile file, boolean hasNoRoom) {
        var remote = new RemoteFile(fetcher, file, hasNoRoom, traffic);
        releases.add(remote::release);
        return remote;
    }

    @Override
    public void close() {
        releases.forEach(Runnable::run);
        releases.clear();
    }
}
