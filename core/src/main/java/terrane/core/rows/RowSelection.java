package terrane.core.rows;

import java.util.Optional;

/// Some rows of a batch, in their order.
///
/// @param rows their numbers; empty for the first `count` rows
public record RowSelection(int[] rows, int count) {
    private static final int[] FIRST = {};

    /// What some rows have of a field that is held without its nulls.
    ///
    /// @param values places among the field's values
    /// @param validity of these rows
    public record OfField(RowSelection values, Optional<long[]> validity) {}

    /// @param rowOfValue ascending; the first `valueCount` are in use
    /// @param places the [#places] of a selection of `rowCount` rows
    public static OfField ofValues(int[] rowOfValue, int valueCount, int[] places, int rowCount) {
        int[] chosen = new int[Math.min(valueCount, rowCount)];
        long[] validity = new long[(rowCount + 63) >> 6];
        int found = 0;
        for (int i = 0; i < valueCount; i++) {
            int place = places[rowOfValue[i]] - 1;
            if (place >= 0) {
                validity[place >> 6] |= 1L << place;
                chosen[found++] = i;
            }
        }
        return new OfField(
                new RowSelection(chosen, found),
                found == rowCount ? Optional.empty() : Optional.of(validity));
    }

    public static RowSelection first(int count) {
        return new RowSelection(FIRST, count);
    }

    public int row(int i) {
        return rows.length == 0 ? i : rows[i];
    }

    /// The values of these rows: a copy, unless they are the first ones.
    public long[] of(long[] values) {
        if (rows.length == 0) {
            return values;
        }
        long[] selected = new long[count];
        for (int i = 0; i < count; i++) {
            selected[i] = values[rows[i]];
        }
        return selected;
    }

    /// The rows of each region.
    public static RowSelection[] byRegion(
            int regions, int count, int[] seriesOfRow, int[] regionOfSeries) {
        int[] sizes = new int[regions];
        for (int row = 0; row < count; row++) {
            sizes[regionOfSeries[seriesOfRow[row]]]++;
        }
        var selections = new RowSelection[regions];
        for (int region = 0; region < regions; region++) {
            selections[region] = new RowSelection(new int[sizes[region]], sizes[region]);
        }
        for (int row = count - 1; row >= 0; row--) {
            int region = regionOfSeries[seriesOfRow[row]];
            selections[region].rows[--sizes[region]] = row;
        }
        return selections;
    }

    /// For each of all rows 1 more than its place among these, or else 0.
    public int[] places(int rowCount) {
        int[] places = new int[rowCount];
        for (int i = 0; i < count; i++) {
            places[row(i)] = i + 1;
        }
        return places;
    }

    public RowSelection part(int from, int to) {
        int[] part = new int[to - from];
        for (int i = from; i < to; i++) {
            part[i - from] = row(i);
        }
        return new RowSelection(part, part.length);
    }
}
