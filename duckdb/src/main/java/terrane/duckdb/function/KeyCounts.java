package terrane.duckdb.function;

import java.util.Arrays;

/// A count above 0 for each of some integers, in a hash table that is at most three quarters full.
final class KeyCounts {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /// Each key is followed by its count.
    private long[] entries;

    private int size;

    interface Visitor {
        void visit(long key, long count);
    }

    /// @param expected keys
    KeyCounts(int expected) {
        entries = new long[4 * Integer.highestOneBit(Math.max(2, expected + expected / 3))];
    }

    int size() {
        return size;
    }

    int sizeBytes() {
        return 96 + Long.BYTES * entries.length;
    }

    void add(long key, long count) {
        int at = place(key);
        size += entries[at + 1] == 0 ? 1 : 0;
        entries[at] = key;
        entries[at + 1] = Math.addExact(entries[at + 1], count);
        expect(size);
    }

    /// Makes room for so many keys in all.
    void expect(int keys) {
        if (8L * keys > 3L * entries.length) {
            var larger = new KeyCounts(keys);
            forEach(larger::add);
            entries = larger.entries;
        }
    }

    long count(long key) {
        return entries[place(key) + 1];
    }

    private int place(long key) {
        int mask = entries.length - 2;
        int at = (int) ((key * MULTIPLIER) >>> Long.numberOfLeadingZeros(mask)) & mask;
        while (entries[at] != key && entries[at + 1] != 0) {
            at = (at + 2) & mask;
        }
        return at;
    }

    /// In the order of the hashes. A table that gets them so must expect them, or they pile up at
    /// its start.
    void forEach(Visitor visitor) {
        for (int at = 0; at < entries.length; at += 2) {
            if (entries[at + 1] != 0) {
                visitor.visit(entries[at], entries[at + 1]);
            }
        }
    }

    long[] sortedKeys() {
        long[] keys = new long[size];
        for (int at = 0, found = 0; found < size; at += 2) {
            keys[found] = entries[at];
            found += entries[at + 1] == 0 ? 0 : 1;
        }
        Arrays.sort(keys);
        return keys;
    }
}
