package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.TimePage;
import terrane.engine.page.ValuePage;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;
import terrane.engine.series.SortedSource;
import terrane.engine.series.SourcePages;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// At most [RowBlock#ROWS_MAX] rows in one page of a sorted source: of one series, unless the
/// [PieceWorker] joins several. It moves on, and copies only what is asked for.
final class PageRun implements SeriesRun {
    private final SortedSource source;
    private final SeriesTable.View series;
    private final List<Column> columns;
    private final SourcePages pages;
    private final @Nullable ColumnValues[] copies;
    private final int[] textIds;
    private int number;
    private int firstRow;
    private int count;

    /// @param columns as in a [SeriesRequest]
    PageRun(SortedSource source, List<Column> columns) {
        this.source = source;
        this.series = source.series();
        this.columns = columns;
        this.pages = new SourcePages(source, columns);
        this.textIds =
                columns.stream()
                        .filter(column -> column.type().physical() == ColumnType.Physical.BYTES)
                        .mapToInt(Column::id)
                        .toArray();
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

    @Override
    public SourcePages pages() {
        return pages;
    }

    @Override
    public int firstRow() {
        return firstRow;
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
            known = copy(column);
            copies[column] = known;
        }
        return known;
    }

    private ColumnValues copy(int place) throws IOException {
        var column = columns.get(place);
        if (place == SeriesRequest.TIME) {
            long[] values = new long[count];
            times().read(firstRow, firstRow + count, values);
            return new ColumnValues.Longs(column.id(), column.type(), Optional.empty(), values);
        }
        boolean isText = column.type().physical() == ColumnType.Physical.BYTES;
        if (isText && source.hasColumn(column.id())) {
            return source.texts(column, firstRow, firstRow + count);
        }
        var page = isText ? null : page(place);
        if (page == null) {
            return ColumnValues.nulls(column.id(), column.type(), count);
        }
        var validity = page.hasNulls() ? Optional.of(validity(page)) : Optional.<long[]>empty();
        if (column.type().physical() == ColumnType.Physical.DOUBLE) {
            int from = firstRow - page.firstRow();
            double[] values = Arrays.copyOfRange(page.doubles(), from, from + count);
            return new ColumnValues.Doubles(column.id(), column.type(), validity, values);
        }
        long[] values = new long[count];
        page.read(firstRow, firstRow + count, values);
        return new ColumnValues.Longs(column.id(), column.type(), validity, values);
    }

    private long[] validity(ValuePage page) {
        long[] bits = new long[Math.ceilDiv(count, Long.SIZE)];
        for (int i = 0; i < count; i++) {
            bits[i >> 6] |= page.isNull(firstRow + i) ? 0 : 1L << i;
        }
        return bits;
    }
}
