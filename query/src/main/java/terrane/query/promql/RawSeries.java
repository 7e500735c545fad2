package terrane.query.promql;

import static terrane.core.scan.SampleSink.isAbsent;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/// The samples of a series with their own times, which ascend.
public record RawSeries(Labels labels, long[] times, double[] values) {
    /// Puts the samples in order of time. Of several at one time, the greatest stays.
    RawSeries sorted() {
        int[] order =
                IntStream.range(0, times.length)
                        .boxed()
                        .sorted(
                                Comparator.<Integer>comparingLong(i -> times[i])
                                        .thenComparingDouble(i -> values[i]))
                        .mapToInt(Integer::intValue)
                        .toArray();
        return only(
                IntStream.range(0, order.length)
                        .filter(i -> i + 1 == order.length || times[order[i]] < times[order[i + 1]])
                        .map(i -> order[i])
                        .toArray());
    }

    RawSeries withoutStaleMarkers() {
        return only(IntStream.range(0, times.length).filter(i -> !isAbsent(values[i])).toArray());
    }

    private RawSeries only(int[] kept) {
        return new RawSeries(
                labels,
                Arrays.stream(kept).mapToLong(i -> times[i]).toArray(),
                Arrays.stream(kept).mapToDouble(i -> values[i]).toArray());
    }
}
