package terrane.engine.text;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Finds some bytes within others. It tests eight places at once for the first and the last one.
public final class ByteSearch {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = ONES << 7;

    /// The bit by which a small letter of ASCII differs from its capital.
    private static final int SMALL = 0x20;

    private final byte[] wanted;
    private final boolean lowers;

    /// Each is one byte, eight times.
    private final long ignored;

    private final long firsts;
    private final long lasts;

    /// @param wanted at least one
    /// @param lowers whether capitals of ASCII in a text count as small letters
    public ByteSearch(byte[] wanted, boolean lowers) {
        this.wanted = wanted;
        this.lowers = lowers;
        this.ignored = lowers ? SMALL * ONES : 0;
        this.firsts = ((wanted[0] & 0xFF) * ONES) | ignored;
        this.lasts = ((wanted[wanted.length - 1] & 0xFF) * ONES) | ignored;
    }

    /// @return the place behind the first match from `from` to before `to`, or -1
    public int behindMatch(byte[] bytes, int from, int to) {
        int last = wanted.length - 1;
        int end = to - last;
        // A word may reach beyond the text, as long as it lies in the array.
        int wordsEnd = Math.min(end, bytes.length - last - Long.BYTES + 1);
        int at = from;
        for (; at < wordsEnd; at += Long.BYTES) {
            long differences =
                    (((long) LONG.get(bytes, at) | ignored) ^ firsts)
                            | (((long) LONG.get(bytes, at + last) | ignored) ^ lasts);
            long zeros = (differences - ONES) & ~differences & HIGH_BITS;
            int found = zeros == 0 ? -1 : behindMatch(bytes, at, end, zeros);
            if (found >= 0) {
                return found;
            }
        }
        for (; at < end; at++) {
            if (isAt(bytes, at)) {
                return at + wanted.length;
            }
        }
        return -1;
    }

    /// @param places has the high bit of each byte of the word at which a match may begin
    private int behindMatch(byte[] bytes, int word, int end, long places) {
        for (long left = places; left != 0; left &= left - 1) {
            int at = word + (Long.numberOfTrailingZeros(left) >> 3);
            if (at < end && isAt(bytes, at)) {
                return at + wanted.length;
            }
        }
        return -1;
    }

    private boolean isAt(byte[] bytes, int at) {
        for (int i = 0; i < wanted.length; i++) {
            if ((lowers ? lower(bytes[at + i]) : bytes[at + i]) != wanted[i]) {
                return false;
            }
        }
        return true;
    }

    static int lower(int character) {
        return character >= 'A' && character <= 'Z' ? character | SMALL : character;
    }

    /// How many characters a text in UTF-8 has.
    public static int countCharacters(byte[] bytes, int from, int to) {
        int continuations = 0;
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long word = (long) LONG.get(bytes, at);
            continuations += Long.bitCount(word & ~(word << 1) & HIGH_BITS);
        }
        for (; at < to; at++) {
            continuations += (bytes[at] & 0xC0) == 0x80 ? 1 : 0;
        }
        return to - from - continuations;
    }
}
