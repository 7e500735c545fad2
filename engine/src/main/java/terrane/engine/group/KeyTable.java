package terrane.engine.group;

import java.util.Arrays;

/// Numbers tuples of integers from 0, in the order in which they come.
public final class KeyTable {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final int width;
    private long[] keys;

    /// 1 more than the number of a tuple; 0 at a free place. At most half full.
    private int[] places = new int[64];

    private int size;

    public KeyTable(int width) {
        this.width = width;
        this.keys = new long[width * places.length / 2];
    }

    public int size() {
        return size;
    }

    /// One integer of a tuple.
    public long part(int number, int place) {
        return keys[number * width + place];
    }

    /// @return -1 if the tuple has no number
    public int find(long[] key) {
        return places[place(key, 0)] - 1;
    }

    /// Gives a new tuple the next number.
    public int number(long[] key) {
        int place = place(key, 0);
        if (places[place] > 0) {
            return places[place] - 1;
        }
        System.arraycopy(key, 0, keys, size * width, width);
        places[place] = ++size;
        if (2 * size == places.length) {
            keys = Arrays.copyOf(keys, 2 * keys.length);
            places = new int[2 * places.length];
            for (int i = 0; i < size; i++) {
                places[place(keys, i * width)] = i + 1;
            }
        }
        return size - 1;
    }

    private int place(long[] tuples, int from) {
        long hash = 0;
        for (int i = 0; i < width; i++) {
            hash = (hash + tuples[from + i]) * MULTIPLIER;
            hash ^= hash >>> 32;
        }
        int place = (int) ((hash * MULTIPLIER) >>> 33) & (places.length - 1);
        while (places[place] > 0 && !isEqual((places[place] - 1) * width, tuples, from)) {
            place = (place + 1) & (places.length - 1);
        }
        return place;
    }

    private boolean isEqual(int at, long[] tuples, int from) {
        for (int i = 0; i < width; i++) {
            if (keys[at + i] != tuples[from + i]) {
                return false;
            }
        }
        return true;
    }
}
