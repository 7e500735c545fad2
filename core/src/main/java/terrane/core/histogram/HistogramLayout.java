package terrane.core.histogram;

import java.util.Arrays;

/// Moves the observations of a histogram into wider buckets.
final class HistogramLayout {
    private HistogramLayout() {}

    /// Returns a histogram with buckets that are at least as wide as those of another. Its zero
    /// threshold becomes greater than the other's if that lies within a bucket with observations.
    static NativeHistogram fitted(NativeHistogram histogram, NativeHistogram other) {
        if (histogram.isCustom()) {
            return Arrays.equals(histogram.bounds(), other.bounds())
                    ? histogram
                    : withCommonBounds(histogram, other.bounds());
        }
        var widened =
                histogram.zeroThreshold() < other.zeroThreshold()
                        ? withThreshold(histogram, other.zeroThreshold())
                        : histogram;
        return widened.schema() > other.schema() ? inSchema(widened, other.schema()) : widened;
    }

    static NativeHistogram inSchema(NativeHistogram histogram, int schema) {
        return NativeHistogram.exponential(
                        schema,
                        histogram.zeroThreshold(),
                        histogram.zeroCount(),
                        histogram.count(),
                        histogram.sum(),
                        histogram.positive().coarser(histogram.schema() - schema),
                        histogram.negative().coarser(histogram.schema() - schema))
                .withHint(histogram.hint());
    }

    private static NativeHistogram withThreshold(NativeHistogram histogram, double least) {
        var positive = histogram.positive();
        var negative = histogram.negative();
        int positives = countBelow(histogram, positive, least);
        int negatives = countBelow(histogram, negative, least);
        double threshold = least;
        double zeroCount = histogram.zeroCount();
        for (int i = 0; i < positives; i++) {
            zeroCount += positive.count(i);
            threshold = Math.max(threshold, histogram.upperBound(positive.index(i)));
        }
        for (int i = 0; i < negatives; i++) {
            zeroCount += negative.count(i);
            threshold = Math.max(threshold, histogram.upperBound(negative.index(i)));
        }
        return NativeHistogram.exponential(
                        histogram.schema(),
                        threshold,
                        zeroCount,
                        histogram.count(),
                        histogram.sum(),
                        positive.from(positives),
                        negative.from(negatives))
                .withHint(histogram.hint());
    }

    /// How many buckets begin below a threshold.
    private static int countBelow(
            NativeHistogram histogram, HistogramBuckets buckets, double threshold) {
        int below = 0;
        while (below < buckets.size()
                && histogram.upperBound(buckets.index(below) - 1) < threshold) {
            below++;
        }
        return below;
    }

    private static NativeHistogram withCommonBounds(NativeHistogram histogram, double[] others) {
        double[] common =
                Arrays.stream(histogram.bounds()).filter(each -> has(others, each)).toArray();
        var buckets = histogram.positive();
        var merged = new HistogramBuckets.Builder(buckets.size());
        int index = 0;
        for (int i = 0; i < buckets.size(); i++) {
            double upper = histogram.upperBound(buckets.index(i));
            while (index < common.length && common[index] < upper) {
                index++;
            }
            merged.add(index, buckets.count(i));
        }
        return NativeHistogram.custom(common, histogram.count(), histogram.sum(), merged.build())
                .withHint(histogram.hint());
    }

    private static boolean has(double[] bounds, double bound) {
        return Arrays.binarySearch(bounds, bound) >= 0
                || (bound == 0 && Arrays.binarySearch(bounds, -bound) >= 0);
    }
}
