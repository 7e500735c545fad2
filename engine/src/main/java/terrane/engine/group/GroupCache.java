package terrane.engine.group;

import java.util.Arrays;

/// Remembers the groups of recent keys that fit into one integer. It is several times as fast as
/// the [KeyTable] of all groups, which has keys of any width.
public final class GroupCache {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /// With at most a quarter of the places in use, most keys are at the first one.
    private static final int SPARSENESS = 4;

    /// A megabyte. Beyond it, the cache begins again.
    private static final int PLACES_MAX = 1 << 16;

    /// With so many keys, it begins again when the context changes, and so stays in the processor's
    /// nearer caches.
    private static final int MIXED_KEYS_MAX = 1 << 11;

    private static final int PLACES_MIN = 1 << 8;

    /// Two for each place: the key; and the context with 1 more than the group, or 0.
    private long[] entries = new long[2 * PLACES_MIN];

    private int size;
    private int lastContext;

    /// @param context stands for what else the rows of a group have in common
    /// @return -1 if it is not known
    public int find(int context, long key) {
        return (int) entries[place(entries, context, key) + 1] - 1;
    }

    /// Adds a key that is not known.
    public void put(int context, long key, int group) {
        if (context != lastContext && size > MIXED_KEYS_MAX) {
            entries = new long[Math.min(entries.length, 2 * SPARSENESS * MIXED_KEYS_MAX)];
            size = 0;
        }
        lastContext = context;
        if (2 * SPARSENESS * ++size > entries.length) {
            makeRoom();
        }
        set(entries, key, (long) context << 32 | (group + 1));
    }

    private void makeRoom() {
        if (entries.length == 2 * PLACES_MAX) {
            Arrays.fill(entries, 0);
            size = 1;
            return;
        }
        long[] more = new long[4 * entries.length];
        for (int at = 0; at < entries.length; at += 2) {
            if (entries[at + 1] != 0) {
                set(more, entries[at], entries[at + 1]);
            }
        }
        entries = more;
    }

    private static void set(long[] table, long key, long value) {
        int at = place(table, (int) (value >>> 32), key);
        table[at] = key;
        table[at + 1] = value;
    }

    /// Where the key is, or else where it belongs.
    private static int place(long[] table, int context, long key) {
        long hash = (key ^ (key >>> 29) ^ ((long) context << 20)) * MULTIPLIER;
        int at = (int) (hash >>> Long.numberOfLeadingZeros(table.length - 1L)) & ~1;
        while (table[at + 1] != 0
                && (table[at] != key || (int) (table[at + 1] >>> 32) != context)) {
            at = (at + 2) & (table.length - 1);
        }
        return at;
    }
}
