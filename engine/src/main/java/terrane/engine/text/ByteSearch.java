package terrane.engine.text;

import terrane.engine.page.PlainTexts;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Finds some bytes within others. It tests eight places at once for three of them.
public final class ByteSearch {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = ONES << 7;

    /// The bit by which a small letter of ASCII differs from its capital.
    private static final int SMALL = 0x20;

    private final byte[] wanted;
    private final boolean lowers;

    // Each is one byte, eight times.
    private final long compared;
    private final long firsts;
    private final long middles;
    private final long lasts;

    /// @param wanted at least one
    /// @param lowers whether capitals of ASCII in a text count as small letters
    ByteSearch(byte[] wanted, boolean lowers) {
        this.wanted = wanted;
        this.lowers = lowers;
        this.compared = lowers ? ~(SMALL * ONES) : -1;
        this.firsts = (wanted[0] & 0xFF) * ONES;
        this.middles = (wanted[(wanted.length - 1) / 2] & 0xFF) * ONES;
        this.lasts = (wanted[wanted.length - 1] & 0xFF) * ONES;
    }

    /// Sets most rows to 0 that lack the bytes. One search through many texts is several times as
    /// fast as one in each.
    ///
    /// @param rows see [TextFunction#applyAll]
    /// @return how many are left
    int narrow(PlainTexts page, int firstRow, long[] rows, int count) {
        int last = count - 1;
        while (last >= 0 && rows[last] == 0) {
            last--;
        }
        int end = last < 0 ? 0 : page.end(page.start(firstRow + last));
        int found = 0;
        int left = 0;
        for (int i = 0; i <= last; i++) {
            if (rows[i] == 0) {
                continue;
            }
            int start = page.start(firstRow + i);
            found = found > start ? found : behindMatch(page.bytes(), start, end);
            if (found < 0) {
                Arrays.fill(rows, i, count, 0);
                break;
            }
            rows[i] = found <= page.end(start) ? 1 : 0;
            left += (int) rows[i];
        }
        return left;
    }

    /// @return the place behind the first match from `from` to before `to`, or -1
    int behindMatch(byte[] bytes, int from, int to) {
        int end = to - wanted.length + 1;
        for (int at = next(bytes, from, end); at < end; at = next(bytes, at + 1, end)) {
            if (isAt(bytes, at)) {
                return at + wanted.length;
            }
        }
        return -1;
    }

    /// The first place at which a match may begin; at least `end` if there is none before that.
    private int next(byte[] bytes, int from, int end) {
        int last = wanted.length - 1;
        // A word may reach beyond the text, as long as it lies in the array.
        int wordsEnd = Math.min(end, bytes.length - last - Long.BYTES + 1);
        int at = from;
        for (; at < wordsEnd; at += Long.BYTES) {
            long differences =
                    (((long) LONG.get(bytes, at) ^ firsts)
                                    | ((long) LONG.get(bytes, at + last / 2) ^ middles)
                                    | ((long) LONG.get(bytes, at + last) ^ lasts))
                            & compared;
            long zeros = (differences - ONES) & ~differences & HIGH_BITS;
            if (zeros != 0) {
                return at + (Long.numberOfTrailingZeros(zeros) >> 3);
            }
        }
        return at;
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
