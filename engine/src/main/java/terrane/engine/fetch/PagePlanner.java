package terrane.engine.fetch;

import terrane.core.TerraneException;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.SeriesChoice;
import terrane.core.table.TableSchema;
import terrane.engine.compute.TagFilters;
import terrane.engine.manifest.Manifest;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetFooter.Extent;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.WantedSeries;
import terrane.engine.tags.FileSeries;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Finds out which pages of a file in shared storage a scan will read, so that they can be fetched
/// together. For that it fetches the tags or the index of series, and perhaps the times. A plan is
/// only a forecast: a scan gets what it lacks by a request of its own. Thread-safe.
final class PagePlanner {
    /// A smaller index comes as a whole, because a search reads its blocks one after the other.
    private static final int INDEX_BYTES_MAX = 2 << 20;

    /// Series that are closer than this count as one range of rows.
    private static final int GAP_ROWS_MAX = 1_024;

    private final TableSchema schema;
    private final WantedRows wanted;
    private final TagFilters tagFilters;
    private final long firstRowsMax;
    private final SeriesRequest request;
    private final SeriesSelector selector;
    private final boolean choosesSeries;
    private final FileFetcher fetcher;

    /// @param blocks the numbers of those with the pages, as [BlockCache] has them
    /// @param rowCount how many rows the scan wants
    record Plan(BitSet blocks, long rowCount) {
        long sizeBytes() {
            return (long) blocks.cardinality() * BlockCache.BLOCK_BYTES;
        }

        /// For both scans.
        Plan plus(Plan other) {
            var both = (BitSet) blocks.clone();
            both.or(other.blocks);
            return new Plan(both, rowCount + other.rowCount);
        }
    }

    /// @param to the row behind the last
    private record RowRange(int from, int to) {}

    /// @param wanted names only columns of the schema
    PagePlanner(TableSchema schema, WantedRows wanted, FileFetcher fetcher) {
        this.schema = schema;
        this.wanted = wanted;
        this.fetcher = fetcher;
        this.request = SeriesRequest.of(wanted.rows(), schema);
        this.selector =
                new SeriesSelector(
                        schema, request.tagConditions(), wanted.choice(), fetcher.learned());
        this.tagFilters = new TagFilters(request, wanted.filters());
        this.choosesSeries =
                !request.tagConditions().isEmpty()
                        || !tagFilters.isEmpty()
                        || !wanted.choice().equals(SeriesChoice.ALL);
        // It is not known how far a scan must read for rows that pass a test.
        boolean testsRows =
                !request.rowConditions().isEmpty()
                        || wanted.filters().stream()
                                .flatMap(RowExpr::columnIds)
                                .anyMatch(id -> request.place(id) >= 0);
        this.firstRowsMax = testsRows ? ScanRequest.NO_LIMIT : wanted.firstRowsMax();
    }

    /// False if the scan reads most of the file anyway, which then needs no look at its footer.
    boolean canSaveBytes(Manifest.DataFile file) {
        return choosesSeries
                || isCutByTime(file)
                || firstRowsMax < file.rowCount()
                || 2 * (request.columns().size() - 1) < schema.fields().size();
    }

    private boolean isCutByTime(Manifest.DataFile file) {
        var times = wanted.rows().times();
        return times.from() > file.minTime() || times.to() < file.maxTime();
    }

    /// @throws TerraneException as [RemoteFile#fetch]
    Plan plan(Manifest.DataFile file, ParquetFooter footer, RemoteFile remote)
            throws IOException, InterruptedException {
        var blocks = new BitSet();
        var ranges = List.of(new RowRange(0, footer.rowCount()));
        // Without conditions, to load very many series would cost more than it can save.
        if (choosesSeries || (isCutByTime(file) && footer.seriesIndex().isEmpty())) {
            remote.fetch(seriesBlocks(file, footer, remote.path()));
            ranges = rows(file, footer, remote);
        } else {
            blocks.or(seriesBlocks(file, footer, remote.path()));
        }
        ranges = first(ranges, firstRowsMax);
        long rowCount = ranges.stream().mapToLong(range -> range.to() - range.from()).sum();
        for (var column : request.columns()) {
            blocks.or(blocks(footer, column.id(), ranges));
        }
        blocks.or(blocks(footer, FileColumn.STATE.fieldId(), ranges));
        for (var condition : request.rowConditions()) {
            footer.words(condition.columnId()).ifPresent(words -> add(words.extents(), blocks));
        }
        return new Plan(blocks, rowCount);
    }

    /// What is needed to find the series.
    private BitSet seriesBlocks(Manifest.DataFile file, ParquetFooter footer, Path path)
            throws IOException {
        var blocks = new BitSet();
        if (selector.searchesIndex(file.name(), path)) {
            footer.seriesIndex()
                    .filter(index -> index.length() <= INDEX_BYTES_MAX)
                    .map(index -> new Extent(index.position(), index.position() + index.length()))
                    .ifPresent(extent -> add(List.of(extent), blocks));
        } else if (fetcher.learned().indexes().known(file.name()).isEmpty()) {
            add(FileSeries.extents(footer, schema), blocks);
        }
        return blocks;
    }

    /// The rows of the wanted series, in the order of the file.
    private List<RowRange> rows(Manifest.DataFile file, ParquetFooter footer, RemoteFile remote)
            throws IOException, InterruptedException {
        var index = fetcher.compute(() -> selector.index(file.name(), remote.path()));
        var chosen =
                fetcher.compute(() -> {
                    var found = new WantedSeries(selector).of(index.series());
                    tagFilters.narrow(index.series(), found);
                    return found;
                });
        var series =
                chosen.stream()
                        .mapToObj(at ->
                                new RowRange(index.index().firstRow(at), index.index().endRow(at)))
                        .toList();
        long rowCount = series.stream().mapToLong(range -> range.to() - range.from()).sum();
        // Times spare pages only where a series has several.
        if (!isCutByTime(file)
                || firstRowsMax == 0
                || rowCount <= (long) series.size() * PageLayout.PAGE_ROWS_MAX) {
            return series;
        }
        int timeId = schema.timeIndex().id();
        var timeBlocks = blocks(footer, timeId, series);
        if ((long) timeBlocks.cardinality() * BlockCache.BLOCK_BYTES > fetcher.planBytesMax()) {
            return series;
        }
        remote.fetch(timeBlocks);
        return fetcher.compute(() -> {
            try (var rows =
                    new DataFileRows(
                            file.name(), remote.path(), index, timeId, fetcher.learned().pages())) {
                return ofTimes(series, rows);
            }
        });
    }

    private List<RowRange> ofTimes(List<RowRange> series, DataFileRows rows) throws IOException {
        var times = wanted.rows().times();
        var ranges = new ArrayList<RowRange>();
        for (var all : series) {
            int from = rows.firstAtOrAfter(all.from(), all.to(), times.from());
            int to =
                    times.to() == Long.MAX_VALUE
                            ? all.to()
                            : rows.firstAtOrAfter(from, all.to(), times.to() + 1);
            ranges.add(new RowRange(from, to));
        }
        return ranges;
    }

    private static List<RowRange> first(List<RowRange> ranges, long rowsMax) {
        var first = new ArrayList<RowRange>();
        long left = rowsMax;
        for (int i = 0; i < ranges.size() && left > 0; i++) {
            var range = ranges.get(i);
            int count = (int) Math.min(left, range.to() - range.from());
            first.add(new RowRange(range.from(), range.from() + count));
            left -= count;
        }
        return first;
    }

    private static BitSet blocks(ParquetFooter footer, int fieldId, List<RowRange> ranges) {
        var blocks = new BitSet();
        int next = 0;
        while (next < ranges.size()) {
            int from = ranges.get(next).from();
            int to = ranges.get(next++).to();
            while (next < ranges.size() && ranges.get(next).from() - to <= GAP_ROWS_MAX) {
                to = Math.max(to, ranges.get(next++).to());
            }
            add(footer.extents(fieldId, from, to), blocks);
        }
        return blocks;
    }

    private static void add(List<Extent> extents, BitSet blocks) {
        for (var extent : extents) {
            blocks.set(
                    BlockCache.numberOf(extent.start()), BlockCache.numberOf(extent.end() - 1) + 1);
        }
    }
}
