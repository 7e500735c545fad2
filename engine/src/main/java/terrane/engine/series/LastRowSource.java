package terrane.engine.series;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.table.Column;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.ScanCache;
import terrane.engine.parquet.FileColumn;

import java.io.IOException;
import java.util.List;

/// The last row of each series of a data file: row `i` is that of series `i`.
final class LastRowSource implements SeriesSource {
    private final FileSource file;
    private final List<Column> columns;
    private final ScanCache cache;

    /// They stand in all pages of a file, and reading them takes some ten milliseconds.
    private record LastValues(ColumnValues values, long sizeBytes) implements ScanCache.Entry {
        static LastValues of(ColumnValues values, int seriesCount) {
            long bytes = (long) Long.BYTES * seriesCount;
            if (values instanceof ColumnValues.Bytes texts) {
                for (int series = 0; series < seriesCount; series++) {
                    bytes += texts.isNull(series) ? 0 : texts.dictionary()[series].length;
                }
            }
            return new LastValues(values, bytes);
        }
    }

    /// @param file with all its rows
    LastRowSource(FileSource file, List<Column> columns, ScanCache cache) {
        this.file = file;
        this.columns = columns;
        this.cache = cache;
    }

    @Override
    public SeriesTable.View series() {
        return file.series();
    }

    @Override
    public int firstRow(int series) {
        return series;
    }

    @Override
    public int endRow(int series) {
        return series + 1;
    }

    @Override
    public boolean isPlain(int series) {
        return true;
    }

    @Override
    public long time(int row) throws IOException {
        return ((Longs) values(SeriesRequest.TIME, row)).values()[row];
    }

    @Override
    public int state(int row) {
        return FileColumn.ORDINARY;
    }

    @Override
    public int blockEnd(int row) {
        return series().count();
    }

    @Override
    public int place(int row) {
        return row;
    }

    @Override
    public ColumnValues values(int column, int row) throws IOException {
        var key = new ScanCache.Key(file.name(), "last rows", columns.get(column).id());
        if (cache.find(key) instanceof LastValues known) {
            return known.values();
        }
        var last = LastValues.of(load(column), series().count());
        cache.put(key, last);
        return last.values();
    }

    private ColumnValues load(int column) throws IOException {
        var values = new ValueCollector(columns.get(column));
        int[] place = new int[1];
        for (int series = 0; series < series().count(); series++) {
            int last = file.endRow(series) - 1;
            place[0] = file.place(last);
            values.add(file.values(column, last), place, 1);
            ValueCollector.checkLastBytes(values.textBytes());
        }
        return values.values();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
