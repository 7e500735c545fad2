package terrane.frontend.protocol.influx;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Reads text eight bytes at a time. The first byte of a word is its lowest.
final class ByteWords {
    /// What `'0'` is in every byte: `word ^ ZEROS` has the digits' values.
    static final long ZEROS = 0x3030303030303030L;

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final long PAIRS = 0x0000_00FF_0000_00FFL;

    private ByteWords() {}

    static long get(byte[] in, int at) {
        return (long) LONG.get(in, at);
    }

    /// A mask of the first `count` bytes of a word, from 1 to 8.
    static long first(int count) {
        return -1L >>> (64 - 8 * count);
    }

    /// How many digits a word begins with.
    ///
    /// @param digits the word `^` [#ZEROS]
    static int digitCount(long digits) {
        // Bytes from 0 to 9 stay below 0x80. A carry can only spoil bytes behind the first other
        // one.
        long others = (digits + 0x7676767676767676L | digits) & HIGH_BITS;
        return Long.numberOfTrailingZeros(others) >>> 3; // 8 if there are none
    }

    /// The number that the first `count` digits of a word make.
    ///
    /// @param digits the word `^` [#ZEROS]
    /// @param count from 1 to 8
    static long number(long digits, int count) {
        long word = digits << (64 - 8 * count); // leading zeros instead of what follows
        word = word * 10 + (word >>> 8); // pairs of digits, in every second byte
        long high = (word & PAIRS) * (100 + (1_000_000L << 32));
        long low = ((word >>> 16) & PAIRS) * (1 + (10_000L << 32));
        return (high + low) >>> 32;
    }

    /// Has the high bit of the first byte that is `wanted`, and maybe of later ones; 0 if none is.
    static long find(long word, char wanted) {
        long difference = word ^ (wanted * ONES);
        return (difference - ONES) & ~difference & HIGH_BITS;
    }
}
