package terrane.frontend.catalog;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.Shares;
import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Table;

import java.util.Arrays;
import java.util.List;

/// Some rows of one region that a query reads.
///
/// @param share all series of the region
public record RegionPart(RegionId region, PartitionExpr share, ScanRequest rows) {
    /// The regions of a table that may have such rows.
    public static List<RegionPart> of(Table table, ScanRequest rows) {
        if (table.partitions().regionCount() == 1) {
            return List.of(new RegionPart(table.regionAt(0), table.partitions().share(0), rows));
        }
        return Arrays.stream(new RegionPruner(table).mayHold(rows.predicates()))
                .mapToObj(place ->
                        new RegionPart(
                                table.regionAt(place), table.partitions().share(place), rows))
                .toList();
    }

    /// Where the same rows are after a split or a merge has replaced the region. A region that has
    /// other series too leaves them out, because other parts of the query read these.
    ///
    /// @throws TerraneException.Unavailable as [#replaced], if nothing tells these rows from others
    public List<RegionPart> successors(Table now) {
        if (share instanceof PartitionExpr.HashRange range
                && range.hash().isOfBatches()
                && !range.isAll()) {
            throw replaced();
        }
        return of(now, rows).stream()
                .filter(part -> Shares.mayOverlap(share, part.share))
                .map(part ->
                        Shares.cover(List.of(share), part.share, now.schema())
                                ? part
                                : new RegionPart(
                                        part.region,
                                        part.share,
                                        rows.and(
                                                new Predicate.InShare(
                                                        now.schema().tags().getFirst().id(),
                                                        share))))
                .toList();
    }

    /// The error after which a query is planned again, with the table's new regions.
    public TerraneException.Unavailable replaced() {
        return TerraneException.unavailable(
                ErrorCode.REGION_NOT_FOUND, "the region was split or merged: region=%s", region);
    }
}
