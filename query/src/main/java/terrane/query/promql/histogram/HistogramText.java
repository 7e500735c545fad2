package terrane.query.promql.histogram;

import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.PromValues;

import java.math.BigDecimal;
import java.util.Locale;

/// Writes a histogram as Prometheus does in a label: `{count:3, sum:4.5, (1,2]:3}`.
public final class HistogramText {
    private HistogramText() {}

    public static String of(NativeHistogram histogram) {
        var text = new StringBuilder("{count:").append(number(histogram.count()));
        text.append(", sum:").append(number(histogram.sum()));
        for (var bucket : BoundedBucket.of(histogram)) {
            text.append(bucket.isLowerIncluded() ? ", [" : ", (")
                    .append(number(bucket.lower()))
                    .append(',')
                    .append(number(bucket.upper()))
                    .append(bucket.isUpperIncluded() ? "]:" : "):")
                    .append(number(bucket.count()));
        }
        return text.append('}').toString();
    }

    /// As Go's `%g`: with an exponent below 0.0001, and from a million on.
    public static String number(double value) {
        double size = Math.abs(value);
        if (!Double.isFinite(value) || value == 0 || (size >= 1e-4 && size < 1e6)) {
            return PromValues.plain(value);
        }
        var decimal = BigDecimal.valueOf(value).stripTrailingZeros();
        int exponent = decimal.precision() - decimal.scale() - 1;
        return String.format(
                Locale.ROOT,
                "%se%+03d",
                decimal.scaleByPowerOfTen(-exponent).toPlainString(),
                exponent);
    }
}
