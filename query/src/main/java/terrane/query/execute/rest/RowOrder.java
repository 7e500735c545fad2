package terrane.query.execute.rest;

import java.util.Arrays;
import java.util.List;

/// Carries a [Step.Sort] out.
final class RowOrder {
    /// Up to so many first rows are kept in order by insertion.
    private static final int FEW_MAX = 64;

    private final List<Step.SortKey> keys;
    private final CellColumn[] values;

    private RowOrder(List<Step.SortKey> keys, Rows rows) {
        this.keys = keys;
        values = keys.stream().map(key -> rows.compute(key.term())).toArray(CellColumn[]::new);
    }

    static Rows apply(Step.Sort step, Rows rows) {
        var order = new RowOrder(step.keys(), rows);
        int end = (int) Math.min(rows.count(), (long) step.offset() + step.limit());
        int[] sorted = end <= FEW_MAX ? order.first(end, rows.count()) : order.all(rows.count());
        return rows.select(Arrays.copyOfRange(sorted, Math.min(step.offset(), end), end));
    }

    private int[] first(int count, int rowCount) {
        int[] best = new int[count + 1];
        for (int row = 0; row < rowCount; row++) {
            int at = Math.min(row, count);
            for (; at > 0 && compare(row, best[at - 1]) < 0; at--) {
                best[at] = best[at - 1];
            }
            best[at] = row;
        }
        return best;
    }

    private int[] all(int rowCount) {
        var rows = new Integer[rowCount];
        Arrays.setAll(rows, row -> row);
        Arrays.sort(rows, this::compare);
        int[] sorted = new int[rowCount];
        Arrays.setAll(sorted, i -> rows[i]);
        return sorted;
    }

    private int compare(int row, int other) {
        for (int i = 0; i < values.length; i++) {
            var cells = values[i];
            if (cells.isSet[row] != cells.isSet[other]) {
                return cells.isSet[row] == keys.get(i).hasNullsFirst() ? 1 : -1;
            }
            int order = cells.isSet[row] ? cells.compare(row, cells, other) : 0;
            if (order != 0) {
                return keys.get(i).isDescending() ? -order : order;
            }
        }
        return 0;
    }
}
