package terrane.engine.page;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Integers that lie less than 128 above a base, as percentages and states do, in a byte each. The
/// highest bit of each byte is free, so that one operation computes with eight of them.
///
/// @param distances from the base, one for each row. Kept, not copied
public record SmallIntegers(long base, byte[] distances) {
    /// The greatest distance.
    public static final int SPAN_MAX = Byte.MAX_VALUE;

    private static final VarHandle WORD =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long SIGNS = 0x8080_8080_8080_8080L;

    /// Whether all integers between two are small.
    public static boolean fit(long least, long most) {
        return least <= most && Long.compareUnsigned(most - least, SPAN_MAX) <= 0;
    }

    /// Puts the least and the greatest integer of some rows into `into[at]` and the next place.
    void findBounds(int from, int to, long[] into, int at) {
        long leasts = ~SIGNS;
        long mosts = 0;
        int i = from;
        for (; i <= to - 2 * Long.BYTES; i += 2 * Long.BYTES) {
            long one = (long) WORD.get(distances, i);
            long other = (long) WORD.get(distances, i + Long.BYTES);
            long excess = excess(one, other);
            leasts -= excess(leasts, one - excess);
            mosts += excess(other + excess, mosts);
        }
        for (int shift = Integer.SIZE; shift >= Byte.SIZE; shift /= 2) {
            leasts -= excess(leasts, leasts >>> shift);
            mosts += excess(mosts >>> shift, mosts);
        }
        int least = (byte) leasts;
        int most = (byte) mosts;
        for (; i < to; i++) {
            least = Math.min(least, distances[i]);
            most = Math.max(most, distances[i]);
        }
        into[at] = base + least;
        into[at + 1] = base + most;
    }

    /// For each of eight bytes, by how much it exceeds the other one, or else 0.
    private static long excess(long these, long others) {
        long differences = (these | SIGNS) - others;
        long areNoLess = differences & SIGNS;
        return differences & (areNoLess - (areNoLess >>> 7));
    }
}
