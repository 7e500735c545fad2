package terrane.engine.mask;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Tests up to 64 neighbouring values, without branches. Each method returns a bit for each value
/// from `least` to `most`. Both are values of the array's type, and `least` is not the greater one.
public final class RangeBits {
    private static final VarHandle WORD =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long SIGNS = 0x8080_8080_8080_8080L;
    private static final long ONES = SIGNS >>> 7;

    /// A product with it has the lowest bits of eight bytes in its highest byte.
    private static final long GATHER = 0x0102_0408_1020_4080L;

    private static final long INFINITY_KEY = sortKey(Double.POSITIVE_INFINITY);

    private RangeBits() {}

    public static long between(byte[] values, int from, int count, long least, long most) {
        if (count == Long.SIZE) {
            return betweenByEight(values, from, (least & 0xFF) * ONES, (most - least) * ONES);
        }
        long outside = 0;
        for (int i = 0; i < count; i++) {
            outside |= ((values[from + i] - least) | (most - values[from + i])) >>> 63 << i;
        }
        return ~outside;
    }

    /// A value is in the range if its distance from the least, without a sign, is at most the
    /// width.
    private static long betweenByEight(byte[] values, int from, long leasts, long widths) {
        long word = 0;
        for (int shift = 0; shift < Long.SIZE; shift += Long.BYTES) {
            long eight = (long) WORD.get(values, from + shift);
            long distance = ((eight | SIGNS) - (leasts & ~SIGNS)) ^ ((eight ^ ~leasts) & SIGNS);
            long lowerBitsFit = (widths | SIGNS) - (distance & ~SIGNS);
            long fits = (widths & ~distance) | (~(widths ^ distance) & lowerBitsFit);
            word |= (((fits & SIGNS) >>> 7) * GATHER) >>> 56 << shift;
        }
        return word;
    }

    /// As the method for any bytes, in half the time, for 64 that differ by less than 128 from each
    /// other and from both ends of the range.
    ///
    /// Two sums move each byte so that its highest bit says whether it has reached the range, and
    /// whether it has left it. No byte carries into the next.
    public static long betweenNarrow(byte[] values, int from, long least, long most) {
        long toLeast = -least * ONES;
        long toBeyond = -(most + 1) * ONES;
        long word = 0;
        for (int shift = 0; shift < Long.SIZE; shift += Long.BYTES) {
            long eight = (long) WORD.get(values, from + shift) ^ SIGNS;
            long fits = ((eight + toLeast) ^ (eight + toBeyond)) & SIGNS;
            word |= (fits * (GATHER >>> 7)) >>> 56 << shift;
        }
        return word;
    }

    public static long between(short[] values, int from, int count, long least, long most) {
        long outside = 0;
        for (int i = count - 1; i >= 0; i--) {
            outside =
                    outside << 1 | ((values[from + i] - least) | (most - values[from + i])) >>> 63;
        }
        return ~outside;
    }

    public static long between(int[] values, int from, int count, long least, long most) {
        long outside = 0;
        for (int i = count - 1; i >= 0; i--) {
            outside =
                    outside << 1 | ((values[from + i] - least) | (most - values[from + i])) >>> 63;
        }
        return ~outside;
    }

    public static long between(long[] values, int from, int count, long least, long most) {
        long outside = 0;
        for (int i = count - 1; i >= 0; i--) {
            outside = outside << 1 | exceeds(values[from + i] - least, most - least);
        }
        return ~outside;
    }

    /// @param least a [#sortKey], as is `most`
    public static long between(double[] values, int from, int count, long least, long most) {
        if (least > 0 && most <= INFINITY_KEY) {
            return betweenPositive(values, from, count, least, most);
        }
        long outside = 0;
        for (int i = count - 1; i >= 0; i--) {
            outside = outside << 1 | exceeds(sortKey(values[from + i]) - least, most - least);
        }
        return ~outside;
    }

    /// In less than half the time: a positive number is its own key, and the bits of no other value
    /// lie between two such keys.
    private static long betweenPositive(
            double[] values, int from, int count, long least, long most) {
        long outside = 0;
        for (int i = count - 1; i >= 0; i--) {
            long bits = Double.doubleToRawLongBits(values[from + i]);
            outside = outside << 1 | ((bits - least) | (most - bits)) >>> 63;
        }
        return ~outside;
    }

    /// 1 if it does so without a sign: the borrow of a subtraction.
    private static long exceeds(long distance, long width) {
        return ((~width & distance) | ((~width | distance) & (width - distance))) >>> 63;
    }

    /// An integer in the order of the doubles: NaN is the greatest, and both zeros are equal.
    public static long sortKey(double value) {
        long bits = Double.doubleToLongBits(value + 0.0); // -0.0 becomes 0.0
        return bits ^ ((bits >> 63) & Long.MAX_VALUE);
    }
}
