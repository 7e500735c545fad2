package terrane.engine.scan;

import org.apache.arrow.memory.BufferAllocator;

import terrane.core.Quoting;
import terrane.core.scan.ScanRequest;
import terrane.core.table.TableSchema;
import terrane.duckdb.DuckDatabase;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;

import java.util.ArrayList;
import java.util.List;

/// Scans a region: reads its files and memtables and merges the versions of each row. The caller
/// checks whether this replica may serve reads.
public final class RegionScanner {
    private final DuckDatabase duck;
    private final BufferAllocator allocator;
    private final FileCaches caches;

    public RegionScanner(DuckDatabase duck, BufferAllocator allocator, FileCaches caches) {
        this.caches = caches;
        this.duck = duck;
        this.allocator = allocator;
    }

    /// Prepares a scan; nothing is read before the first [ScanResult#next].
    ///
    /// @param schema the region's, now; columns that a file does not have yet are null
    /// @param files those of the manifest that the memtables continue
    /// @throws terrane.core.TerraneException.Rejected if the spec names columns that are not there
    ///   or compares one with a constant of another kind
    /// @throws terrane.core.TerraneException.Unavailable if there are too many scans
    public ScanResult scan(
            ScanRequest spec,
            TableSchema schema,
            List<SourceFile> files,
            List<MemtableSnapshot> memtables) {
        var plan =
                new ScanPlanner(
                        spec, new RegionEngine.RegionSources(schema, files, memtables), 0, caches);
        var query =
                new DuckQuery(plan.sql(), plan.stream().stream().toList(), List.of(), true, caches);
        var format = ScanParts.format(RowScanner.columns(spec, schema));
        return new ScanResult(
                duck.session(), allocator, query, RegionEngine.Preparation.NONE, format);
    }

    /// As [RegionEngine#query].
    public ScanResult query(
            String sql,
            List<RegionEngine.Relation> relations,
            boolean isReadOnce,
            RegionEngine.Preparation preparation) {
        var streams = new ArrayList<SeriesStream.Source>();
        var views = new ArrayList<String>();
        for (var relation : relations) {
            var selects = new ArrayList<String>();
            for (int i = 0; i < relation.regions().size(); i++) {
                var plan =
                        new ScanPlanner(
                                relation.specs().get(i),
                                relation.regions().get(i),
                                streams.size(),
                                caches);
                selects.add("(" + plan.relation() + ")"); // it may end with a LIMIT
                plan.stream().ifPresent(streams::add);
                if (isReadOnce && relations.size() > 1) {
                    plan.estimate().ifPresent(selects::add);
                }
            }
            views.add(
                    "CREATE TEMP VIEW %s AS %s"
                            .formatted(
                                    Quoting.name(relation.name()),
                                    String.join(" UNION ALL ", selects)));
        }
        return new ScanResult(
                duck.session(),
                allocator,
                new DuckQuery(sql, streams, views, isReadOnce, caches),
                preparation,
                ScanParts.formatOfStatement());
    }
}
