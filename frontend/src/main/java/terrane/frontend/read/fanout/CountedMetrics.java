package terrane.frontend.read.fanout;

import terrane.core.TableId;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.scan.Predicate;
import terrane.core.table.Literal;
import terrane.core.table.MetricTables;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.RegionPruner;
import terrane.query.promql.cardinality.SeriesCounter;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Divides the metrics whose series are counted among requests.
public final class CountedMetrics {
    /// Of one request. So many fit into a message even with the longest names.
    private static final int METRICS_MAX = 3_000;

    /// Bounds the small requests.
    private static final int SPREAD_MAX = 1_024;

    private CountedMetrics() {}

    /// Metrics that lie in several regions go in small requests, whose replies say which values of
    /// labels the regions have in common.
    public static List<List<LogicalTable>> divide(
            Stream<LogicalTable> metrics, CatalogCache cache) {
        var pruners = new HashMap<TableId, Optional<RegionPruner>>();
        var spread = new ArrayList<LogicalTable>();
        var others = new ArrayList<LogicalTable>();
        metrics.forEach(metric -> {
            var pruner =
                    pruners.computeIfAbsent(
                            metric.physical(), id -> cache.table(id).map(RegionPruner::new));
            boolean isSpread =
                    spread.size() < SPREAD_MAX
                            && pruner.isPresent()
                            && isSpread(metric, pruner.get());
            (isSpread ? spread : others).add(metric);
        });
        return Stream.concat(
                        spread.stream()
                                .gather(Gatherers.windowFixed(SeriesCounter.SAMPLED_METRICS_MAX)),
                        others.stream().gather(Gatherers.windowFixed(METRICS_MAX)))
                .toList();
    }

    private static boolean isSpread(LogicalTable metric, RegionPruner regions) {
        var own =
                new Predicate.In(
                        MetricTables.DATA_ID_COLUMN, List.of(new Literal.Text(metric.dataId())));
        return regions.regionCount() > 1 && regions.mayHold(List.of(own)).length > 1;
    }
}
