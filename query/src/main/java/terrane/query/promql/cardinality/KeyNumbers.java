package terrane.query.promql.cardinality;

import java.util.Arrays;

/// Numbers keys of 64 bits from 0 in the order in which they come, without an object for each.
final class KeyNumbers {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private long[] keys = new long[16];
    private int size;

    /// Number + 1 at each taken place; at most half full.
    private int[] places = new int[32];

    /// The same in every process.
    static long hash(String text) {
        long hash = text.length();
        for (int i = 0; i < text.length(); i++) {
            hash = Long.rotateLeft((hash + text.charAt(i)) * MULTIPLIER, 29);
        }
        return mix(hash);
    }

    static long mix(long key) {
        long mixed = (key ^ (key >>> 32)) * MULTIPLIER;
        mixed = (mixed ^ (mixed >>> 29)) * MULTIPLIER;
        return mixed ^ (mixed >>> 32);
    }

    int size() {
        return size;
    }

    long key(int number) {
        return keys[number];
    }

    /// Adds the key if it is new.
    int number(long key) {
        int place = place(key);
        if (places[place] != 0) {
            return places[place] - 1;
        }
        keys[size] = key;
        places[place] = ++size;
        if (size == keys.length) {
            keys = Arrays.copyOf(keys, 2 * size);
            places = new int[4 * size];
            for (int number = 0; number < size; number++) {
                places[place(keys[number])] = number + 1;
            }
        }
        return size - 1;
    }

    private int place(long key) {
        int place = (int) mix(key) & (places.length - 1);
        while (places[place] != 0 && keys[places[place] - 1] != key) {
            place = (place + 1) & (places.length - 1);
        }
        return place;
    }
}
