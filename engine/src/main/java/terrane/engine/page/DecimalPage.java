package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.engine.mask.Masks;

import java.util.Arrays;
import java.util.Optional;

/// Doubles that each are an integer divided by one power of ten, bit for bit, as most measurements
/// are. They take one, two or four bytes, and are compared as these integers.
final class DecimalPage extends RealPage {
    private final IntegerPage digits;
    private final DigitFinder.Scale scale;
    private final long[] bounds;

    DecimalPage(
            int firstRow,
            int endRow,
            long @Nullable [] validity,
            Distances integers,
            DigitFinder.Scale scale) {
        super(firstRow, endRow, validity);
        this.digits = new IntegerPage(firstRow, endRow, null, integers);
        this.scale = scale;
        this.bounds = new long[digits.bounds().length];
        Arrays.setAll(bounds, i -> keyOf(digits.bounds()[i]));
    }

    /// @param values also at nulls
    /// @return empty if a value is no such decimal, or they lie too far apart
    static Optional<DecimalPage> find(
            int firstRow, int endRow, long @Nullable [] validity, double[] values, Distances room) {
        var finder = new DigitFinder(values, endRow - firstRow, room);
        return finder.find(false)
                .or(() -> finder.find(true))
                .map(scale -> new DecimalPage(firstRow, endRow, validity, room, scale))
                .filter(DecimalPage::hasFewDigits);
    }

    DigitFinder.Scale scale() {
        return scale;
    }

    private boolean hasFewDigits() {
        return digits.lowerBound(firstRow, endRow) > -scale.digitsMax()
                && digits.upperBound(firstRow, endRow) < scale.digitsMax();
    }

    private long keyOf(long integer) {
        return sortKey(scale.valueOf(integer));
    }

    @Override
    public void read(int from, int to, double[] into) {
        digits.readAsDoubles(from, to, into);
        double divisor = scale.divisor();
        if (divisor > 1) {
            for (int i = 0; i < to - from; i++) {
                into[i] /= divisor;
            }
        }
        if (scale.isSingle()) {
            DigitFinder.roundToSingle(into, to - from);
        }
    }

    @Override
    public double value(int row) {
        return scale.valueOf(digits.bits(row));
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
        return Math.round(
                Double.longBitsToDouble(key ^ ((key >> 63) & Long.MAX_VALUE)) * scale.divisor());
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
