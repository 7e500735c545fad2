package terrane.frontend.protocol.otlp;

import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.DataPointFlags;
import io.opentelemetry.proto.metrics.v1.Exemplar;
import io.opentelemetry.proto.metrics.v1.ExponentialHistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import io.opentelemetry.proto.metrics.v1.SummaryDataPoint;

import terrane.core.TerraneException;
import terrane.core.scan.SampleSink;
import terrane.frontend.protocol.otlp.OtlpLabels.Label;
import terrane.frontend.write.MetricSamples;
import terrane.frontend.write.refused.RefusedRows;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// Converts OpenTelemetry's metrics to samples, with the names and labels that Prometheus gives
/// them.
final class OtlpMetrics {
    /// The attributes of a resource that become labels of all its series.
    private static final List<String> PROMOTED =
            List.of(
                    "service.instance.id",
                    "service.name",
                    "service.namespace",
                    "service.version",
                    "cloud.availability_zone",
                    "cloud.region",
                    "container.name",
                    "deployment.environment",
                    "deployment.environment.name",
                    "k8s.cluster.name",
                    "k8s.container.name",
                    "k8s.cronjob.name",
                    "k8s.daemonset.name",
                    "k8s.deployment.name",
                    "k8s.job.name",
                    "k8s.namespace.name",
                    "k8s.pod.name",
                    "k8s.replicaset.name",
                    "k8s.statefulset.name");

    private static final String HEADER = "x-greptime-otlp-metric-";
    private static final int BOUNDS_MAX = 1_024;

    private final MetricSamples samples = new MetricSamples(RefusedRows.Protocol.OTLP_METRICS);
    private final OtlpNames names;
    private final OtlpLabels labels;

    /// Recent labels `le`, by their bounds.
    private final Map<Double, Label> bounds = new HashMap<>();

    private final Predicate<String> isPromoted;
    private final boolean hasScopeLabels;

    /// The labels of the current resource and scope.
    private Label[] common = {};

    private long newestMillis;

    private OtlpMetrics(OtlpNames names, Function<String, Optional<String>> headers) {
        this.names = names;
        this.labels = new OtlpLabels(names, samples);
        Function<String, List<String>> list =
                name -> List.of(headers.apply(HEADER + name).orElse("").split(" *; *", -1));
        boolean isAll = list.apply("promote-all-resource-attrs").contains("true");
        var ignored = list.apply("ignore-resource-attrs");
        var more = list.apply("promote-resource-attrs");
        isPromoted =
                key ->
                        isAll
                                ? !ignored.contains(key)
                                : PROMOTED.contains(key) || more.contains(key);
        hasScopeLabels = list.apply("promote-scope-attrs").contains("true");
    }

    static MetricSamples convert(
            ExportMetricsServiceRequest request,
            OtlpNames names,
            Function<String, Optional<String>> headers) {
        var converter = new OtlpMetrics(names, headers);
        request.getResourceMetricsList().forEach(converter::add);
        return converter.samples;
    }

    private void add(ResourceMetrics resource) {
        var attributes = OtlpAttributes.of(resource.getResource().getAttributesList());
        var identity = identity(attributes);
        var promoted = new LinkedHashMap<>(attributes);
        promoted.keySet().removeIf(isPromoted.negate());
        newestMillis = 0;
        for (var scope : resource.getScopeMetricsList()) {
            var ofScope = labels.convert(promoted, "");
            ofScope.putAll(identity);
            if (hasScopeLabels) {
                ofScope.putAll(
                        labels.convert(
                                OtlpAttributes.of(scope.getScope().getAttributesList()),
                                "otel_scope_"));
                ofScope.put("otel_scope_name", scope.getScope().getName());
                ofScope.put("otel_scope_version", scope.getScope().getVersion());
            }
            common = labels.sorted(ofScope);
            scope.getMetricsList().forEach(this::add);
        }
        // PromQL's info() joins the other attributes by job and instance.
        if (newestMillis > 0 && !identity.isEmpty() && promoted.size() < attributes.size()) {
            samples.series(
                    Labels.of(labels.convert(attributes, ""))
                            .with(identity)
                            .with(Labels.NAME, "target_info"));
            samples.add(newestMillis, 1);
        }
    }

    private static Map<String, String> identity(Map<String, Object> resource) {
        var labels = new HashMap<String, String>();
        var space =
                resource.containsKey("service.namespace")
                        ? resource.get("service.namespace") + "/"
                        : "";
        Optional.ofNullable(resource.get("service.name"))
                .ifPresent(name -> labels.put("job", space + name));
        Optional.ofNullable(resource.get("service.instance.id"))
                .ifPresent(id -> labels.put("instance", id.toString()));
        return labels;
    }

    private void add(Metric metric) {
        switch (metric.getDataCase()) {
            case GAUGE -> {
                var name = describe(metric, "gauge");
                metric.getGauge().getDataPointsList().forEach(point -> add(name, point));
            }
            case SUM -> {
                // Deltas are stored as they come; rate() would read each fall as a reset.
                var sum = metric.getSum();
                boolean isDelta = isDelta(sum.getAggregationTemporality());
                var name =
                        describe(metric, sum.getIsMonotonic() && !isDelta ? "counter" : "unknown");
                sum.getDataPointsList().forEach(point -> add(name, point));
            }
            case HISTOGRAM -> {
                var parts = new Parts(describe(metric, "histogram"));
                metric.getHistogram().getDataPointsList().forEach(point -> add(parts, point));
            }
            case SUMMARY -> {
                var name = describe(metric, "summary");
                metric.getSummary().getDataPointsList().forEach(point -> add(name, point));
            }
            case EXPONENTIAL_HISTOGRAM -> {
                var name = describe(metric, "histogram");
                var all = metric.getExponentialHistogram();
                boolean isDelta = isDelta(all.getAggregationTemporality());
                all.getDataPointsList().forEach(point -> add(name, point, isDelta));
            }
            case DATA_NOT_SET -> {}
        }
    }

    private static boolean isDelta(AggregationTemporality temporality) {
        return temporality == AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA;
    }

    private String describe(Metric metric, String type) {
        var described =
                names.metric(metric.getName(), metric.getUnit(), metric.getDescription(), type);
        samples.describe(described.metadata());
        return described.name();
    }

    /// The metrics of a classic histogram.
    private record Parts(String bucket, String count, String sum) {
        Parts(String name) {
            this(name + "_bucket", name + "_count", name + "_sum");
        }
    }

    /// The samples of one data point.
    private final class Point {
        private final Label[] series;
        private final long millis;
        private final boolean isStale;

        Point(List<KeyValue> attributes, long nanos, int flags) {
            series = OtlpLabels.merge(common, labels.sorted(attributes));
            millis = Long.divideUnsigned(nanos, 1_000_000);
            isStale = (flags & DataPointFlags.DATA_POINT_FLAGS_NO_RECORDED_VALUE_MASK_VALUE) != 0;
            newestMillis = Math.max(newestMillis, millis);
        }

        void add(String name, double value) {
            add(series, name, value);
        }

        void add(String name, Label more, double value) {
            add(OtlpLabels.merge(series, more), name, value);
        }

        private void add(Label[] all, String name, double value) {
            labels.beginSeries(name, all);
            samples.add(millis, isStale ? SampleSink.ABSENT : value);
        }

        /// To the series that got the last sample.
        void addExemplar(Exemplar given) {
            var own = labels.convert(OtlpAttributes.of(given.getFilteredAttributesList()), "");
            try {
                Optional.ofNullable(OtlpAttributes.hex(given.getTraceId()))
                        .ifPresent(id -> own.put("trace_id", id));
                Optional.ofNullable(OtlpAttributes.hex(given.getSpanId()))
                        .ifPresent(id -> own.put("span_id", id));
            } catch (TerraneException.Rejected e) {
                samples.dropExemplar(e.text());
                return;
            }
            long nanos = given.getTimeUnixNano();
            samples.addExemplar(
                    nanos == 0 ? millis : Long.divideUnsigned(nanos, 1_000_000),
                    value(given),
                    Labels.of(own));
        }
    }

    private static double value(Exemplar given) {
        return given.hasAsInt() ? (double) given.getAsInt() : given.getAsDouble();
    }

    private void add(String name, NumberDataPoint given) {
        var point = new Point(given.getAttributesList(), given.getTimeUnixNano(), given.getFlags());
        point.add(name, given.hasAsInt() ? (double) given.getAsInt() : given.getAsDouble());
        given.getExemplarsList().forEach(point::addExemplar);
    }

    private void add(String name, ExponentialHistogramDataPoint given, boolean isDelta) {
        var point = new Point(given.getAttributesList(), given.getTimeUnixNano(), given.getFlags());
        labels.beginSeries(name, point.series);
        try {
            if (point.isStale) {
                samples.addStaleHistogram(point.millis);
            } else {
                samples.add(point.millis, OtlpHistogram.convert(given, isDelta));
            }
        } catch (TerraneException.Rejected e) {
            samples.refuseOfSeries(e.text());
        }
        given.getExemplarsList().forEach(point::addExemplar);
    }

    private Label bound(double upper) {
        if (bounds.size() == BOUNDS_MAX) {
            bounds.clear();
        }
        return bounds.computeIfAbsent(upper, _ -> labels.label("le", PromValues.plain(upper)));
    }

    private void add(Parts parts, HistogramDataPoint given) {
        var point = new Point(given.getAttributesList(), given.getTimeUnixNano(), given.getFlags());
        // Each exemplar belongs to the first bucket that its value fits into.
        var exemplars = new ArrayDeque<Exemplar>();
        given.getExemplarsList().stream()
                .sorted(Comparator.comparingDouble(OtlpMetrics::value))
                .forEach(exemplars::add);
        double count = 0;
        for (int i = 0;
                i < Math.min(given.getExplicitBoundsCount(), given.getBucketCountsCount());
                i++) {
            count += (double) given.getBucketCounts(i);
            point.add(parts.bucket(), bound(given.getExplicitBounds(i)), count);
            while (!exemplars.isEmpty()
                    && value(exemplars.getFirst()) <= given.getExplicitBounds(i)) {
                point.addExemplar(exemplars.removeFirst());
            }
        }
        point.add(parts.bucket(), bound(Double.POSITIVE_INFINITY), (double) given.getCount());
        exemplars.forEach(point::addExemplar);
        point.add(parts.count(), (double) given.getCount());
        if (given.hasSum()) {
            point.add(parts.sum(), given.getSum());
        }
    }

    private void add(String name, SummaryDataPoint given) {
        var point = new Point(given.getAttributesList(), given.getTimeUnixNano(), given.getFlags());
        for (var each : given.getQuantileValuesList()) {
            point.add(
                    name,
                    labels.label("quantile", PromValues.plain(each.getQuantile())),
                    each.getValue());
        }
        point.add(name + "_count", (double) given.getCount());
        point.add(name + "_sum", given.getSum());
    }
}
