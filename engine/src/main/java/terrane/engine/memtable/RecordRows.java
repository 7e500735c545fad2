package terrane.engine.memtable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.Validity;
import terrane.engine.merge.PlacedColumn;
import terrane.engine.merge.RowPlaces;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/// Some rows of one record, and their places among sorted rows.
///
/// @param rows ascending
public record RecordRows(BatchColumns record, int[] rows, int[] places) {
    /// Divides the rows of some records into blocks of neighbouring places. In each, the places are
    /// counted from 0.
    public static List<List<RecordRows>> blocks(List<RecordRows> all, int rowCount, int blockRows) {
        if (rowCount <= blockRows) {
            return List.of(all);
        }
        var blocks = new ArrayList<List<RecordRows>>();
        for (int first = 0; first < rowCount; first += blockRows) {
            blocks.add(new ArrayList<>());
        }
        int[] counts = new int[blocks.size()];
        all.forEach(each -> each.divide(blockRows, counts, blocks));
        return Collections.unmodifiableList(blocks);
    }

    /// @param left zeros, also afterwards
    private void divide(int blockRows, int[] left, List<List<RecordRows>> blocks) {
        for (int place : places) {
            left[place / blockRows]++;
        }
        for (int i = 0; i < rows.length; i++) {
            int number = places[i] / blockRows;
            var block = blocks.get(number);
            if (block.isEmpty() || !block.getLast().record.equals(record)) {
                block.add(new RecordRows(record, new int[left[number]], new int[left[number]]));
            }
            var part = block.getLast();
            int at = part.rows.length - left[number]--;
            part.rows[at] = rows[i];
            part.places[at] = places[i] % blockRows;
        }
    }

    /// The values of a field, one for each place.
    ///
    /// @param expectsNulls makes nulls cost nothing, and values a little more
    public static ColumnValues column(
            List<RecordRows> block, StoredColumn column, int rowCount, boolean expectsNulls) {
        var placed = new PlacedColumn(column.id(), column.type(), rowCount, expectsNulls);
        for (var part : block) {
            if (!expectsNulls
                    || column.initialValue().isPresent()
                    || !part.scatterIfSparse(column, placed)) {
                placed.scatter(
                        part.record.column(column, part.rows).orElse(null), part.places.clone());
            }
        }
        return placed.values();
    }

    private boolean scatterIfSparse(StoredColumn column, PlacedColumn into) {
        var field = record.packed().field(column.id());
        if (field.isEmpty()) {
            return true;
        }
        if (!Validity.isSparse(field.get().storedCount(), record.rowCount())) {
            return false;
        }
        var present = record.present(column, field.get());
        present.move(row -> {
            int at = Arrays.binarySearch(rows, row);
            return at < 0 ? RowPlaces.HIDDEN : places[at];
        });
        into.scatter(present.values(), present.places());
        return true;
    }
}
