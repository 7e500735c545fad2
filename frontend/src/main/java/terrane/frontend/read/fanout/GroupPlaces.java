package terrane.frontend.read.fanout;

import java.util.Arrays;

/// Numbers the groups that several regions have found, by their tags and their bucket of time. The
/// groups of tags that only one region has need no lookup.
public final class GroupPlaces {
    /// 2^64 over the golden ratio.
    private static final long SCATTER = 0x9E37_79B9_7F4A_7C15L;

    private static final int NO_REGION = 0;
    private static final int SEVERAL_REGIONS = -1;

    /// By key: its one region, counted from 1.
    private int[] regions = new int[0];

    /// For each slot a bucket, and then its key and its place plus 1; 0 if it is free.
    private long[] slots = new long[2 * 16];

    private int usedSlots;
    private int count;

    /// Must be called for all keys of all regions before [#place].
    ///
    /// @param key the number of some tags, from 0
    public void note(int key, int region) {
        if (key >= regions.length) {
            regions = Arrays.copyOf(regions, 2 * key + 1);
        }
        boolean isAlone = regions[key] == NO_REGION || regions[key] == region + 1;
        regions[key] = isAlone ? region + 1 : SEVERAL_REGIONS;
    }

    /// A new group gets the next number. A region must name each group once.
    public int place(int key, long bucket) {
        if (regions[key] != SEVERAL_REGIONS) {
            return count++;
        }
        if (3 * usedSlots > slots.length) {
            grow();
        }
        int at = find(key, bucket);
        if (slots[at + 1] == 0) {
            slots[at] = bucket;
            slots[at + 1] = ((long) key << Integer.SIZE) | ++count;
            usedSlots++;
        }
        return (int) slots[at + 1] - 1;
    }

    public int count() {
        return count;
    }

    /// The slot of a group, or the free one in which it belongs.
    private int find(int key, long bucket) {
        long hash = bucket * SCATTER;
        hash = (hash ^ (hash >>> Integer.SIZE) ^ key) * SCATTER;
        int mask = slots.length - 2;
        int at = (int) (hash >>> Long.numberOfLeadingZeros(mask)) & mask;
        while (slots[at + 1] != 0 && (slots[at] != bucket || key(slots[at + 1]) != key)) {
            at = (at + 2) & mask;
        }
        return at;
    }

    private static int key(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    private void grow() {
        long[] old = slots;
        slots = new long[2 * old.length];
        for (int from = 0; from < old.length; from += 2) {
            if (old[from + 1] != 0) {
                System.arraycopy(old, from, slots, find(key(old[from + 1]), old[from]), 2);
            }
        }
    }
}
