package terrane.core.tags;

import terrane.core.memory.LargeArrays;
import terrane.core.rows.Dictionary;

import java.util.Arrays;

/// A [Dictionary] whose values a [ValuePacker] keeps. Not thread-safe.
public final class PackedDictionary {
    private final ValuePacker values;
    private int[] hashes = new int[8];
    private long unpackedBytes;

    /// Code + 1 at each taken place; at most half full.
    private int[] places = new int[16];

    /// See [ValuePacker#ValuePacker].
    public PackedDictionary(long plainBytesMax) {
        this.values = new ValuePacker(plainBytesMax);
    }

    public int size() {
        return values.count();
    }

    /// Those so far, by their codes.
    public ValueList values() {
        return values.values();
    }

    /// About what this takes in memory, with room for the index of a query and that of a flush.
    public long sizeBytes() {
        return values.sizeBytes()
                + 2 * values.indexBytes()
                + (long) Integer.BYTES * (places.length + hashes.length);
    }

    /// How much more it would take if no value was packed.
    public long savedBytes() {
        return Math.max(0, unpackedBytes - values.sizeBytes());
    }

    /// @return -1 if the value has no code
    public int find(byte[] bytes, int from, int length) {
        return places[place(Dictionary.hash(bytes, from, length), bytes, from, length)] - 1;
    }

    /// The code of a value, which is copied if it is new.
    public int code(byte[] bytes, int from, int length) {
        int hash = Dictionary.hash(bytes, from, length);
        int place = place(hash, bytes, from, length);
        if (places[place] != 0) {
            return places[place] - 1;
        }
        int code = size();
        values.addCopy(bytes, from, from + length);
        unpackedBytes += ValueList.ARRAY_BYTES + length;
        hashes[code] = hash;
        places[place] = code + 1;
        if (size() == hashes.length) {
            grow();
        }
        return code;
    }

    /// Where a value is, or else where it belongs.
    private int place(int hash, byte[] bytes, int from, int length) {
        for (int place = LargeArrays.place(hash, places.length); ; place = next(place)) {
            int code = places[place] - 1;
            if (code < 0
                    || (hashes[code] == hash && values.matches(code, bytes, from, from + length))) {
                return place;
            }
        }
    }

    private int next(int place) {
        return LargeArrays.place(place + 1, places.length);
    }

    private void grow() {
        hashes = Arrays.copyOf(hashes, LargeArrays.doubled(hashes.length));
        places = new int[LargeArrays.doubled(places.length)];
        for (int code = 0; code < size(); code++) {
            int place = LargeArrays.place(hashes[code], places.length);
            while (places[place] != 0) {
                place = next(place);
            }
            places[place] = code + 1;
        }
    }
}
