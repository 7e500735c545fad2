package terrane.core.histogram;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;

/// One sample of a native histogram, as Prometheus defines it.
///
/// In an exponential schema, the positive bucket `i` reaches from `base^(i-1)`, exclusive, to
/// `base^i`, with `base = 2^(2^-schema)`. Negative buckets mirror the positive ones. In the schema
/// [#CUSTOM], bucket `i` reaches up to `bounds[i]`, and one more bucket up to infinity.
///
/// The constructor checks nothing, because queries compute negative counts. Call [#checked] for
/// what a client sends.
///
/// @param zeroThreshold the zero bucket reaches this far to both sides of zero
/// @param count all observations; those of NaN are in no bucket
/// @param bounds empty unless the schema is [#CUSTOM]
public record NativeHistogram(
        int schema,
        double zeroThreshold,
        double zeroCount,
        double count,
        double sum,
        HistogramBuckets positive,
        HistogramBuckets negative,
        double[] bounds,
        ResetHint hint) {
    public static final int CUSTOM = -53;
    public static final int SCHEMA_MIN = -4;
    public static final int SCHEMA_MAX = 8;

    /// Prometheus reserves the schemas up to this one.
    private static final int RESERVED_SCHEMA_MAX = 52;

    /// Clients keep at most a few hundred. This bounds the memory and the time of one sample.
    public static final int BUCKETS_MAX = 1 << 16;

    private static final double[] NO_BOUNDS = {};

    /// The bounds of the finest schema from 1 to 2.
    private static final double[] FRACTIONS =
            IntStream.range(0, 1 << SCHEMA_MAX)
                    .mapToDouble(i -> StrictMath.pow(2, Math.scalb((double) i, -SCHEMA_MAX)))
                    .toArray();

    /// What the sender knows of a counter's reset before this sample.
    public enum ResetHint {
        UNKNOWN,
        RESET,
        NO_RESET,
        /// The histogram is no counter.
        GAUGE;

        /// For what is computed from two histograms.
        public ResetHint combine(ResetHint other) {
            return this == other ? this : this == GAUGE || other == GAUGE ? GAUGE : UNKNOWN;
        }
    }

    public static NativeHistogram exponential(
            int schema,
            double zeroThreshold,
            double zeroCount,
            double count,
            double sum,
            HistogramBuckets positive,
            HistogramBuckets negative) {
        return new NativeHistogram(
                schema,
                zeroThreshold,
                zeroCount,
                count,
                sum,
                positive,
                negative,
                NO_BOUNDS,
                ResetHint.UNKNOWN);
    }

    public static NativeHistogram custom(
            double[] bounds, double count, double sum, HistogramBuckets buckets) {
        return new NativeHistogram(
                CUSTOM,
                0,
                0,
                count,
                sum,
                buckets,
                HistogramBuckets.NONE,
                bounds,
                ResetHint.UNKNOWN);
    }

    public NativeHistogram withHint(ResetHint other) {
        return other == hint
                ? this
                : new NativeHistogram(
                        schema,
                        zeroThreshold,
                        zeroCount,
                        count,
                        sum,
                        positive,
                        negative,
                        bounds,
                        other);
    }

    /// For a sample that is taken again at other times, where its word on a reset does not hold.
    public NativeHistogram withoutResetHint() {
        return isGauge() ? this : withHint(ResetHint.UNKNOWN);
    }

    public boolean isCustom() {
        return schema == CUSTOM;
    }

    public boolean isGauge() {
        return hint == ResetHint.GAUGE;
    }

    /// Returns what may be stored: this histogram, in the schema [#SCHEMA_MAX] if its own is finer.
    ///
    /// @param hasIntegerCounts whether the sender counts exactly, so that the buckets must add up
    /// @throws TerraneException.Rejected if it is no histogram of observations
    public NativeHistogram checked(boolean hasIntegerCounts) {
        if (isCustom()) {
            checkCustom();
        } else if (schema < SCHEMA_MIN || schema > RESERVED_SCHEMA_MAX) {
            throw invalid("has an unknown schema; use -4 to 8, or -53: schema=" + schema);
        } else if (bounds.length > 0) {
            throw invalid("with an exponential schema must not have custom bounds");
        } else if (!(zeroThreshold >= 0)) {
            throw invalid("must have a zero threshold of 0 or more: threshold=" + zeroThreshold);
        }
        if (count < 0 || zeroCount < 0 || hasNegative(positive) || hasNegative(negative)) {
            throw invalid("must not have a negative count");
        }
        double total = zeroCount + positive.total() + negative.total();
        boolean isExact = hasIntegerCounts && Math.max(total, count) < 0x1p53;
        if (isExact && (Double.isNaN(sum) ? total > count : total != count)) {
            throw invalid(
                    "must count the observations of its buckets: count=%d, in_buckets=%d"
                            .formatted((long) count, (long) total));
        }
        var stored = schema > SCHEMA_MAX ? HistogramLayout.inSchema(this, SCHEMA_MAX) : this;
        if (Math.max(bounds.length, stored.positive.size() + stored.negative.size())
                > BUCKETS_MAX) {
            throw invalid("has too many buckets; lower its resolution: limit=" + BUCKETS_MAX);
        }
        return stored;
    }

    private void checkCustom() {
        if (zeroThreshold != 0 || zeroCount != 0 || negative.size() > 0) {
            throw invalid("with custom bounds must have no zero bucket and no negative buckets");
        }
        for (int i = 0; i < bounds.length; i++) {
            if (!(bounds[i] < Double.POSITIVE_INFINITY) || (i > 0 && bounds[i] <= bounds[i - 1])) {
                throw invalid("must have ascending bounds below +Inf: bound=" + bounds[i]);
            }
        }
        if (!fitsBounds(positive, bounds)) {
            throw invalid("has a bucket without a bound: bounds=" + bounds.length);
        }
    }

    static boolean fitsBounds(HistogramBuckets buckets, double[] bounds) {
        return buckets.size() == 0
                || (buckets.index(0) >= 0 && buckets.index(buckets.size() - 1) <= bounds.length);
    }

    private static boolean hasNegative(HistogramBuckets buckets) {
        for (int i = 0; i < buckets.size(); i++) {
            if (buckets.count(i) < 0) {
                return true;
            }
        }
        return false;
    }

    private static TerraneException invalid(String what) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "a native histogram %s", what);
    }

    /// Where the positive bucket with an index ends, and the next one begins.
    public double upperBound(int index) {
        if (isCustom()) {
            return index < 0
                    ? Double.NEGATIVE_INFINITY
                    : index < bounds.length ? bounds[index] : Double.POSITIVE_INFINITY;
        }
        long finest = (long) index << (SCHEMA_MAX - schema);
        if (finest == (Double.MAX_EXPONENT + 1L) << SCHEMA_MAX) {
            return Double.MAX_VALUE; // the next bucket is for infinity alone
        }
        return Math.scalb(
                FRACTIONS[(int) (finest & (FRACTIONS.length - 1))],
                Math.clamp(finest >> SCHEMA_MAX, -2_000, 2_000));
    }

    /// Whether a counter has started again since an earlier sample. The hint [ResetHint#NO_RESET]
    /// is not trusted: it speaks of the sender's last sample, which may not be the earlier one.
    public boolean isResetSince(NativeHistogram earlier) {
        if (hint == ResetHint.RESET
                || count < earlier.count
                || isCustom() != earlier.isCustom()
                || schema > earlier.schema
                || zeroThreshold < earlier.zeroThreshold) {
            return true;
        }
        var before = HistogramLayout.fitted(earlier, this);
        var now = isCustom() ? HistogramLayout.fitted(this, before) : this;
        return before.zeroThreshold != now.zeroThreshold
                || now.zeroCount < before.zeroCount
                || now.positive.hasFewerThan(before.positive)
                || now.negative.hasFewerThan(before.negative);
    }

    /// Adds in the finest buckets that both fit into. Both must be custom, or neither.
    public NativeHistogram plus(NativeHistogram other) {
        return combine(other, Double::sum);
    }

    /// As [#plus].
    public NativeHistogram minus(NativeHistogram other) {
        return combine(other, (left, right) -> left - right);
    }

    /// The same as [#minus] and then [#times], as a gauge.
    public NativeHistogram changeSince(NativeHistogram earlier, double factor) {
        if (!hasLayoutOf(earlier)) {
            return minus(earlier).times(factor).withHint(ResetHint.GAUGE);
        }
        return new NativeHistogram(
                schema,
                zeroThreshold,
                isCustom() ? 0 : (zeroCount - earlier.zeroCount) * factor,
                (count - earlier.count) * factor,
                (sum - earlier.sum) * factor,
                positive.minus(earlier.positive, factor),
                negative.minus(earlier.negative, factor),
                bounds,
                ResetHint.GAUGE);
    }

    /// The same observations in buckets that are at least as wide as those of another histogram.
    /// Both must be custom, or neither.
    public NativeHistogram fittedTo(NativeHistogram other) {
        return HistogramLayout.fitted(this, other);
    }

    /// Each in the finest buckets that all fit into. All must be custom, or none.
    public static List<NativeHistogram> inCommonLayout(List<NativeHistogram> histograms) {
        var all = new ArrayList<>(histograms);
        var widest = all.getLast();
        // The first round finds the schema or the bounds. Any round may raise the zero threshold.
        for (int round = 0;
                round < 2 || all.getFirst().zeroThreshold < widest.zeroThreshold;
                round++) {
            for (int i = 0; i < all.size(); i++) {
                widest = all.get(i).fittedTo(widest);
                all.set(i, widest);
            }
        }
        return all;
    }

    /// Whether equal indexes mean the same buckets in both.
    public boolean hasLayoutOf(NativeHistogram other) {
        return schema == other.schema
                && zeroThreshold == other.zeroThreshold
                && Arrays.equals(bounds, other.bounds);
    }

    /// As [#plus], with another operator for the sums and for each pair of counts.
    public NativeHistogram combine(NativeHistogram other, DoubleBinaryOperator operator) {
        var left = HistogramLayout.fitted(this, other);
        var right = HistogramLayout.fitted(other, left);
        while (left.zeroThreshold < right.zeroThreshold) {
            left = HistogramLayout.fitted(left, right);
            right = HistogramLayout.fitted(right, left);
        }
        return new NativeHistogram(
                left.schema,
                left.zeroThreshold,
                operator.applyAsDouble(left.zeroCount, right.zeroCount),
                operator.applyAsDouble(count, other.count),
                operator.applyAsDouble(sum, other.sum),
                left.positive.combine(right.positive, operator),
                left.negative.combine(right.negative, operator),
                left.bounds,
                hint.combine(other.hint));
    }

    public NativeHistogram times(double factor) {
        return new NativeHistogram(
                schema,
                zeroThreshold,
                isCustom() ? 0 : zeroCount * factor,
                count * factor,
                sum * factor,
                positive.times(factor),
                negative.times(factor),
                bounds,
                factor < 0 ? ResetHint.GAUGE : hint);
    }

    /// A division by 0 leaves only the zero bucket.
    public NativeHistogram dividedBy(double divisor) {
        var kept = divisor == 0 ? withoutBuckets() : this;
        return new NativeHistogram(
                schema,
                zeroThreshold,
                isCustom() ? 0 : zeroCount / divisor,
                count / divisor,
                sum / divisor,
                kept.positive.dividedBy(divisor),
                kept.negative.dividedBy(divisor),
                bounds,
                divisor < 0 ? ResetHint.GAUGE : hint);
    }

    /// Keeps the zero bucket, the count and the sum.
    public NativeHistogram withoutBuckets() {
        return new NativeHistogram(
                schema,
                zeroThreshold,
                zeroCount,
                count,
                sum,
                HistogramBuckets.NONE,
                HistogramBuckets.NONE,
                bounds,
                hint);
    }

    /// About what it takes on the heap.
    public long sizeBytes() {
        return 160 + 12L * (positive.size() + negative.size()) + 8L * bounds.length;
    }

    /// Whether all but the hint is equal. NaN equals NaN, and 0 equals -0.
    public boolean hasSameValue(NativeHistogram other) {
        return schema == other.schema
                && isSame(zeroThreshold, other.zeroThreshold)
                && isSame(zeroCount, other.zeroCount)
                && isSame(count, other.count)
                && isSame(sum, other.sum)
                && positive.equals(other.positive)
                && negative.equals(other.negative)
                && Arrays.equals(bounds, other.bounds);
    }

    private static boolean isSame(double one, double other) {
        return one == other || (Double.isNaN(one) && Double.isNaN(other));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof NativeHistogram that && hint == that.hint && hasSameValue(that);
    }

    @Override
    public int hashCode() {
        return Objects.hash(schema, positive, negative, hint);
    }
}
