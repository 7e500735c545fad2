package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.scan.Cells;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType.Physical;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.parquet.ColumnPage;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.RangeReader;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.statistics.RowGroup;
import terrane.engine.text.FileTexts;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// The rows of a data file, which is sorted already. One page of each column is decoded at a time.
/// All columns have their pages at the same rows, but those of long texts are divided further.
final class FileSource implements SeriesSource {
    private final String name;
    private final RangeReader file;
    private final ParquetReader reader;
    private final DataFileIndex index;
    private final List<Column> columns;
    private final int timeId;
    private final TimeRange range;
    private final boolean hasState;
    private final MemoryLimiter memory;
    private final long pageBytes;
    private final int blockRows;
    private long reservedBytes;
    private @Nullable RowGroup group;

    /// The page of times that was asked for last, which need not be decoded.
    private int pageStart;

    private int pageEnd;

    /// The columns for whose page there is memory.
    private final BitSet reserved = new BitSet();

    private final int[] textIds;
    private final @Nullable ShiftedPage[] shifted;

    /// Of columns that the file does not have.
    private final @Nullable ColumnValues[] constants;

    /// @param name of the data file
    /// @param file is closed with this
    /// @param range only rows of these times count; [TimeRange#ALL] if that is all of them
    FileSource(
            String name,
            RangeReader file,
            DataFileIndex index,
            List<Column> columns,
            TimeRange range,
            MemoryLimiter memory) {
        this.memory = memory;
        this.pageBytes =
                (long) Long.BYTES
                        * Math.min(
                                PageLayout.PAGE_ROWS_MAX,
                                index.index().endRow(index.series().count() - 1));
        this.blockRows = Cells.rows(PageLayout.PAGE_ROWS_MAX, columns.size());
        this.name = name;
        this.file = file;
        this.index = index;
        this.reader = new ParquetReader(file, index.footer());
        this.columns = columns;
        this.timeId = columns.get(SeriesRequest.TIME).id();
        this.range = range;
        this.hasState = index.footer().hasColumn(FileColumn.STATE.fieldId());
        this.shifted = new ShiftedPage[columns.size()];
        this.textIds =
                columns.stream()
                        .filter(column -> column.type().physical() == Physical.BYTES)
                        .mapToInt(Column::id)
                        .filter(index.footer()::hasColumn)
                        .toArray();
        this.constants = new ColumnValues[columns.size()];
    }

    RangeReader file() {
        return file;
    }

    String name() {
        return name;
    }

    /// Whether all rows of the file count, and each is ordinary.
    boolean isWhole() {
        return range.equals(TimeRange.ALL) && !hasState;
    }

    @Override
    public SeriesTable.View series() {
        return index.series();
    }

    @Override
    public int firstRow(int series) throws IOException {
        return range.from() == Long.MIN_VALUE
                ? index.index().firstRow(series)
                : firstAtOrAfter(series, range.from());
    }

    @Override
    public int endRow(int series) throws IOException {
        return range.to() == Long.MAX_VALUE
                ? index.index().endRow(series)
                : firstAtOrAfter(series, range.to() + 1);
    }

    private int firstAtOrAfter(int series, long time) throws IOException {
        int low = index.index().firstRow(series);
        int high = index.index().endRow(series);
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (time(middle) < time) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public int rowCount(int series) {
        return index.index().endRow(series) - index.index().firstRow(series);
    }

    @Override
    public boolean beginsPage(int series) {
        int first = index.index().firstRow(series);
        return index.footer().pageStart(timeId, first) == first;
    }

    @Override
    public boolean isPlain(int series) {
        return !hasState;
    }

    @Override
    public long time(int row) throws IOException {
        reserve(SeriesRequest.TIME);
        var page = reader.page(timeId, row);
        return page.longs()[row - page.firstRow()];
    }

    @Override
    public int state(int row) throws IOException {
        if (!hasState) {
            return FileColumn.ORDINARY;
        }
        var page = reader.page(FileColumn.STATE.fieldId(), row);
        return (int) page.longs()[row - page.firstRow()];
    }

    @Override
    public RowGroup rowGroup(int row) {
        group = RowGroup.of(index.footer(), row, group);
        return group;
    }

    private void findPage(int row) {
        if (row < pageStart || row >= pageEnd) {
            pageStart = index.footer().pageStart(timeId, row);
            pageEnd = index.footer().pageEnd(timeId, row);
        }
    }

    @Override
    public int blockEnd(int row) {
        findPage(row);
        int end = Math.min(pageEnd, row - (row - pageStart) % blockRows + blockRows);
        for (int id : textIds) {
            end = Math.min(end, index.footer().pageEnd(id, row));
        }
        return end;
    }

    @Override
    public int place(int row) {
        findPage(row);
        return row - pageStart;
    }

    @Override
    public ColumnValues values(int number, int row) throws IOException {
        var column = columns.get(number);
        if (column.initialValue().isEmpty() && !reader.footer().hasColumn(column.id())) {
            return ColumnPage.nulls(column.id(), column.type());
        }
        reserve(number);
        if (!reader.footer().hasColumn(column.id())) {
            return constant(number, column);
        }
        var page = reader.page(column.id(), row);
        int shift =
                column.type().physical() == Physical.BYTES
                        ? page.firstRow() - index.footer().pageStart(timeId, row)
                        : 0;
        if (shift == 0) {
            shifted[number] = null; // the reader may have reused its dictionary
            return values(column, page);
        }
        var known = shifted[number];
        if (known == null || known.firstRow() != page.firstRow()) {
            known = ShiftedPage.of(column, page, shift);
            shifted[number] = known;
        }
        return known.values();
    }

    /// A later part of a page of texts, with its rows in the places that they have in other
    /// columns.
    private record ShiftedPage(int firstRow, Bytes values) {
        static ShiftedPage of(Column column, ColumnPage page, int shift) {
            int rows = page.endRow() - page.firstRow();
            int[] codes = new int[shift + rows];
            System.arraycopy(page.codes(), 0, codes, shift, rows);
            var validity =
                    Optional.ofNullable(page.validity())
                            .map(bits -> {
                                long[] moved = new long[Math.ceilDiv(codes.length, Long.SIZE)];
                                for (int row = 0; row < rows; row++) {
                                    moved[(shift + row) >> 6] |=
                                            (bits[row >> 6] >>> row & 1) << (shift + row);
                                }
                                return moved;
                            });
            return new ShiftedPage(
                    page.firstRow(),
                    new Bytes(column.id(), column.type(), validity, page.dictionary(), codes));
        }
    }

    private void reserve(int column) {
        if (reserved.get(column)) {
            return;
        }
        // The first column also pays for the buffers in which the reader unpacks pages.
        long bytes = reserved.isEmpty() ? 3 * pageBytes : pageBytes;
        try {
            memory.acquire(bytes);
        } catch (TerraneException.Unavailable e) {
            throw new TerraneException.Unavailable(
                    ErrorCode.OUT_OF_MEMORY,
                    "queries read more files at once than the datanode has memory for: select fewer"
                            + " columns, merge files with ADMIN compact_table, or give it a larger"
                            + " heap",
                    e.retryAfter(),
                    e);
        }
        reserved.set(column);
        reservedBytes += bytes;
    }

    private static ColumnValues values(Column column, ColumnPage page) {
        var validity = Optional.ofNullable(page.validity());
        return switch (column.type().physical()) {
            case LONG -> new Longs(column.id(), column.type(), validity, page.longs());
            case DOUBLE -> new Doubles(column.id(), column.type(), validity, page.doubles());
            case BYTES -> FileTexts.values(column, page);
        };
    }

    /// The file is older than the column, and so are all of its rows.
    private ColumnValues constant(int number, Column column) {
        var known = constants[number];
        if (known == null) {
            var value = column.initialValue().orElseThrow().value();
            known =
                    ColumnValues.constant(
                            column.id(), column.type(), value, PageLayout.PAGE_ROWS_MAX);
            constants[number] = known;
        }
        return known;
    }

    @Override
    public void close() throws IOException {
        memory.release(reservedBytes);
        reservedBytes = 0;
        reader.close();
        file.close();
    }
}
