package terrane.query.promql.histogram;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.BucketSums;
import terrane.core.histogram.BucketSums.Part;
import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.window.Statistics;

import java.util.Arrays;
import java.util.List;

/// Adds histograms up in place, and keeps what the additions lose by rounding.
final class HistogramSum {
    // Places in `totals`.
    private static final int ZERO_COUNT = 0;
    private static final int COUNT = 2;
    private static final int SUM = 4;

    /// Its counts mean nothing.
    private NativeHistogram layout;

    /// Each with its rounding error behind it.
    private final double[] totals = new double[6];

    private BucketSums positive = new BucketSums();
    private BucketSums negative = new BucketSums();

    /// How many were added. NaN if some have custom bounds and others do not.
    private double count;

    /// What [#sum] and [#error] are multiplied by: less than 1 once they would overflow, because
    /// their mean may not.
    private double scale;

    HistogramSum(NativeHistogram first) {
        this(first, 1, 1);
    }

    /// @param first the sum of `count` histograms, multiplied by `scale`
    HistogramSum(NativeHistogram first, double count, double scale) {
        this.layout = first.withoutBuckets();
        this.count = count;
        this.scale = scale;
        addFitting(first);
    }

    NativeHistogram sum() {
        return get(Part.ROUNDED);
    }

    NativeHistogram error() {
        return get(Part.ERROR);
    }

    private NativeHistogram get(Part part) {
        return new NativeHistogram(
                layout.schema(),
                layout.zeroThreshold(),
                part.of(totals, ZERO_COUNT),
                part.of(totals, COUNT),
                part.of(totals, SUM),
                positive.get(part),
                negative.get(part),
                layout.bounds(),
                layout.hint());
    }

    double count() {
        return count;
    }

    double scale() {
        return scale;
    }

    long sizeBytes() {
        return 176 + 8L * layout.bounds().length + positive.sizeBytes() + negative.sizeBytes();
    }

    void add(NativeHistogram histogram, PromAnnotations annotations) {
        add(histogram, 1, 1, annotations);
    }

    /// @param more the sum of `moreCount` histograms, multiplied by `moreScale`
    void add(
            NativeHistogram more, double moreCount, double moreScale, PromAnnotations annotations) {
        count += more.isCustom() == layout.isCustom() ? moreCount : Double.NaN;
        if (Double.isNaN(count)) {
            return;
        }
        annotations.checkBounds(layout, more, "aggregation");
        boolean isOverflow =
                Double.isInfinite(totals[COUNT] + more.count())
                        || Double.isInfinite(totals[SUM] + more.sum());
        if (scale == 1 && (isOverflow || moreScale < 1)) {
            scale = Statistics.SCALE;
            replace(List.of(sum().times(scale), error().times(scale)));
        }
        var scaled = scale == moreScale ? more : more.times(scale);
        var fitted = scaled.fittedTo(layout);
        if (fitted.hasLayoutOf(layout)) {
            addFitting(fitted);
        } else {
            replace(List.of(sum(), error(), scaled));
        }
    }

    /// Begins again with some histograms, in the finest buckets that all fit into.
    private void replace(List<NativeHistogram> parts) {
        var fitted = NativeHistogram.inCommonLayout(parts);
        layout = fitted.getFirst().withoutBuckets();
        positive = new BucketSums();
        negative = new BucketSums();
        Arrays.fill(totals, 0);
        fitted.forEach(this::addFitting);
    }

    private void addFitting(NativeHistogram more) {
        layout = layout.withHint(layout.hint().combine(more.hint()));
        BucketSums.add(totals, ZERO_COUNT, more.zeroCount());
        BucketSums.add(totals, COUNT, more.count());
        BucketSums.add(totals, SUM, more.sum());
        positive.add(more.positive());
        negative.add(more.negative());
    }

    /// @return null if the histograms cannot be added
    @Nullable NativeHistogram result(boolean isMean) {
        if (Double.isNaN(count)) {
            return null;
        }
        double divisor = (isMean ? count : 1) * scale;
        var total = get(Part.CORRECTED);
        return divisor == 1 ? total : total.dividedBy(divisor);
    }
}
