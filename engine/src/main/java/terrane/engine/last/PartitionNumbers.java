package terrane.engine.last;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;

import terrane.core.cardinality.SeriesHash;
import terrane.core.memory.LargeArrays;
import terrane.core.table.Column;
import terrane.core.tags.ValueList;
import terrane.engine.index.UsedCodes;
import terrane.engine.memtable.SeriesTable;

import java.util.Arrays;
import java.util.List;

/// Numbers the partitions of series from 0. It knows each by two independent hashes of its tags,
/// 128 bits together, so long values take no memory. Not thread-safe.
final class PartitionNumbers {
    private static final Hasher64 SECOND = Hashing.komihash5_0();

    private final List<Column> tags;
    private long[] firsts = new long[64];
    private long[] seconds = new long[64];

    /// 1 more than a number; 0 at a free place. At most three quarters full.
    private int[] places = new int[128];

    private int count;

    PartitionNumbers(List<Column> tags) {
        this.tags = tags;
    }

    int count() {
        return count;
    }

    /// As regions report it for windows.
    long hash(int partition) {
        return firsts[partition];
    }

    long sizeBytes() {
        return 2L * Long.BYTES * firsts.length + (long) Integer.BYTES * places.length;
    }

    /// The partition of each of some series. Reads each of their values once, in the order of the
    /// codes.
    int[] of(SeriesTable.View series, int[] numbers) {
        long[] first = new long[numbers.length];
        long[] second = new long[numbers.length];
        for (var tag : tags) {
            var view = series.tag(tag.id()).orElse(null);
            int[] codes = new int[numbers.length];
            if (view != null) {
                Arrays.setAll(codes, i -> view.codes()[numbers[i]]);
            }
            mix(view == null ? ValueList.EMPTY : view.values(), codes, first, second);
        }
        int[] partitions = new int[numbers.length];
        Arrays.setAll(partitions, i -> number(first[i], second[i]));
        return partitions;
    }

    private static void mix(ValueList values, int[] codes, long[] first, long[] second) {
        int[] used = UsedCodes.renumber(codes);
        long[] hashes = new long[2 * (used.length + 1)];
        hashes[0] = SeriesHash.ofTag(null);
        for (int code = 1; code <= used.length; code++) {
            byte[] value = values.get(used[code - 1]);
            hashes[2 * code] = SeriesHash.ofTag(value);
            hashes[2 * code + 1] = SECOND.hashBytesToLong(value);
        }
        for (int i = 0; i < codes.length; i++) {
            first[i] = SeriesHash.of(first[i], hashes[2 * codes[i]]);
            second[i] = SeriesHash.of(second[i], hashes[2 * codes[i] + 1]);
        }
    }

    private int number(long first, long second) {
        int place = place(first, second);
        if (places[place] > 0) {
            return places[place] - 1;
        }
        if (count == firsts.length) {
            firsts = Arrays.copyOf(firsts, LastPlaces.grown(count));
            seconds = Arrays.copyOf(seconds, firsts.length);
        }
        firsts[count] = first;
        seconds[count] = second;
        places[place] = ++count;
        if (count > places.length / 4 * 3) {
            places = new int[LargeArrays.doubled(places.length)];
            for (int i = 0; i < count; i++) {
                places[place(firsts[i], seconds[i])] = i + 1;
            }
        }
        return count - 1;
    }

    private int place(long first, long second) {
        int place = LargeArrays.place((int) second, places.length);
        while (places[place] > 0
                && (firsts[places[place] - 1] != first || seconds[places[place] - 1] != second)) {
            place = LargeArrays.place(place + 1, places.length);
        }
        return place;
    }
}
