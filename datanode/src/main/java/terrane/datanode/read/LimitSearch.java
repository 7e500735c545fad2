package terrane.datanode.read;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.engine.fetch.FileFetcher;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.scan.ScanStep;
import terrane.engine.storage.FileCache;
import terrane.wire.message.RegionRequest;
import terrane.wire.rpc.ReplySink;

import java.util.List;

/// Finds out which times a query with a LIMIT needs, so that the files of other times are not
/// fetched. It counts the rows that the query would return, step by step from the end at which its
/// result begins. Overlapping files are in one step, so deletes and newer versions count as they do
/// in the query.
public final class LimitSearch {
    /// The query reads these rows again, which must cost little beside a fetch.
    private static final long LIMIT_MAX = 1 << 16;

    private final RegionEngine engine;
    private final FileCache cache;
    private final FileFetcher fetcher;

    public LimitSearch(RegionEngine engine, FileCache cache, FileFetcher fetcher) {
        this.engine = engine;
        this.cache = cache;
        this.fetcher = fetcher;
    }

    /// Whether a scan has a limit, and files that are not in the cache.
    public boolean canSaveFetches(RegionRead<?> read, ScanRequest rows) {
        if (rows.limit() == ScanRequest.NO_LIMIT) {
            return false;
        }
        var objects = new RegionPaths(read.replica().region());
        return read.view().files().stream()
                .anyMatch(file ->
                        file.times().overlaps(rows.times()) && !cache.has(objects.object(file)));
    }

    /// @param stepBytesMax of the files that are open at a time
    /// @return a read of the same view whose result is as good, perhaps of fewer times
    public RegionRead<RegionRequest.DirectQuery> narrow(
            RegionRead<RegionRequest.DirectQuery> read, long stepBytesMax, ReplySink replies)
            throws InterruptedException {
        var query = read.request();
        if (query instanceof RegionRequest.SelectRows select) {
            query =
                    new RegionRequest.SelectRows(
                            select.region(),
                            select.epoch(),
                            select.leader(),
                            narrow(read, select.request(), stepBytesMax, replies));
        } else if (query instanceof RegionRequest.SelectText select) {
            query =
                    new RegionRequest.SelectText(
                            select.region(),
                            select.epoch(),
                            select.leader(),
                            narrow(read, select.request(), stepBytesMax, replies),
                            select.format());
        }
        return new RegionRead<>(read.replica(), read.view(), query);
    }

    private RowRequest narrow(
            RegionRead<?> read, RowRequest request, long stepBytesMax, ReplySink replies)
            throws InterruptedException {
        var rows = request.rows();
        var selection = request.selection();
        boolean endsEarly =
                selection instanceof RowRequest.Selection.All
                        || selection instanceof RowRequest.Selection.ByTime;
        if (!endsEarly || rows.limit() > LIMIT_MAX || !canSaveFetches(read, rows)) {
            return request;
        }
        boolean isNewestFirst =
                selection instanceof RowRequest.Selection.ByTime(boolean isDescending)
                        && isDescending;
        var steps =
                ScanStep.growing(rows.times(), read.view().files(), stepBytesMax, isNewestFirst);
        long left = rows.limit();
        for (var step : steps.subList(0, steps.size() - 1)) {
            left -= left == 0 ? 0 : count(read, rows, step, left, replies);
            if (left <= 0) {
                var times =
                        isNewestFirst
                                ? new TimeRange(step.times().from(), rows.times().to())
                                : new TimeRange(rows.times().from(), step.times().to());
                return new RowRequest(
                        new ScanRequest(rows.columnIds(), times, rows.predicates(), rows.limit()),
                        selection);
            }
        }
        return request;
    }

    /// @return 0 if the cache has no room for the step: too few rows only make the search go on
    private long count(
            RegionRead<?> read, ScanRequest rows, ScanStep step, long limit, ReplySink replies)
            throws InterruptedException {
        var schema = read.view().schema();
        var counted =
                new ScanRequest(
                        List.of(schema.timeIndex().id()), step.times(), rows.predicates(), limit);
        try (var open = new ReadFiles(fetcher, replies)) {
            List<SourceFile> files;
            try {
                files =
                        open.open(
                                read.replica().region(),
                                step,
                                ReadFiles.ofJava(counted, schema, true));
            } catch (TerraneException.Unavailable e) {
                if (e.code() != ErrorCode.OVERLOADED) {
                    throw e;
                }
                return 0;
            }
            var region = new RegionEngine.RegionSources(schema, files, read.view().memtables());
            long count = 0;
            try (var result =
                    engine.rows(new RowRequest(counted, new RowRequest.Selection.All()), region)) {
                for (var part = replies.runWhileOpen(result::next);
                        part.isPresent();
                        part = replies.runWhileOpen(result::next)) {
                    count += part.get().rowCount();
                }
            }
            return count;
        }
    }
}
