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
import terrane.frontend.write.MetricSamples;
import terrane.frontend.write.refused.RefusedRows;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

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

    private static final Map<String, String> UNITS =
            words(
                    "d days h hours min minutes s seconds ms milliseconds us microseconds ns"
                        + " nanoseconds By bytes KiBy kibibytes MiBy mebibytes GiBy gibibytes TiBy"
                        + " tibibytes KBy kilobytes MBy megabytes GBy gigabytes TBy terabytes m"
                        + " meters V volts A amperes J joules W watts g grams Cel celsius Hz hertz"
                        + " % percent");

    private static final Map<String, String> PER_UNITS =
            words("s second m minute min minute h hour d day w week mo month y year");

    private static final Pattern NOT_IN_NAMES = Pattern.compile("[^a-zA-Z0-9:]+");
    private static final Pattern NOT_IN_LABELS = Pattern.compile("[^a-zA-Z0-9_]");
    private static final Pattern ANNOTATION = Pattern.compile("\\{[^{}]*}");
    private static final String HEADER = "x-greptime-otlp-metric-";

    private final MetricSamples samples = new MetricSamples(RefusedRows.Protocol.OTLP_METRICS);
    private final Map<String, String> labelNames = new HashMap<>();
    private final Predicate<String> isPromoted;
    private final boolean hasScopeLabels;

    /// The labels of the current resource and scope.
    private Map<String, String> common = Map.of();

    private long newestMillis;

    private OtlpMetrics(Function<String, Optional<String>> headers) {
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

    private static Map<String, String> words(String pairs) {
        var words = pairs.split(" ", -1);
        var map = new HashMap<String, String>();
        for (int i = 0; i < words.length; i += 2) {
            map.put(words[i], words[i + 1]);
        }
        return map;
    }

    static MetricSamples convert(
            ExportMetricsServiceRequest request, Function<String, Optional<String>> headers) {
        var converter = new OtlpMetrics(headers);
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
            common = labels(promoted, "");
            common.putAll(identity);
            if (hasScopeLabels) {
                common.putAll(
                        labels(
                                OtlpAttributes.of(scope.getScope().getAttributesList()),
                                "otel_scope_"));
                common.put("otel_scope_name", scope.getScope().getName());
                common.put("otel_scope_version", scope.getScope().getVersion());
            }
            scope.getMetricsList().forEach(this::add);
        }
        // PromQL's info() joins the other attributes by job and instance.
        if (newestMillis > 0 && !identity.isEmpty() && promoted.size() < attributes.size()) {
            samples.series(
                    Labels.of(labels(attributes, ""))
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

    /// The values of keys that give the same label are joined by semicolons.
    private Map<String, String> labels(Map<String, Object> attributes, String prefix) {
        var labels = new HashMap<String, String>();
        new TreeMap<>(attributes)
                .forEach((key, value) ->
                        labels.merge(
                                labelNames.computeIfAbsent(prefix + key, OtlpMetrics::labelName),
                                OtlpAttributes.text(value),
                                (a, b) -> a + ";" + b));
        return labels;
    }

    private static String labelName(String key) {
        var name = NOT_IN_LABELS.matcher(key).replaceAll("_");
        return !name.isEmpty() && Character.isDigit(name.charAt(0)) ? "key_" + name : name;
    }

    /// @param type `counter`, `gauge`, `histogram` or `summary`
    static String metricName(String name, String unit, String type) {
        var words = new ArrayList<>(List.of(NOT_IN_NAMES.split(name, -1)));
        words.removeIf(word -> word.isEmpty() || (word.equals("total") && type.equals("counter")));
        var parts = ANNOTATION.matcher(unit).replaceAll("").strip().split("/", 2);
        var main = parts[0].equals("1") ? "" : unitWord(UNITS, parts[0]);
        var per = parts.length == 2 ? unitWord(PER_UNITS, parts[1]) : "";
        if (!main.isEmpty() && !words.contains(main)) {
            words.add(main);
        }
        if (!per.isEmpty() && !words.contains(per)) {
            words.add("per_" + per);
        }
        if (type.equals("counter")) {
            words.add("total");
        } else if (type.equals("gauge") && unit.equals("1")) {
            words.remove("ratio");
            words.add("ratio");
        }
        var joined = String.join("_", words);
        return !joined.isEmpty() && Character.isDigit(joined.charAt(0)) ? "_" + joined : joined;
    }

    private static String unitWord(Map<String, String> known, String unit) {
        return known.getOrDefault(
                unit.strip(),
                String.join(
                        "_", NOT_IN_NAMES.matcher(unit).replaceAll(" ").strip().split(" ", -1)));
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
                var name = describe(metric, "histogram");
                metric.getHistogram().getDataPointsList().forEach(point -> add(name, point));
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
        var name = metricName(metric.getName(), metric.getUnit(), type);
        samples.describe(
                name, type, metric.getDescription(), UNITS.getOrDefault(metric.getUnit(), ""));
        return name;
    }

    /// The samples of one data point.
    private final class Point {
        private final Labels labels;
        private final long millis;
        private final boolean isStale;

        Point(List<KeyValue> attributes, long nanos, int flags) {
            var all = new HashMap<>(common);
            all.putAll(labels(OtlpAttributes.of(attributes), ""));
            labels = Labels.of(all);
            millis = Long.divideUnsigned(nanos, 1_000_000);
            isStale = (flags & DataPointFlags.DATA_POINT_FLAGS_NO_RECORDED_VALUE_MASK_VALUE) != 0;
            newestMillis = Math.max(newestMillis, millis);
        }

        void add(String name, double value) {
            add(labels, name, value);
        }

        void add(String name, String label, double bound, double value) {
            add(labels.with(label, PromValues.plain(bound)), name, value);
        }

        private void add(Labels series, String name, double value) {
            samples.series(series.with(Labels.NAME, name));
            samples.add(millis, isStale ? SampleSink.ABSENT : value);
        }

        /// To the series that got the last sample.
        void addExemplar(Exemplar given) {
            var own = labels(OtlpAttributes.of(given.getFilteredAttributesList()), "");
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
        samples.series(point.labels.with(Labels.NAME, name));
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

    private void add(String name, HistogramDataPoint given) {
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
            point.add(name + "_bucket", "le", given.getExplicitBounds(i), count);
            while (!exemplars.isEmpty()
                    && value(exemplars.getFirst()) <= given.getExplicitBounds(i)) {
                point.addExemplar(exemplars.removeFirst());
            }
        }
        point.add(name + "_bucket", "le", Double.POSITIVE_INFINITY, (double) given.getCount());
        exemplars.forEach(point::addExemplar);
        point.add(name + "_count", (double) given.getCount());
        if (given.hasSum()) {
            point.add(name + "_sum", given.getSum());
        }
    }

    private void add(String name, SummaryDataPoint given) {
        var point = new Point(given.getAttributesList(), given.getTimeUnixNano(), given.getFlags());
        given.getQuantileValuesList()
                .forEach(each -> point.add(name, "quantile", each.getQuantile(), each.getValue()));
        point.add(name + "_count", (double) given.getCount());
        point.add(name + "_sum", given.getSum());
    }
}
