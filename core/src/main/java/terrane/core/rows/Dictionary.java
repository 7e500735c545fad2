package terrane.core.rows;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;

/// Numbers the distinct values of one column in the order in which they come: a hash table with
/// linear probing, because a map would make an object for every lookup.
public final class Dictionary {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /// So many fit into the processor's first cache.
    private static final int SEEN_MAX = 4_096;

    private byte[][] entries = new byte[8][];
    private int[] hashes = new int[8];
    private int size;
    private long textBytes;

    /// Code + 1 at each taken place; at most half full.
    private int[] table = new int[16];

    /// Neighbouring rows often have one value.
    private int last = -1;

    public byte[][] entries() {
        return Arrays.copyOf(entries, size);
    }

    /// The values by their codes, not copied: the first [#size] are in use, and these never change.
    public byte[][] shared() {
        return entries;
    }

    public int size() {
        return size;
    }

    /// About what this takes in memory.
    public long sizeBytes() {
        return textBytes + 24L * size + 4L * table.length;
    }

    /// The code of a value, which is copied if it is new.
    public int code(byte[] value, int from, int length) {
        if (last >= 0 && equal(entries[last], value, from, length)) {
            return last;
        }
        int hash = hash(value, from, length);
        int place = hash & (table.length - 1);
        while (table[place] != 0) {
            int code = table[place] - 1;
            if (hashes[code] == hash && equal(entries[code], value, from, length)) {
                last = code;
                return code;
            }
            place = (place + 1) & (table.length - 1);
        }
        last = add(Arrays.copyOfRange(value, from, from + length), hash, place);
        return last;
    }

    /// The codes of values that lie one after the other. A short value that was among them before
    /// is recognized by two words, in less time than [#code] takes.
    ///
    /// @param values with 16 more bytes behind the last one
    /// @param offsets where each value begins, and the last one ends
    /// @param skipped values that are not added; they get code 0
    public int[] codes(byte[] values, int[] offsets, BitSet skipped) {
        int[] codes = new int[offsets.length - 1];
        // By hash, 1 more than the number of the latest value with it.
        int[] seen = new int[Integer.highestOneBit(Math.clamp(codes.length, 1, SEEN_MAX))];
        for (int i = skipped.nextClearBit(0); i < codes.length; i = skipped.nextClearBit(i + 1)) {
            int length = offsets[i + 1] - offsets[i];
            long first = word(values, offsets[i], length);
            long second = word(values, offsets[i] + 8, length - 8);
            long hash = (first * MULTIPLIER + second) * MULTIPLIER;
            int place = (int) (hash >>> 48) & (seen.length - 1);
            int earlier = seen[place] - 1;
            if (earlier >= 0
                    && length <= 16
                    && offsets[earlier + 1] - offsets[earlier] == length
                    && word(values, offsets[earlier], length) == first
                    && word(values, offsets[earlier] + 8, length - 8) == second) {
                codes[i] = codes[earlier];
            } else {
                codes[i] = code(values, offsets[i], length);
                seen[place] = i + 1;
            }
        }
        return codes;
    }

    /// Eight bytes, of which all behind the first `length` are zero.
    private static long word(byte[] values, int from, int length) {
        int halfBits = 4 * Math.max(0, Math.min(8, length)); // a shift by 64 does nothing
        return (long) LONG.get(values, from) & ~((-1L << halfBits) << halfBits);
    }

    /// @return the code of a value; -1 if it has none
    public int find(byte[] value) {
        return find(value, 0, value.length);
    }

    /// As [#find(byte[])], for a part of an array.
    public int find(byte[] value, int from, int length) {
        int hash = hash(value, from, length);
        for (int place = hash & (table.length - 1);
                table[place] != 0;
                place = (place + 1) & (table.length - 1)) {
            int code = table[place] - 1;
            if (hashes[code] == hash && equal(entries[code], value, from, length)) {
                return code;
            }
        }
        return -1;
    }

    private int add(byte[] entry, int hash, int place) {
        if (size == entries.length) {
            entries = Arrays.copyOf(entries, size * 2);
            hashes = Arrays.copyOf(hashes, size * 2);
        }
        entries[size] = entry;
        textBytes += entry.length;
        hashes[size] = hash;
        table[place] = ++size;
        if (size * 2 > table.length) {
            rehash();
        }
        return size - 1;
    }

    private void rehash() {
        table = new int[table.length * 2];
        for (int code = 0; code < size; code++) {
            int place = hashes[code] & (table.length - 1);
            while (table[place] != 0) {
                place = (place + 1) & (table.length - 1);
            }
            table[place] = code + 1;
        }
    }

    private static boolean equal(byte[] entry, byte[] value, int from, int length) {
        return entry.length == length
                && Arrays.equals(entry, 0, length, value, from, from + length);
    }

    /// For tables in memory; it may change with any release.
    public static int hash(byte[] value, int from, int length) {
        long hash = length * MULTIPLIER;
        int at = from;
        int end = from + length;
        for (; at + 8 <= end; at += 8) {
            hash = (hash ^ (long) LONG.get(value, at)) * MULTIPLIER;
            hash ^= hash >>> 32;
        }
        long rest = 0;
        if (at + 8 <= value.length) {
            rest = (long) LONG.get(value, at) & ((1L << (8 * (end - at))) - 1);
        } else {
            for (int i = end - 1; i >= at; i--) {
                rest = (rest << 8) | (value[i] & 0xFF);
            }
        }
        hash = (hash ^ rest) * MULTIPLIER;
        return (int) (hash ^ (hash >>> 32));
    }
}
