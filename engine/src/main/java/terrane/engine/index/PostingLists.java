package terrane.engine.index;

import java.util.Arrays;
import java.util.BitSet;

/// Numbered lists of numbers that grow in any order, all in a few arrays: each entry names the one
/// before it in its list. Not thread-safe.
final class PostingLists {
    /// By list: its last entry, and how many it has. Entry 0 is the end of each list.
    private int[] lasts = new int[16];

    private int[] counts = new int[16];

    /// By entry.
    private int[] values = new int[16];

    private int[] previous = new int[16];
    private int entryCount = 1;

    void add(int list, int value) {
        if (list >= lasts.length) {
            lasts = Arrays.copyOf(lasts, list + list / 2 + 1);
            counts = Arrays.copyOf(counts, lasts.length);
        }
        if (entryCount == values.length) {
            values = Arrays.copyOf(values, entryCount + entryCount / 2);
            previous = Arrays.copyOf(previous, values.length);
        }
        values[entryCount] = value;
        previous[entryCount] = lasts[list];
        lasts[list] = entryCount++;
        counts[list]++;
    }

    int count(int list) {
        return list < counts.length ? counts[list] : 0;
    }

    private int lastEntry(int list) {
        return list < lasts.length ? lasts[list] : 0;
    }

    /// The number that was added last; -1 if there is none.
    int last(int list) {
        return count(list) == 0 ? -1 : values[lasts[list]];
    }

    /// In the order in which they were added.
    int[] toArray(int list) {
        int[] all = new int[count(list)];
        int at = all.length;
        for (int entry = lastEntry(list); entry != 0; entry = previous[entry]) {
            all[--at] = values[entry];
        }
        return all;
    }

    void addTo(int list, BitSet set) {
        for (int entry = lastEntry(list); entry != 0; entry = previous[entry]) {
            set.set(values[entry]);
        }
    }

    /// @return a number of the list that is in the set; -1 if there is none
    int anyIn(int list, BitSet set) {
        for (int entry = lastEntry(list); entry != 0; entry = previous[entry]) {
            if (set.get(values[entry])) {
                return values[entry];
            }
        }
        return -1;
    }
}
