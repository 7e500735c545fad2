package terrane.frontend.write.cardinality;

import terrane.core.FormatLevel;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.cardinality.SeriesLimit;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.scan.Predicate;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.ClusterLevel;
import terrane.frontend.catalog.RegionPruner;
import terrane.frontend.catalog.RpcClient;
import terrane.wire.message.RegionRequest;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Finds the series of a request that a limit refuses. Most requests have only series that passed a
/// moment ago, and need no message. Thread-safe.
public final class SeriesAdmission {
    /// Of one message. It has room for as many metrics with the longest names.
    private static final int SERIES_MAX = 5_000;

    private final CatalogCache cache;
    private final ClusterLevel level;
    private final AdmissionClient client;
    private final AdmittedCache admitted;

    public SeriesAdmission(
            CatalogCache cache, RpcClient rpcClient, ClusterLevel level, Clock clock) {
        this.cache = cache;
        this.level = level;
        this.client = new AdmissionClient(cache, rpcClient, clock);
        this.admitted = new AdmittedCache(clock);
    }

    /// @return by their places, why series are refused
    /// @throws TerraneException.Unavailable if a user has set limits, and a leader does not reply
    public SortedMap<Integer, String> check(
            Table physical, RequestSeries series, long deadlineNanos) throws InterruptedException {
        var refused = new TreeMap<Integer, String>();
        var limits = limits(physical.name().schema());
        if (physical.schema().keepsNoRows() || !hasLevel(limits)) {
            return refused;
        }
        long[] keys = series.keys();
        var missing = admitted.missing(keys);
        if (missing.isEmpty()) {
            return refused;
        }
        if (limits.isStrict()) {
            client.refreshCounts(limits, deadlineNanos);
        }
        for (var region : byRegion(physical, series, missing).entrySet()) {
            var all = region.getValue();
            for (int from = 0; from < all.size(); from += SERIES_MAX) {
                var some = all.subList(from, Math.min(all.size(), from + SERIES_MAX));
                var reply =
                        client.admit(
                                region.getKey(),
                                limits,
                                metrics(series, some, limits),
                                deadlineNanos);
                if (reply.isEmpty()) {
                    break;
                }
                byte[] tags = reply.get();
                admitted.add(
                        IntStream.range(0, tags.length)
                                .filter(i -> tags[i] == 0)
                                .mapToLong(i -> keys[some.get(i)])
                                .toArray());
                refused.putAll(reasons(series, some, tags, limits));
            }
        }
        return refused;
    }

    private DatabaseLimits limits(String name) {
        return DatabaseLimits.of(
                name,
                cache.object(ObjectKey.database(name)).orElse(null)
                                instanceof CatalogObject.Database database
                        ? database.options()
                        : Map.of());
    }

    /// Writes go on while no metasrv replies.
    private boolean hasLevel(DatabaseLimits limits) throws InterruptedException {
        try {
            return limits.isStrict()
                    ? level.has(FormatLevel.SERIES)
                    : level.isKnownToHave(FormatLevel.SERIES);
        } catch (TerraneException e) {
            return false;
        }
    }

    /// The places of some series, with those of each metric together.
    private static Map<RegionId, List<Integer>> byRegion(
            Table physical, RequestSeries series, BitSet places) {
        var byMetric = new LinkedHashMap<RequestSeries.Metric, List<Integer>>();
        places.stream()
                .forEach(place ->
                        byMetric.computeIfAbsent(
                                        series.metrics().get(series.metricOf()[place]),
                                        _ -> new ArrayList<>())
                                .add(place));
        var pruner = new RegionPruner(physical);
        var byRegion = new LinkedHashMap<RegionId, List<Integer>>();
        byMetric.forEach((metric, own) -> {
            if (!metric.name().equals(MetricTables.METADATA)) {
                var condition =
                        new Predicate.In(
                                MetricTables.DATA_ID_COLUMN,
                                List.of(new Literal.Text(metric.dataId())));
                int[] regions = pruner.mayHold(List.of(condition));
                for (int place : own) {
                    int region =
                            regions.length == 1
                                    ? regions[0]
                                    : pruner.locate(
                                                    row(
                                                            metric.dataId(),
                                                            series.labels().apply(place)))[0];
                    byRegion.computeIfAbsent(physical.regionAt(region), _ -> new ArrayList<>())
                            .add(place);
                }
            }
        });
        return byRegion;
    }

    /// The tags of one series.
    private static RowBatch row(String dataId, byte[] labels) {
        return new RowBatch(
                0,
                1,
                List.of(
                        ColumnValues.constant(
                                MetricTables.DATA_ID_COLUMN,
                                ColumnType.STRING,
                                new Literal.Text(dataId),
                                1),
                        new ColumnValues.Bytes(
                                MetricTables.LABELS_COLUMN,
                                ColumnType.STRING,
                                Optional.empty(),
                                new byte[][] {labels},
                                new int[1])));
    }

    private static List<RegionRequest.MetricSeries> metrics(
            RequestSeries series, List<Integer> places, DatabaseLimits limits) {
        var metrics = new ArrayList<RegionRequest.MetricSeries>();
        int from = 0;
        for (int to = 1; to <= places.size(); to++) {
            int number = series.metricOf()[places.get(from)];
            if (to == places.size() || series.metricOf()[places.get(to)] != number) {
                var metric = series.metrics().get(number);
                long[] hashes =
                        places.subList(from, to).stream()
                                .mapToLong(place -> series.hashes()[place])
                                .toArray();
                metrics.add(
                        new RegionRequest.MetricSeries(
                                metric.dataId(), limits.ofMetric(metric.name()), hashes));
                from = to;
            }
        }
        return metrics;
    }

    private static Map<Integer, String> reasons(
            RequestSeries series, List<Integer> places, byte[] tags, DatabaseLimits limits) {
        record Cause(int tag, String metric) {}
        var texts = new HashMap<Cause, String>();
        var reasons = new HashMap<Integer, String>();
        for (int i = 0; i < tags.length; i++) {
            if (tags[i] != 0) {
                var cause =
                        new Cause(
                                tags[i],
                                series.metrics().get(series.metricOf()[places.get(i)]).name());
                reasons.put(
                        places.get(i),
                        texts.computeIfAbsent(
                                cause,
                                _ ->
                                        limits.refusal(
                                                SeriesLimit.ofTag(cause.tag()).orElseThrow(),
                                                cause.metric())));
            }
        }
        return reasons;
    }
}
