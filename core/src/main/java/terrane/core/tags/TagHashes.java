package terrane.core.tags;

import terrane.core.cardinality.SeriesHash;

import java.util.Arrays;
import java.util.List;

/// Hashes the series of one source by their tags, the same in all sources. For one thread.
public final class TagHashes {
    /// So many values are hashed together, because an index unpacks a whole page for each.
    private static final int BATCH = 256;

    private final List<? extends SeriesTag> tags;

    /// By tag, batch and place in it; a batch is null until it is needed.
    private final long[][][] hashes;

    public TagHashes(List<? extends SeriesTag> tags) {
        this.tags = tags;
        this.hashes = new long[tags.size()][][];
        Arrays.setAll(hashes, tag -> new long[Math.ceilDiv(tags.get(tag).valueCount(), BATCH)][]);
    }

    /// Has 24 bits, so that a set of them takes at most 2 MiB.
    public int of(int series) {
        long hash = 0;
        for (int tag = 0; tag < hashes.length; tag++) {
            int place = tags.get(tag).codes()[series] - 1;
            hash = SeriesHash.of(hash, place < 0 ? 1 : batch(tag, place / BATCH)[place % BATCH]);
        }
        return (int) (hash >>> 40);
    }

    private long[] batch(int tag, int number) {
        if (hashes[tag][number] == null) {
            var values = tags.get(tag);
            long[] batch = new long[Math.min(BATCH, values.valueCount() - number * BATCH)];
            Arrays.setAll(batch, i -> SeriesHash.of(values.value(number * BATCH + i)));
            hashes[tag][number] = batch;
        }
        return hashes[tag][number];
    }
}
