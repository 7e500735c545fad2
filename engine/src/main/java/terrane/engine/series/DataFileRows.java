package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.parquet.ColumnPage;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.RangeReader;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The rows of a data file. Opens it only if the cache lacks a page.
public final class DataFileRows implements SortedSource {
    private final String name;
    private final Path path;
    private final DataFileIndex index;
    private final int timeId;
    private final ScanCache cache;
    private @Nullable RangeReader open;
    private @Nullable ParquetReader reader;

    /// The page that was asked for last. Most series lie in the page of the series before them, and
    /// all threads share the lock of the cache.
    private @Nullable TimePage times;

    /// @param name of the data file
    public DataFileRows(String name, Path path, DataFileIndex index, int timeId, ScanCache cache) {
        this.name = name;
        this.path = path;
        this.index = index;
        this.timeId = timeId;
        this.cache = cache;
    }

    /// Whether a file has a column as it is now. The column may have come later, with a value for
    /// older rows, or may have changed its type.
    public static boolean hasAsItIs(ParquetFooter footer, Column column) {
        int index = footer.index(column.id());
        return index < 0
                ? column.initialValue().isEmpty()
                : footer.column(index).type().equals(column.type());
    }

    /// Decodes the pages of a column with numbers, until the cache has no free room.
    void preload(Column column) throws IOException {
        int id = column.id();
        if (!hasColumn(id)
                || !hasAsItIs(index.footer(), column)
                || column.type().physical() == ColumnType.Physical.BYTES) {
            return;
        }
        int row = 0;
        while (row < endRow(series().count() - 1)
                && cache.hasRoom((long) Long.BYTES * PageLayout.PAGE_ROWS_MAX)) {
            row = id == timeId ? times(row).endRow() : values(id, row).endRow();
        }
    }

    /// Whether the cache probably has all pages of these columns: it has the first and the last.
    boolean isCached(List<Column> columns) {
        int lastRow = endRow(series().count() - 1) - 1;
        for (var column : columns) {
            int id = column.id();
            if (hasColumn(id)
                    && (cache.find(key(id, 0)) == null || cache.find(key(id, lastRow)) == null)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public SeriesTable.View series() {
        return index.series();
    }

    @Override
    public int firstRow(int series) {
        return index.index().firstRow(series);
    }

    @Override
    public int endRow(int series) {
        return index.index().endRow(series);
    }

    @Override
    public boolean hasColumn(int columnId) {
        return index.footer().hasColumn(columnId);
    }

    @Override
    public TimePage times(int row) throws IOException {
        var known = times;
        if (known == null || !known.has(row)) {
            known = findTimes(row);
            times = known;
        }
        return known;
    }

    private TimePage findTimes(int row) throws IOException {
        var key = key(timeId, row);
        if (cache.find(key) instanceof TimePage known) {
            return known;
        }
        var page = read(timeId, row);
        var decoded = TimePage.of(page.firstRow(), page.endRow(), page.longs());
        cache.put(key, decoded);
        return decoded;
    }

    @Override
    public ValuePage values(int columnId, int row) throws IOException {
        var key = key(columnId, row);
        if (cache.find(key) instanceof ValuePage known) {
            return known;
        }
        var page = read(columnId, row);
        int first = page.firstRow();
        int end = page.endRow();
        long[] shared = page.validity();
        long[] validity = shared == null ? null : shared.clone();
        boolean isDouble = type(columnId).physical() == ColumnType.Physical.DOUBLE;
        var values =
                isDouble
                        ? ValuePage.of(first, end, validity, page.doubles())
                        : ValuePage.of(first, end, validity, page.longs());
        cache.put(key, values);
        return values;
    }

    private ScanCache.Key key(int columnId, int row) {
        return new ScanCache.Key(name, columnId, index.footer().pageStart(columnId, row));
    }

    private ColumnType type(int columnId) {
        return index.footer().column(index.footer().index(columnId)).type();
    }

    private ColumnPage read(int columnId, int row) throws IOException {
        var known = reader;
        if (known == null) {
            var opened = RangeReader.open(path);
            open = opened;
            known = new ParquetReader(opened, index.footer());
            reader = known;
        }
        return known.page(columnId, row);
    }

    @Override
    public void close() throws IOException {
        if (reader != null) {
            reader.close();
        }
        if (open != null) {
            open.close();
        }
    }
}
