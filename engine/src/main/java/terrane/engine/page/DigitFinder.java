package terrane.engine.page;

import java.util.Arrays;
import java.util.Optional;

/// Finds the integers that doubles were made of. It rounds a stretch of them, computes the doubles
/// again as a reader would, and compares the bits. These loops have no branches.
final class DigitFinder {
    private static final double DIVISOR_MAX = 1e9;

    /// A sum with it has no fraction, and the integer in its lowest bits.
    private static final double ROUNDER = 0x1.8p52;

    private static final int STRETCH_ROWS = 1_024;

    /// A scale is tried on so many rows before the others. Most pages without one end there.
    private static final int FIRST_ROWS = 16;

    private final double[] values;
    private final int rows;
    private final Distances digits;

    /// What a reader would get for the last stretch.
    private final double[] computed;

    /// How an integer becomes a double.
    ///
    /// @param divisor a power of ten
    /// @param isSingle whether the quotient is rounded to 32 bits, as in a FLOAT column
    record Scale(double divisor, boolean isSingle) {
        double valueOf(long integer) {
            return isSingle ? (float) (integer / divisor) : integer / divisor;
        }

        /// Below it, neighbouring integers give different doubles, and a product finds the integer
        /// again.
        long digitsMax() {
            return isSingle ? 1L << 22 : 1L << 50;
        }
    }

    /// @param digits gets the integers
    DigitFinder(double[] values, int rows, Distances digits) {
        this.values = values;
        this.rows = rows;
        this.digits = digits;
        this.computed = new double[Math.min(rows, STRETCH_ROWS)];
        digits.reserve(rows);
    }

    /// The scale with the least divisor. The caller checks [Scale#digitsMax].
    ///
    /// @return empty if a value is no such decimal, or they lie too far apart
    Optional<Scale> find(boolean isSingle) {
        double first = rows > 0 ? values[0] : 0;
        int failed = 0;
        int failedEnd = Math.min(rows, FIRST_ROWS);
        for (double divisor = 1; divisor <= DIVISOR_MAX; divisor *= 10) {
            var scale = new Scale(divisor, isSingle);
            if (!(Math.abs(first * divisor) < (double) scale.digitsMax())) {
                break;
            }
            digits.origin = Math.round(first * divisor);
            if (fits(scale, failed, failedEnd)) {
                failed = firstMisfit(scale);
                failedEnd = Math.min(rows, failed + STRETCH_ROWS);
                if (failed >= rows) {
                    return Optional.of(scale);
                }
            }
        }
        return Optional.empty();
    }

    private int firstMisfit(Scale scale) {
        int from = 0;
        while (from < rows && fits(scale, from, Math.min(rows, from + STRETCH_ROWS))) {
            from += STRETCH_ROWS;
        }
        return from;
    }

    private boolean fits(Scale scale, int from, int to) {
        round(from, to, scale.divisor());
        divide(from, to, scale.divisor());
        if (scale.isSingle()) {
            roundToSingle(computed, to - from);
        }
        return Arrays.equals(computed, 0, to - from, values, from, to);
    }

    private void round(int from, int to, double factor) {
        int[] into = digits.values;
        int origin = (int) digits.origin;
        for (int i = from; i < to; i++) {
            into[i] = (int) Double.doubleToRawLongBits(values[i] * factor + ROUNDER) - origin;
        }
    }

    private void divide(int from, int to, double divisor) {
        int[] distances = digits.values;
        double origin = (double) digits.origin;
        for (int i = 0; i < to - from; i++) {
            computed[i] = (origin + distances[from + i]) / divisor;
        }
    }

    static void roundToSingle(double[] doubles, int count) {
        for (int i = 0; i < count; i++) {
            doubles[i] = (float) doubles[i];
        }
    }
}
