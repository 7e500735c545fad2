package terrane.frontend.write.cardinality;

import terrane.core.cardinality.SeriesHash;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;

/// The series of a request that go to one physical table, one for each sample and exemplar.
///
/// @param metricOf for each series its place among `metrics`
/// @param hashes for each series that of its labels, by [terrane.core.cardinality.SeriesHash]
/// @param labels gives those of a series as they are stored
public record RequestSeries(
        List<Metric> metrics, int[] metricOf, long[] hashes, IntFunction<byte[]> labels) {
    public record Metric(String name, String dataId) {}

    /// Hashes that tell the series of all metrics apart.
    long[] keys() {
        long[] ofMetrics =
                metrics.stream().mapToLong(each -> SeriesHash.of(each.dataId())).toArray();
        long[] keys = new long[hashes.length];
        Arrays.setAll(keys, i -> SeriesHash.of(ofMetrics[metricOf[i]], hashes[i]));
        return keys;
    }
}
