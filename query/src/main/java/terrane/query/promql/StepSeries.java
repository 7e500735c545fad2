package terrane.query.promql;

import static terrane.core.scan.SampleSink.isAbsent;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/// A series with one value for each step; [SampleSink#ABSENT] where it has none. The next operator
/// may overwrite the values.
///
/// @param isNameDropped whether the result will not have the metric's name. Until then
///   `label_replace` can read it
public record StepSeries(Labels labels, boolean isNameDropped, double[] values) {
    Labels finalLabels() {
        return isNameDropped ? labels.withoutName() : labels;
    }

    public boolean has(int step) {
        return !isAbsent(values[step]);
    }

    boolean hasSamples() {
        for (double value : values) {
            if (!isAbsent(value)) {
                return true;
            }
        }
        return false;
    }

    long sizeBytes() {
        return labels.sizeBytes() + 8L * values.length;
    }

    /// Computes a value from that of a step.
    interface Mapping {
        double apply(double value, int step);
    }

    StepSeries map(boolean dropsName, Mapping mapping) {
        for (int step = 0; step < values.length; step++) {
            if (has(step)) {
                values[step] = mapping.apply(values[step], step);
            }
        }
        return new StepSeries(labels, isNameDropped || dropsName, values);
    }

    /// Joins series with equal labels.
    ///
    /// @throws TerraneException.Rejected if two of them have a value at the same step
    static List<StepSeries> merge(Stream<StepSeries> all) {
        var distinct = new LinkedHashMap<Labels, StepSeries>();
        all.forEach(series -> distinct.merge(series.labels, series, StepSeries::join));
        return List.copyOf(distinct.values());
    }

    private StepSeries join(StepSeries other) {
        for (int step = 0; step < values.length; step++) {
            if (other.has(step)) {
                if (has(step)) {
                    throw PromValues.failed(
                            "vector cannot contain metrics with the same labelset: " + labels);
                }
                values[step] = other.values[step];
            }
        }
        return this;
    }
}
