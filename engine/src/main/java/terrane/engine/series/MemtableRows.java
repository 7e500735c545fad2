package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.mask.SparseColumn;
import terrane.engine.memtable.MemtableBlock;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.memtable.StoredColumn;
import terrane.engine.memtable.TextPlaces;
import terrane.engine.page.ScanCache;
import terrane.engine.page.SparseTexts;
import terrane.engine.page.TextPage;
import terrane.engine.page.TimePage;
import terrane.engine.page.ValuePage;
import terrane.engine.text.BlockTexts;
import terrane.engine.text.TextFilter;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Some records of a memtable, sorted into a [MemtableBlock] when a query first needs them.
public final class MemtableRows implements SortedSource {
    /// Each block has so many records, or so many times more: small writes may have brought
    /// hundreds of thousands of records, and a query should look at a few blocks only.
    private static final int FACTOR = 8;

    /// A larger block would take too long, and too much memory while it is sorted.
    private static final int ROWS_MAX = 1 << 19;

    /// Each query would copy the texts of a record that is no block.
    private static final int COPIED_BYTES_MAX = 64 << 10;

    private final MemtableSnapshot records;
    private final int place;
    private final TableSchema schema;
    private final ScanCache cache;
    private final MemtableBlock block;
    private final boolean isFlat;
    private final SeriesSelector.@Nullable Selection selection;
    private @Nullable TimePage times;

    /// By column. The cache may have no room for all that a scan reads.
    private final Map<Integer, ScanCache.Entry> columns = new HashMap<>();

    /// By column.
    private final Map<Integer, BlockTexts> searched = new HashMap<>();

    /// @param selection null for all series
    MemtableRows(
            Part part,
            TableSchema schema,
            ScanCache cache,
            SeriesSelector.@Nullable Selection selection) {
        this(part, schema, cache, selection, false);
    }

    private MemtableRows(
            Part part,
            TableSchema schema,
            ScanCache cache,
            SeriesSelector.@Nullable Selection selection,
            boolean isFlat) {
        this.isFlat = isFlat;
        this.selection = selection;
        this.records = part.records;
        this.place = part.from;
        this.schema = schema;
        this.cache = cache;
        this.block = block();
    }

    /// Some records, by their places in the memtable.
    ///
    /// @param isBlock whether they are many enough to be sorted
    public record Part(MemtableSnapshot records, int from, int to, boolean isBlock) {
        public MemtableRows rows(TableSchema schema, ScanCache cache) {
            return new MemtableRows(this, schema, cache, null);
        }

        /// As a flat source.
        public MemtableRows flatRows(TableSchema schema, ScanCache cache) {
            return new MemtableRows(this, schema, cache, null, true);
        }
    }

    private record Block(MemtableBlock rows) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return rows.sizeBytes();
        }
    }

    /// A column of which all values are null.
    private record NoValues() implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return 0;
        }
    }

    private record LongTexts(TextPlaces places, long sizeBytes) implements ScanCache.Entry {}

    /// A column of many different short texts.
    private record Texts(ColumnValues.Bytes values, long sizeBytes) implements ScanCache.Entry {
        static Texts of(ColumnValues.Bytes values) {
            long bytes = 0;
            for (byte[] text : values.dictionary()) {
                bytes += text.length;
            }
            return new Texts(
                    values, bytes + 24L * values.dictionary().length + 4L * values.codes().length);
        }
    }

    /// Divides a memtable so that later records do not change the blocks of earlier ones.
    ///
    /// @param times parts without a row of these times are left out
    public static List<Part> parts(MemtableSnapshot memtable, TimeRange times) {
        var parts = new ArrayList<Part>();
        int from = 0;
        while (from < memtable.batchCount()) {
            int count = 1;
            var part = memtable.part(from, from + 1);
            while (from % (count * FACTOR) == 0 && from + count * FACTOR <= memtable.batchCount()) {
                var larger = memtable.part(from, from + count * FACTOR);
                if (larger.rowCount() > ROWS_MAX) {
                    break;
                }
                count *= FACTOR;
                part = larger;
            }
            boolean isBlock =
                    count > 1
                            || part.rowCount() >= ROWS_MAX / FACTOR
                            || memtable.bytesIfManyTexts(from) > COPIED_BYTES_MAX;
            if (!isBlock) { // the last records
                count = Math.min(FACTOR - from % FACTOR, memtable.batchCount() - from);
                part = memtable.part(from, from + count);
            }
            if (part.times().overlaps(times)) {
                parts.add(new Part(part, from, from + count, isBlock));
            }
            from += count;
        }
        return parts;
    }

    private MemtableBlock block() {
        var key = key(isFlat ? "flat" : "block");
        if (cache.find(key) instanceof Block known) {
            return known.rows();
        }
        var sorted = new MemtableBlock(records, schema.mergeMode());
        var own = isFlat ? sorted.flat() : sorted;
        cache.put(key, new Block(own));
        return own;
    }

    /// Blocks of other lengths may begin at the same place.
    private ScanCache.Key key(Object kind) {
        return new ScanCache.Key(
                records.identity(), List.of(kind, records.batchCount(), schema.mergeMode()), place);
    }

    @Override
    public SeriesTable.View series() {
        if (isFlat) {
            return SeriesTable.View.FLAT;
        }
        return selection == null ? records.series() : selection.series();
    }

    @Override
    public int firstRow(int series) {
        return block.firstRow(number(series));
    }

    @Override
    public int endRow(int series) {
        return block.endRow(number(series));
    }

    @Override
    public boolean isPlain(int series) {
        return block.isPlain(number(series));
    }

    @Override
    public int state(int row) {
        return block.state(row);
    }

    private int number(int series) {
        return selection == null ? series : selection.numbers()[series];
    }

    @Override
    public boolean hasColumn(int columnId) {
        return !(column(columnId) instanceof NoValues);
    }

    @Override
    public TimePage times(int row) {
        var known = times;
        if (known == null) {
            var key = key("times");
            if (cache.find(key) instanceof TimePage shared) {
                known = shared;
            } else {
                known = TimePage.of(0, block.rowCount(), block.times(records));
                cache.put(key, known);
            }
            times = known;
        }
        return known;
    }

    @Override
    public int pageEnd(int row) {
        return block.rowCount();
    }

    @Override
    public ValuePage values(int columnId, int row) {
        return (ValuePage) column(columnId);
    }

    @Override
    public int textsStart(int columnId, int row) {
        return row - row % block.textPageRows();
    }

    @Override
    public int textsEnd(int columnId, int row) {
        return Math.min(block.rowCount(), textsStart(columnId, row) + block.textPageRows());
    }

    @Override
    public @Nullable TextFilter ruleOut(Column column, TextFilter.Probe probe, int from, int to) {
        int id = column.id();
        if (!(column(id) instanceof LongTexts) || to > textsEnd(id, from)) {
            return null;
        }
        BlockTexts.Reader reader = (first, end) -> texts(column, first, end);
        return searched.computeIfAbsent(id, _ -> new BlockTexts(key(id), id, cache, reader))
                .ruleOut(probe, textsStart(id, from), textsEnd(id, from));
    }

    @Override
    public ColumnValues.Bytes texts(Column column, int from, int to) {
        var all = column(column.id());
        if (all instanceof LongTexts found) {
            return found.places().read(records, column, from, to);
        }
        if (all instanceof SparseTexts sparse) {
            return sparse.read(from, to);
        }
        return all instanceof TextPage page
                ? page.read(from, to)
                : TextPage.part(((Texts) all).values(), from, to);
    }

    private ScanCache.Entry column(int columnId) {
        return columns.computeIfAbsent(columnId, this::load);
    }

    private ScanCache.Entry load(int columnId) {
        var key = key(columnId);
        var known = cache.find(key);
        if (known != null) {
            return known;
        }
        var column = schema.column(columnId).orElseThrow();
        var entry =
                switch (column.semantic()) {
                    case FIELD -> field(StoredColumn.of(column));
                    case TAG -> tag(columnId);
                    case TIMESTAMP -> ValuePage.of(0, block.rowCount(), null, block.times(records));
                };
        cache.put(key, entry);
        return entry;
    }

    private ScanCache.Entry field(StoredColumn column) {
        return block.longTexts(records, column)
                .<ScanCache.Entry>map(places -> new LongTexts(places, places.sizeBytes()))
                .or(() -> block.sparseColumn(records, column).map(MemtableRows::sparseEntry))
                .or(() -> block.column(records, column).map(this::entry))
                .orElseGet(NoValues::new);
    }

    private ScanCache.Entry tag(int columnId) {
        return records.series()
                .tag(columnId)
                .flatMap(tag -> TagValues.ofSeries(tag, block.seriesOfRows()))
                .map(this::entry)
                .orElseGet(NoValues::new);
    }

    private static ScanCache.Entry sparseEntry(SparseColumn column) {
        if (column.rows().count() == 0) {
            return new NoValues();
        }
        return column.values() instanceof ColumnValues.Bytes
                ? new SparseTexts(0, column)
                : ValuePage.of(0, column);
    }

    private ScanCache.Entry entry(ColumnValues values) {
        long[] validity = values.validity().orElse(null);
        return switch (values) {
            case ColumnValues.Longs longs ->
                    ValuePage.of(0, block.rowCount(), validity, longs.values());
            case ColumnValues.Doubles doubles ->
                    ValuePage.of(0, block.rowCount(), validity, doubles.values());
            case ColumnValues.Bytes texts ->
                    TextPage.ofRepeated(texts)
                            .map(ScanCache.Entry.class::cast)
                            .orElseGet(() -> Texts.of(texts));
        };
    }

    @Override
    public void close() {
        searched.values().forEach(BlockTexts::close);
    }
}
