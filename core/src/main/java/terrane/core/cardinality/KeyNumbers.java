package terrane.core.cardinality;

import terrane.core.memory.LargeArrays;

import java.util.Arrays;

/// Numbers keys of 64 bits from 0 in the order in which they come, without an object for each.
public final class KeyNumbers {

    private long[] keys = new long[16];
    private int size;

    /// Keys mostly come again in the same order, which spares the misses of the processor's cache.
    private int last = -1;

    /// Number + 1 at each taken place; at most half full.
    private int[] places = new int[32];

    public int size() {
        return size;
    }

    public long key(int number) {
        return keys[number];
    }

    /// Adds the key if it is new.
    public int number(long key) {
        last = last + 1 < size && keys[last + 1] == key ? last + 1 : search(key);
        return last;
    }

    /// @return -1 for a key that has not come
    public int find(long key) {
        return places[place(key)] - 1;
    }

    private int search(long key) {
        int place = place(key);
        if (places[place] != 0) {
            return places[place] - 1;
        }
        keys[size] = key;
        places[place] = ++size;
        if (size == keys.length) {
            keys = Arrays.copyOf(keys, LargeArrays.doubled(size));
            places = new int[LargeArrays.doubled(keys.length)];
            for (int number = 0; number < size; number++) {
                places[place(keys[number])] = number + 1;
            }
        }
        return size - 1;
    }

    private int place(long key) {
        int place = LargeArrays.place((int) SeriesHash.mix(key), places.length);
        while (places[place] != 0 && keys[places[place] - 1] != key) {
            place = LargeArrays.place(place + 1, places.length);
        }
        return place;
    }
}
