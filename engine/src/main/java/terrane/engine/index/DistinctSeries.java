package terrane.engine.index;

import terrane.core.cardinality.SeriesHash;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Estimates how many different series some sources have, within about a fortieth. It keeps those
/// with the least hashes, which are an even sample of all. Not thread-safe.
public final class DistinctSeries {
    private static final int KEPT_MAX = 4_096;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final TreeMap<Long, byte[][]> kept = new TreeMap<>();

    /// Hashes from this one on are not kept.
    private long bound = Long.MAX_VALUE;

    /// @param tags the values of a series, which must not change
    public void add(byte[][] tags) {
        long hash = 0;
        for (byte[] value : tags) {
            hash = (hash + SeriesHash.of(value)) * MULTIPLIER;
            hash ^= hash >>> 32;
        }
        hash = (hash * MULTIPLIER) >>> 1;
        if (hash < bound && kept.putIfAbsent(hash, tags) == null && kept.size() > KEPT_MAX) {
            bound = kept.pollLastEntry().getKey();
        }
    }

    public long estimate() {
        return Math.round(kept.size() * (0x1p63 / (double) bound));
    }

    /// The tags of some of the series, in no order.
    public List<byte[][]> sample() {
        return new ArrayList<>(kept.values());
    }
}
