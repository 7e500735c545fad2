package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.Predicate;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.mask.Masks;
import terrane.engine.memtable.BatchColumns;
import terrane.engine.memtable.StoredColumn;
import terrane.engine.page.ValuePage;
import terrane.engine.statistics.RowGroup;
import terrane.engine.statistics.RowGroupMemo;
import terrane.engine.text.FileTexts;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Finds the rows that meet the conditions of a request on fields and the time. Numbers in pages
/// are tested where they lie. Not thread-safe.
public final class RowConditions {
    private final List<Column> columns;
    private final List<ColumnCondition> conditions;

    /// For each condition the place of its column in the request.
    private final int[] places;

    /// For each condition whether [#find] tests it.
    private final boolean[] testsPages;

    private final boolean testsAnyPage;

    private final RowGroupMemo<Boolean> ofGroups = new RowGroupMemo<>(this::test);
    private int[] selected = new int[0];

    /// Of all conditions so far, of the next one, and of one of its ranges.
    private long[] mask = new long[0];

    private long[] next = new long[0];
    private long[] spare = new long[0];

    public RowConditions(SeriesRequest request) {
        this.columns = request.columns();
        this.conditions =
                request.rowConditions().stream()
                        .map(condition -> ColumnCondition.of(condition, type(request, condition)))
                        .toList();
        this.places =
                request.rowConditions().stream()
                        .mapToInt(condition -> request.place(condition.columnId()))
                        .toArray();
        this.testsPages = new boolean[places.length];
        for (int i = 0; i < places.length; i++) {
            testsPages[i] = places[i] != SeriesRequest.TIME && conditions.get(i).canTestPages();
        }
        this.testsAnyPage = IntStream.range(0, places.length).anyMatch(i -> testsPages[i]);
    }

    private static ColumnType type(SeriesRequest request, Predicate condition) {
        return request.columns().get(request.place(condition.columnId())).type();
    }

    public boolean isEmpty() {
        return places.length == 0;
    }

    /// Whether a row of a row group may meet all conditions.
    public boolean mayHold(RowGroup group) {
        return isEmpty() || ofGroups.of(group);
    }

    private boolean test(RowGroup group) {
        for (int i = 0; i < places.length; i++) {
            if (!conditions.get(i).mayHold(group, columns.get(places[i]))) {
                return false;
            }
        }
        return true;
    }

    /// Whether [#find] tests all conditions.
    public boolean needOnlyPages() {
        for (int i = 0; i < places.length; i++) {
            if (!testsPages[i]) {
                return false;
            }
        }
        return true;
    }

    /// Tests some rows of one page, by the conditions that need nothing else.
    ///
    /// @return a bit for each row; changes with the next call
    public long[] find(SourcePages pages, int from, int to) throws IOException {
        int rows = to - from;
        if (mask.length < ValuePage.maskWords(rows)) {
            mask = new long[2 * ValuePage.maskWords(rows)];
            next = new long[mask.length];
            spare = new long[mask.length];
        }
        Arrays.fill(mask, 0, Masks.words(rows), -1);
        for (int i = 0; i < places.length && Masks.firstSet(mask, 0, rows) < rows; i++) {
            if (testsPages[i]) {
                conditions.get(i).find(pages.page(places[i], from), from, to, next, spare);
                Masks.and(mask, next, mask, rows);
            }
        }
        return mask;
    }

    /// Tests the rows from `from` to before `to`.
    ///
    /// @return how many of them meet all conditions; [#selected] begins with their places
    public int select(SeriesRun run, int from, int to) throws IOException {
        var pages = !testsAnyPage || from == to ? null : run.pages();
        int rows = to - from;
        if (pages == null) {
            selectAll(from, rows);
        } else {
            makeRoom(rows);
            long[] bits = find(pages, run.firstRow() + from, run.firstRow() + to);
            rows = Masks.places(bits, rows, from, selected);
        }
        for (int i = 0; i < places.length && rows > 0; i++) {
            if (pages == null || !testsPages[i]) {
                rows = narrowSelected(conditions.get(i), run, places[i], rows);
            }
        }
        return rows;
    }

    private int narrowSelected(ColumnCondition condition, SeriesRun run, int place, int count)
            throws IOException {
        int from = selected[0];
        int to = selected[count - 1] + 1;
        if (condition.isRuledOut(run, place, from, to)) {
            return 0;
        }
        var texts = SourcePages.texts(run, place);
        int first = run.firstRow();
        if (texts != null && count <= FileTexts.FEW_ROWS) {
            return condition.narrow(texts, first, selected, count);
        }
        var plain = texts == null ? null : texts.inPlace(first + from, first + to);
        return plain == null
                ? condition.narrow(run.values(place), selected, count)
                : condition.narrow(plain, first, selected, count);
    }

    private void makeRoom(int rows) {
        if (selected.length < rows) {
            selected = new int[2 * rows];
        }
    }

    private void selectAll(int from, int rows) {
        makeRoom(rows);
        for (int i = 0; i < rows; i++) {
            selected[i] = from + i;
        }
    }

    /// In ascending order; changes with the next [#select].
    public int[] selected() {
        return selected;
    }

    /// Those of some rows of a record that meet all conditions.
    ///
    /// @param rows ascending
    int[] narrow(BatchColumns record, int[] rows) {
        int[] left = rows;
        for (int i = 0; i < places.length && left.length > 0; i++) {
            var column = columns.get(places[i]);
            @Nullable ColumnValues values =
                    record.column(StoredColumn.of(column), left).orElse(null);
            if (values == null) {
                values = ColumnValues.nulls(column.id(), column.type(), left.length);
            }
            selectAll(0, left.length);
            int[] kept = new int[conditions.get(i).narrow(values, selected, left.length)];
            for (int at = 0; at < kept.length; at++) {
                kept[at] = left[selected[at]];
            }
            left = kept;
        }
        return left;
    }
}
