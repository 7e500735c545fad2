package terrane.engine.window;

import terrane.core.rank.RankSelection;
import terrane.core.rank.ValueBuckets;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.Percentile;
import terrane.engine.compute.PieceWorker;

import java.util.Arrays;

/// Computes a percentile of each frame. Frames that overlap share a sorted array of their values;
/// in any other, the two values around the rank are selected.
final class FramePercentiles {
    /// Each row moves a part of the sorted array. With more values, DuckDB's tree is faster.
    private static final int SORTED_MAX = 1 << 15;

    private final FrameBounds frames;
    private final ColumnValues.Doubles values;
    private final boolean hasNulls;
    private final Percentile percentile;

    /// The values of the frame at hand, as [ValueBuckets#key].
    private final long[] keys;

    private int size;

    /// Most frames have as many values as the one before, and so the same rank.
    private int rankedSize;

    private double rank;

    FramePercentiles(FrameBounds frames, ColumnValues.Doubles values, Percentile percentile) {
        this.frames = frames;
        this.values = values;
        this.hasNulls = values.validity().isPresent();
        this.percentile = percentile;
        this.keys = new long[frames.longest()];
    }

    /// @param results by frame; 0 for one without a value
    void compute(double[] results) {
        int[] from = frames.from();
        int[] to = frames.to();
        boolean isSorted = false;
        for (int frame = 0; frame < results.length; frame++) {
            boolean overlaps = frame > 0 && from[frame] < to[frame - 1];
            if (overlaps && from[frame] == from[frame - 1] && to[frame] == to[frame - 1]) {
                results[frame] = results[frame - 1];
                continue;
            }
            if (overlaps && !isSorted) {
                Arrays.sort(keys, 0, size);
            }
            isSorted = overlaps;
            if (overlaps) {
                slideTo(frame);
            } else {
                load(from[frame], to[frame]);
            }
            results[frame] = size == 0 ? 0 : value(isSorted);
        }
    }

    private void load(int from, int to) {
        size = 0;
        for (int row = from; row < to; row++) {
            if (isPresent(row)) {
                keys[size++] = key(row);
            }
        }
    }

    private void slideTo(int frame) {
        if (keys.length > SORTED_MAX) {
            throw PieceWorker.tooLarge("rows in the frames of a percentile");
        }
        int leaving = frames.from()[frame - 1];
        int coming = frames.to()[frame - 1];
        for (; leaving < frames.from()[frame]; leaving++) {
            if (isPresent(leaving)) {
                boolean isReplaced = coming < frames.to()[frame] && isPresent(coming);
                replace(countBelow(key(leaving)), isReplaced ? key(coming++) : Long.MAX_VALUE);
                size -= isReplaced ? 0 : 1;
            }
        }
        for (; coming < frames.to()[frame]; coming++) {
            if (isPresent(coming)) {
                replace(size, key(coming));
                size++;
            }
        }
    }

    /// Moves only the keys between a place that becomes free and that of a new key.
    private void replace(int free, long key) {
        int place = countBelow(key);
        if (place > free) {
            System.arraycopy(keys, free + 1, keys, free, place - 1 - free);
            keys[place - 1] = key;
        } else {
            System.arraycopy(keys, place, keys, place + 1, free - place);
            keys[place] = key;
        }
    }

    private boolean isPresent(int row) {
        return !hasNulls || !values.isNull(row);
    }

    private long key(int row) {
        return ValueBuckets.key(values.values()[row]);
    }

    private int countBelow(long key) {
        int first = 0;
        for (int length = size; length > 0; length >>= 1) {
            first += -RankSelection.less(keys[first + (length >> 1)], key) & ((length + 1) >> 1);
        }
        return first;
    }

    private double value(boolean isSorted) {
        if (size != rankedSize) {
            rankedSize = size;
            rank = percentile.rank(size);
        }
        int low = (int) rank;
        int high = rank > low ? low + 1 : low;
        if (!isSorted) {
            RankSelection.select(keys, 0, size, high);
            RankSelection.select(keys, 0, low + 1, low);
        }
        return percentile.between(
                ValueBuckets.value(keys[low]), ValueBuckets.value(keys[high]), rank);
    }
}
