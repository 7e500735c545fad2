package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.engine.group.GroupCache;

/// Makes one integer of the keys of each row of a block, for a [GroupCache]. Equal keys have the
/// same one in every block, and other keys have another.
final class PackedKeys {
    private final long[] packed = new long[RowBlock.ROWS_MAX];
    private final RowVector nulls = new RowVector(false);
    private final RowVector moreNulls = new RowVector(false);

    /// @param keys at least one
    /// @return null if they do not fit; what it has for a row with a null means nothing
    long @Nullable [] of(RowVector[] keys, int count) {
        if (keys.length == 1) {
            return keys[0].isReal() ? bits(keys[0].doubles(), count) : keys[0].longs();
        }
        int width = Long.SIZE / keys.length;
        for (var key : keys) {
            if (key.isReal() || !WholeLoops.isWithin(key, 1L << (width - 1))) {
                return null;
            }
        }
        System.arraycopy(keys[0].longs(), 0, packed, 0, count);
        for (int i = 1; i < keys.length; i++) {
            append(keys[i].longs(), width, count);
        }
        return packed;
    }

    private long[] bits(double[] values, int count) {
        for (int row = 0; row < count; row++) {
            packed[row] = Double.doubleToRawLongBits(values[row]);
        }
        return packed;
    }

    private void append(long[] values, int width, int count) {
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
