package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.TimePage;
import terrane.engine.page.ValuePage;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;
import terrane.engine.series.SortedSource;
import terrane.engine.series.SourcePages;
import terrane.engine.top.DeferredRows;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// At most [RowBlock#ROWS_MAX] rows in one page of a sorted source: of one series, unless the
/// [PieceWorker] joins several. It moves on, and copies only what is asked for.
final class PageRun implements SeriesRun {
    private final SortedSource.Opening opening;
    private final SortedSource source;
    private final SeriesTable.View series;
    private final SourcePages pages;
    private final @Nullable ColumnValues[] copies;
    private final int[] textIds;
    private int number;
    private int firstRow;
    private int count;

    /// @param columns as in a [SeriesRequest]
    PageRun(SortedSource.Opening opening, SortedSource source, List<Column> columns) {
        this.opening = opening;
        this.source = source;
        this.series = source.series();
        this.pages = new SourcePages(source, columns);
        this.textIds = SeriesRequest.textIds(columns);
        this.copies = new ColumnValues[columns.size()];
    }

    /// @param end of the rows of the series that are wanted
    /// @return the row behind this run
    int moveTo(int seriesNumber, int row, int end) throws IOException {
        number = seriesNumber;
        firstRow = row;
        count = Math.min(RowBlock.ROWS_MAX, Math.min(end, source.pageEnd(row)) - row);
        for (int id : textIds) {
            count = Math.min(count, source.textsEnd(id, row) - row);
        }
        Arrays.fill(copies, null);
        return row + count;
    }

    /// Gives the rows the tags of another of the series that are joined.
    void standFor(int seriesNumber) {
        number = seriesNumber;
    }

    @Override
    public SourcePages pages() {
        return pages;
    }

    @Override
    public int firstRow() {
        return firstRow;
    }

    /// By which a row can be read after this source is closed.
    DeferredRows.RowAddress address(int place) {
        return new DeferredRows.RowAddress(opening, number, firstRow + place);
    }

    SortedSource source() {
        return source;
    }

    TimePage times() throws IOException {
        return source.times(firstRow);
    }

    /// All columns have their pages at the same rows.
    ///
    /// @return null if the source has no value of this column
    @Nullable ValuePage page(int column) throws IOException {
        return pages.page(column, firstRow);
    }

    @Override
    public SeriesTable.View series() {
        return series;
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public int from() {
        return 0;
    }

    @Override
    public int to() {
        return count;
    }

    @Override
    public ColumnValues values(int column) throws IOException {
        var known = copies[column];
        if (known == null) {
            known = pages.copy(column, firstRow, firstRow + count, null);
            copies[column] = known;
        }
        return known;
    }
}
