package terrane.frontend.protocol.influx;

/// Some of the rows that a parser has read, in their order.
///
/// @param rows their numbers; empty for the first `count` rows
record RowSelection(int[] rows, int count) {
    private static final int[] FIRST = {};

    static RowSelection first(int count) {
        return new RowSelection(FIRST, count);
    }

    int row(int i) {
        return rows.length == 0 ? i : rows[i];
    }

    /// The values of these rows: a copy, unless they are the first ones.
    long[] of(long[] values) {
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
    static RowSelection[] byRegion(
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

    RowSelection part(int from, int to) {
        int[] part = new int[to - from];
        for (int i = from; i < to; i++) {
            part[i - from] = row(i);
        }
        return new RowSelection(part, part.length);
    }
}
