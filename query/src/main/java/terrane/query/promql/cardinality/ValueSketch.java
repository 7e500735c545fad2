package terrane.query.promql.cardinality;

import java.util.Arrays;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;

/// Counts the distinct values of a label over several regions by their smallest hashes. It is exact
/// below [#HASHES_MAX] values, and has a standard error of 0.4 % above.
///
/// @param hashes from 0 to 1, distinct and ascending
record ValueSketch(double[] hashes) {
    static final int HASHES_MAX = 1 << 16;

    static ValueSketch of(LongStream hashes) {
        return smallest(hashes.mapToDouble(hash -> (hash >>> 11) * 0x1p-53).toArray());
    }

    private static ValueSketch smallest(double[] all) {
        Arrays.sort(all);
        int count = 0;
        for (int i = 0; i < all.length && count < HASHES_MAX; i++) {
            if (count == 0 || all[i] > all[count - 1]) {
                all[count++] = all[i];
            }
        }
        return new ValueSketch(Arrays.copyOf(all, count));
    }

    ValueSketch plus(ValueSketch other) {
        return smallest(
                DoubleStream.concat(Arrays.stream(hashes), Arrays.stream(other.hashes)).toArray());
    }

    long count() {
        return hashes.length < HASHES_MAX
                ? hashes.length
                : Math.round((HASHES_MAX - 1) / hashes[HASHES_MAX - 1]);
    }
}
