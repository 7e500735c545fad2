package terrane.core.scan;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongConsumer;

/// Finds words in UTF-8: the longest runs of letters and digits. The macro `matches_term` means the
/// same by a word.
public final class Words {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final boolean[] IS_ASCII_WORD = new boolean[128];

    static {
        for (int c = 0; c < IS_ASCII_WORD.length; c++) {
            IS_ASCII_WORD[c] = Character.isLetterOrDigit(c);
        }
    }

    private Words() {}

    /// Whether the character that begins at this byte is a letter or a digit.
    private static boolean isWordAt(byte[] text, int at) {
        int first = text[at];
        if (first >= 0) {
            return IS_ASCII_WORD[first];
        }
        int length = lengthAt(text, at);
        int point = first & (0x7F >> length);
        for (int i = 1; i < length; i++) {
            point = point << 6 | (text[at + i] & 0x3F);
        }
        return switch (Character.getType(point)) {
            case Character.DECIMAL_DIGIT_NUMBER, Character.LETTER_NUMBER, Character.OTHER_NUMBER ->
                    true;
            default -> Character.isLetter(point);
        };
    }

    private static int lengthAt(byte[] text, int at) {
        return Math.clamp(Integer.numberOfLeadingZeros(~text[at] << 24), 1, text.length - at);
    }

    private static boolean isWordBefore(byte[] text, int end) {
        int at = end - 1;
        while (at > 0 && (text[at] & 0xC0) == 0x80) {
            at--;
        }
        return at >= 0 && isWordAt(text, at);
    }

    /// Passes on a hash of each word. Data files hold these hashes, so they must never change.
    public static void hashes(byte[] text, LongConsumer hashes) {
        long hash = 0;
        boolean isInWord = false;
        for (int at = 0; at < text.length; ) {
            int end = text[at] >= 0 ? at + 1 : at + lengthAt(text, at);
            if (isWordAt(text, at)) {
                for (; at < end; at++) {
                    hash = (hash ^ (text[at] & 0xFF)) * 0x100000001B3L;
                }
                isInWord = true;
            } else if (isInWord) {
                hashes.accept(mixed(hash));
                hash = 0;
                isInWord = false;
            }
            at = end;
        }
        if (isInWord) {
            hashes.accept(mixed(hash));
        }
    }

    private static long mixed(long hash) {
        long mixed = (hash ^ (hash >>> 32)) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
        return mixed ^ (mixed >>> 32);
    }

    /// Whether the text has the term, and no word goes on beyond an end of it. Then the text has
    /// every word of the term.
    public static boolean hasTerm(byte[] text, byte[] term) {
        if (term.length == 0) {
            return false;
        }
        int last = term.length - 1;
        int places = text.length - last;
        long firsts = (term[0] & 0xFF) * ONES;
        long lasts = (term[last] & 0xFF) * ONES;
        for (int from = 0; from < places; from += Long.BYTES) {
            // Tests eight places at once for the first and the last byte of the term.
            int at = Math.max(0, Math.min(from, places - Long.BYTES));
            long differences =
                    places < Long.BYTES
                            ? 0
                            : ((long) LONG.get(text, at) ^ firsts)
                                    | ((long) LONG.get(text, at + last) ^ lasts);
            boolean hasZeroByte = ((differences - ONES) & ~differences & (ONES << 7)) != 0;
            for (int i = from; hasZeroByte && i < Math.min(places, from + Long.BYTES); i++) {
                if (isTermAt(text, i, term)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isTermAt(byte[] text, int at, byte[] term) {
        int end = at + term.length;
        return text[at] == term[0]
                && Arrays.equals(text, at, end, term, 0, term.length)
                && !(isWordAt(term, 0) && isWordBefore(text, at))
                && !(end < text.length && isWordBefore(term, term.length) && isWordAt(text, end));
    }
}
