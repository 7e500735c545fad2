package terrane.frontend.protocol.influx;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// Finds the series of a line by the text of its measurement and tags, as a client wrote it. The
/// text is only a key: two spellings of the same tags have two entries with one series.
///
/// Clients tend to send their series in the same order again. So each entry remembers which one
/// followed it, and the next line is compared with that one first, which needs no hash and no
/// search for the end of the tags. If the series come in no order, it soon stops to guess. Not
/// thread-safe.
final class SeriesCache {
    /// Memory of an entry beside its text.
    private static final int ENTRY_BYTES = 48;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final long HIGH_HALF = -1L << 32;

    /// The most lines without a guess after a wrong one.
    private static final int PAUSE_MAX = 63;

    /// What `entries` has of each entry. It stands together, because the memory is seldom near.
    private static final int START = 0;

    private static final int LENGTH = 1;
    private static final int FOLLOWER = 2;
    private static final int SERIES = 3;
    private static final int INTS = 4;

    private final long seed;

    /// All texts, one behind the other, in the order in which they came.
    private byte[] texts = new byte[1 << 12];

    private int textBytes;
    private int count;
    private int[] entries = new int[64 * INTS];
    private KnownTable[] tables = new KnownTable[64];
    private @Nullable LineLayout[] layouts = new LineLayout[64];

    /// At each taken place the upper half of the text's hash, and below it entry + 1; at most half
    /// full.
    private long[] places = new long[128];

    private int previous;
    private long missingHash;

    /// With each wrong guess in a row the next one is further away.
    private int pause;

    private int linesToGuess;

    /// @param seed random, so that clients cannot choose tags that collide
    SeriesCache(long seed) {
        this.seed = seed;
    }

    KnownTable table(int entry) {
        return tables[entry];
    }

    /// The number of the series in its table.
    int series(int entry) {
        return entries[entry * INTS + SERIES];
    }

    int length(int entry) {
        return entries[entry * INTS + LENGTH];
    }

    /// What the last line of this entry looked like behind the tags.
    @Nullable LineLayout layout(int entry) {
        return layouts[entry];
    }

    void setLayout(int entry, LineLayout layout) {
        layouts[entry] = layout;
    }

    int count() {
        return count;
    }

    long sizeBytes() {
        return textBytes + (long) count * ENTRY_BYTES;
    }

    /// @param end behind the last line
    /// @return the entry of the text that begins at `at` and reaches to the first space without a
    ///   backslash; -1 if there is none
    int find(byte[] in, int at, int end) {
        if (count > 0 && --linesToGuess < 0) {
            int guess = entries[previous * INTS + FOLLOWER];
            if (isAt(guess, in, at, end)) {
                previous = guess;
                pause = 0;
                linesToGuess = 0;
                return guess;
            }
            linesToGuess = pause;
            pause = Math.min(2 * pause + 1, PAUSE_MAX);
        }
        int length = textLength(in, at, end);
        missingHash = hash(in, at, length);
        int place = firstPlace(missingHash);
        while (places[place] != 0) {
            int entry = (int) places[place] - 1;
            if (((places[place] ^ missingHash) & HIGH_HALF) == 0 && isAt(entry, in, at, end)) {
                entries[previous * INTS + FOLLOWER] = entry;
                previous = entry;
                return entry;
            }
            place = (place + 1) & (places.length - 1);
        }
        return -1;
    }

    private int firstPlace(long hash) {
        return (int) (hash >>> 32) & (places.length - 1);
    }

    /// Whether the text of an entry stands at `at`, and ends there.
    private boolean isAt(int entry, byte[] in, int at, int end) {
        int length = entries[entry * INTS + LENGTH];
        int start = entries[entry * INTS + START];
        return at + length < end
                && in[at + length] == ' '
                && Arrays.equals(texts, start, start + length, in, at, at + length);
    }

    /// The length of the text up to a space without a backslash before it, or to the end.
    private static int textLength(byte[] in, int at, int end) {
        int to = at;
        while (to < end) {
            long space = ByteWords.find(ByteWords.get(in, to), ' ');
            if (space == 0) {
                to += 8;
                continue;
            }
            to += Long.numberOfTrailingZeros(space) >>> 3;
            if (to == at || in[to - 1] != '\\') {
                break;
            }
            to++;
        }
        return Math.min(to, end) - at;
    }

    /// Two halves that do not wait for each other take half the time.
    private long hash(byte[] in, int from, int length) {
        long even = seed ^ length;
        long odd = even;
        int at = from;
        int end = from + length;
        for (; at + 16 <= end; at += 16) {
            even = mix(even ^ ByteWords.get(in, at));
            odd = mix(odd ^ ByteWords.get(in, at + 8));
        }
        if (at + 8 <= end) {
            even = mix(even ^ ByteWords.get(in, at));
            at += 8;
        }
        if (at < end) {
            odd = mix(odd ^ (ByteWords.get(in, at) & ByteWords.first(end - at)));
        }
        return mix(even ^ mix(odd));
    }

    private static long mix(long value) {
        long product = value * MULTIPLIER;
        return product ^ (product >>> 32);
    }

    /// Adds the text for which [#find] has just returned -1.
    int add(byte[] in, int at, int length, KnownTable table, int seriesOfTable) {
        if (count == tables.length) {
            grow();
        }
        if (textBytes + length > texts.length) {
            texts = Arrays.copyOf(texts, Math.max(2 * texts.length, textBytes + length));
        }
        System.arraycopy(in, at, texts, textBytes, length);
        int entry = count++;
        entries[entry * INTS + START] = textBytes;
        entries[entry * INTS + LENGTH] = length;
        entries[entry * INTS + FOLLOWER] = 0;
        entries[entry * INTS + SERIES] = seriesOfTable;
        tables[entry] = table;
        layouts[entry] = table.fields().lastLearned();
        textBytes += length;
        put((missingHash & HIGH_HALF) | count);
        entries[previous * INTS + FOLLOWER] = entry;
        previous = entry;
        return entry;
    }

    private void grow() {
        int size = 2 * count;
        entries = Arrays.copyOf(entries, size * INTS);
        tables = Arrays.copyOf(tables, size);
        layouts = Arrays.copyOf(layouts, size);
        long[] old = places;
        places = new long[2 * size];
        for (long taken : old) {
            if (taken != 0) {
                put(taken);
            }
        }
    }

    private void put(long taken) {
        int place = firstPlace(taken);
        while (places[place] != 0) {
            place = (place + 1) & (places.length - 1);
        }
        places[place] = taken;
    }
}
