package terrane.engine.mask;

/// Writes 1 or 0 for each row, and returns their sum. Each loop is a method of its own, so that it
/// stays compiled when the JVM discards the code of its callers.
public final class VectorTruths {
    private VectorTruths() {}

    /// The differences fit.
    public static int lessSmall(long[] a, long[] b, long[] into, int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
            long truth = (a[i] - b[i]) >>> 63;
            into[i] = truth;
            found += truth;
        }
        return (int) found;
    }

    public static int less(long[] a, long[] b, long[] into, int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
            long truth = a[i] < b[i] ? 1 : 0;
            into[i] = truth;
            found += truth;
        }
        return (int) found;
    }

    /// Without branches. Adding zero turns the difference -0.0 into 0.0.
    public static int lessFinite(double[] a, double[] b, long[] into, int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
            long truth = Double.doubleToRawLongBits((a[i] - b[i]) + 0.0) >>> 63;
            into[i] = truth;
            found += truth;
        }
        return (int) found;
    }

    /// NaN is the greatest number.
    public static int less(double[] a, double[] b, long[] into, int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
            long truth = (a[i] >= b[i] ? 0 : 1) & (Double.isNaN(a[i]) ? 0 : 1);
            into[i] = truth;
            found += truth;
        }
        return (int) found;
    }

    public static int equal(long[] a, long[] b, long[] into, int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
            long different = a[i] ^ b[i];
            long truth = ((different | -different) >>> 63) ^ 1;
            into[i] = truth;
            found += truth;
        }
        return (int) found;
    }

    public static int equal(double[] a, double[] b, long[] into, int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
            long truth = a[i] == b[i] || (Double.isNaN(a[i]) && Double.isNaN(b[i])) ? 1 : 0;
            into[i] = truth;
            found += truth;
        }
        return (int) found;
    }

    public static int and(long[] a, long[] b, long[] into, int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
            long truth = a[i] & b[i];
            into[i] = truth;
            found += truth;
        }
        return (int) found;
    }

    public static int or(long[] a, long[] b, long[] into, int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
            long truth = a[i] | b[i];
            into[i] = truth;
            found += truth;
        }
        return (int) found;
    }

    public static int not(long[] a, long[] into, int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
            long truth = a[i] ^ 1;
            into[i] = truth;
            found += truth;
        }
        return (int) found;
    }
}
