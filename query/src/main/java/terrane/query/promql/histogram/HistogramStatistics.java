package terrane.query.promql.histogram;

import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.NativeHistogram;

import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/// Estimates what a native histogram has observed. Within an exponential bucket the logarithms of
/// the observations are taken to be spread evenly; within any other bucket the observations are.
public final class HistogramStatistics {
    private final NativeHistogram histogram;
    private final List<BoundedBucket> buckets;

    public HistogramStatistics(NativeHistogram histogram) {
        this.histogram = histogram;
        this.buckets = BoundedBucket.of(histogram);
    }

    /// The functions that take only a histogram.
    public static Optional<ToDoubleFunction<NativeHistogram>> named(String name) {
        ToDoubleFunction<NativeHistogram> function =
                switch (name) {
                    case "histogram_count" -> NativeHistogram::count;
                    case "histogram_sum" -> NativeHistogram::sum;
                    case "histogram_avg" -> each -> each.sum() / each.count();
                    case "histogram_stdvar" -> each -> new HistogramStatistics(each).variance();
                    case "histogram_stddev" ->
                            each -> Math.sqrt(new HistogramStatistics(each).variance());
                    default -> null;
                };
        return Optional.ofNullable(function);
    }

    private double variance() {
        double mean = histogram.sum() / histogram.count();
        double squares = 0;
        for (var bucket : buckets) {
            double distance = middle(bucket) - mean;
            squares += bucket.count() * distance * distance;
        }
        return squares / histogram.count();
    }

    private double middle(BoundedBucket bucket) {
        if (histogram.isCustom()) {
            return (bucket.lower() + bucket.upper()) / 2;
        }
        return bucket.hasZero() ? 0 : geometricMean(bucket);
    }

    private static double geometricMean(BoundedBucket bucket) {
        return Math.copySign(Math.sqrt(bucket.lower() * bucket.upper()), bucket.upper());
    }

    /// Whether some observations were NaN. They count as greater than all others.
    public boolean hasNanObservations() {
        return Double.isNaN(histogram.sum()) && inBuckets() < histogram.count();
    }

    private double inBuckets() {
        return histogram.zeroCount() + histogram.positive().total() + histogram.negative().total();
    }

    public double quantile(double quantile) {
        if (!(quantile >= 0 && quantile <= 1)) {
            return quantile * Double.POSITIVE_INFINITY;
        }
        if (histogram.count() == 0 || buckets.isEmpty()) {
            return Double.NaN;
        }
        // Counting from the nearer end loses less by rounding.
        boolean isRising = quantile < 0.5 || Double.isNaN(histogram.sum());
        double rank = (isRising ? quantile : 1 - quantile) * histogram.count();
        double passed = 0;
        int found = 0;
        for (int i = 0, size = buckets.size(); i < size; i++) {
            found = isRising ? i : size - 1 - i;
            passed += BoundedBucket.countAt(histogram, found);
            if (passed >= rank) {
                break;
            }
        }
        var bucket = narrowed(buckets.get(found));
        passed = Math.min(passed, histogram.count());
        if (histogram.isCustom() && bucket.lower() == Double.NEGATIVE_INFINITY) {
            return bucket.upper();
        }
        if (histogram.isCustom() && bucket.upper() == Double.POSITIVE_INFINITY) {
            return bucket.lower();
        }
        if (passed < rank) {
            return Double.isNaN(histogram.sum()) ? Double.NaN : bucket.upper();
        }
        double below = isRising ? rank - (passed - bucket.count()) : passed - rank;
        return valueAt(bucket, below / bucket.count());
    }

    /// Takes a bucket around zero to end there, on a side where nothing else was observed.
    private BoundedBucket narrowed(BoundedBucket bucket) {
        if (histogram.isCustom()) {
            return bucket.lower() == Double.NEGATIVE_INFINITY && bucket.upper() > 0
                    ? bucket.between(0, bucket.upper())
                    : bucket;
        }
        boolean hasPositive = histogram.positive().size() > 0;
        boolean hasNegative = histogram.negative().size() > 0;
        if (!bucket.hasZero() || hasPositive == hasNegative) {
            return bucket;
        }
        return hasPositive ? bucket.between(0, bucket.upper()) : bucket.between(bucket.lower(), 0);
    }

    private boolean isLinear(BoundedBucket bucket) {
        return histogram.isCustom() || bucket.hasZero();
    }

    /// The value below which a share of a bucket's observations lie.
    private double valueAt(BoundedBucket bucket, double share) {
        if (isLinear(bucket)) {
            return bucket.lower() + (bucket.upper() - bucket.lower()) * share;
        }
        return bucket.lower() * Math.pow(bucket.upper() / bucket.lower(), share);
    }

    /// The share of the observations between two values.
    public double fraction(double lower, double upper) {
        if (histogram.count() == 0 || Double.isNaN(lower) || Double.isNaN(upper)) {
            return Double.NaN;
        }
        return lower >= upper ? 0 : (rank(upper) - rank(lower)) / histogram.count();
    }

    /// About how many observations are at most a value.
    private double rank(double value) {
        double all = Double.isNaN(histogram.sum()) ? inBuckets() : histogram.count();
        double below = 0;
        for (int i = 0, size = buckets.size(); i < size; i++) {
            var bucket = narrowed(buckets.get(i));
            if (value <= bucket.lower()) {
                return Math.min(all, below);
            }
            if (value < bucket.upper()) {
                return Math.min(all, below + bucket.count() * shareBelow(bucket, value));
            }
            below += bucket.count();
        }
        return all;
    }

    private double shareBelow(BoundedBucket bucket, double value) {
        if (bucket.lower() == Double.NEGATIVE_INFINITY) {
            return 1;
        }
        return isLinear(bucket)
                ? (value - bucket.lower()) / (bucket.upper() - bucket.lower())
                : Math.log(value / bucket.lower()) / Math.log(bucket.upper() / bucket.lower());
    }

    /// Keeps the observations on one side of a limit. If it loses any, the sum is an estimate. The
    /// observations of a bucket without an end are taken to lie beyond every finite limit.
    NativeHistogram trimmed(double limit, boolean keepsLower) {
        double[] kept = new double[buckets.size()];
        double count = 0;
        double sum = 0;
        boolean isWhole = true;
        for (int i = 0; i < kept.length; i++) {
            var bucket = narrowed(buckets.get(i));
            kept[i] = bucket.count() * shareKept(bucket, limit, keepsLower);
            isWhole &= kept[i] == bucket.count();
            if (kept[i] != 0) {
                var rest =
                        keepsLower
                                ? bucket.between(bucket.lower(), Math.min(bucket.upper(), limit))
                                : bucket.between(Math.max(bucket.lower(), limit), bucket.upper());
                count += kept[i];
                sum += kept[i] * typicalValue(rest, isLinear(bucket));
            }
        }
        return isWhole ? histogram : withCounts(kept, count, sum);
    }

    private double shareKept(BoundedBucket bucket, double limit, boolean keepsLower) {
        if (keepsLower ? limit >= bucket.upper() : limit <= bucket.lower()) {
            return 1;
        }
        if (!(limit > bucket.lower() && limit < bucket.upper())
                || (Double.isInfinite(bucket.lower()) && Double.isInfinite(bucket.upper()))) {
            return 0;
        }
        double below = shareBelow(bucket, limit);
        return keepsLower ? below : 1 - below;
    }

    private static double typicalValue(BoundedBucket bucket, boolean isLinear) {
        if (Double.isInfinite(bucket.lower()) || Double.isInfinite(bucket.upper())) {
            return Double.isFinite(bucket.lower())
                    ? bucket.lower()
                    : Double.isFinite(bucket.upper()) ? bucket.upper() : 0;
        }
        return isLinear ? (bucket.lower() + bucket.upper()) / 2 : geometricMean(bucket);
    }

    /// @param counts one for each of [#buckets]
    private NativeHistogram withCounts(double[] counts, double count, double sum) {
        int negatives = histogram.negative().size();
        int positives = histogram.positive().size();
        var negative = new HistogramBuckets.Builder(negatives);
        for (int i = 0; i < negatives; i++) {
            negative.add(histogram.negative().index(i), counts[negatives - 1 - i]);
        }
        var positive = new HistogramBuckets.Builder(positives);
        for (int i = 0; i < positives; i++) {
            positive.add(histogram.positive().index(i), counts[counts.length - positives + i]);
        }
        return new NativeHistogram(
                histogram.schema(),
                histogram.zeroThreshold(),
                histogram.zeroCount() == 0 ? 0 : counts[negatives],
                count,
                sum,
                positive.build(),
                negative.build(),
                histogram.bounds(),
                histogram.hint());
    }
}
