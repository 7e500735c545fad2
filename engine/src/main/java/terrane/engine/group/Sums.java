package terrane.engine.group;

import org.jspecify.annotations.Nullable;

/// Adds up parts of arrays. Values go into several sums, because the processor adds these at once.
public final class Sums {
    private Sums() {}

    /// The caller knows that the sum fits.
    public static long of(long[] values, int from, int to) {
        long a = 0;
        long b = 0;
        int i = from;
        for (; i < to - 3; i += 4) {
            a += values[i] + values[i + 1];
            b += values[i + 2] + values[i + 3];
        }
        for (; i < to; i++) {
            a += values[i];
        }
        return a + b;
    }

    /// @param counted 1 for each value that counts, and else 0
    public static long of(long[] values, long[] counted, int from, int to) {
        long sum = 0;
        for (int i = from; i < to; i++) {
            sum += values[i] & -counted[i];
        }
        return sum;
    }

    /// @throws ArithmeticException if the sum does not fit
    public static long exact(long[] values, long @Nullable [] counted, int from, int to) {
        long sum = 0;
        for (int i = from; i < to; i++) {
            sum = Math.addExact(sum, counted == null ? values[i] : values[i] & -counted[i]);
        }
        return sum;
    }

    public static double of(double[] values, int from, int to) {
        return ofDeviations(values, from, to, 0);
    }

    public static double ofDeviations(double[] values, int from, int to, double origin) {
        double a = 0;
        double b = 0;
        double c = 0;
        double d = 0;
        int i = from;
        for (; i < to - 3; i += 4) {
            a += values[i] - origin;
            b += values[i + 1] - origin;
            c += values[i + 2] - origin;
            d += values[i + 3] - origin;
        }
        for (; i < to; i++) {
            a += values[i] - origin;
        }
        return (a + b) + (c + d);
    }

    /// Of the deviations of two arrays from an origin each.
    public static double ofProducts(
            double[] xs, double x, double[] ys, double y, int from, int to) {
        double a = 0;
        double b = 0;
        double c = 0;
        double d = 0;
        int i = from;
        for (; i < to - 3; i += 4) {
            a += (xs[i] - x) * (ys[i] - y);
            b += (xs[i + 1] - x) * (ys[i + 1] - y);
            c += (xs[i + 2] - x) * (ys[i + 2] - y);
            d += (xs[i + 3] - x) * (ys[i + 3] - y);
        }
        for (; i < to; i++) {
            a += (xs[i] - x) * (ys[i] - y);
        }
        return (a + b) + (c + d);
    }
}
