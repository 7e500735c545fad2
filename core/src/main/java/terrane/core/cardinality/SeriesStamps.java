package terrane.core.cardinality;

import terrane.core.memory.LargeArrays;

import java.util.function.IntUnaryOperator;

/// A set of hashes of series, each with a small number, in 11 to 21 bytes a series. It keeps 40
/// bits of a hash, so among ten million series it takes one in 100,000 others for a member. Not
/// thread-safe.
public final class SeriesStamps {
    /// What [#get] returns for a series that is no member.
    public static final int NONE = 0;

    private static final int STAMP_BITS = 24;
    private static final long STAMP_MASK = (1L << STAMP_BITS) - 1;
    private static final int PLACES_MIN = 4;

    /// The hash above the stamp; 0 at a free place.
    private long[] places = new long[PLACES_MIN];

    private int size;

    public int size() {
        return size;
    }

    public long sizeBytes() {
        return 8L * places.length;
    }

    public int get(long hash) {
        return (int) (places[place(hash)] & STAMP_MASK);
    }

    /// @param stamp above [#NONE] and below 2^24
    public void put(long hash, int stamp) {
        int place = place(hash);
        size += places[place] == 0 ? 1 : 0;
        places[place] = (hash & ~STAMP_MASK) | stamp;
        if (4L * size > 3L * places.length) {
            rebuild(LargeArrays.doubled(places.length));
        }
    }

    /// Gives each member another stamp, and removes those that get [#NONE].
    public void replaceAll(IntUnaryOperator next) {
        int before = size;
        for (int place = 0; place < places.length; place++) {
            long entry = places[place];
            if (entry != 0) {
                int stamp = next.applyAsInt((int) (entry & STAMP_MASK));
                places[place] = stamp == NONE ? 0 : (entry & ~STAMP_MASK) | stamp;
                size -= stamp == NONE ? 1 : 0;
            }
        }
        if (size < before) {
            rebuild(Math.min(LargeArrays.doubled(Math.max(2, size + 1)), places.length));
        }
    }

    private int place(long hash) {
        int place = LargeArrays.place((int) (hash >>> STAMP_BITS), places.length);
        while (places[place] != 0 && (places[place] ^ hash) >>> STAMP_BITS != 0) {
            place = LargeArrays.place(place + 1, places.length);
        }
        return place;
    }

    private void rebuild(int length) {
        long[] old = places;
        places = new long[length];
        for (long entry : old) {
            if (entry != 0) {
                places[place(entry)] = entry;
            }
        }
    }
}
