package terrane.engine.last;

import terrane.core.memory.LargeArrays;

import java.util.Arrays;
import java.util.BitSet;

/// For each partition, the time and the place of the last of the rows that it was offered. Of rows
/// with one time it takes that of the newest source, which no other version hides.
final class LastPlaces {
    /// A last row is plain, or of one of the next two kinds.
    static final int KINDS = 3;

    /// It may have an older version.
    static final int REPEATED = 1;

    /// It deletes a row, so another one is the last.
    static final int DELETE = 2;

    /// Sources are numbered from 1.
    private static final int NONE = 0;

    private long[] times = new long[0];
    private int[] sources = new int[0];
    private int[] rows = new int[0];
    private BitSet repeated = new BitSet();
    private BitSet deletes = new BitSet();

    /// Compares the source of a row with that of another one with the same time.
    interface Ages {
        boolean isOlder(int source, int other);

        /// Whether it has all of the log that another has, as a merged file does.
        boolean covers(int source, int other);

        /// Whether it may have several versions of a row.
        boolean hasVersions(int source);
    }

    /// A longer length for an array with an element for each partition. Powers of two are among
    /// these, as in [LargeArrays].
    static int grown(int length) {
        int next = LargeArrays.doubled(Math.max(64, length / 2 + 16));
        return Math.min(next, length + Math.max(64, length / 4));
    }

    void reserve(int partitions) {
        if (partitions > times.length) {
            times = Arrays.copyOf(times, grown(partitions));
            sources = Arrays.copyOf(sources, times.length);
            rows = Arrays.copyOf(rows, times.length);
        }
    }

    LastPlaces copy() {
        var copy = new LastPlaces();
        copy.times = times.clone();
        copy.sources = sources.clone();
        copy.rows = rows.clone();
        copy.repeated = (BitSet) repeated.clone();
        copy.deletes = (BitSet) deletes.clone();
        return copy;
    }

    long sizeBytes() {
        return (Long.BYTES + 2L * Integer.BYTES) * times.length;
    }

    boolean hasRowSince(int partition, long time) {
        return sources[partition] != NONE && times[partition] >= time;
    }

    int source(int partition) {
        return sources[partition];
    }

    boolean hasRowAfter(int partition, long time) {
        return sources[partition] != NONE && times[partition] > time;
    }

    /// The last rows from a time on: for each source from 0, a list of each kind.
    int[][] list(long from, int sourceCount) {
        int[] counts = new int[KINDS * (sourceCount + 1)];
        for (int partition = 0; partition < times.length; partition++) {
            if (hasRowSince(partition, from)) {
                counts[listOf(partition)]++;
            }
        }
        int[][] lists = new int[counts.length][];
        Arrays.setAll(lists, list -> new int[counts[list]]);
        for (int partition = times.length - 1; partition >= 0; partition--) {
            if (hasRowSince(partition, from)) {
                int list = listOf(partition);
                lists[list][--counts[list]] = rows[partition];
            }
        }
        return lists;
    }

    private int listOf(int partition) {
        int kind = repeated.get(partition) ? REPEATED : 0;
        return KINDS * sources[partition] + (deletes.get(partition) ? DELETE : kind);
    }

    /// A row may be offered again.
    void offer(int partition, long time, int source, int row, boolean isDelete, Ages ages) {
        if (!hasRowSince(partition, time)) {
            set(repeated, partition, false);
        } else if (times[partition] > time || !winsTie(partition, source, row, ages)) {
            return;
        }
        times[partition] = time;
        sources[partition] = source;
        rows[partition] = row;
        set(deletes, partition, isDelete);
    }

    private boolean winsTie(int partition, int source, int row, Ages ages) {
        int other = sources[partition];
        boolean wins = other == source ? row > rows[partition] : !ages.isOlder(source, other);
        if (other == source ? wins && ages.hasVersions(source) : !ages.covers(source, other)) {
            repeated.set(partition);
        }
        return wins;
    }

    /// To clear a bit takes longer than to test it.
    private static void set(BitSet bits, int partition, boolean value) {
        if (bits.get(partition) != value) {
            bits.flip(partition);
        }
    }
}
