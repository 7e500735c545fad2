package terrane.engine.merge;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/// Finds the places of a field at which no row has a value.
public final class PlacedNulls {
    private final int rowCount;
    private final boolean areShared;

    /// Shared places begin as nulls. Others do not, so that values cost nothing here.
    private final BitSet nulls = new BitSet();

    /// @param areShared whether a place may be given several times
    public PlacedNulls(int rowCount, boolean areShared) {
        this.rowCount = rowCount;
        this.areShared = areShared;
        nulls.set(0, areShared ? rowCount : 0);
    }

    /// Notes some rows, and replaces the places of their nulls by [RowPlaces#HIDDEN].
    ///
    /// @param values null if all are
    public void takeOut(@Nullable ColumnValues values, int[] places) {
        boolean hasAll = values != null && values.validity().isEmpty();
        if (hasAll && !areShared) {
            return;
        }
        for (int row = 0; row < places.length; row++) {
            if (places[row] == RowPlaces.HIDDEN) {
                continue;
            }
            if (!hasAll && (values == null || values.isNull(row))) {
                addNull(places[row]);
                places[row] = RowPlaces.HIDDEN;
            } else if (areShared) {
                nulls.clear(places[row]);
            }
        }
    }

    void addNull(int place) {
        if (!areShared) {
            nulls.set(place);
        }
    }

    void addValues(int place, int count) {
        if (areShared) {
            nulls.clear(place, place + count);
        }
    }

    int count() {
        return nulls.cardinality();
    }

    /// As [ColumnValues#validity].
    public Optional<long[]> validity() {
        if (nulls.isEmpty()) {
            return Optional.empty();
        }
        var present = new BitSet(rowCount);
        present.set(0, rowCount);
        present.andNot(nulls);
        return Optional.of(Arrays.copyOf(present.toLongArray(), Math.ceilDiv(rowCount, Long.SIZE)));
    }
}
