package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.engine.group.GroupCache;

import java.util.Arrays;

/// Makes one integer of the keys of each row of a block, for a [GroupCache]. Equal keys have the
/// same one in every block, and other keys have another.
final class PackedKeys {
    /// Of all keys. More values of doubles make too many groups for the cache.
    private static final int DOUBLES_MAX = 1 << 13;

    /// The bits of each key.
    private final int width;

    /// One of several keys has no room for a double, but for its number.
    private final GroupCache numbers = new GroupCache();

    private int numberCount;
    private final long[] packed = new long[RowBlock.ROWS_MAX];
    private final RowVector nulls = new RowVector(false);
    private final RowVector moreNulls = new RowVector(false);

    PackedKeys(int keyCount) {
        this.width = Long.SIZE / Math.max(1, keyCount);
    }

    /// @param keys at least one
    /// @return null if they do not fit; what it has for a row with a null means nothing
    long @Nullable [] of(RowVector[] keys, int count) {
        if (keys.length == 1) {
            return keys[0].isReal() ? bits(keys[0].doubles(), count) : keys[0].longs();
        }
        for (var key : keys) {
            if (!key.isReal() && !WholeLoops.isWithin(key, 1L << (width - 1))) {
                return null;
            }
        }
        Arrays.fill(packed, 0, count, 0);
        for (var key : keys) {
            if (!key.isReal()) {
                append(key.longs(), count);
            } else if (!appendNumbers(key, count)) {
                return null;
            }
        }
        return packed;
    }

    /// @return false if there is no number for a value
    private boolean appendNumbers(RowVector key, int count) {
        double[] values = key.doubles();
        long[] valid = key.validity();
        for (int row = 0; row < count; row++) {
            long bits =
                    valid == null || valid[row] == 1 ? Double.doubleToRawLongBits(values[row]) : 0;
            int number = numbers.find(0, bits);
            if (number < 0) {
                if (numberCount >= Math.min(DOUBLES_MAX, 1L << (width - 1))) {
                    return false;
                }
                number = numberCount++;
                numbers.put(0, bits, number);
            }
            packed[row] = (packed[row] << width) + number;
        }
        return true;
    }

    private long[] bits(double[] values, int count) {
        for (int row = 0; row < count; row++) {
            packed[row] = Double.doubleToRawLongBits(values[row]);
        }
        return packed;
    }

    private void append(long[] values, int count) {
        for (int row = 0; row < count; row++) {
            packed[row] = (packed[row] << width) + values[row];
        }
    }

    /// @return 1 for each row none of whose keys is null; null if all rows are such
    long @Nullable [] validity(RowVector[] keys, int count) {
        var all = keys[0];
        for (int i = 1; i < keys.length; i++) {
            all = (i % 2 == 0 ? nulls : moreNulls).begin(count).nullWhere(all, keys[i]);
        }
        return all.validity();
    }
}
