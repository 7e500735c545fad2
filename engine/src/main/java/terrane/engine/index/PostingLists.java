package terrane.engine.index;

import java.util.Arrays;
import java.util.BitSet;

/// Numbered lists of ascending numbers, which grow in any order. A list keeps its last number, and
/// the differences before it as varints: mostly a byte each. Not thread-safe.
final class PostingLists {
    private static final int VARINT_BYTES_MAX = 5;
    private static final byte[] NONE = new byte[0];

    // By list.
    private int[] lasts = new int[0];
    private int[] counts = new int[0];
    private int[] lengths = new int[0];
    private byte[][] differences = new byte[0][];

    /// @param value not less than the list's last
    void add(int list, int value) {
        if (list >= lasts.length) {
            grow(list + list / 2 + 16);
        }
        if (counts[list]++ > 0) {
            write(list, value - lasts[list]);
        }
        lasts[list] = value;
    }

    private void grow(int lists) {
        differences = Arrays.copyOf(differences, lists);
        Arrays.fill(differences, lasts.length, lists, NONE);
        lasts = Arrays.copyOf(lasts, lists);
        counts = Arrays.copyOf(counts, lists);
        lengths = Arrays.copyOf(lengths, lists);
    }

    private void write(int list, int difference) {
        int at = lengths[list];
        if (at + VARINT_BYTES_MAX > differences[list].length) {
            differences[list] = Arrays.copyOf(differences[list], at + at / 2 + Long.BYTES);
        }
        byte[] bytes = differences[list];
        int rest = difference;
        for (; rest > 0x7F; rest >>>= 7) {
            bytes[at++] = (byte) (rest | 0x80);
        }
        bytes[at++] = (byte) rest;
        lengths[list] = at;
    }

    int count(int list) {
        return list < counts.length ? counts[list] : 0;
    }

    /// The number that was added last; -1 if there is none.
    int last(int list) {
        return count(list) == 0 ? -1 : lasts[list];
    }

    /// In the order in which they were added.
    int[] toArray(int list) {
        int[] all = new int[count(list)];
        if (all.length == 0) {
            return all;
        }
        var in = new DeltaRuns(differences[list], 0);
        for (int i = 1; i < all.length; i++) {
            all[i] = all[i - 1] + in.varint();
        }
        int first = lasts[list] - all[all.length - 1];
        for (int i = 0; i < all.length; i++) {
            all[i] += first;
        }
        return all;
    }

    void addTo(int list, BitSet set) {
        int[] all = toArray(list);
        for (int i = all.length - 1; i >= 0; i--) { // the set grows only once
            set.set(all[i]);
        }
    }

    /// @return a number of the list that is in the set; -1 if there is none
    int anyIn(int list, BitSet set) {
        for (int value : toArray(list)) {
            if (set.get(value)) {
                return value;
            }
        }
        return -1;
    }
}
