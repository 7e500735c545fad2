package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.Cells;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.PagedRows;
import terrane.engine.statistics.RowGroup;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The rows of some times in pages that all queries share. Some rows of a column are copied at a
/// time, so that a query of few series costs little.
final class SharedPageSource implements SeriesSource {
    static final int ROWS_AT_ONCE = 1_024;

    private final SortedSource rows;
    private final TimeRange range;
    private final SourcePages pages;

    /// For each column what was copied last.
    private final @Nullable Copied[] copied;

    private final int[] textIds;
    private final int blockRows;

    /// The rows that are copied together with the one that was asked for last.
    private int blockStart;

    private int blockEnd;

    private record Copied(int firstRow, ColumnValues values) {}

    /// @param rows is closed with this
    /// @param range only rows of these times count
    SharedPageSource(SortedSource rows, List<Column> columns, TimeRange range) {
        this.rows = rows;
        this.range = range;
        this.blockRows = Math.min(ROWS_AT_ONCE, Cells.rows(4 * ROWS_AT_ONCE, columns.size()));
        this.pages = new SourcePages(rows, columns);
        this.copied = new Copied[columns.size()];
        this.textIds = SeriesRequest.textIds(columns);
    }

    @Override
    public SeriesTable.View series() {
        return rows.series();
    }

    @Override
    public int firstRow(int series) throws IOException {
        int first = rows.firstRow(series);
        return range.from() == Long.MIN_VALUE
                ? first
                : rows.firstAtOrAfter(first, rows.endRow(series), range.from());
    }

    @Override
    public int endRow(int series) throws IOException {
        int end = rows.endRow(series);
        return range.to() == Long.MAX_VALUE
                ? end
                : rows.firstAtOrAfter(rows.firstRow(series), end, range.to() + 1);
    }

    @Override
    public boolean isPlain(int series) {
        return rows.isPlain(series);
    }

    @Override
    public long time(int row) throws IOException {
        return rows.times(row).time(row);
    }

    @Override
    public int state(int row) throws IOException {
        return rows.state(row);
    }

    @Override
    public int blockEnd(int row) throws IOException {
        findBlock(row);
        return blockEnd;
    }

    @Override
    public int place(int row) throws IOException {
        return row - firstCopied(row);
    }

    private int firstCopied(int row) throws IOException {
        findBlock(row);
        return blockStart;
    }

    private void findBlock(int row) throws IOException {
        if (row >= blockStart && row < blockEnd) {
            return;
        }
        var page = rows.times(row);
        blockStart = row - (row - page.firstRow()) % blockRows;
        blockEnd = Math.min(page.endRow(), blockStart + blockRows);
        for (int id : textIds) {
            blockStart = Math.max(blockStart, rows.textsStart(id, row));
            blockEnd = Math.min(blockEnd, rows.textsEnd(id, row));
        }
    }

    @Override
    public ColumnValues values(int column, int row) throws IOException {
        int first = firstCopied(row);
        var known = copied[column];
        if (known == null || known.firstRow() != first) {
            known =
                    new Copied(
                            first,
                            pages.copy(
                                    column,
                                    first,
                                    blockEnd(row),
                                    known == null ? null : known.values()));
            copied[column] = known;
        }
        return known.values();
    }

    @Override
    public Optional<PagedRows> paged(Column column) throws IOException {
        return rows.hasColumn(column.id()) ? Optional.of(rows) : Optional.empty();
    }

    @Override
    public SourcePages pages() {
        return pages;
    }

    @Override
    public @Nullable RowGroup rowGroup(int row) {
        return rows.rowGroup(row);
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }
}
