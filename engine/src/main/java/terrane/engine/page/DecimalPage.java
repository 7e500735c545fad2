package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.engine.mask.Masks;

import java.util.Arrays;
import java.util.Optional;

/// Doubles that each are an integer divided by one power of ten, bit for bit, as most measurements
/// are. They take one, two or four bytes, and are compared as these integers.
final class DecimalPage extends RealPage {
    private static final double SCALE_MAX = 1e9;

    /// Below it, neighbouring integers give different doubles, and a product finds the integer
    /// again.
    private static final double DIGITS_MAX = 0x1p50;

    private final IntegerPage digits;
    private final double scale;
    private final long[] bounds;

    private DecimalPage(long @Nullable [] validity, IntegerPage digits, double scale) {
        super(digits.firstRow, digits.endRow, validity);
        this.digits = digits;
        this.scale = scale;
        this.bounds = new long[digits.bounds().length];
        Arrays.setAll(bounds, i -> keyOf(digits.bounds()[i]));
    }

    /// @return empty if a value is no such decimal, or they lie too far apart
    static Optional<DecimalPage> find(
            int firstRow, int endRow, long @Nullable [] validity, double[] values) {
        int rows = endRow - firstRow;
        double scale = 1;
        double largest = 0;
        for (int i = 0; i < rows; i++) {
            double value = isValue(validity, i) ? values[i] : 0;
            while (!isDecimal(value, scale)) {
                scale *= 10;
                if (scale > SCALE_MAX) {
                    return Optional.empty();
                }
            }
            largest = Math.abs(value) > largest ? Math.abs(value) : largest;
        }
        if (largest * scale >= DIGITS_MAX) {
            return Optional.empty();
        }
        var digits = new IntegerPage(firstRow, endRow, null, digits(validity, values, rows, scale));
        return digits.isNarrow()
                ? Optional.of(new DecimalPage(validity, digits, scale))
                : Optional.empty();
    }

    private static boolean isValue(long @Nullable [] validity, int at) {
        return validity == null || (validity[at >> 6] & (1L << at)) != 0;
    }

    /// Then it is one with every greater scale too, because both quotients are the same number
    /// before they are rounded.
    private static boolean isDecimal(double value, double scale) {
        return Math.rint(value * scale) / scale == value
                && Double.doubleToRawLongBits(value) != Long.MIN_VALUE; // an integer has no -0
    }

    /// A null gets the digits of a neighbour, which widen no bounds.
    private static long[] digits(
            long @Nullable [] validity, double[] values, int rows, double scale) {
        long[] digits = new long[rows];
        int last = validity == null ? 0 : Masks.firstSet(validity, 0, rows);
        for (int i = 0; i < rows && last < rows; i++) {
            last = isValue(validity, i) ? i : last;
            digits[i] = (long) Math.rint(values[last] * scale);
        }
        return digits;
    }

    private long keyOf(long integer) {
        return sortKey(integer / scale);
    }

    @Override
    public void read(int from, int to, double[] into) {
        digits.readAsDoubles(from, to, into);
        double divisor = scale;
        if (divisor > 1) {
            for (int i = 0; i < to - from; i++) {
                into[i] /= divisor;
            }
        }
    }

    @Override
    public double value(int row) {
        return digits.bits(row) / scale;
    }

    @Override
    void compare(int from, int to, long least, long most, long[] into, int word) {
        long lowest = nearest(least);
        long highest = nearest(most);
        lowest += keyOf(lowest) < least ? 1 : 0;
        highest -= keyOf(highest) > most ? 1 : 0;
        if (lowest <= highest) {
            digits.compare(from, to, lowest, highest, into, word);
        } else {
            Arrays.fill(into, word, word + Masks.words(to - from), 0);
        }
    }

    /// The integer whose value is that of a sort key, or else one of the two around it.
    private long nearest(long key) {
        return Math.round(Double.longBitsToDouble(key ^ ((key >> 63) & Long.MAX_VALUE)) * scale);
    }

    @Override
    long[] bounds() {
        return bounds;
    }

    @Override
    long valueBytes() {
        return digits.sizeBytes();
    }
}
