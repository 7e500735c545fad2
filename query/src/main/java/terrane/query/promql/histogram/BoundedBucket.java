package terrane.query.promql.histogram;

import terrane.core.histogram.NativeHistogram;

import java.util.AbstractList;
import java.util.List;

/// A bucket of a native histogram with its bounds.
public record BoundedBucket(
        double lower,
        double upper,
        boolean isLowerIncluded,
        boolean isUpperIncluded,
        double count) {
    /// The buckets with observations, in ascending order. None reaches into the zero bucket.
    public static List<BoundedBucket> of(NativeHistogram histogram) {
        return new AbstractList<>() {
            @Override
            public BoundedBucket get(int place) {
                return at(histogram, place);
            }

            @Override
            public int size() {
                return firstPositive(histogram) + histogram.positive().size();
            }
        };
    }

    private static int firstPositive(NativeHistogram histogram) {
        return histogram.negative().size() + (histogram.zeroCount() == 0 ? 0 : 1);
    }

    /// The count of one of [#of], without the work for its bounds.
    static double countAt(NativeHistogram histogram, int place) {
        int positive = place - firstPositive(histogram);
        if (positive >= 0) {
            return histogram.positive().count(positive);
        }
        int negative = histogram.negative().size() - 1 - place;
        return negative >= 0 ? histogram.negative().count(negative) : histogram.zeroCount();
    }

    private static BoundedBucket at(NativeHistogram histogram, int place) {
        double count = countAt(histogram, place);
        int positive = place - firstPositive(histogram);
        if (positive >= 0) {
            int index = histogram.positive().index(positive);
            return new BoundedBucket(
                    start(histogram, index),
                    histogram.upperBound(index),
                    histogram.isCustom() && index == 0,
                    true,
                    count);
        }
        int negative = histogram.negative().size() - 1 - place;
        if (negative >= 0) {
            int index = histogram.negative().index(negative);
            return new BoundedBucket(
                    -histogram.upperBound(index), -start(histogram, index), true, false, count);
        }
        return new BoundedBucket(
                -histogram.zeroThreshold(), histogram.zeroThreshold(), true, true, count);
    }

    private static double start(NativeHistogram histogram, int index) {
        double start = histogram.upperBound(index - 1);
        return start > 0 ? Math.max(start, histogram.zeroThreshold()) : start;
    }

    boolean hasZero() {
        return lower <= 0 && upper >= 0;
    }

    BoundedBucket between(double newLower, double newUpper) {
        return new BoundedBucket(newLower, newUpper, isLowerIncluded, isUpperIncluded, count);
    }
}
