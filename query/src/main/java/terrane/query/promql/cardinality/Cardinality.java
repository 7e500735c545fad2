package terrane.query.promql.cardinality;

import terrane.core.scan.TimeRange;
import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The series of some metrics in a period, and how they differ from those of the period before. Not
/// thread-safe.
public final class Cardinality {
    /// Unless a client names another.
    public static final Duration PERIOD = Duration.ofHours(1);

    /// @param newSeries have no row in the period before
    /// @param endedSeries have rows only in the period before
    public record Metric(String name, long series, long newSeries, long endedSeries) {
        private Metric plus(Metric other) {
            return new Metric(
                    name,
                    series + other.series,
                    newSeries + other.newSeries,
                    endedSeries + other.endedSeries);
        }
    }

    /// @param series those of the metric that have the label
    /// @param newValues the metric had none of these in the period before
    public record LabelOfMetric(
            String metric, String label, long series, long values, long newValues) {}

    private final Map<String, Metric> metrics = new LinkedHashMap<>();
    private final Map<List<String>, List<LabelCounts>> labels = new LinkedHashMap<>();
    private final Map<String, ValueSketch> values = new HashMap<>();
    private final Map<String, Long> bytes = new HashMap<>();
    private final Map<String, Long> pairs = new HashMap<>();
    private long firstMillis = Long.MAX_VALUE;
    private long lastMillis = Long.MIN_VALUE;

    /// Adds a part of what a [SeriesCounter] has found.
    public void add(RawSeries part) {
        var metric = part.labels().value(CountKind.METRIC_KEY);
        var label = part.labels().value(CountKind.LABEL_KEY);
        double[] counts = part.values();
        switch (CountKind.valueOf(part.labels().value(Labels.NAME))) {
            case TIMES -> {
                firstMillis = Math.min(firstMillis, (long) counts[0]);
                lastMillis = Math.max(lastMillis, (long) counts[1]);
            }
            case METRIC ->
                    add(new Metric(metric, (long) counts[0], (long) counts[1], (long) counts[2]));
            case LABEL_OF_METRIC ->
                    labels.computeIfAbsent(List.of(metric, label), _ -> new ArrayList<>(1))
                            .add(LabelCounts.decode(counts));
            case LABEL_BYTES -> bytes.merge(label, (long) counts[0], Long::sum);
            case VALUES -> values.merge(label, new ValueSketch(counts), ValueSketch::plus);
            case PAIR ->
                    pairs.merge(
                            label + "=" + part.labels().value(CountKind.VALUE_KEY),
                            (long) counts[0],
                            Long::sum);
        }
    }

    private void add(Metric metric) {
        metrics.merge(metric.name(), metric, Metric::plus);
        if (metric.series() > 0) {
            int length = (Labels.NAME + metric.name()).getBytes(StandardCharsets.UTF_8).length;
            bytes.merge(Labels.NAME, metric.series() * length, Long::sum);
            pairs.merge(Labels.NAME + "=" + metric.name(), metric.series(), Long::sum);
        }
    }

    /// Those with a row in one of the two periods, in no order.
    public List<Metric> metrics() {
        return List.copyOf(metrics.values());
    }

    /// Without `__name__`, in no order.
    public List<LabelOfMetric> labels() {
        var all = new ArrayList<LabelOfMetric>();
        labels.forEach((names, regions) -> {
            var counts = LabelCounts.join(regions);
            if (counts.series() > 0) {
                all.add(
                        new LabelOfMetric(
                                names.getFirst(),
                                names.getLast(),
                                counts.series(),
                                counts.values(),
                                counts.newValues()));
            }
        });
        return all;
    }

    /// The labels for which a count of values is not exact, sorted.
    public List<String> estimatedLabels() {
        return Stream.concat(
                        labels.entrySet().stream()
                                .filter(each -> LabelCounts.join(each.getValue()).isEstimate())
                                .map(each -> each.getKey().getLast()),
                        values.entrySet().stream()
                                .filter(each ->
                                        each.getValue().hashes().length == ValueSketch.HASHES_MAX)
                                .map(Map.Entry::getKey))
                .distinct()
                .sorted()
                .toList();
    }

    /// How many distinct values each label has over all metrics; see [ValueSketch].
    public Map<String, Long> valueCounts() {
        var counts = new HashMap<String, Long>();
        values.forEach((label, sketch) -> counts.put(label, sketch.count()));
        counts.put(
                Labels.NAME, metrics.values().stream().filter(each -> each.series() > 0).count());
        return counts;
    }

    /// By label, the bytes of its name and its value in all series.
    public Map<String, Long> labelBytes() {
        return bytes;
    }

    /// The series by `label=value`. It lacks those of a region in which the pair is rare.
    public Map<String, Long> pairs() {
        return pairs;
    }

    /// From the first to the last row of the period, in milliseconds; empty without rows.
    public Optional<TimeRange> times() {
        return firstMillis > lastMillis
                ? Optional.empty()
                : Optional.of(new TimeRange(firstMillis, lastMillis));
    }
}
