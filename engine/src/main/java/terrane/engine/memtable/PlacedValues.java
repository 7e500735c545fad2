package terrane.engine.memtable;

import terrane.core.rows.ColumnValues;
import terrane.engine.mask.Masks;
import terrane.engine.merge.RowPlaces;

import java.util.List;
import java.util.function.IntUnaryOperator;

/// Values of one field of one record, none of them null.
///
/// @param places one for each value, or [RowPlaces#HIDDEN]
record PlacedValues(ColumnValues values, int[] places) {
    /// Replaces each place that is not hidden.
    void move(IntUnaryOperator target) {
        for (int i = 0; i < places.length; i++) {
            places[i] =
                    places[i] == RowPlaces.HIDDEN ? RowPlaces.HIDDEN : target.applyAsInt(places[i]);
        }
    }

    /// A bit for each place that has a value.
    static long[] validity(List<PlacedValues> all, int rowCount) {
        long[] bits = new long[Masks.words(rowCount)];
        for (var each : all) {
            for (int place : each.places) {
                if (place != RowPlaces.HIDDEN) {
                    bits[place >> 6] |= 1L << place;
                }
            }
        }
        return bits;
    }
}
