package terrane.engine.page;

import java.util.Arrays;
import java.util.Optional;

/// A dictionary of doubles that all are decimals. Their digits are found once, and each page of its
/// row group only looks them up.
public final class DecimalDictionary {
    /// For a larger one, a query of a single page would do more work than without it.
    private static final int VALUES_MAX = 8_192;

    private final DigitFinder.Scale scale;
    private final Distances digits;

    private DecimalDictionary(DigitFinder.Scale scale, Distances digits) {
        this.scale = scale;
        this.digits = digits;
    }

    /// @param bits of the doubles
    /// @return empty if they are many, one is no decimal, or they lie too far apart
    public static Optional<DecimalDictionary> of(long[] bits) {
        if (bits.length == 0 || bits.length > VALUES_MAX) {
            return Optional.empty();
        }
        double[] values = new double[bits.length];
        Arrays.setAll(values, i -> Double.longBitsToDouble(bits[i]));
        var digits = new Distances();
        return DecimalPage.find(0, values.length, null, values, digits)
                .map(all -> new DecimalDictionary(all.scale(), digits));
    }

    /// A page without nulls.
    ///
    /// @param codes one for each row, and perhaps more
    /// @param room is overwritten
    /// @throws IndexOutOfBoundsException if the dictionary lacks a code
    public RealPage page(int firstRow, int endRow, int[] codes, Distances room) {
        int rows = endRow - firstRow;
        room.reserve(rows);
        room.origin = digits.origin;
        int[] known = digits.values;
        int[] into = room.values;
        for (int i = 0; i < rows; i++) {
            into[i] = known[codes[i]];
        }
        return new DecimalPage(firstRow, endRow, null, room, scale);
    }
}
