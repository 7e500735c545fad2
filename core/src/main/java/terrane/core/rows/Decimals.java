package terrane.core.rows;

/// Doubles that are short decimals, such as 12.34, as an integer and a common exponent: 1234 and 2.
/// An integer below 2^53 divided by a power of ten up to 10^22 gives exactly the double that a
/// parser makes of the decimal, because both are exact and the division rounds once.
public final class Decimals {
    static final int EXPONENT_MAX = 22;

    /// Above this, not every integer is a double.
    static final long DIGITS_MAX = 1L << 53;

    /// More digits behind the point are rare, and trying them costs time for every other double.
    private static final int TRIED_EXPONENT_MAX = 6;

    private static final double[] POWERS = new double[EXPONENT_MAX + 1];

    static {
        POWERS[0] = 1;
        for (int i = 1; i <= EXPONENT_MAX; i++) {
            POWERS[i] = POWERS[i - 1] * 10;
        }
    }

    private Decimals() {}

    static double toDouble(long digits, int exponent) {
        return digits / POWERS[exponent];
    }

    static void toDoubles(long[] digits, int exponent, int count, double[] into, int from) {
        double power = POWERS[exponent];
        for (int i = 0; i < count; i++) {
            into[from + i] = digits[i] / power;
        }
    }

    /// Finds integers that stand for these doubles.
    ///
    /// @param digits gets them
    /// @return the exponent, or -1 if some value is no short decimal
    static int fromDoubles(double[] values, int count, long[] digits) {
        int exponent = 0;
        int done = 0;
        while (done < count) {
            long scaled = scaled(values[done], exponent);
            if (scaled != Long.MIN_VALUE) {
                digits[done++] = scaled;
            } else if (exponent == TRIED_EXPONENT_MAX) {
                return -1;
            } else {
                exponent++;
                done = 0;
            }
        }
        return exponent;
    }

    /// @return the integer, or `Long.MIN_VALUE` if it does not give back exactly this value
    static long scaled(double value, int exponent) {
        double scaled = value * POWERS[exponent];
        if (!(Math.abs(scaled) < DIGITS_MAX)) {
            return Long.MIN_VALUE; // also NaN
        }
        long digits = Math.round(scaled);
        double back = digits / POWERS[exponent];
        boolean same = Double.doubleToRawLongBits(back) == Double.doubleToRawLongBits(value);
        return same ? digits : Long.MIN_VALUE; // not for -0.0
    }
}
