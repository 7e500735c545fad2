package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;
import static terrane.core.scan.SampleSink.isAbsent;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.histogram.HistogramSums;
import terrane.query.promql.histogram.PromAnnotations;
import terrane.query.promql.histogram.StepSink;
import terrane.query.promql.window.Statistics;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// An aggregation that takes series one by one, so that regions can compute parts of it. The state
/// of a group is an array with one section for each number that it keeps of a step; the first has
/// the counts.
public enum Accumulator {
    COUNT(1),
    GROUP(1),
    MIN(2),
    MAX(2),
    /// Keeps the sum and its rounding error.
    SUM(3),
    /// As [#SUM], and a scaled sum in case that one overflows.
    AVG(4),
    /// Keeps the mean and the sum of squared deviations.
    STDDEV(3),
    STDVAR(3);

    private final int sections;

    Accumulator(int sections) {
        this.sections = sections;
    }

    static Optional<Accumulator> named(String name) {
        return Arrays.stream(values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst();
    }

    /// What one group has got so far.
    static final class Group implements StepSink {
        private final Accumulator accumulator;
        private final int steps;
        private final PromAnnotations annotations;
        private final double[] state;
        private @Nullable HistogramSums histograms;

        Group(Accumulator accumulator, int steps, QueryMemory memory, PromAnnotations annotations) {
            memory.add(8L * accumulator.sections * steps);
            this.accumulator = accumulator;
            this.steps = steps;
            this.annotations = annotations;
            this.state = new double[accumulator.sections * steps];
        }

        /// Continues the state that a region has of floats.
        Group(Accumulator accumulator, double[] state, PromAnnotations annotations) {
            this.accumulator = accumulator;
            this.steps = state.length / accumulator.sections;
            this.annotations = annotations;
            this.state = state;
        }

        private HistogramSums histograms() {
            if (histograms == null) {
                histograms = new HistogramSums(steps, annotations);
            }
            return histograms;
        }

        @Override
        public void add(double[] values, int from, int to) {
            accumulator.add(state, values, from, to);
        }

        @Override
        public long add(int step, NativeHistogram histogram) {
            switch (accumulator) {
                case SUM, AVG -> {
                    long bytes = histograms == null ? 8L * steps : 0;
                    return bytes + histograms().add(step, histogram);
                }
                case COUNT, GROUP -> state[step]++;
                case MIN, MAX, STDDEV, STDVAR ->
                        annotations.ignoreHistogram(accumulator.name().toLowerCase(Locale.ROOT));
            }
            return 0;
        }

        /// What a region sends: the state of the floats, and then that of the histograms if it has
        /// any.
        Stream<RawSeries> states(Labels labels) {
            var floats = new RawSeries(labels, new long[0], state);
            return histograms == null
                    ? Stream.of(floats)
                    : Stream.of(floats, histograms.state(labels));
        }

        /// Adds one of the [#states] that another region has of the same group.
        void merge(RawSeries other) {
            if (other.hasHistograms()) {
                histograms().merge(other);
            } else {
                accumulator.merge(state, other.values());
            }
        }

        StepSeries result(Labels labels, boolean isNameDropped) {
            var result = new StepSeries(labels, isNameDropped, accumulator.result(state));
            if (histograms != null) {
                histograms.addTo(result, accumulator == AVG);
            }
            return result;
        }
    }

    /// Adds some steps of a series.
    private void add(double[] state, double[] values, int from, int to) {
        if (this == SUM) {
            addToSums(state, values, from, to);
            return;
        }
        if (this == COUNT || this == GROUP) {
            for (int step = from; step < to; step++) {
                state[step] += isAbsent(values[step]) ? 0 : 1;
            }
            return;
        }
        for (int step = from; step < to; step++) {
            double value = values[step];
            if (!isAbsent(value)) {
                add(state, step, values.length, 1, value, 0, value * Statistics.SCALE);
            }
        }
    }

    /// Most queries ask for a sum, so it has a loop without other cases.
    private static void addToSums(double[] state, double[] values, int from, int to) {
        int sums = values.length;
        int errors = 2 * values.length;
        for (int step = from; step < to; step++) {
            double value = values[step];
            if (!isAbsent(value)) {
                double known = state[sums + step];
                double sum = known + value;
                state[step]++;
                state[sums + step] = sum;
                state[errors + step] += Statistics.error(known, value, sum);
            }
        }
    }

    private void add(
            double[] state,
            int step,
            int steps,
            double count,
            double first,
            double second,
            double scaled) {
        int at = step + steps;
        double known = state[step];
        state[step] += count;
        switch (this) {
            case SUM, AVG -> {
                double sum = state[at] + first;
                state[at + steps] += Statistics.error(state[at], first, sum) + second;
                state[at] = sum;
                if (this == AVG) {
                    state[at + 2 * steps] += scaled;
                }
            }
            case MIN, MAX -> {
                if (known == 0
                        || Double.isNaN(state[at])
                        || (this == MIN ? first < state[at] : first > state[at])) {
                    state[at] = first;
                }
            }
            case STDDEV, STDVAR -> {
                double delta = first - state[at];
                state[at] += delta * (count / state[step]);
                state[at + steps] += second + delta * (first - state[at]) * count;
            }
            default -> {}
        }
    }

    private void merge(double[] state, double[] other) {
        int steps = state.length / sections;
        double[] all = Arrays.copyOf(other, AVG.sections * steps);
        for (int step = 0; step < steps; step++) {
            if (all[step] > 0) {
                add(
                        state,
                        step,
                        steps,
                        all[step],
                        all[step + steps],
                        all[step + 2 * steps],
                        all[step + 3 * steps]);
            }
        }
    }

    private double[] result(double[] state) {
        double[] values = new double[state.length / sections];
        Arrays.setAll(
                values, step -> state[step] == 0 ? ABSENT : result(state, step, values.length));
        return values;
    }

    private double result(double[] state, int step, int steps) {
        int at = step + steps;
        return switch (this) {
            case COUNT -> state[step];
            case GROUP -> 1;
            case MIN, MAX -> state[at];
            case SUM -> Statistics.corrected(state[at], state[at + steps]);
            case AVG ->
                    Double.isFinite(state[at])
                            ? SUM.result(state, step, steps) / state[step]
                            : state[at + 2 * steps] / state[step] / Statistics.SCALE;
            case STDVAR -> state[at + steps] / state[step];
            case STDDEV -> Math.sqrt(state[at + steps] / state[step]);
        };
    }
}
