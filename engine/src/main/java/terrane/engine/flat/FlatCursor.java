package terrane.engine.flat;

import terrane.core.scan.Cells;
import terrane.engine.mask.Masks;
import terrane.engine.page.ValuePage;
import terrane.engine.series.RowConditions;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;
import terrane.engine.series.SortedSource;
import terrane.engine.series.SourcePages;

import java.io.Closeable;
import java.io.IOException;

/// Goes through the rows of a [FlatPart] that meet all conditions of a request, run by run.
public final class FlatCursor implements Closeable {
    private static final int RUN_ROWS = 4_096;

    private final FlatPart part;
    private final SortedSource source;
    private final SourcePages pages;
    private final FlatFilter filter;
    private final RowConditions onFields;
    private final int[] textIds;
    private final long[] bits = new long[ValuePage.maskWords(RUN_ROWS)];
    private final int[] selected = new int[RUN_ROWS];
    private SeriesRun run;
    private int count;
    private int next;

    public FlatCursor(FlatRequest request, FlatPart part) {
        this.part = part;
        this.source = part.source().get();
        this.pages = new SourcePages(source, request.series().columns());
        this.filter = new FlatFilter(request);
        this.onFields = new RowConditions(request.series());
        this.textIds = SeriesRequest.textIds(request.series().columns());
        this.next = part.from();
        this.run = pages.flatRun(next, next);
    }

    /// Moves to the next run, of which no row may be selected.
    ///
    /// @return false at the end
    public boolean advance() throws IOException {
        int end = part.endIn(source);
        skipRowGroups(end);
        if (next >= end) {
            return false;
        }
        int rows =
                Math.min(
                        Cells.rows(RUN_ROWS, pages.columnCount()),
                        Math.min(end, source.pageEnd(next)) - next);
        for (int id : textIds) {
            rows = Math.min(rows, source.textsEnd(id, next) - next);
        }
        run = pages.flatRun(next, next + rows);
        next += rows;
        filter.test(part, run, bits);
        count =
                onFields.isEmpty() || Masks.firstSet(bits, 0, rows) == rows
                        ? Masks.places(bits, rows, 0, selected)
                        : selectByFields();
        return true;
    }

    private void skipRowGroups(int end) {
        while (next < end) {
            var group = source.rowGroup(next);
            if (group == null || (filter.mayHold(group) && onFields.mayHold(group))) {
                return;
            }
            next = group.endRow();
        }
    }

    private int selectByFields() throws IOException {
        int passed = onFields.select(run, 0, run.to());
        int[] rows = onFields.selected();
        int kept = 0;
        for (int i = 0; i < passed; i++) {
            selected[kept] = rows[i];
            kept += (int) ((bits[rows[i] >> 6] >>> rows[i]) & 1);
        }
        return kept;
    }

    public SeriesRun run() {
        return run;
    }

    /// Places in the run's values, ascending; the first [#count] are in use.
    public int[] selected() {
        return selected;
    }

    public int count() {
        return count;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
