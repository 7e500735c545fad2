package terrane.query.promql;

import static terrane.core.scan.SampleSink.isAbsent;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.histogram.HistogramColumn;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// The samples of a series with their own times, which ascend.
///
/// @param values absent for a stale marker, and for a histogram
/// @param annotations the warnings and infos of the region that has computed it
public record RawSeries(
        Labels labels,
        long[] times,
        double[] values,
        HistogramColumn histograms,
        List<String> annotations) {
    /// A series of floats, until somebody sets its histograms.
    public RawSeries(Labels labels, long[] times, double[] values) {
        this(labels, times, values, new HistogramColumn(values.length), List.of());
    }

    public boolean hasHistograms() {
        return !histograms.isEmpty();
    }

    public @Nullable NativeHistogram histogram(int place) {
        return histograms.get(place);
    }

    RawSeries withAnnotations(List<String> all) {
        return new RawSeries(labels, times, values, histograms, all);
    }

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
        return only(
                IntStream.range(0, times.length)
                        .filter(i -> !isAbsent(values[i]) || histogram(i) != null)
                        .toArray());
    }

    private RawSeries only(int[] kept) {
        var series =
                new RawSeries(
                        labels,
                        Arrays.stream(kept).mapToLong(i -> times[i]).toArray(),
                        Arrays.stream(kept).mapToDouble(i -> values[i]).toArray());
        for (int i = 0; i < kept.length; i++) {
            series.histograms.set(i, histogram(kept[i]));
        }
        return series;
    }
}
