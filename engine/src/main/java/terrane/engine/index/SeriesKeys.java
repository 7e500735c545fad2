package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.cardinality.SeriesHash;

import java.util.Arrays;

/// Numbers series by the values of their tags, in the order in which they come. It copies no value,
/// so a series takes about 24 bytes however long its labels are.
public final class SeriesKeys {
    private final int tagCount;

    /// Those of one series after the other; null for null.
    private byte[] @Nullable [] values;

    private int[] hashes = new int[8];
    private int size;

    /// Number + 1 at each taken place; at most half full.
    private int[] places = new int[16];

    public SeriesKeys(int tagCount) {
        this.tagCount = tagCount;
        this.values = new byte[hashes.length * tagCount][];
    }

    public static int hash(byte[] @Nullable [] key) {
        long hash = 0;
        for (byte[] value : key) {
            hash = SeriesHash.of(hash, value == null ? 0 : SeriesHash.of(value));
        }
        return (int) hash;
    }

    /// @return -1 if the series has no number
    public int find(byte[] @Nullable [] key, int hash) {
        for (int place = hash & (places.length - 1);
                places[place] != 0;
                place = (place + 1) & (places.length - 1)) {
            int number = places[place] - 1;
            if (hashes[number] == hash && has(number, key)) {
                return number;
            }
        }
        return -1;
    }

    /// Whether the series has this number.
    public boolean has(int number, byte[] @Nullable [] key) {
        if (number >= size) {
            return false;
        }
        for (int tag = 0; tag < tagCount; tag++) {
            if (!Arrays.equals(values[number * tagCount + tag], key[tag])) {
                return false;
            }
        }
        return true;
    }

    /// @param key of a series without a number; its values must not change
    public int add(byte[] @Nullable [] key, int hash) {
        if (size == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * size);
            values = Arrays.copyOf(values, 2 * size * tagCount);
            places = new int[4 * size];
            for (int number = 0; number < size; number++) {
                place(number);
            }
        }
        System.arraycopy(key, 0, values, size * tagCount, tagCount);
        hashes[size] = hash;
        place(size);
        return size++;
    }

    private void place(int number) {
        int place = hashes[number] & (places.length - 1);
        while (places[place] != 0) {
            place = (place + 1) & (places.length - 1);
        }
        places[place] = number + 1;
    }
}
