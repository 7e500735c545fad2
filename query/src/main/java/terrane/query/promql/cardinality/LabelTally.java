package terrane.query.promql.cardinality;

import static terrane.query.promql.cardinality.SeriesCounter.CURRENT;
import static terrane.query.promql.cardinality.SeriesCounter.EARLIER;
import static terrane.query.promql.cardinality.SeriesCounter.PAIRS_MAX;

import terrane.core.cardinality.SeriesHash;
import terrane.query.promql.Labels;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts the labels of series that pass by, each once. It keeps only samples of their values, and
/// the most common pairs. Not thread-safe.
final class LabelTally {
    private static final int PAIR_BYTES = 160;

    private final QueryMemory memory;
    private final Map<String, OfName> names = new HashMap<>();

    private final class OfName {
        final String name;
        final long hash;
        final ValueSample values = new ValueSample(2 * ValueSketch.HASHES_MAX - 1, memory);
        final Map<String, OfMetric> metrics = new HashMap<>();
        final Map<String, Pair> pairs = new HashMap<>();
        long bytes;

        OfName(String name) {
            this.name = name;
            this.hash = SeriesHash.of(name);
        }
    }

    private final class OfMetric {
        final ValueSample values = new ValueSample(ValueSample.OF_METRIC, memory);
        long series;
    }

    private static final class Pair {
        final OfName label;
        final String value;
        final long hash;
        final int length;
        long series;

        Pair(OfName label, String value) {
            this.label = label;
            this.value = value;
            this.hash = SeriesHash.of(label.hash, SeriesHash.of(value));
            this.length = (label.name + value).getBytes(StandardCharsets.UTF_8).length;
        }
    }

    /// Of all names.
    private final List<Pair> pairs = new ArrayList<>();

    LabelTally(QueryMemory memory) {
        this.memory = memory;
    }

    /// @param periods in which the series has a row
    void add(String metric, Labels labels, int periods) {
        for (int i = 0; i < labels.size(); i++) {
            var label = names.computeIfAbsent(labels.name(i), OfName::new);
            var pair = label.pairs.computeIfAbsent(labels.value(i), value -> newPair(label, value));
            var inMetric = label.metrics.computeIfAbsent(metric, _ -> new OfMetric());
            inMetric.values.add(pair.hash, periods);
            if ((periods & CURRENT) != 0) {
                inMetric.series++;
                label.bytes += pair.length;
                if (pair.series++ == 0) {
                    label.values.add(pair.hash, CURRENT);
                }
            }
        }
        if (pairs.size() > 2 * PAIRS_MAX) {
            forgetRarePairs();
        }
    }

    private Pair newPair(OfName label, String value) {
        memory.add((long) PAIR_BYTES + value.length());
        pairs.add(new Pair(label, value));
        return pairs.getLast();
    }

    private void forgetRarePairs() {
        pairs.sort(Comparator.comparingLong(pair -> -pair.series));
        while (pairs.size() > PAIRS_MAX) {
            var pair = pairs.removeLast();
            pair.label.pairs.remove(pair.value);
            memory.add(-((long) PAIR_BYTES + pair.value.length()));
        }
    }

    void report(boolean sendsSamples, List<RawSeries> result) {
        names.values().forEach(label -> reportMetrics(label, sendsSamples, result));
        names.values().stream()
                .filter(label -> label.bytes > 0)
                .forEach(label -> report(label, result));
        forgetRarePairs();
        pairs.stream()
                .filter(pair -> pair.series > 0)
                .forEach(pair ->
                        result.add(
                                CountKind.PAIR.of(
                                        "", pair.label.name, pair.value, (double) pair.series)));
    }

    private static void report(OfName label, List<RawSeries> result) {
        result.add(CountKind.VALUES.of("", label.name, "", label.values.sketch().hashes()));
        result.add(CountKind.LABEL_BYTES.of("", label.name, "", (double) label.bytes));
    }

    private static void reportMetrics(OfName label, boolean sendsSamples, List<RawSeries> result) {
        label.metrics.forEach((metric, own) -> {
            if (own.series > 0 || sendsSamples) {
                long added = (long) own.values.count(CURRENT);
                long all = added + (long) own.values.count(EARLIER | CURRENT);
                long values = Math.min(Math.max(all, 1), own.series);
                var counts =
                        new LabelCounts(
                                own.series,
                                values,
                                Math.min(added, values),
                                own.values.isPartial(),
                                sendsSamples ? own.values.export() : new double[0]);
                result.add(CountKind.LABEL_OF_METRIC.of(metric, label.name, "", counts.encode()));
            }
        });
    }
}
