package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// The buckets of one classic histogram at one step. Each counts the observations up to its bound
/// `le`.
final class Buckets {
    /// Smaller relative differences between counts come from rounding.
    private static final double TOLERANCE = 1e-12;

    private final List<Bucket> series;
    private final double[] bounds;
    private final double[] counts;
    private int size;

    private record Bucket(double bound, StepSeries counts) {}

    interface Statistic {
        double of(Buckets buckets, int step);
    }

    private Buckets(List<StepSeries> members) {
        series =
                members.stream()
                        .flatMap(each ->
                                PromValues.number(each.labels().value("le")).stream()
                                        .mapToObj(bound -> new Bucket(bound, each)))
                        .sorted(Comparator.comparingDouble(Bucket::bound))
                        .toList();
        bounds = new double[series.size()];
        counts = new double[series.size()];
    }

    /// Computes one series for each histogram.
    static List<StepSeries> evaluate(
            List<StepSeries> all, QueryMemory memory, Statistic statistic) {
        var results = new ArrayList<StepSeries>();
        Aggregations.groups(all, name -> !name.equals("le"))
                .forEach((labels, members) -> {
                    var buckets = new Buckets(members);
                    var result = memory.series(labels, true, members.getFirst().values().length);
                    Arrays.setAll(
                            result.values(),
                            step -> buckets.load(step) ? statistic.of(buckets, step) : ABSENT);
                    results.add(result);
                });
        return results;
    }

    private boolean load(int step) {
        size = 0;
        for (var bucket : series) {
            if (bucket.counts().has(step)) {
                if (size == 0 || bounds[size - 1] != bucket.bound()) {
                    bounds[size] = bucket.bound();
                    counts[size++] = 0;
                }
                counts[size - 1] += bucket.counts().values()[step];
            }
        }
        return size > 0;
    }

    double quantile(double quantile) {
        if (!(quantile >= 0 && quantile <= 1)) {
            return Statistics.outside(quantile);
        }
        for (int i = 1; i < size; i++) {
            if (counts[i] - counts[i - 1] < TOLERANCE * (counts[i] + counts[i - 1])) {
                counts[i] = counts[i - 1];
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

    private boolean isComplete() {
        return bounds[size - 1] == Double.POSITIVE_INFINITY && counts[size - 1] != 0;
    }

    double fraction(double lower, double upper) {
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
