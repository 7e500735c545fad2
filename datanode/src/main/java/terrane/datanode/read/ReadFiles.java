package terrane.datanode.read;

import terrane.core.RegionId;
import terrane.core.partition.PartitionExpr;
import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.table.TableSchema;
import terrane.engine.fetch.FileFetcher;
import terrane.engine.fetch.QueryFiles;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.SourceFile;
import terrane.engine.scan.ScanStep;
import terrane.engine.storage.StoreTraffic;
import terrane.engine.storage.StoredFile;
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
        boolean namesSeries =
                rows.predicates().stream()
                        .anyMatch(predicate ->
                                isEquality(predicate)
                                        && schema.tags().stream()
                                                .anyMatch(tag -> tag.id() == predicate.columnId()));
        return new QueryFiles.Need(
                ScanStep.columns(rows, schema),
                namesSeries ? QueryFiles.Access.FEW_SERIES : QueryFiles.Access.ALL_SERIES,
                hasSteps);
    }

    /// What a scan needs for which DuckDB reads, or which fills the cache.
    public static QueryFiles.Need ofLocal(ScanRequest rows, TableSchema schema) {
        return new QueryFiles.Need(ScanStep.columns(rows, schema), QueryFiles.Access.LOCAL, true);
    }

    private static boolean isEquality(Predicate predicate) {
        return predicate instanceof Predicate.In
                || (predicate instanceof Predicate.Compare compare
                        && compare.operator() == PartitionExpr.Operator.EQ);
    }

    /// @throws terrane.core.TerraneException as [QueryFiles#open]
    public List<SourceFile> open(RegionId region, ScanStep step, QueryFiles.Need need)
            throws InterruptedException {
        var objects = new RegionPaths(region);
        var stored =
                step.files().stream()
                        .map(file -> new StoredFile(objects.object(file), file.sizeBytes()))
                        .toList();
        var paths =
                files.open(
                        stored,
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

    @Override
    public void close() {
        files.close();
    }
}
