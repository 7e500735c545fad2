package terrane.engine.version;

import java.util.BitSet;

/// A table of rows in which most hashes are looked for in vain. Several rows may have the same.
final class RowsByHash {
    static final int ROW_BYTES = 24;

    private final long[] hashes;
    private final int[] rows;

    /// A Bloom filter with three bits of one word for each row. Unlike the rest, it fits into the
    /// processor's cache.
    private final long[] filter;

    /// By the same places as the filter, and by entry: 1 more than the next entry of that place, or
    /// 0.
    private final int[] firsts;

    private final int[] nexts;

    RowsByHash(long[] hashes, int[] rows) {
        this.hashes = hashes;
        this.rows = rows;
        this.filter = new long[Integer.highestOneBit(1 + rows.length / 2)];
        this.firsts = new int[filter.length];
        this.nexts = new int[rows.length];
        for (int entry = 0; entry < rows.length; entry++) {
            int place = place(hashes[entry]);
            filter[place] |= bits(hashes[entry]);
            nexts[entry] = firsts[place];
            firsts[place] = entry + 1;
        }
    }

    private int place(long hash) {
        return (int) (hash >>> Integer.SIZE) & (filter.length - 1);
    }

    private static long bits(long hash) {
        return (1L << hash) | (1L << (hash >> 6)) | (1L << (hash >> 12));
    }

    boolean isEmpty() {
        return rows.length == 0;
    }

    /// @param into gets the rows that have a hash
    /// @return whether there are any
    boolean find(long hash, BitSet into) {
        int place = place(hash);
        if ((bits(hash) & ~filter[place]) != 0) {
            return false;
        }
        boolean isFound = false;
        for (int entry = firsts[place] - 1; entry >= 0; entry = nexts[entry] - 1) {
            if (hashes[entry] == hash) {
                into.set(rows[entry]);
                isFound = true;
            }
        }
        return isFound;
    }
}
