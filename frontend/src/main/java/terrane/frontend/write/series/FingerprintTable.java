package terrane.frontend.write.series;

import java.util.Arrays;
import java.util.function.LongPredicate;

/// Maps 88 bits of a fingerprint to a value of 40 bits, in 16 bytes. When it is full it drops the
/// obsolete values, and takes no more keys if that is not enough. Not thread-safe.
final class FingerprintTable {
    /// The value of a key that is not there.
    static final long NONE = 0;

    static final int VALUE_BITS = 40;

    private static final long VALUE_MASK = (1L << VALUE_BITS) - 1;

    /// Each grows alone, so that no request waits for a copy of the whole table.
    private static final int SEGMENTS = 64;

    private static final int PLACES_MIN = 8;

    /// Two words for each place: the high word of the key, and the rest of it above the value.
    private final long[][] segments = new long[SEGMENTS][2 * PLACES_MIN];

    private final int[] sizes = new int[SEGMENTS];

    /// How many new keys each must have been offered before it is rebuilt again.
    private final int[] delays = new int[SEGMENTS];

    private final int placesMax;

    FingerprintTable(long sizeBytesMax) {
        placesMax = (int) Math.max(PLACES_MIN, sizeBytesMax / 16 / SEGMENTS);
    }

    /// The value of each row.
    long[] get(Fingerprints rows) {
        long[] values = firstPlaces(rows);
        for (int row = 0; row < values.length; row++) {
            if (values[row] != NONE) {
                long[] segment = segments[segment(rows.high(row))];
                values[row] =
                        segment[find(segment, rows.high(row), rows.low(row)) + 1] & VALUE_MASK;
            }
        }
        return values;
    }

    /// The second word of the place at which each search begins. In a loop without branches, the
    /// processor waits for many places at a time.
    private long[] firstPlaces(Fingerprints rows) {
        long[] words = new long[rows.count()];
        for (int row = 0; row < words.length; row++) {
            long[] segment = segments[segment(rows.high(row))];
            words[row] = segment[first(segment, rows.high(row)) + 1];
        }
        return words;
    }

    private static int segment(long high) {
        return (int) high & (SEGMENTS - 1);
    }

    private static int first(long[] segment, long high) {
        return (int) (((high >>> 32) * segment.length) >>> 32) & ~1;
    }

    /// @param isObsolete is asked of the values when room is needed
    void put(long high, long low, long value, LongPredicate isObsolete) {
        int number = segment(high);
        int at = find(segments[number], high, low);
        if (segments[number][at + 1] == NONE) {
            delays[number] = Math.max(0, delays[number] - 1);
            if (isFull(number) && delays[number] == 0) {
                rebuild(number, isObsolete);
                at = find(segments[number], high, low);
            }
            if (isFull(number)) {
                return;
            }
            sizes[number]++;
        }
        segments[number][at] = high;
        segments[number][at + 1] = (low & ~VALUE_MASK) | value;
    }

    private boolean isFull(int number) {
        return sizes[number] >= segments[number].length / 8 * 3;
    }

    /// The index of the key's first word, or of the free place for it.
    private static int find(long[] segment, long high, long low) {
        int at = first(segment, high);
        while (segment[at + 1] != NONE
                && (segment[at] != high || (segment[at + 1] ^ low) >>> VALUE_BITS != 0)) {
            at = at + 2 == segment.length ? 0 : at + 2;
        }
        return at;
    }

    private void rebuild(int number, LongPredicate isObsolete) {
        long[] before = segments[number];
        for (int at = 1; at < before.length; at += 2) {
            if (before[at] != NONE && isObsolete.test(before[at] & VALUE_MASK)) {
                before[at] = NONE;
                sizes[number]--;
            }
        }
        long[] after = new long[2 * Math.clamp(3L * sizes[number], PLACES_MIN, placesMax)];
        for (int at = 0; at < before.length; at += 2) {
            if (before[at + 1] != NONE) {
                System.arraycopy(before, at, after, find(after, before[at], before[at + 1]), 2);
            }
        }
        segments[number] = after;
        delays[number] = sizes[number];
    }

    long sizeBytes() {
        return Arrays.stream(segments).mapToLong(segment -> 8L * segment.length).sum();
    }
}
