package terrane.query.promql;

import static terrane.core.scan.SampleSink.isAbsent;

import java.util.Arrays;
import java.util.stream.IntStream;

/// The samples of a series with their own times, which ascend.
public record RawSeries(Labels labels, long[] times, double[] values) {
    RawSeries withoutStaleMarkers() {
        int[] kept = IntStream.range(0, times.length).filter(i -> !isAbsent(values[i])).toArray();
        return new RawSeries(
                labels,
                Arrays.stream(kept).mapToLong(i -> times[i]).toArray(),
                Arrays.stream(kept).mapToDouble(i -> values[i]).toArray());
    }
}
