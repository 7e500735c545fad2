package terrane.datanode.read;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.engine.fetch.FileFetcher;
import terrane.engine.fetch.QueryFiles;
import terrane.engine.fetch.WantedRows;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.scan.ScanPart;
import terrane.engine.scan.ScanStep;
import terrane.engine.storage.FileCache;
import terrane.wire.message.RegionRequest;
import terrane.wire.rpc.ReplySink;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Finds out which times a query with a LIMIT needs, so that the files of other times are not
/// fetched. It counts the rows or groups that the query would return, step by step from the end at
/// which its result begins. Overlapping files are in one step, so deletes and newer versions count
/// as they do in the query.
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
        return rows.limit() != ScanRequest.NO_LIMIT && lacksFiles(read, rows.times());
    }

    private boolean lacksFiles(RegionRead<?> read, TimeRange times) {
        var objects = new RegionPaths(read.replica().region());
        return read.view().files().stream()
                .anyMatch(file -> file.times().overlaps(times) && !cache.has(objects.object(file)));
    }

    /// @param stepBytesMax of the files that are open at a time
    /// @return a read of the same view whose result is as good, perhaps of fewer times
    public RegionRead<RegionRequest.DirectQuery> narrow(
            RegionRead<RegionRequest.DirectQuery> read, long stepBytesMax, ReplySink replies)
            throws InterruptedException {
        var search = new Search(read, stepBytesMax, replies);
        RegionRequest.DirectQuery query =
                switch (read.request()) {
                    case RegionRequest.SelectRows(var region, var epoch, var leader, var request) ->
                            new RegionRequest.SelectRows(
                                    region, epoch, leader, search.narrow(request));
                    case RegionRequest.SelectText(
                                    var region,
                                    var epoch,
                                    var leader,
                                    var request,
                                    var format) ->
                            new RegionRequest.SelectText(
                                    region, epoch, leader, search.narrow(request), format);
                    case RegionRequest.Aggregate(var region, var epoch, var leader, var request) ->
                            new RegionRequest.Aggregate(
                                    region, epoch, leader, search.narrow(request));
                    case RegionRequest.Compute(var region, var epoch, var leader, var pieces) -> {
                        var narrowed = new ArrayList<PieceRequest>();
                        for (var piece : pieces) {
                            narrowed.add(search.narrow(piece));
                        }
                        yield new RegionRequest.Compute(region, epoch, leader, narrowed);
                    }
                    case RegionRequest.Evaluate evaluate -> evaluate;
                };
        return new RegionRead<>(read.replica(), read.view(), query);
    }

    /// Counts rows of some times, perhaps only up to a limit.
    private interface Counter {
        long count(ScanStep step, long limit) throws InterruptedException;
    }

    /// Reads the open files of a step.
    private interface StepScan {
        long run(RegionEngine.RegionSources region) throws InterruptedException;
    }

    /// The search for one read.
    private final class Search {
        private final RegionRead<?> read;
        private final TableSchema schema;
        private final long stepBytesMax;
        private final ReplySink replies;

        Search(RegionRead<?> read, long stepBytesMax, ReplySink replies) {
            this.read = read;
            this.schema = read.view().schema();
            this.stepBytesMax = stepBytesMax;
            this.replies = replies;
        }

        RowRequest narrow(RowRequest request) throws InterruptedException {
            var rows = request.rows();
            var selection = request.selection();
            if (!(selection instanceof RowRequest.Selection.All)
                    && !(selection instanceof RowRequest.Selection.ByTime)) {
                return request;
            }
            boolean isNewestFirst =
                    selection instanceof RowRequest.Selection.ByTime(boolean isDescending)
                            && isDescending;
            var times =
                    times(
                            rows.times(),
                            rows.limit(),
                            isNewestFirst,
                            (step, limit) -> countRows(rows, step, limit));
            return new RowRequest(during(rows, times), selection);
        }

        PieceRequest narrow(PieceRequest piece) throws InterruptedException {
            if (piece.servesWindows()) {
                return piece;
            }
            var rows = piece.rows();
            Counter counter = (step, limit) -> countRows(piece, step, limit);
            var times =
                    switch (piece.shape()) {
                        case PieceRequest.Shape.Filtered _ ->
                                times(rows.times(), rows.limit(), false, counter);
                        case PieceRequest.Shape.Top(var keys, int count, _)
                                when !keys.isEmpty() && isTime(keys.getFirst().value()) ->
                                times(rows.times(), count, keys.getFirst().isDescending(), counter);
                        case PieceRequest.Shape.Top _,
                                PieceRequest.Shape.TopOfGroups _,
                                PieceRequest.Shape.Grouped _ ->
                                rows.times();
                    };
            return piece.withRows(during(rows, times));
        }

        /// Whether it is the time index, in any unit that is not coarser.
        private boolean isTime(RowExpr value) {
            return value.equals(new RowExpr.Stored(schema.timeIndex().id()))
                    || (value instanceof RowExpr.Call(var operation, var operands)
                            && operation == RowExpr.Operation.MULTIPLY
                            && operands.getLast() instanceof RowExpr.WholeValue(long factor)
                            && factor > 0
                            && isTime(operands.getFirst()));
        }

        AggregateRequest narrow(AggregateRequest request) throws InterruptedException {
            long length = request.bucketLength();
            if (request.newestGroups() == 0 || length == 0) {
                return request;
            }
            // By the numbers of their spans. A group may have rows in several steps.
            var groups = new TreeMap<Long, Set<ByteBuffer>>();
            var _ =
                    times(
                            request.times(),
                            request.newestGroups(),
                            true,
                            (step, _) -> countGroups(request, step, groups));
            long count = 0;
            for (var span : groups.reversed().entrySet()) {
                count += span.getValue().size();
                if (count >= request.newestGroups() && span.getKey() > Long.MIN_VALUE / length) {
                    return request.from(span.getKey() * length);
                }
            }
            return request;
        }

        /// The times from one end on that have so many rows; all if they are needed, or are at
        /// hand.
        private TimeRange times(TimeRange all, long limit, boolean isNewestFirst, Counter counter)
                throws InterruptedException {
            if (limit > LIMIT_MAX || !lacksFiles(read, all)) {
                return all;
            }
            var steps = ScanStep.growing(all, read.view().files(), stepBytesMax, isNewestFirst);
            long left = limit;
            for (var step : steps.subList(0, steps.size() - 1)) {
                left -= left == 0 ? 0 : counter.count(step, left);
                if (left <= 0) {
                    return isNewestFirst
                            ? new TimeRange(step.times().from(), all.to())
                            : new TimeRange(all.from(), step.times().to());
                }
            }
            return all;
        }

        private long countRows(ScanRequest rows, ScanStep step, long limit)
                throws InterruptedException {
            var counted = onlyTimes(rows, step, limit);
            return scan(
                    step,
                    WantedRows.unordered(counted),
                    region -> {
                        long count = 0;
                        try (var result =
                                engine.rows(
                                        new RowRequest(counted, new RowRequest.Selection.All()),
                                        region)) {
                            for (var part = replies.runWhileOpen(result::next);
                                    part.isPresent();
                                    part = replies.runWhileOpen(result::next)) {
                                count += part.get().rowCount();
                            }
                        }
                        return count;
                    });
        }

        private long countRows(PieceRequest piece, ScanStep step, long limit)
                throws InterruptedException {
            var counted =
                    new PieceRequest(
                            onlyTimes(piece.rows(), step, limit),
                            piece.filters(),
                            new PieceRequest.Shape.Filtered());
            return scan(
                    step,
                    WantedRows.of(counted, schema),
                    region ->
                            replies.runWhileOpen(() -> engine.compute(counted, region)).stream()
                                    .mapToLong(ScanPart::rowCount)
                                    .sum());
        }

        /// @return how many groups it has added
        private long countGroups(
                AggregateRequest request, ScanStep step, Map<Long, Set<ByteBuffer>> groups)
                throws InterruptedException {
            var counted = request.during(step.times());
            return scan(
                    step,
                    WantedRows.of(counted, schema),
                    region -> {
                        long added = 0;
                        for (var part :
                                replies.runWhileOpen(() -> engine.aggregate(counted, region))) {
                            for (int i = 0; i < part.size(); i++) {
                                var ofSpan =
                                        groups.computeIfAbsent(
                                                part.buckets()[i], _ -> new HashSet<>());
                                added += ofSpan.add(ByteBuffer.wrap(part.tags()[i])) ? 1 : 0;
                            }
                        }
                        return added;
                    });
        }

        private ScanRequest onlyTimes(ScanRequest rows, ScanStep step, long limit) {
            return new ScanRequest(
                    List.of(schema.timeIndex().id()), step.times(), rows.predicates(), limit);
        }

        /// @return 0 if the cache has no room for the step: too few rows only make the search go on
        private long scan(ScanStep step, WantedRows wanted, StepScan scan)
                throws InterruptedException {
            try (var open = new ReadFiles(fetcher, replies)) {
                List<SourceFile> files;
                try {
                    var need =
                            new QueryFiles.Need(
                                    schema, () -> List.of(wanted), QueryFiles.Access.JAVA, true);
                    files = open.open(read.replica().region(), step, need);
                } catch (TerraneException.Unavailable e) {
                    if (e.code() != ErrorCode.OVERLOADED) {
                        throw e;
                    }
                    return 0;
                }
                return scan.run(
                        new RegionEngine.RegionSources(schema, files, read.view().memtables()));
            }
        }
    }

    private static ScanRequest during(ScanRequest rows, TimeRange times) {
        return new ScanRequest(rows.columnIds(), times, rows.predicates(), rows.limit());
    }
}
