package terrane.datanode.read;

import terrane.core.RegionId;
import terrane.core.scan.ScanRequest;
import terrane.core.table.TableSchema;
import terrane.engine.fetch.FileFetcher;
import terrane.engine.fetch.QueryFiles;
import terrane.engine.fetch.WantedRows;
import terrane.engine.region.SourceFile;
import terrane.engine.scan.ScanStep;
import terrane.engine.storage.StoreTraffic;
import terrane.query.promql.FragmentCodec;
import terrane.query.promql.select.MatcherPushdown;
import terrane.wire.message.RegionRequest;
import terrane.wire.rpc.ReplySink;

import java.util.List;
import java.util.stream.IntStream;

/// Opens the files of regions for one read, and keeps them open until it is closed.
public final class ReadFiles implements AutoCloseable {
    private final QueryFiles files;
    private final ReplySink replies;

    /// @param replies a reader that closes them stops the fetches
    public ReadFiles(FileFetcher fetcher, ReplySink replies) {
        this.files =
                new QueryFiles(
                        fetcher,
                        replies instanceof AnalyzedReplies analyzed
                                ? analyzed.traffic()
                                : new StoreTraffic());
        // The time of fetches does not count as reading.
        this.replies =
                replies instanceof AnalyzedReplies analyzed ? analyzed.unmeasured() : replies;
    }

    /// What a scan in Java needs.
    ///
    /// @param hasSteps see [QueryFiles.Need]
    public static QueryFiles.Need ofJava(ScanRequest rows, TableSchema schema, boolean hasSteps) {
        return new QueryFiles.Need(
                schema, () -> List.of(WantedRows.of(rows)), QueryFiles.Access.JAVA, hasSteps);
    }

    /// What the scan of a direct query needs.
    ///
    /// @param rows its columns, times and conditions
    public static QueryFiles.Need ofQuery(
            RegionRequest.DirectQuery query, ScanRequest rows, TableSchema schema) {
        // Only SQL can be answered by a scan in steps instead.
        boolean hasSteps = !(query instanceof RegionRequest.Evaluate);
        return new QueryFiles.Need(
                schema, () -> wanted(query, rows, schema), QueryFiles.Access.JAVA, hasSteps);
    }

    private static List<WantedRows> wanted(
            RegionRequest.DirectQuery query, ScanRequest rows, TableSchema schema) {
        return switch (query) {
            case RegionRequest.Aggregate aggregate ->
                    List.of(WantedRows.of(aggregate.request(), schema));
            case RegionRequest.Compute compute ->
                    compute.pieces().stream().map(piece -> WantedRows.of(piece, schema)).toList();
            case RegionRequest.Evaluate evaluate -> {
                var fragment = FragmentCodec.decode(evaluate.fragment());
                long rowsMax = fragment.task().needsSamples() ? ScanRequest.NO_LIMIT : 0;
                yield List.of(
                        new WantedRows(
                                rows,
                                MatcherPushdown.choice(fragment),
                                List.of(),
                                rowsMax,
                                new WantedRows.Use.Bulk()));
            }
            case RegionRequest.SelectRows select -> List.of(WantedRows.of(select.request()));
            case RegionRequest.SelectText select -> List.of(WantedRows.of(select.request()));
        };
    }

    /// What a scan needs for which DuckDB reads.
    public static QueryFiles.Need ofDuckDb(ScanRequest rows, TableSchema schema) {
        return new QueryFiles.Need(
                schema, () -> List.of(WantedRows.unordered(rows)), QueryFiles.Access.DUCKDB, true);
    }

    /// @throws terrane.core.TerraneException as [QueryFiles#open]
    public List<SourceFile> open(RegionId region, ScanStep step, QueryFiles.Need need)
            throws InterruptedException {
        var paths =
                files.open(
                        region,
                        step.files(),
                        need,
                        fetches ->
                                replies.runWhileOpen(() -> {
                                    fetches.run();
                                    return true;
                                }));
        return IntStream.range(0, paths.size())
                .mapToObj(i -> new SourceFile(paths.get(i), step.files().get(i)))
                .toList();
    }

    /// @throws terrane.core.TerraneException.Unavailable if the read was ended from outside
    public void checkNotAborted() throws InterruptedException {
        var _ = replies.runWhileOpen(() -> true);
    }

    @Override
    public void close() {
        files.close();
    }
}
