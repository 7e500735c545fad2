package terrane.query.promql.histogram;

import static terrane.core.scan.SampleSink.ABSENT;
import static terrane.core.scan.SampleSink.isAbsent;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;
import terrane.query.promql.StepSeries;

import java.util.List;

/// The histograms that `sum` or `avg` has got of one group, added up for each step.
public final class HistogramSums {
    private static final String WHERE = " for aggregation";

    private final @Nullable HistogramSum[] sums;
    private final PromAnnotations annotations;

    public HistogramSums(int steps, PromAnnotations annotations) {
        this.sums = new HistogramSum[steps];
        this.annotations = annotations;
    }

    /// @return about how many more bytes this holds
    public long add(int step, NativeHistogram histogram) {
        var sum = sums[step];
        long before = sum == null ? 0 : sum.sizeBytes();
        if (sum == null) {
            sum = new HistogramSum(histogram);
            sums[step] = sum;
        } else {
            sum.add(histogram, annotations);
        }
        return sum.sizeBytes() - before;
    }

    /// What a region sends: first the count and the sum of each step, then its scale and its error.
    /// Unlike a series of samples, it has floats and histograms in the same places. Leaves this
    /// empty.
    public RawSeries state(Labels labels) {
        double[] numbers = new double[2 * sums.length];
        var histograms = new HistogramColumn(numbers.length);
        for (int step = 0; step < sums.length; step++) {
            var sum = sums[step];
            if (sum != null) {
                numbers[step] = sum.count();
                numbers[sums.length + step] = sum.scale();
                histograms.set(step, sum.sum());
                histograms.set(sums.length + step, sum.error());
                sums[step] = null;
            }
        }
        return new RawSeries(labels, new long[0], numbers, histograms, List.of());
    }

    /// Adds the [#state] that another region has of the same group.
    public void merge(RawSeries state) {
        for (int step = 0; step < sums.length; step++) {
            var sum = state.histogram(step);
            var error = state.histogram(sums.length + step);
            if (sum == null || error == null) {
                continue;
            }
            double count = state.values()[step];
            double scale = state.values()[sums.length + step];
            var known = sums[step];
            if (known == null) {
                known = new HistogramSum(sum, count, scale);
                sums[step] = known;
            } else {
                known.add(sum, count, scale, annotations);
            }
            known.add(error, 0, scale, annotations);
        }
    }

    /// Completes a series that has the result of the group's floats. A step with both has none.
    /// Leaves this empty.
    public void addTo(StepSeries result, boolean isMean) {
        for (int step = 0; step < sums.length; step++) {
            var sum = sums[step];
            if (sum == null) {
                continue;
            }
            var histogram = sum.result(isMean);
            sums[step] = null;
            if (!isAbsent(result.values()[step])) {
                annotations.warnOfMixedSamples(WHERE);
                result.values()[step] = ABSENT;
            } else if (histogram == null) {
                annotations.warnOfMixedSchemas(WHERE);
            } else {
                result.add(step, histogram);
            }
        }
    }
}
