package terrane.query.result;

import java.util.stream.LongStream;

/// Finds the digits that `Double.toString` writes for numbers of an ordinary size, without making a
/// string. Both follow Giulietti's "The Schubfach way to render doubles". For these numbers the
/// powers of five fit into 64 bits, so all products are exact.
final class ShortestDecimal {
    private static final int FRACTION_BITS = 52;
    private static final long HIDDEN_BIT = 1L << FRACTION_BITS;
    private static final int EXPONENT_BIAS = 1_075;

    /// Below this the fraction has more than 18 digits.
    private static final double LEAST = 0x1p-7;

    /// From here on Java writes an exponent.
    private static final double END = 1e7;

    private static final long[] TENS = new long[19];

    /// Enough for the numbers from a millionth on.
    private static final long[] FIVES =
            LongStream.iterate(1, power -> 5 * power).limit(24).toArray();

    static {
        TENS[0] = 1;
        for (int i = 1; i < TENS.length; i++) {
            TENS[i] = 10 * TENS[i - 1];
        }
    }

    private ShortestDecimal() {}

    /// Leaves out powers of two, whose neighbours are not equally far away.
    static boolean covers(double value) {
        double size = Math.abs(value);
        return size >= LEAST && size < END && hasDigits(value);
    }

    /// Whether [#digits] takes the size of a number.
    static boolean hasDigits(double value) {
        double size = Math.abs(value);
        return size >= 1e-6
                && size < 0x1p49
                && (Double.doubleToRawLongBits(value) & (HIDDEN_BIT - 1)) != 0;
    }

    /// How many places behind the point the last of the [#digits] stands.
    static int places(double value) {
        return ((shift(value) * 1_233) >> 12) + 1; // of the first power of ten above 2^shift
    }

    /// Perhaps with zeros at the end.
    ///
    /// @param value positive
    static long digits(double value) {
        long significand = (Double.doubleToRawLongBits(value) & (HIDDEN_BIT - 1)) | HIDDEN_BIT;
        int places = places(value);
        return closest(significand, shift(value) - places, FIVES[places]);
    }

    private static int shift(double value) {
        return EXPONENT_BIAS - (int) (Double.doubleToRawLongBits(value) >>> FRACTION_BITS);
    }

    /// Returns a number whose digits are a 1 and then those behind the point, perhaps with zeros at
    /// the end.
    ///
    /// @param value positive, and [covered][#covers]
    static long fractionBehindOne(double value) {
        long scale = TENS[places(value)];
        return scale + digits(value) - ((long) value) * scale;
    }

    /// Of the integers that are read back as `scale * significand / 2^shift`, returns the one that
    /// ends in a zero, or else the closest.
    private static long closest(long significand, int shift, long scale) {
        // In quarters. A number between two doubles is read as the even one.
        long exact = scaled(4 * significand, scale, shift);
        long least = scaled(4 * significand - 2, scale, shift) + (significand & 1);
        long most = scaled(4 * significand + 2, scale, shift) - (significand & 1);
        long below = exact >> 2;
        long tenBelow = below / 10 * 10;
        if (4 * tenBelow >= least) {
            return tenBelow;
        }
        if (4 * (tenBelow + 10) <= most) {
            return tenBelow + 10;
        }
        long aboveMiddle = exact - (4 * below + 2);
        return aboveMiddle < 0 || (aboveMiddle == 0 && below % 2 == 0) ? below : below + 1;
    }

    /// Returns `a * b / 2^shift`, rounded to an odd number if it is not whole.
    private static long scaled(long a, long b, int shift) {
        long low = a * b;
        long whole = (Math.multiplyHigh(a, b) << -shift) | (low >>> shift);
        return (low << -shift) == 0 ? whole : whole | 1;
    }
}
