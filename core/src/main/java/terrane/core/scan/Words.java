package terrane.core.scan;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongConsumer;

/// Finds terms in UTF-8, and the hashes by which a filter tells that a text cannot have a term. The
/// macro `matches_term` has the same rules.
///
/// A word is a longest run of letters and digits. Its parts are what a search can find inside it:
/// each longest run of Latin letters and digits, and each character and pair of characters of a
/// script that does not put spaces around its words. Data files hold the hashes of both, so they
/// must never change.
public final class Words {
    /// A search for one of more values or terms uses no filters: each takes a read of each filter.
    public static final int SEARCHED_TEXTS_MAX = 128;

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final boolean[] IS_ASCII_WORD = new boolean[128];

    /// The first and the last code point of each range of Latin letters beyond ASCII.
    private static final int[] LATIN = {0xC0, 0xD6, 0xD8, 0xF6, 0xF8, 0x24F, 0x1E00, 0x1EFF};

    /// The same for Thai, Lao, Burmese, Khmer, kana and Han, and for Hangul, whose particles stand
    /// directly behind a word.
    private static final int[] UNSPACED = {
        0xE01, 0xE3A, 0xE40, 0xEFF, 0x1000, 0x109F, 0x1100, 0x11FF, 0x1780, 0x17FF, 0x3005, 0x3007,
        0x3041, 0x30FF, 0x3131, 0x318F, 0x31F0, 0x31FF, 0x3400, 0x4DBF, 0x4E00, 0x9FFF, 0xAC00,
        0xD7AF, 0xF900, 0xFAFF, 0xFF66, 0xFF9F, 0x20000, 0x3FFFF
    };

    static {
        for (int c = 0; c < IS_ASCII_WORD.length; c++) {
            IS_ASCII_WORD[c] = Character.isLetterOrDigit(c);
        }
    }

    /// Which characters must not go on beyond the ends of a term.
    private enum Boundary {
        /// For a term whose letters and digits are all ASCII.
        LATIN,
        WORD,
        /// For a term with a character of a script without spaces.
        NONE;

        static Boundary of(byte[] term) {
            var boundary = LATIN;
            for (int at = 0; at < term.length; at = endOf(term, at)) {
                if (isUnspacedAt(term, at)) {
                    return NONE;
                }
                boundary = term[at] < 0 && isWordAt(term, at) ? WORD : boundary;
            }
            return boundary;
        }

        boolean goesOnAt(byte[] text, int at) {
            return at >= 0
                    && at < text.length
                    && switch (this) {
                        case LATIN -> isLatinAt(text, at);
                        case WORD -> isWordAt(text, at);
                        case NONE -> false;
                    };
        }
    }

    private Words() {}

    /// Whether the character that begins at this byte is a letter or a digit.
    private static boolean isWordAt(byte[] text, int at) {
        if (text[at] >= 0) {
            return IS_ASCII_WORD[text[at]];
        }
        int point = wideAt(text, at);
        return switch (Character.getType(point)) {
            case Character.DECIMAL_DIGIT_NUMBER, Character.LETTER_NUMBER, Character.OTHER_NUMBER ->
                    true;
            default -> Character.isLetter(point);
        };
    }

    private static boolean isLatinAt(byte[] text, int at) {
        return text[at] >= 0 ? IS_ASCII_WORD[text[at]] : isIn(LATIN, wideAt(text, at));
    }

    private static boolean isUnspacedAt(byte[] text, int at) {
        return text[at] < 0 && isIn(UNSPACED, wideAt(text, at));
    }

    private static boolean isIn(int[] ranges, int point) {
        int found = Arrays.binarySearch(ranges, point);
        return found >= 0 || (~found & 1) == 1;
    }

    /// The code point of a character of several bytes.
    private static int wideAt(byte[] text, int at) {
        int length = endOf(text, at) - at;
        int point = text[at] & (0x7F >> length);
        for (int i = 1; i < length; i++) {
            point = point << 6 | (text[at + i] & 0x3F);
        }
        return point;
    }

    private static int endOf(byte[] text, int at) {
        return at + Math.clamp(Integer.numberOfLeadingZeros(~text[at] << 24), 1, text.length - at);
    }

    /// Where the character before a byte begins, or -1.
    private static int before(byte[] text, int end) {
        int at = end - 1;
        while (at > 0 && (text[at] & 0xC0) == 0x80) {
            at--;
        }
        return at;
    }

    /// Passes on a hash of each word and of each part of a word.
    public static void filterHashes(byte[] text, LongConsumer hashes) {
        if (!hashes(text, hashes)) {
            runHashes(text, Boundary.LATIN, false, hashes);
            unspacedHashes(text, hashes);
        }
    }

    /// Passes on a hash of each word.
    ///
    /// @return whether the text is ASCII, whose words have no parts
    public static boolean hashes(byte[] text, LongConsumer hashes) {
        long hash = 0;
        boolean isInWord = false;
        int bits = 0;
        for (int at = 0; at < text.length; ) {
            bits |= text[at];
            int end = text[at] >= 0 ? at + 1 : endOf(text, at);
            if (isWordAt(text, at)) {
                for (; at < end; at++) {
                    hash = added(hash, text[at]);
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
        return bits >= 0;
    }

    /// Passes on hashes that the filter of every text with this term has.
    ///
    /// @param hasParts false for a filter that has only whole words
    public static void termHashes(byte[] term, boolean hasParts, LongConsumer hashes) {
        var boundary = Boundary.of(term);
        if (boundary == Boundary.WORD || (boundary == Boundary.LATIN && hasParts)) {
            hashes(term, hashes);
        } else if (hasParts) {
            runHashes(term, Boundary.LATIN, true, hashes);
            unspacedHashes(term, hashes);
        } else {
            runHashes(term, Boundary.WORD, true, hashes);
        }
    }

    /// @param isInnerOnly whether to leave out the runs at the ends, which a text may continue
    private static void runHashes(
            byte[] text, Boundary boundary, boolean isInnerOnly, LongConsumer hashes) {
        for (int at = 0; at < text.length; ) {
            int start = at;
            while (boundary.goesOnAt(text, at)) {
                at = endOf(text, at);
            }
            if (at == start) {
                at = endOf(text, at);
            } else if (!isInnerOnly || (start > 0 && at < text.length)) {
                hashes.accept(hash(text, start, at));
            }
        }
    }

    private static void unspacedHashes(byte[] text, LongConsumer hashes) {
        int previous = -1;
        for (int at = 0; at < text.length; at = endOf(text, at)) {
            if (!isUnspacedAt(text, at)) {
                previous = -1;
                continue;
            }
            if (previous >= 0) {
                hashes.accept(hash(text, previous, endOf(text, at)));
            }
            hashes.accept(hash(text, at, endOf(text, at)));
            previous = at;
        }
    }

    private static long hash(byte[] text, int start, int end) {
        long hash = 0;
        for (int at = start; at < end; at++) {
            hash = added(hash, text[at]);
        }
        return mixed(hash);
    }

    private static long added(long hash, byte next) {
        return (hash ^ (next & 0xFF)) * 0x100000001B3L;
    }

    private static long mixed(long hash) {
        long mixed = (hash ^ (hash >>> 32)) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
        return mixed ^ (mixed >>> 32);
    }

    /// Whether the text has the term, and no word goes on beyond an end of it. Only an empty text
    /// has the empty term.
    public static boolean hasTerm(byte[] text, byte[] term) {
        if (term.length == 0) {
            return text.length == 0;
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
        if (text[at] != term[0] || !Arrays.equals(text, at, end, term, 0, term.length)) {
            return false;
        }
        var boundary = Boundary.of(term);
        return !(isWordAt(term, 0) && boundary.goesOnAt(text, before(text, at)))
                && !(isWordAt(term, before(term, term.length)) && boundary.goesOnAt(text, end));
    }
}
