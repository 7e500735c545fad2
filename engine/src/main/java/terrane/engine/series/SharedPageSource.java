package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType.Physical;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.PagedRows;
import terrane.engine.parquet.FileColumn;
import terrane.engine.statistics.RowGroup;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The rows of some times in pages that all queries share. Some rows of a column are copied at a
/// time, so that a query of few series costs little.
final class SharedPageSource implements SeriesSource {
    /// A multiple of 64, because bits are copied in words.
    private static final int ROWS_AT_ONCE = 1_024;

    private final SortedSource rows;
    private final List<Column> columns;
    private final TimeRange range;
    private final SourcePages pages;

    /// For each column what was copied last.
    private final @Nullable Copied[] copied;

    private record Copied(int firstRow, ColumnValues values) {}

    /// @param rows is closed with this
    /// @param range only rows of these times count
    SharedPageSource(SortedSource rows, List<Column> columns, TimeRange range) {
        this.rows = rows;
        this.columns = columns;
        this.range = range;
        this.pages = new SourcePages(rows, columns);
        this.copied = new Copied[columns.size()];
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
        return true;
    }

    @Override
    public long time(int row) throws IOException {
        return rows.times(row).time(row);
    }

    @Override
    public int state(int row) {
        return FileColumn.ORDINARY;
    }

    @Override
    public int blockEnd(int row) throws IOException {
        return Math.min(rows.times(row).endRow(), firstCopied(row) + ROWS_AT_ONCE);
    }

    @Override
    public int place(int row) throws IOException {
        return row - firstCopied(row);
    }

    private int firstCopied(int row) throws IOException {
        return row - (row - rows.times(row).firstRow()) % ROWS_AT_ONCE;
    }

    @Override
    public ColumnValues values(int column, int row) throws IOException {
        int first = firstCopied(row);
        var known = copied[column];
        if (known == null || known.firstRow() != first) {
            known = new Copied(first, copy(column, first, blockEnd(row)));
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

    /// All columns have their pages at the same rows.
    private ColumnValues copy(int number, int from, int to) throws IOException {
        var column = columns.get(number);
        if (number == SeriesRequest.TIME) {
            long[] values = room(number, to - from);
            rows.times(from).read(from, to, values);
            return new ColumnValues.Longs(column.id(), column.type(), Optional.empty(), values);
        }
        boolean isText = column.type().physical() == Physical.BYTES;
        if (isText && rows.hasColumn(column.id())) {
            return rows.texts(column, from, to);
        }
        var page = isText ? null : pages.page(number, from);
        if (page == null) {
            return ColumnValues.nulls(column.id(), column.type(), to - from);
        }
        var validity = Optional.ofNullable(page.validity(from, to));
        if (column.type().physical() == Physical.DOUBLE) {
            var last = copied[number];
            double[] values =
                    last != null
                                    && last.values() instanceof ColumnValues.Doubles doubles
                                    && doubles.values().length >= to - from
                            ? doubles.values()
                            : new double[to - from];
            System.arraycopy(page.doubles(), from - page.firstRow(), values, 0, to - from);
            return new ColumnValues.Doubles(column.id(), column.type(), validity, values);
        }
        long[] values = room(number, to - from);
        page.read(from, to, values);
        return new ColumnValues.Longs(column.id(), column.type(), validity, values);
    }

    /// The array of the column's last rows, if there is one: the processor's cache still has it.
    private long[] room(int column, int rows) {
        var last = copied[column];
        return last != null
                        && last.values() instanceof ColumnValues.Longs longs
                        && longs.values().length >= rows
                ? longs.values()
                : new long[rows];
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
