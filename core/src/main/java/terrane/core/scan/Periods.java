package terrane.core.scan;

import org.jspecify.annotations.Nullable;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;

/// For each of some keys, the *bounds* that divide time into periods. Period 0 lies before the
/// first bound, and each bound begins the next one.
public final class Periods {
    /// Of the keys, see [RowExpr.Lookup#hash]. Ascending.
    private final long[] hashes;

    /// For each key, ascending.
    private final long[][] bounds;

    private Periods(long[] hashes, long[][] bounds) {
        this.hashes = hashes;
        this.bounds = bounds;
    }

    /// @param bounds by the hashes of keys, each ascending and distinct. The arrays are kept
    public static Periods of(SortedMap<Long, long[]> bounds) {
        return new Periods(
                bounds.keySet().stream().mapToLong(Long::longValue).toArray(),
                bounds.values().toArray(long[][]::new));
    }

    /// @return null for an unknown key. The caller must not change it
    public long @Nullable [] bounds(long hash) {
        int place = Arrays.binarySearch(hashes, hash);
        return place < 0 ? null : bounds[place];
    }

    /// Of all keys.
    public long boundCount() {
        return Arrays.stream(bounds).mapToLong(own -> own.length).sum();
    }

    /// The times at which any key is in an odd period, ascending and apart.
    public List<TimeRange> odd() {
        var ranges = new ArrayList<TimeRange>();
        for (long[] own : bounds) {
            for (int i = 0; i < own.length; i += 2) {
                ranges.add(
                        new TimeRange(
                                own[i], i + 1 < own.length ? own[i + 1] - 1 : Long.MAX_VALUE));
            }
        }
        return TimeRange.union(ranges);
    }

    /// The period of a time.
    public static int number(long[] bounds, long time) {
        int place = Arrays.binarySearch(bounds, time);
        return place < 0 ? ~place : place + 1;
    }

    public void encode(ByteWriter out) {
        out.varint(hashes.length);
        for (int key = 0; key < hashes.length; key++) {
            out.i64(hashes[key]).varint(bounds[key].length);
            long before = 0;
            for (long bound : bounds[key]) {
                out.signed(bound - before);
                before = bound;
            }
        }
    }

    public static Periods decode(ByteReader in) {
        long[] hashes = new long[in.count(Long.BYTES)];
        long[][] bounds = new long[hashes.length][];
        for (int key = 0; key < hashes.length; key++) {
            hashes[key] = in.i64();
            bounds[key] = new long[in.count(1)];
            long before = 0;
            for (int i = 0; i < bounds[key].length; i++) {
                before += in.signed();
                bounds[key][i] = before;
            }
            checkAscending(bounds[key], in);
        }
        checkAscending(hashes, in);
        return new Periods(hashes, bounds);
    }

    private static void checkAscending(long[] values, ByteReader in) {
        for (int i = 1; i < values.length; i++) {
            if (values[i] <= values[i - 1]) {
                throw in.corrupt("periods that are out of order");
            }
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Periods periods
                && Arrays.equals(hashes, periods.hashes)
                && Arrays.deepEquals(bounds, periods.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(hashes);
    }

    @Override
    public String toString() {
        return "periods of %d keys".formatted(hashes.length);
    }
}
