package terrane.core.rank;

import terrane.core.bytes.ByteWriter;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/// Counts the values of one group in buckets, each with its least and its greatest value. At first
/// a bucket has one value. Not thread-safe.
public final class ValueBuckets {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    // The words of a bucket.
    private static final int LEAST = 0;
    private static final int MOST = 1;
    private static final int COUNT = 2;
    private static final int WORDS = 3;

    private final long group;

    /// See [RankRequest#windows]; empty if all values are wanted.
    private final long[] windows;

    /// One bucket before each window, and one behind the last.
    private final long[] outside;

    /// A hash table, at most half full.
    private long[] buckets = new long[4 * WORDS];

    private int placeMask = 3;
    private int size;

    /// The keys of a bucket differ only in so many low bits.
    private int shift;

    public ValueBuckets(long group, long[] windows) {
        this.group = group;
        this.windows = windows;
        this.outside = new long[WORDS * (windows.length / 2 + 1)];
    }

    /// An integer in the order of the doubles, in which NaN is the greatest.
    public static long key(double value) {
        long bits = Double.doubleToLongBits(value);
        return bits ^ ((bits >> 63) & Long.MAX_VALUE);
    }

    public static double value(long key) {
        return Double.longBitsToDouble(key ^ ((key >> 63) & Long.MAX_VALUE));
    }

    /// How many buckets it has within the windows.
    public int size() {
        return size;
    }

    public void add(double value) {
        long key = key(value);
        int passed = 0;
        for (int at = 0; at < windows.length; at += 2) {
            passed += (key >= windows[at] ? 1 : 0) + (key > windows[at + 1] ? 1 : 0);
        }
        if (windows.length > 0 && (passed & 1) == 0) {
            count(outside, WORDS * (passed >> 1), key, key, 1);
            return;
        }
        put(key, key, 1);
        if (2 * size > placeMask) {
            rebuild(size);
        }
    }

    private int place(long bucket) {
        return (int)
                (((bucket ^ (bucket >>> 32)) * MULTIPLIER)
                        >>> Long.numberOfLeadingZeros(placeMask));
    }

    private void put(long least, long most, long count) {
        long bucket = least >> shift;
        int place = place(bucket);
        while (buckets[WORDS * place + COUNT] != 0
                && buckets[WORDS * place + LEAST] >> shift != bucket) {
            place = (place + 1) & placeMask;
        }
        size += buckets[WORDS * place + COUNT] == 0 ? 1 : 0;
        count(buckets, WORDS * place, least, most, count);
    }

    private static void count(long[] all, int at, long least, long most, long count) {
        if (all[at + COUNT] == 0 || least < all[at + LEAST]) {
            all[at + LEAST] = least;
        }
        if (all[at + COUNT] == 0 || most > all[at + MOST]) {
            all[at + MOST] = most;
        }
        all[at + COUNT] += count;
    }

    /// @param expected buckets
    private void rebuild(int expected) {
        long[] before = buckets;
        placeMask = 4 * Integer.highestOneBit(expected) - 1;
        buckets = new long[WORDS * (placeMask + 1)];
        size = 0;
        for (int at = 0; at < before.length; at += WORDS) {
            if (before[at + COUNT] != 0) {
                put(before[at + LEAST], before[at + MOST], before[at + COUNT]);
            }
        }
    }

    /// Joins neighbouring buckets until at most so many are left.
    ///
    /// @param sizeMax at least 2
    public void coarsen(int sizeMax) {
        if (size <= sizeMax) {
            return;
        }
        long[] keys = new long[size];
        for (int at = 0, found = 0; at < buckets.length; at += WORDS) {
            if (buckets[at + COUNT] != 0) {
                keys[found++] = buckets[at + LEAST];
            }
        }
        Arrays.sort(keys);
        int[] joinedAt = new int[Long.SIZE + 1];
        for (int i = 1; i < keys.length; i++) {
            joinedAt[Long.SIZE - Long.numberOfLeadingZeros(keys[i] ^ keys[i - 1])]++;
        }
        int left = size;
        while (left > sizeMax) {
            left -= joinedAt[++shift];
        }
        rebuild(left);
    }

    /// For [RankedValues], as Base64 (`docs/formats/rpc.md`).
    public byte[] encode(long search) {
        var out = new ByteWriter(32 + 12 * size).varint(search).i64(group);
        for (long[] all : List.of(outside, buckets)) {
            for (int at = 0; at < all.length; at += WORDS) {
                if (all[at + COUNT] != 0) {
                    out.varint(all[at + COUNT])
                            .i64(all[at + LEAST])
                            .signed(all[at + MOST] - all[at + LEAST]);
                }
            }
        }
        return Base64.getEncoder().encode(out.toBytes());
    }
}
