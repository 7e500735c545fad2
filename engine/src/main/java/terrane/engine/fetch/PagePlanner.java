package terrane.engine.fetch;

import terrane.core.scan.SeriesChoice;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.compute.TagFilters;
import terrane.engine.fetch.PagePlan.Tier;
import terrane.engine.fetch.WantedRows.Use;
import terrane.engine.flat.OwnRows;
import terrane.engine.manifest.Manifest;
import terrane.engine.page.ScanCache;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.series.SeriesRequest;
import terrane.engine.text.WordSearch;

import java.io.IOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Finds out which pages of a file in shared storage a scan will read, so that they can be fetched
/// together. A plan is only a forecast: a scan gets what it lacks by [ReadAhead]. Thread-safe.
final class PagePlanner {
    /// So much more of all files of a query costs less than another round trip.
    private static final int CHEAP_BYTES = 2 << 20;

    /// And so much of one file less than another request.
    private static final int CHEAP_BYTES_MIN = 128 << 10;

    private final TableSchema schema;
    private final WantedRows wanted;
    private final SeriesRequest request;
    private final TagFilters tagFilters;
    private final FileFetcher fetcher;
    private final boolean isJava;
    private final boolean choosesSeries;
    private final boolean testsRows;
    private final long cheapBytes;

    /// @param wanted [fits][WantedRows#fits] the schema
    /// @param isJava false if DuckDB gets all rows of the series, and tests them
    /// @param fileCount how many files the query lacks
    PagePlanner(
            TableSchema schema,
            WantedRows wanted,
            boolean isJava,
            int fileCount,
            FileFetcher fetcher) {
        this.schema = schema;
        this.wanted = wanted;
        this.fetcher = fetcher;
        this.isJava = isJava;
        this.request = SeriesRequest.of(wanted.rows(), schema);
        this.tagFilters = new TagFilters(request, wanted.filters());
        this.choosesSeries =
                !request.tagConditions().isEmpty()
                        || !tagFilters.isEmpty()
                        || !wanted.choice().equals(SeriesChoice.ALL);
        this.testsRows = wanted.testedIds().anyMatch(id -> request.place(id) >= 0);
        this.cheapBytes = Math.max(CHEAP_BYTES_MIN, CHEAP_BYTES / fileCount);
    }

    /// False if the scan reads most of the file anyway, which then needs no look at its footer.
    boolean canSaveBytes(Manifest.DataFile file) {
        return choosesSeries
                || testsRows
                || picksRows(false)
                || isCutByTime(file)
                || wanted.firstRowsMax() < file.rowCount()
                || request.columns().size() - 1 < schema.fields().size();
    }

    private boolean isCutByTime(Manifest.DataFile file) {
        var times = wanted.rows().times();
        return times.from() > file.minTime() || times.to() < file.maxTime();
    }

    /// Whether the scan may need some columns for few of its rows only.
    private boolean picksRows(boolean hasTests) {
        return isJava
                && switch (wanted.use()) {
                    case Use.Bulk _ -> false;
                    case Use.Matches _ -> hasTests;
                    case Use.Best _, Use.Ends _ -> true;
                };
    }

    /// @throws TerraneException as [RemoteFile#fetch]
    PagePlan plan(Manifest.DataFile file, ParquetFooter footer, RemoteFile remote)
            throws IOException, InterruptedException {
        // The plan of another scan with the same hash would only cost time.
        var key =
                new ScanCache.Key(
                        file.name(),
                        PagePlan.class,
                        Objects.hash(wanted.within(file.times()), isJava, schema.version()));
        if (fetcher.learned().pages().find(key) instanceof PagePlan known) {
            return known;
        }
        var keys =
                Stream.concat(schema.tags().stream().map(Column::id), alwaysRead())
                        .flatMap(id -> footer.extents(id).stream());
        var basic =
                new PagePlan(
                        Map.of(
                                Tier.INDEX,
                                Blocks.ofIndex(footer),
                                Tier.KEYS,
                                Blocks.of(keys.toList())),
                        0);
        remote.expect(basic, footer);
        var samples = wordSamples(footer);
        if (!samples.isEmpty() && remote.canKeep(samples)) {
            remote.fetch(samples);
        }
        var forecast = new RowForecast(wanted, request, fetcher, file, footer, remote);
        if (forecast.searchesIndex() && Blocks.sizeBytes(basic.of(Tier.INDEX)) <= cheapBytes) {
            remote.fetch(basic.of(Tier.INDEX));
        }
        var plan =
                basic.plus(Tier.HEAD, samples)
                        .plus(
                                forecast.isFlat()
                                        ? flat(file, footer, forecast)
                                        : bySeries(file, footer, forecast));
        fetcher.learned().pages().put(key, plan);
        return plan;
    }

    /// The filters by which a scan decides whether to ask the others.
    private BitSet wordSamples(ParquetFooter footer) {
        return Blocks.of(
                WordSearch.ofAll(request.rowConditions(), schema).stream()
                        .flatMap(search -> search.sampledExtents(footer))
                        .toList());
    }

    private Stream<Integer> alwaysRead() {
        return Stream.of(schema.timeIndex().id(), FileColumn.STATE.fieldId());
    }

    private PagePlan flat(Manifest.DataFile file, ParquetFooter footer, RowForecast forecast) {
        var all = forecast.all().rows();
        boolean hasTests = wanted.testedIds().findAny().isPresent() || isCutByTime(file);
        var rows = first(isJava ? forecast.ofStatistics(all, true) : all, hasTests);
        var ids = Stream.concat(wanted.rows().columnIds().stream(), wanted.testedIds()).toList();
        // Which rows a region owns is found for whole row groups.
        var groups =
                rows.stream()
                        .map(each ->
                                new RowStretch(
                                        each.from(),
                                        footer.groupEnd(footer.groupOf(each.to() - 1))))
                        .toList();
        return pages(footer, ids, new RowForecast.Chosen(rows, false), hasTests)
                .plus(Tier.SURE, Blocks.of(footer, OwnRows.tagIds(request), groups))
                .plus(Tier.COLUMNS, Blocks.of(footer, ids, all));
    }

    private PagePlan bySeries(Manifest.DataFile file, ParquetFooter footer, RowForecast forecast)
            throws IOException, InterruptedException {
        var ids = request.columns().stream().map(Column::id).toList();
        var head = new BitSet();
        var series = forecast.all();
        boolean needsOrder = isCutByTime(file) || wanted.use() instanceof Use.Ends;
        if (forecast.searchesIndex()) {
            series = forecast.search();
        } else if (choosesSeries || (needsOrder && footer.seriesIndex().isEmpty())) {
            series = forecast.match(tagFilters);
        } else {
            head = forecast.seriesBlocks();
        }
        var columns = Blocks.of(footer, ids, series.rows());
        var rows = series.rows();
        if (series.areSeries() && isCutByTime(file) && haveSeveralPages(rows, columns)) {
            rows = forecast.ofTimes(rows);
        }
        // A merge also asks the filters of rows that statistics rule out.
        rows = forecast.ofWords(rows);
        rows = first(isJava ? forecast.ofStatistics(rows, false) : rows, testsRows);
        return pages(footer, ids, new RowForecast.Chosen(rows, series.areSeries()), testsRows)
                .plus(Tier.HEAD, head)
                .plus(Tier.COLUMNS, columns);
    }

    /// Times spare pages only where a series has several. Those of texts may be short.
    private boolean haveSeveralPages(List<RowStretch> series, BitSet blocks) {
        boolean hasMuchText =
                SeriesRequest.textIds(request.columns()).length > 0
                        && Blocks.sizeBytes(blocks) > cheapBytes;
        long pageRows = hasMuchText ? Blocks.GAP_ROWS_MAX : PageLayout.PAGE_ROWS_MAX;
        return wanted.firstRowsMax() > 0 && RowStretch.rowCount(series) > series.size() * pageRows;
    }

    /// It is not known how far a scan must read for rows that pass a test.
    private List<RowStretch> first(List<RowStretch> rows, boolean hasTests) {
        return hasTests ? rows : RowStretch.first(rows, wanted.firstRowsMax());
    }

    /// Divides the pages of some columns and rows into those that the scan will read, and those
    /// that it may.
    private PagePlan pages(
            ParquetFooter footer, List<Integer> ids, RowForecast.Chosen chosen, boolean hasTests) {
        var rows = chosen.rows();
        var sure = new HashSet<>(ids);
        if (picksRows(hasTests)) {
            var keys =
                    wanted.use() instanceof Use.Best best ? best.columnIds() : List.<Integer>of();
            sure.retainAll(Stream.concat(wanted.testedIds(), keys.stream()).toList());
        }
        alwaysRead().forEach(sure::add);
        var others = ids.stream().filter(id -> !sure.contains(id)).toList();
        var late = Blocks.of(footer, others, rows);
        var likely = late;
        var plan =
                new PagePlan(
                        Map.of(Tier.SURE, Blocks.of(footer, sure, rows), Tier.LATE, late),
                        RowStretch.rowCount(rows));
        if (wanted.use() instanceof Use.Ends(long count, boolean isLast)
                && chosen.areSeries()
                && !hasTests) {
            likely =
                    Blocks.of(
                            footer,
                            others,
                            rows.stream().map(each -> each.end(count, isLast)).toList());
            plan = plan.plus(Tier.ENDS, likely);
        }
        return Blocks.sizeBytes(likely) <= cheapBytes ? plan.plus(Tier.SURE, likely) : plan;
    }
}
