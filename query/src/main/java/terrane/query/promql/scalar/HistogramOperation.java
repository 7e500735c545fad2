package terrane.query.promql.scalar;

import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.SampleSink;
import terrane.query.promql.histogram.HistogramStatistics;
import terrane.query.promql.histogram.PromAnnotations;
import terrane.query.promql.histogram.StepSink;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/// A function that makes a float of each native histogram, as `histogram_count(x)` does. It is the
/// first operation of its task, and no series is a bucket of a classic histogram.
///
/// @param scalars each with a value for each step
public record HistogramOperation(String function, List<double[]> scalars)
        implements ValueOperation {
    public static final String QUANTILE = "histogram_quantile";
    private static final String FRACTION = "histogram_fraction";
    private static final Set<String> OF_TOTALS =
            Set.of("histogram_count", "histogram_sum", "histogram_avg");

    public static boolean exists(String function) {
        return function.equals(QUANTILE)
                || function.equals(FRACTION)
                || HistogramStatistics.named(function).isPresent();
    }

    /// Whether the function exists, and takes these scalars for so many steps.
    public boolean isValid(int steps) {
        int count = function.equals(FRACTION) ? 2 : function.equals(QUANTILE) ? 1 : 0;
        return exists(function)
                && scalars.size() == count
                && scalars.stream().allMatch(scalar -> scalar.length == steps);
    }

    /// A float has no result.
    @Override
    public void apply(double[] values, int from, int to) {
        Arrays.fill(values, from, to, SampleSink.ABSENT);
    }

    @Override
    public boolean isFilter() {
        return false;
    }

    @Override
    public String describe(String operand) {
        return function + "(" + "scalar, ".repeat(scalars.size()) + operand + ")";
    }

    /// Applies the function to one series. The histograms of some steps must be followed by the
    /// floats of these steps, before another series comes.
    ///
    /// @param results is absent at each step, and is left so
    public StepSink sink(
            String metric, double[] results, PromAnnotations annotations, StepSink next) {
        var plain = HistogramStatistics.named(function).orElse(null);
        return new StepSink() {
            @Override
            public long add(int step, NativeHistogram histogram) {
                results[step] =
                        plain == null
                                ? estimate(histogram, step, metric, annotations)
                                : plain.applyAsDouble(histogram);
                return 0;
            }

            @Override
            public void add(double[] values, int from, int to) {
                if (plain == null
                        && !Arrays.stream(values, from, to).allMatch(SampleSink::isAbsent)) {
                    annotations.warnOfBound("", PromAnnotations.forMetric(metric));
                }
                next.add(results, from, to);
                apply(results, from, to);
            }

            @Override
            public boolean needsBuckets() {
                return !OF_TOTALS.contains(function);
            }
        };
    }

    private double estimate(
            NativeHistogram histogram, int step, String metric, PromAnnotations annotations) {
        var statistics = new HistogramStatistics(histogram);
        boolean isFraction = scalars.size() == 2;
        double first = scalars.getFirst()[step];
        double value =
                isFraction
                        ? statistics.fraction(first, scalars.getLast()[step])
                        : statistics.quantile(first);
        if (statistics.hasNanObservations()) {
            annotations.informOfNanObservations(
                    isFraction, value, PromAnnotations.forMetric(metric));
        }
        return value;
    }
}
