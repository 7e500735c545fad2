package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;
import static terrane.core.scan.SampleSink.isAbsent;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.histogram.HistogramColumn;
import terrane.query.promql.histogram.StepSink;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A series with one value for each step; [SampleSink#ABSENT] where it has none, or a histogram.
/// The next operator may overwrite the samples.
///
/// @param isNameDropped whether the result will not have the metric's name. Until then
///   `label_replace` can read it
public record StepSeries(
        Labels labels, boolean isNameDropped, double[] values, HistogramColumn histograms)
        implements StepSink {
    StepSeries(Labels labels, boolean isNameDropped, double[] values) {
        this(labels, isNameDropped, values, new HistogramColumn(values.length));
    }

    /// The same samples.
    StepSeries with(Labels otherLabels, boolean dropsName) {
        return new StepSeries(otherLabels, dropsName, values, histograms);
    }

    /// @param times those of the steps
    public RawSeries at(long[] times) {
        return new RawSeries(labels, times, values, histograms, List.of());
    }

    Labels finalLabels() {
        return isNameDropped ? labels.withoutName() : labels;
    }

    /// Whether a step has a float or a histogram.
    public boolean has(int step) {
        return hasFloat(step) || histogram(step) != null;
    }

    public boolean hasFloat(int step) {
        return !isAbsent(values[step]);
    }

    public @Nullable NativeHistogram histogram(int step) {
        return histograms.get(step);
    }

    boolean hasHistograms() {
        return !histograms.isEmpty();
    }

    @Override
    public void add(double[] computed, int from, int to) {
        for (int step = from; step < to; step++) {
            if (!isAbsent(computed[step])) {
                values[step] = computed[step];
            }
        }
    }

    @Override
    public long add(int step, NativeHistogram histogram) {
        return histograms.set(step, histogram);
    }

    /// Takes the sample of a step from another series.
    void copy(StepSeries other, int step) {
        values[step] = other.values[step];
        histograms.set(step, other.histogram(step));
    }

    void remove(int step) {
        values[step] = ABSENT;
        histograms.set(step, null);
    }

    boolean hasSamples() {
        return hasHistograms() || hasFloats();
    }

    boolean hasFloats() {
        for (double value : values) {
            if (!isAbsent(value)) {
                return true;
            }
        }
        return false;
    }

    long sizeBytes() {
        return labels.sizeBytes() + 8L * values.length + histograms.sizeBytes();
    }

    /// Computes a value from that of a step.
    interface Mapping {
        double apply(double value, int step);
    }

    /// Maps the floats, and leaves the histograms out.
    StepSeries map(boolean dropsName, Mapping mapping) {
        for (int step = 0; step < values.length; step++) {
            if (hasFloat(step)) {
                values[step] = mapping.apply(values[step], step);
            }
        }
        return new StepSeries(labels, isNameDropped || dropsName, values);
    }

    /// Computes a float from each histogram, and leaves the floats out.
    StepSeries measure(ToDoubleFunction<NativeHistogram> function) {
        for (int step = 0; step < values.length; step++) {
            var histogram = histogram(step);
            values[step] = histogram == null ? ABSENT : function.applyAsDouble(histogram);
        }
        return new StepSeries(labels, true, values);
    }

    /// Replaces each histogram by one of the same size.
    void replaceHistograms(UnaryOperator<NativeHistogram> mapping) {
        for (int step = 0; hasHistograms() && step < values.length; step++) {
            int from = step;
            while (step + 1 < values.length && histograms.isRepeated(step + 1)) {
                step++;
            }
            var histogram = histogram(step);
            var mapped = histogram == null ? null : mapping.apply(histogram);
            for (int i = from; i <= step; i++) {
                histograms.set(i, mapped);
            }
        }
    }

    StepSeries filter(IntPredicate isKept) {
        for (int step = 0; step < values.length; step++) {
            if (has(step) && !isKept.test(step)) {
                remove(step);
            }
        }
        return this;
    }

    /// What tells series apart. Behind `or`, one series may have its name at some steps only.
    record Identity(Labels labels, boolean isNameDropped) {
        Identity {
            isNameDropped = isNameDropped && labels.hasName();
        }
    }

    Identity identity() {
        return new Identity(labels, isNameDropped);
    }

    /// Whether both have a sample at some step.
    boolean overlaps(StepSeries other) {
        for (int step = 0; step < values.length; step++) {
            if (has(step) && other.has(step)) {
                return true;
            }
        }
        return false;
    }

    /// Joins series with the same [Identity].
    ///
    /// @throws TerraneException.Rejected if two of them have a value at the same step
    static List<StepSeries> merge(Stream<StepSeries> all) {
        var distinct = new LinkedHashMap<Identity, StepSeries>();
        all.forEach(series -> distinct.merge(series.identity(), series, StepSeries::join));
        return List.copyOf(distinct.values());
    }

    /// Takes the samples of a series that does not [overlap][#overlaps] this one.
    StepSeries join(StepSeries other) {
        for (int step = 0; step < values.length; step++) {
            if (other.has(step)) {
                if (has(step)) {
                    throw PromValues.failed(
                            "vector cannot contain metrics with the same labelset: " + labels);
                }
                copy(other, step);
            }
        }
        return this;
    }
}
