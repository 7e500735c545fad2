package terrane.cli.importing.history.metrics;

import terrane.cli.importing.run.DistinctHashes;
import terrane.core.scan.TimeRange;
import terrane.query.promql.Labels;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/// How many series and samples each metric has.
final class SampleTally implements AutoCloseable {
    /// Of one metric.
    static final class Counts {
        long samples;

        /// Of `samples`: those at a time for which their series has one already.
        long repeats;
    }

    private final Map<String, Counts> counts = new HashMap<>();
    private final DistinctHashes<String> series = new DistinctHashes<>();
    private final List<TimeRange> windows = new ArrayList<>();
    private long samples;

    /// May be called again for the same series.
    void addSeries(Labels labels) {
        long hash = 0;
        for (int i = 0; i < labels.size(); i++) {
            hash = DistinctHashes.hash(hash, labels.name(i));
            hash = DistinctHashes.hash(hash, labels.value(i));
        }
        series.add(labels.value(Labels.NAME), hash);
    }

    /// Adds a slice that was read to its end.
    void add(Map<String, Counts> slice) {
        slice.forEach((metric, more) -> {
            if (more.samples > 0) {
                var sum = counts.computeIfAbsent(metric, _ -> new Counts());
                sum.samples += more.samples;
                sum.repeats += more.repeats;
                samples += more.samples;
            }
        });
    }

    void addWindow(TimeRange millis) {
        windows.add(millis);
    }

    /// Ranges that have all samples, without the long gaps between them.
    List<TimeRange> windows() {
        return TimeRange.union(windows);
    }

    NavigableSet<String> metrics() {
        return new TreeSet<>(counts.keySet());
    }

    Counts of(String metric) {
        return counts.getOrDefault(metric, new Counts());
    }

    long series(String metric) {
        return series.count(metric);
    }

    long samples() {
        return samples;
    }

    @Override
    public void close() {
        series.close();
    }
}
