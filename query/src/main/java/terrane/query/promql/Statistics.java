package terrane.query.promql;

import java.util.Arrays;

/// Sums, means and quantiles of some values.
public final class Statistics {
    /// Values are multiplied by this if their sum overflows although their mean does not.
    public static final double SCALE = 0x1p-32;

    private Statistics() {}

    /// What `one + other` has lost by rounding (Knuth). NaN if the sum is not finite.
    public static double error(double one, double other, double sum) {
        double part = sum - one;
        return (one - (sum - part)) + (other - part);
    }

    static double corrected(double sum, double error) {
        return Double.isFinite(error) ? sum + error : sum;
    }

    static double sum(double[] values, int from, int to, double factor) {
        double sum = 0;
        double error = 0;
        for (int i = from; i < to; i++) {
            double value = values[i] * factor;
            double next = sum + value;
            error += error(sum, value, next);
            sum = next;
        }
        return corrected(sum, error);
    }

    static double mean(double[] values, int from, int to) {
        double sum = sum(values, from, to, 1);
        return Double.isFinite(sum)
                ? sum / (to - from)
                : sum(values, from, to, SCALE) / (to - from) / SCALE;
    }

    /// By Welford's method.
    static double variance(double[] values, int from, int to) {
        double mean = 0;
        double squares = 0;
        for (int i = from; i < to; i++) {
            double delta = values[i] - mean;
            mean += delta / (i - from + 1);
            squares += delta * (values[i] - mean);
        }
        return squares / (to - from);
    }

    /// What a quantile outside 0 to 1 gives.
    static double outside(double quantile) {
        return quantile * Double.POSITIVE_INFINITY;
    }

    /// @param values are sorted by this. NaN counts as the least
    static double quantile(double quantile, double[] values) {
        if (!(quantile >= 0 && quantile <= 1)) {
            return outside(quantile);
        }
        Arrays.sort(values);
        int numbers = values.length;
        while (numbers > 0 && Double.isNaN(values[numbers - 1])) {
            numbers--;
        }
        double rank = quantile * (values.length - 1);
        int lower = (int) rank - (values.length - numbers);
        double weight = rank - Math.floor(rank);
        return lower < 0
                ? Double.NaN
                : values[lower] * (1 - weight) + values[Math.min(numbers - 1, lower + 1)] * weight;
    }

    static double medianDeviation(double[] values) {
        if (Arrays.stream(values).anyMatch(Double::isNaN)) {
            return Double.NaN;
        }
        double median = quantile(0.5, values);
        Arrays.setAll(values, i -> Math.abs(values[i] - median));
        return quantile(0.5, values);
    }
}
