package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.SampleSink;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.DoublePage;
import terrane.engine.page.SamplePage;
import terrane.engine.page.ScanCache;
import terrane.engine.page.TimePage;
import terrane.engine.page.ValuePage;
import terrane.engine.parquet.ColumnPage;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.RangeReader;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.statistics.RowGroup;
import terrane.engine.text.FileTexts;
import terrane.engine.text.TextFilter;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The rows of a data file. Opens it only if the cache lacks a page.
///
/// A selection mostly needs a few rows of each page. Then the cache gets the pages undecoded, and
/// each stretch of rows that is decoded from them stands for a page.
public final class DataFileRows implements SortedSource {
    /// From so many wanted rows in a page on, it is decoded whole.
    private static final int DENSE_ROWS = 2_048;

    private final String name;
    private final Path path;
    private final DataFileIndex index;
    private final int timeId;
    private final ScanCache cache;
    private @Nullable RangeReader open;
    private @Nullable ParquetReader reader;

    /// The page that was asked for last. Most series lie in the page of the series before them.
    private @Nullable TimePage times;

    /// Some last rows of the page whose end was asked for last.
    private int pageFrom;

    private int pageEnd;
    private @Nullable RowGroup group;
    private final boolean isSparse;
    private final boolean hasStates;
    private @Nullable ValuePage states;

    /// By column, the undecoded page that was read last.
    private final Map<Integer, OpenPage> unpacked = new HashMap<>();

    /// By column.
    private final Map<Integer, FileTexts> texts = new HashMap<>();

    private record OpenPage(ColumnPage.Unpacked page, long[] dictionary) implements SamplePage {
        @Override
        public boolean has(int row) {
            return page.has(row);
        }

        @Override
        public void read(int from, int to, double[] into) {
            page.read(from, to, dictionary, SampleSink.ABSENT, into);
        }

        @Override
        public int gather(int[] rows, int from, int count, double[] into) {
            int at = from;
            for (; at < count && page.has(rows[at]); at++) {
                into[at] = page.value(rows[at], dictionary, SampleSink.ABSENT);
            }
            return at;
        }
    }

    private record UnpackedPage(ColumnPage.Unpacked page) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return page.sizeBytes();
        }
    }

    private record Numbers(long[] values) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return 8L * values.length;
        }
    }

    /// The kinds of their keys in the cache.
    private record PagesOf(int columnId) {}

    private record DictionariesOf(int columnId) {}

    /// @param name of the data file
    public DataFileRows(String name, Path path, DataFileIndex index, int timeId, ScanCache cache) {
        this.name = name;
        this.path = path;
        this.index = index;
        this.timeId = timeId;
        this.cache = cache;
        this.hasStates = index.footer().hasColumn(FileColumn.STATE.fieldId());
        this.isSparse = index.series().isSelection() && isSparse(index);
    }

    private static boolean isSparse(DataFileIndex index) {
        long rows = 0;
        long pages = 0;
        int lastPage = -1;
        for (int series = 0; series < index.series().count(); series++) {
            int first = index.index().firstRow(series);
            rows += index.index().endRow(series) - first;
            pages += first / PageLayout.PAGE_ROWS_MAX == lastPage ? 0 : 1;
            lastPage = first / PageLayout.PAGE_ROWS_MAX;
        }
        return rows < pages * DENSE_ROWS;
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
    public int state(int row) throws IOException {
        if (!hasStates) {
            return FileColumn.ORDINARY;
        }
        var page = states;
        if (page == null || !page.has(row)) {
            page = values(FileColumn.STATE.fieldId(), row);
            states = page;
        }
        return (int) page.bits(row);
    }

    @Override
    public boolean isPlain(int series) {
        return !hasStates;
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

    @Override
    public int pageEnd(int row) throws IOException {
        if (isSparse) {
            return times(row).endRow();
        }
        if (row < pageFrom || row >= pageEnd) {
            pageFrom = row;
            pageEnd = index.footer().pageEnd(timeId, row);
        }
        return pageEnd;
    }

    @Override
    public void prefetch(List<Column> columns, int[] rows) throws IOException {
        if (!RangeReader.Served.has(path)) {
            return;
        }
        var extents = new ArrayList<ParquetFooter.Extent>();
        for (var column : columns) {
            int end = hasColumn(column.id()) ? 0 : Integer.MAX_VALUE;
            for (int row : rows) {
                if (row >= end) {
                    extents.addAll(index.footer().extents(column.id(), row, row + 1));
                    end = index.footer().pageEnd(column.id(), row);
                }
            }
        }
        file().prefetch(extents);
    }

    @Override
    public RowGroup rowGroup(int row) {
        group = RowGroup.of(index.footer(), row, group);
        return group;
    }

    @Override
    public int textsEnd(int columnId, int row) throws IOException {
        return hasColumn(columnId) ? index.footer().pageEnd(columnId, row) : pageEnd(row);
    }

    @Override
    public int textsStart(int columnId, int row) {
        return hasColumn(columnId) ? index.footer().pageStart(columnId, row) : 0;
    }

    @Override
    public ColumnValues.Bytes texts(Column column, int from, int to) throws IOException {
        return fileTexts(column).read(from, to);
    }

    @Override
    public @Nullable TextFilter ruleOut(Column column, TextFilter.Probe probe, int from, int to) {
        return fileTexts(column).ruleOut(probe, from, to);
    }

    @Override
    public FileTexts fileTexts(Column column) {
        return texts.computeIfAbsent(
                column.id(), _ -> new FileTexts(name, index.footer(), column, cache, this::reader));
    }

    private TimePage findTimes(int row) throws IOException {
        if (isSparse) {
            var stretch = stretch(timeId, row);
            return TimePage.of(stretch.firstRow(), stretch.endRow(), stretch.values());
        }
        // A flat scan keeps the times as values too.
        var key = new ScanCache.Key(name, TimePage.class, index.footer().pageStart(timeId, row));
        if (cache.find(key) instanceof TimePage known) {
            return known;
        }
        var page = reader().page(timeId, row);
        var decoded = TimePage.of(page.firstRow(), page.endRow(), page.longs());
        cache.put(key, decoded);
        return decoded;
    }

    @Override
    public ValuePage values(int columnId, int row) throws IOException {
        if (isSparse && type(columnId) == ColumnType.FLOAT64) {
            var stretch = stretch(columnId, row);
            double[] doubles = new double[stretch.endRow() - stretch.firstRow()];
            for (int i = 0; i < doubles.length; i++) {
                doubles[i] = Double.longBitsToDouble(stretch.values()[i]);
            }
            return new DoublePage(
                    stretch.firstRow(), stretch.endRow(), stretch.validity(), doubles);
        }
        var key = key(columnId, row);
        if (cache.find(key) instanceof ValuePage known) {
            return known;
        }
        var values = reader().numbers(columnId, row);
        cache.put(key, values);
        return values;
    }

    /// Leaves doubles undecoded, so that the cache holds several times as many.
    @Override
    public SamplePage samples(Column field, int row) throws IOException {
        if (field.type() != ColumnType.FLOAT64) {
            return SortedSource.super.samples(field, row);
        }
        var known = unpacked.get(field.id());
        if (known != null && known.has(row)) {
            return known;
        }
        return cache.find(key(field.id(), row)) instanceof ValuePage decoded
                ? new SamplePage.Decoded(decoded, field.type())
                : open(field.id(), row);
    }

    private ColumnPage.Unpacked.Stretch stretch(int columnId, int row) throws IOException {
        var open = open(columnId, row);
        return open.page().stretch(row, open.dictionary());
    }

    private OpenPage open(int columnId, int row) throws IOException {
        var open = unpacked.get(columnId);
        if (open == null || !open.page().has(row)) {
            var page = unpacked(columnId, row);
            open =
                    new OpenPage(
                            page, page.hasDictionary() ? dictionary(columnId, row) : new long[0]);
            unpacked.put(columnId, open);
        }
        return open;
    }

    private ColumnPage.Unpacked unpacked(int columnId, int row) throws IOException {
        int first = index.footer().pageStart(columnId, row);
        var key = new ScanCache.Key(name, new PagesOf(columnId), first);
        if (cache.find(key) instanceof UnpackedPage known) {
            return known.page();
        }
        var page = reader().unpacked(columnId, row);
        cache.put(key, new UnpackedPage(page));
        return page;
    }

    private long[] dictionary(int columnId, int row) throws IOException {
        var key =
                new ScanCache.Key(name, new DictionariesOf(columnId), index.footer().groupOf(row));
        if (cache.find(key) instanceof Numbers known) {
            return known.values();
        }
        long[] values = reader().dictionary(columnId, row);
        cache.put(key, new Numbers(values));
        return values;
    }

    private ScanCache.Key key(int columnId, int row) {
        return new ScanCache.Key(name, columnId, index.footer().pageStart(columnId, row));
    }

    private ColumnType type(int columnId) {
        return index.footer().column(index.footer().index(columnId)).type();
    }

    /// Is closed with this.
    RangeReader file() throws IOException {
        if (open == null) {
            open = RangeReader.open(path);
        }
        return open;
    }

    private ParquetReader reader() throws IOException {
        var known = reader;
        if (known == null) {
            known = new ParquetReader(file(), index.footer());
            reader = known;
        }
        return known;
    }

    @Override
    public void close() throws IOException {
        texts.values().forEach(FileTexts::close);
        if (reader != null) {
            reader.close();
        }
        if (open != null) {
            open.close();
        }
    }
}
