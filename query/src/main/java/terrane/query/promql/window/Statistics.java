package terrane.query.promql.window;

import java.util.Arrays;

/// Sums, means and quantiles of some values.
public final class Statistics {
    /// Values are multiplied by this if their sum overflows although their mean does not.
    public static final double SCALE = 0x1p-32;

    /// A function over more samples takes long enough to look for an interrupt first.
    public static final int LONG_WINDOW = 1_024;

    /// What is left after so many bad pivots is sorted.
    private static final int SELECTION_ROUNDS_MAX = 40;

    private Statistics() {}

    /// What `one + other` has lost by rounding (Knuth). NaN if the sum is not finite.
    public static double error(double one, double other, double sum) {
        double part = sum - one;
        return (one - (sum - part)) + (other - part);
    }

    public static double corrected(double sum, double error) {
        return Double.isFinite(error) ? sum + error : sum;
    }

    public static double sum(double[] values, int from, int to, double factor) {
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

    public static double mean(double[] values, int from, int to) {
        double sum = sum(values, from, to, 1);
        return Double.isFinite(sum)
                ? sum / (to - from)
                : sum(values, from, to, SCALE) / (to - from) / SCALE;
    }

    /// By Welford's method.
    public static double variance(double[] values, int from, int to) {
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
    public static double outside(double quantile) {
        return quantile * Double.POSITIVE_INFINITY;
    }

    /// @param values are put in another order by this. NaN counts as the least
    public static double quantile(double quantile, double[] values) {
        if (!(quantile >= 0 && quantile <= 1)) {
            return outside(quantile);
        }
        int numbers = 0;
        for (double value : values) {
            values[numbers] = value;
            numbers += Double.isNaN(value) ? 0 : 1;
        }
        Arrays.fill(values, numbers, values.length, Double.NaN);
        double rank = quantile * (values.length - 1);
        int lower = (int) rank - (values.length - numbers);
        if (lower < 0) {
            return Double.NaN;
        }
        select(values, numbers, lower);
        double upper = values[numbers - 1];
        for (int i = lower + 1; i < numbers; i++) {
            upper = Math.min(upper, values[i]);
        }
        return between(values[lower], upper, rank);
    }

    /// Interpolates between the values of the whole ranks around a rank.
    static double between(double lower, double upper, double rank) {
        double weight = rank - Math.floor(rank);
        return lower * (1 - weight) + upper * weight;
    }

    /// Whether `changes` counts a step from one to the other.
    public static boolean differ(double one, double next) {
        return one != next && !(Double.isNaN(one) && Double.isNaN(next));
    }

    /// Puts the value of a rank in its place, with no smaller one behind it (Hoare).
    private static void select(double[] values, int count, int rank) {
        int from = 0;
        int last = count - 1;
        for (int round = 0; from < last && round < SELECTION_ROUNDS_MAX; round++) {
            double pivot = values[rank];
            int left = from;
            int right = last;
            while (left <= right) {
                while (values[left] < pivot) {
                    left++;
                }
                while (values[right] > pivot) {
                    right--;
                }
                if (left <= right) {
                    double moved = values[left];
                    values[left++] = values[right];
                    values[right--] = moved;
                }
            }
            from = right < rank ? left : from;
            last = rank < left ? right : last;
        }
        if (from < last) {
            Arrays.sort(values, from, last + 1);
        }
    }

    public static double medianDeviation(double[] values) {
        if (Arrays.stream(values).anyMatch(Double::isNaN)) {
            return Double.NaN;
        }
        double median = quantile(0.5, values);
        Arrays.setAll(values, i -> Math.abs(values[i] - median));
        return quantile(0.5, values);
    }

    /// The place of the last maximum; with sign -1 of the last minimum.
    public static int extreme(double[] values, int from, int to, int sign) {
        int best = from;
        for (int i = from + 1; i < to; i++) {
            if (sign * values[i] >= sign * values[best] || Double.isNaN(values[best])) {
                best = i;
            }
        }
        return best;
    }
}
