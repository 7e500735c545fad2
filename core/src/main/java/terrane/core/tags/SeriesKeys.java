package terrane.core.tags;

import org.jspecify.annotations.Nullable;

import terrane.core.cardinality.SeriesHash;

import java.util.Arrays;
import java.util.BitSet;

/// Numbers series by the values of their tags, in the order in which they come. It shares the first
/// values, and packs the others.
public final class SeriesKeys {
    /// Enough for the series that a thread has open, unless their labels are very long.
    private static final long PLAIN_BYTES = 2 * ValuePacker.QUERY_PLAIN_BYTES;

    private final int tagCount;

    /// Those of one series after the other.
    private final ValuePacker values = new ValuePacker(PLAIN_BYTES);

    private final BitSet nulls = new BitSet();

    private int[] hashes = new int[8];
    private int size;

    /// Number + 1 at each taken place; at most half full.
    private int[] places = new int[16];

    public SeriesKeys(int tagCount) {
        this.tagCount = tagCount;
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
            int code = number * tagCount + tag;
            byte[] value = key[tag];
            if (nulls.get(code) != (value == null)
                    || (value != null && !values.matches(code, value, 0, value.length))) {
                return false;
            }
        }
        return true;
    }

    /// @param key of a series without a number; its values must not change
    public int add(byte[] @Nullable [] key, int hash) {
        if (size == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * size);
            places = new int[4 * size];
            for (int number = 0; number < size; number++) {
                place(number);
            }
        }
        for (byte[] value : key) {
            nulls.set(values.count(), value == null);
            values.add(value == null ? new byte[0] : value);
        }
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
