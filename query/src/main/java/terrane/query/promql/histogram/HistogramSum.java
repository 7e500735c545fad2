package terrane.query.promql.histogram;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.window.Statistics;

/// Adds histograms up, and keeps what the additions lose by rounding.
final class HistogramSum {
    private NativeHistogram sum;
    private NativeHistogram error;

    /// How many were added. NaN if some have custom bounds and others do not.
    private double count;

    /// What [#sum] and [#error] are multiplied by: less than 1 once they would overflow, because
    /// their mean may not.
    private double scale;

    HistogramSum(NativeHistogram first) {
        this(first, first.combine(first, (_, _) -> 0), 1, 1);
    }

    HistogramSum(NativeHistogram sum, NativeHistogram error, double count, double scale) {
        this.sum = sum;
        this.error = error;
        this.count = count;
        this.scale = scale;
    }

    NativeHistogram sum() {
        return sum;
    }

    NativeHistogram error() {
        return error;
    }

    double count() {
        return count;
    }

    double scale() {
        return scale;
    }

    long sizeBytes() {
        return 48 + sum.sizeBytes() + error.sizeBytes();
    }

    void add(NativeHistogram histogram, PromAnnotations annotations) {
        add(histogram, 1, 1, annotations);
    }

    void add(HistogramSum other, PromAnnotations annotations) {
        add(other.sum, other.count, other.scale, annotations);
        add(other.error, 0, other.scale, annotations);
    }

    private void add(
            NativeHistogram more, double moreCount, double moreScale, PromAnnotations annotations) {
        count += more.isCustom() == sum.isCustom() ? moreCount : Double.NaN;
        if (Double.isNaN(count)) {
            return;
        }
        annotations.checkBounds(sum, more, "aggregation");
        boolean isOverflow =
                Double.isInfinite(sum.count() + more.count())
                        || Double.isInfinite(sum.sum() + more.sum());
        if (scale == 1 && (isOverflow || moreScale < 1)) {
            scale = Statistics.SCALE;
            sum = sum.times(scale);
            error = error.times(scale);
        }
        var scaled = scale == moreScale ? more : more.times(scale);
        error = error.plus(sum.combine(scaled, HistogramSum::lost));
        sum = sum.plus(scaled);
    }

    private static double lost(double one, double other) {
        double error = Statistics.error(one, other, one + other);
        return Double.isFinite(error) ? error : 0;
    }

    /// @return null if the histograms cannot be added
    @Nullable NativeHistogram result(boolean isMean) {
        if (Double.isNaN(count)) {
            return null;
        }
        double divisor = (isMean ? count : 1) * scale;
        var total = sum.plus(error);
        return divisor == 1 ? total : total.dividedBy(divisor);
    }
}
