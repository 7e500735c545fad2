package terrane.query.promql.histogram;

import terrane.core.histogram.NativeHistogram;

import java.util.ArrayList;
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
        var negative = histogram.negative();
        var positive = histogram.positive();
        double zero = histogram.zeroThreshold();
        var all = new ArrayList<BoundedBucket>(negative.size() + 1 + positive.size());
        for (int i = negative.size() - 1; i >= 0; i--) {
            double lower = -histogram.upperBound(negative.index(i));
            double upper = -start(histogram, negative.index(i));
            all.add(new BoundedBucket(lower, upper, true, false, negative.count(i)));
        }
        if (histogram.zeroCount() != 0) {
            all.add(new BoundedBucket(-zero, zero, true, true, histogram.zeroCount()));
        }
        for (int i = 0; i < positive.size(); i++) {
            int index = positive.index(i);
            all.add(
                    new BoundedBucket(
                            start(histogram, index),
                            histogram.upperBound(index),
                            histogram.isCustom() && index == 0,
                            true,
                            positive.count(i)));
        }
        return all;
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
