package terrane.frontend.protocol.prometheus;

import terrane.core.scan.TimeRange;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.read.QueryService;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.PromValues;
import terrane.query.promql.cardinality.Cardinality;
import terrane.query.promql.parse.PromParser;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Says which metrics and labels of a database have the most series, as Prometheus does for its
/// head block, and which of them grow.
record TsdbStatusApi(QueryService queries) {
    private static final int LIMIT_DEFAULT = 10;

    /// As in Prometheus.
    private static final int LIMIT_MAX = 10_000;

    private record Entry(String name, long value) {}

    /// @param chunkCount always 0; clients of Prometheus expect the field
    private record HeadStats(
            long numSeries,
            long numLabelPairs,
            long chunkCount,
            long minTime,
            long maxTime,
            long numNewSeries,
            long numEndedSeries) {}

    private record Status(
            HeadStats headStats,
            List<Entry> seriesCountByMetricName,
            List<Entry> labelValueCountByLabelName,
            List<Entry> memoryInBytesByLabelName,
            List<Entry> seriesCountByLabelValuePair,
            List<Entry> newSeriesCountByMetricName,
            List<Entry> newValueCountByLabelName,
            List<String> estimatedLabelNames) {}

    void answer(ApiCall call) throws InterruptedException {
        long limit = call.parameter("limit").isEmpty() ? LIMIT_DEFAULT : call.count("limit");
        if (limit < 1 || limit > LIMIT_MAX) {
            throw PromValues.invalid("limit must be a number from 1 to " + LIMIT_MAX);
        }
        var selectors = call.parameters("match[]");
        if (selectors.size() > 1) {
            throw PromValues.invalid("give match[] at most once");
        }
        List<LabelMatcher> matchers =
                selectors.isEmpty() ? List.of() : PromParser.selector(selectors.getFirst());
        var given = call.parameter("end").map(PromValues::time);
        long end = given.orElse(call.now().toEpochMilli());
        long start =
                call.parameter("start")
                        .map(PromValues::time)
                        .orElse(end - Cardinality.PERIOD.toMillis());
        if (end < start) {
            throw PromValues.invalid("end must not be before start");
        }
        // The clock of a sender may be ahead.
        var period = new TimeRange(start, given.orElse(PromValues.MILLIS_MAX));
        queries.queryMetrics(
                "status of the series " + matchers,
                PrometheusApi.session(call),
                (store, memory) ->
                        PrometheusApi.success(
                                call,
                                status(
                                        store.count(
                                                matchers, _ -> true, period, end - start, memory),
                                        limit)));
    }

    private static Status status(Cardinality found, long limit) {
        var values = found.valueCounts();
        var metrics = found.metrics();
        var newValues = new HashMap<String, Long>();
        found.labels().forEach(each -> newValues.merge(each.label(), each.newValues(), Math::max));
        return new Status(
                new HeadStats(
                        metrics.stream().mapToLong(Cardinality.Metric::series).sum(),
                        values.values().stream().mapToLong(Long::longValue).sum(),
                        0,
                        found.times().map(TimeRange::from).orElse(0L),
                        found.times().map(TimeRange::to).orElse(0L),
                        metrics.stream().mapToLong(Cardinality.Metric::newSeries).sum(),
                        metrics.stream().mapToLong(Cardinality.Metric::endedSeries).sum()),
                top(metrics.stream().map(each -> new Entry(each.name(), each.series())), limit),
                top(values, limit),
                top(found.labelBytes(), limit),
                top(found.pairs(), limit),
                top(metrics.stream().map(each -> new Entry(each.name(), each.newSeries())), limit),
                top(newValues, limit),
                found.estimatedLabels());
    }

    private static List<Entry> top(Map<String, Long> counts, long limit) {
        return top(
                counts.entrySet().stream().map(each -> new Entry(each.getKey(), each.getValue())),
                limit);
    }

    private static List<Entry> top(Stream<Entry> all, long limit) {
        return all.filter(each -> each.value() > 0)
                .sorted(
                        Comparator.comparingLong(Entry::value)
                                .reversed()
                                .thenComparing(Entry::name))
                .limit(limit)
                .toList();
    }
}
