package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;

import terrane.query.promql.histogram.HistogramStatistics;
import terrane.query.promql.histogram.PromAnnotations;
import terrane.query.promql.window.Statistics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;

/// The buckets of one classic histogram at one step. Each counts the observations up to its bound
/// `le`. The functions over them take native histograms as well.
final class Buckets {
    /// Smaller relative differences between counts come from rounding.
    private static final double TOLERANCE = 1e-12;

    private final PromAnnotations annotations;
    private final String forMetric;
    private final List<Bucket> series;
    private final double[] bounds;
    private final double[] counts;
    private int size;
    private boolean wasMended;

    private record Bucket(double bound, StepSeries counts) {}

    /// A function of either kind of histogram, with its scalars for each step.
    sealed interface Statistic {
        /// @param isWanted tells the steps that get a result
        record Quantile(double[] quantiles, IntPredicate isWanted) implements Statistic {}

        record Fraction(double[] lower, double[] upper) implements Statistic {}
    }

    private Buckets(List<StepSeries> members, PromAnnotations annotations) {
        this.annotations = annotations;
        this.forMetric = PromAnnotations.forMetric(members.getFirst().labels().value(Labels.NAME));
        series = new ArrayList<>();
        for (var member : members) {
            var text = member.labels().value("le");
            var bound = PromValues.number(text);
            if (bound.isPresent()) {
                series.add(new Bucket(bound.getAsDouble(), member));
            } else if (member.hasFloats()) {
                annotations.warnOfBound(text, forMetric);
            }
        }
        series.sort(Comparator.comparingDouble(Bucket::bound));
        bounds = new double[series.size()];
        counts = new double[series.size()];
    }

    /// Computes one series for each histogram.
    static List<StepSeries> evaluate(
            List<StepSeries> all,
            Statistic statistic,
            QueryMemory memory,
            PromAnnotations annotations) {
        var results = new ArrayList<StepSeries>();
        Aggregations.groups(all, name -> !name.equals("le"))
                .forEach((labels, members) -> {
                    memory.checkpoint();
                    var buckets = new Buckets(members, annotations);
                    int steps = members.getFirst().values().length;
                    var result = memory.series(labels, true, steps);
                    Arrays.setAll(
                            result.values(),
                            step -> buckets.load(step) ? buckets.value(statistic, step) : ABSENT);
                    results.add(result);
                    for (var member : members) {
                        if (member.hasHistograms() && member.labels().equals(labels)) {
                            buckets.addNative(member, statistic, result);
                        } else if (member.hasHistograms()) {
                            results.add(memory.series(member.labels(), true, steps));
                            buckets.addNative(member, statistic, results.getLast());
                        }
                    }
                });
        return results;
    }

    private double value(Statistic statistic, int step) {
        return switch (statistic) {
            case Statistic.Quantile(var quantiles, var isWanted) ->
                    isWanted.test(step) ? quantile(quantiles[step]) : ABSENT;
            case Statistic.Fraction(var lower, var upper) -> fraction(lower[step], upper[step]);
        };
    }

    /// @param result may have the values of a classic histogram with the same labels
    private void addNative(StepSeries member, Statistic statistic, StepSeries result) {
        QueryMemory.checkInterrupt();
        for (int step = 0; step < member.values().length; step++) {
            var histogram = member.histogram(step);
            if (histogram != null && result.has(step)) {
                annotations.warn(
                        "vector contains a mix of classic and native histograms" + forMetric);
                result.remove(step);
            } else if (histogram != null) {
                result.values()[step] = value(new HistogramStatistics(histogram), statistic, step);
            }
        }
    }

    private double value(HistogramStatistics histogram, Statistic statistic, int step) {
        double value =
                switch (statistic) {
                    case Statistic.Quantile(var quantiles, var isWanted) ->
                            isWanted.test(step) ? histogram.quantile(quantiles[step]) : ABSENT;
                    case Statistic.Fraction(var lower, var upper) ->
                            histogram.fraction(lower[step], upper[step]);
                };
        if (histogram.hasNanObservations()) {
            annotations.informOfNanObservations(
                    statistic instanceof Statistic.Fraction, value, forMetric);
        }
        return value;
    }

    private boolean load(int step) {
        size = 0;
        for (var bucket : series) {
            if (bucket.counts().hasFloat(step)) {
                if (size == 0 || bounds[size - 1] != bucket.bound()) {
                    bounds[size] = bucket.bound();
                    counts[size++] = 0;
                }
                counts[size - 1] += bucket.counts().values()[step];
            }
        }
        return size > 0;
    }

    private double quantile(double quantile) {
        if (!(quantile >= 0 && quantile <= 1)) {
            return Statistics.outside(quantile);
        }
        for (int i = 1; i < size; i++) {
            if (counts[i] - counts[i - 1] < TOLERANCE * (counts[i] + counts[i - 1])) {
                mend(i);
            }
        }
        if (size < 2 || !isComplete()) {
            return Double.NaN;
        }
        double rank = quantile * counts[size - 1];
        int at = 0;
        while (at < size - 1 && !(counts[at] >= rank)) {
            at++;
        }
        if (at == size - 1) {
            return bounds[at - 1];
        }
        if (at == 0) {
            return bounds[0] <= 0 ? bounds[0] : bounds[0] * (rank / counts[0]);
        }
        return bounds[at - 1]
                + (bounds[at] - bounds[at - 1])
                        * ((rank - counts[at - 1]) / (counts[at] - counts[at - 1]));
    }

    /// Gives a bucket the count of the one before it.
    private void mend(int at) {
        if (!wasMended && counts[at - 1] - counts[at] > TOLERANCE * (counts[at] + counts[at - 1])) {
            wasMended = true;
            annotations.inform(
                    "input to histogram_quantile needed to be fixed for monotonicity" + forMetric);
        }
        counts[at] = counts[at - 1];
    }

    private boolean isComplete() {
        return bounds[size - 1] == Double.POSITIVE_INFINITY && counts[size - 1] != 0;
    }

    private double fraction(double lower, double upper) {
        if (!isComplete() || Double.isNaN(lower) || Double.isNaN(upper)) {
            return Double.NaN;
        }
        double total = counts[size - 1];
        return lower >= upper
                ? 0
                : (Math.min(total, rank(upper)) - Math.min(total, rank(lower))) / total;
    }

    /// About how many observations are at most a value.
    private double rank(double value) {
        double from = bounds[0] > 0 ? 0 : Double.NEGATIVE_INFINITY;
        double below = 0;
        for (int i = 0; i < size && value > from; i++) {
            if (value < bounds[i]) {
                return from == Double.NEGATIVE_INFINITY
                        ? counts[i]
                        : below + (counts[i] - below) * (value - from) / (bounds[i] - from);
            }
            from = bounds[i];
            below = counts[i];
        }
        return below;
    }
}
