package terrane.engine.mask;

import java.util.Arrays;

/// Counts, finds and combines the bits of masks. Bits behind the rows may be anything.
public final class Masks {
    private Masks() {}

    /// How many words the bits of so many rows take.
    public static int words(int rows) {
        return (rows + Long.SIZE - 1) >> 6;
    }

    /// How many of some bits are set.
    public static int count(long[] bits, int from, int to) {
        if (from == to) {
            return 0;
        }
        int first = from >> 6;
        int last = (to - 1) >> 6;
        int count = 0;
        for (int i = first; i <= last; i++) {
            count += Long.bitCount(bits[i]);
        }
        return count
                - Long.bitCount(bits[first] & ~(-1L << from))
                - Long.bitCount(bits[last] & ~(-1L >>> -to));
    }

    /// The first of some bits that is set, or else `to`.
    public static int firstSet(long[] bits, int from, int to) {
        return first(bits, from, to, 0);
    }

    /// The first of some bits that is not set, or else `to`.
    public static int firstClear(long[] bits, int from, int to) {
        return first(bits, from, to, -1);
    }

    private static int first(long[] bits, int from, int to, long flip) {
        for (int row = from; row < to; row = (row | 63) + 1) {
            long rest = (bits[row >> 6] ^ flip) >>> row;
            if (rest != 0) {
                return Math.min(to, row + Long.numberOfTrailingZeros(rest));
            }
        }
        return to;
    }

    public static void set(long[] bits, int from, int to) {
        for (int i = from; i < to; ) {
            int length = Math.min(Long.SIZE - (i & 63), to - i);
            bits[i >>> 6] |= -1L >>> -length << i;
            i += length;
        }
    }

    public static void and(long[] a, long[] b, long[] into, int rows) {
        for (int i = 0; i < words(rows); i++) {
            into[i] = a[i] & b[i];
        }
    }

    public static void or(long[] a, long[] b, long[] into, int rows) {
        for (int i = 0; i < words(rows); i++) {
            into[i] = a[i] | b[i];
        }
    }

    public static void not(long[] bits, long[] into, int rows) {
        for (int i = 0; i < words(rows); i++) {
            into[i] = ~bits[i];
        }
    }

    /// Copies the bits of some rows to the start of an array, which may be the same.
    public static void copy(long[] bits, int from, long[] into, int rows) {
        int first = from >> 6;
        int last = (from + rows - 1) >> 6;
        for (int i = 0; i < words(rows); i++) {
            long next = first + i < last ? bits[first + i + 1] : 0;
            into[i] =
                    (bits[first + i] >>> from) | (next << 1 << ~from); // a shift by 64 does nothing
        }
    }

    /// Writes the places of the bits that are set, each plus `offset`.
    ///
    /// @return how many there are
    public static int places(long[] bits, int rows, int offset, int[] into) {
        int count = 0;
        for (int from = 0; from < rows; from += Long.SIZE) {
            long word = bits[from >> 6] & (rows - from < Long.SIZE ? ~(-1L << rows) : -1);
            for (; word != 0; word &= word - 1) {
                into[count++] = offset + from + Long.numberOfTrailingZeros(word);
            }
        }
        return count;
    }

    /// Writes 1 or 0 for each bit, in whole words. Neighbouring rows mostly agree.
    public static void spread(long[] bits, long[] into, int rows) {
        for (int from = 0; from < rows; from += Long.SIZE) {
            long word = bits[from >> 6];
            if (word == 0 || word == -1) {
                Arrays.fill(into, from, from + Long.SIZE, word & 1);
            } else {
                spread(word, into, from);
            }
        }
    }

    private static void spread(long word, long[] into, int from) {
        for (int i = 0; i < Long.SIZE; i++) {
            into[from + i] = (word >>> i) & 1;
        }
    }
}
