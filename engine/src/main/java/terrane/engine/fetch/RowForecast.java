package terrane.engine.fetch;

import terrane.core.scan.SeriesChoice;
import terrane.core.scan.TimeRange;
import terrane.engine.compute.TagFilters;
import terrane.engine.flat.FlatChoice;
import terrane.engine.flat.FlatFilter;
import terrane.engine.flat.FlatRequest;
import terrane.engine.manifest.Manifest;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.SeriesIndex;
import terrane.engine.parquet.WordFilters;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.RowConditions;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.WantedSeries;
import terrane.engine.statistics.ExprRanges;
import terrane.engine.statistics.RowGroup;
import terrane.engine.tags.FileSeries;
import terrane.engine.text.WordSearch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Finds the rows that a scan will read of one file in shared storage, and fetches what it needs
/// for that: tags or the index of series, times, filters of words.
///
/// All methods throw as [RemoteFile#fetch].
final class RowForecast {
    /// More series are joined into stretches, and to search them takes much memory.
    private static final int FEW_SERIES = 1 << 15;

    private final WantedRows wanted;
    private final SeriesRequest request;
    private final FileFetcher fetcher;
    private final Manifest.DataFile file;
    private final ParquetFooter footer;
    private final RemoteFile remote;
    private final SeriesSelector selector;
    private final FlatChoice choice;
    private final boolean hasRanges;

    /// @param areSeries whether each stretch is one series, so that its times ascend
    record Chosen(List<RowStretch> rows, boolean areSeries) {}

    RowForecast(
            WantedRows wanted,
            SeriesRequest request,
            FileFetcher fetcher,
            Manifest.DataFile file,
            ParquetFooter footer,
            RemoteFile remote)
            throws IOException, InterruptedException {
        this.wanted = wanted;
        this.request = request;
        this.fetcher = fetcher;
        this.file = file;
        this.footer = footer;
        this.remote = remote;
        var slice =
                new SeriesSlice(
                        TimeRange.ALL,
                        List.of(new SeriesSlice.LocalFile(remote.path(), file)),
                        List.of(),
                        false);
        this.choice = new FlatChoice(request, slice, fetcher.learned());
        var ranges =
                wanted.filters().isEmpty()
                        ? SeriesChoice.ALL
                        : fetcher.compute(false, () -> choice.selectiveRanges(wanted.filters()));
        this.hasRanges = !ranges.conditions().isEmpty();
        this.selector =
                new SeriesSelector(
                        request.schema(),
                        request.tagConditions(),
                        hasRanges ? ranges : wanted.choice(),
                        fetcher.learned());
    }

    Chosen all() {
        return new Chosen(List.of(new RowStretch(0, footer.rowCount())), false);
    }

    boolean searchesIndex() throws IOException {
        return selector.searchesIndex(file.name(), remote.path());
    }

    /// Whether the scan would read this file flat, if it were the only one.
    boolean isFlat() throws IOException, InterruptedException {
        return !hasRanges && choice.hasShortSeries() && fetcher.compute(false, choice::isFaster);
    }

    /// The blocks from which the scan will load all series.
    BitSet seriesBlocks() {
        return fetcher.learned().indexes().known(file.name()).isPresent()
                ? new BitSet()
                : Blocks.of(FileSeries.extents(footer, request.schema()));
    }

    /// The rows of the series that the index finds.
    Chosen search() throws IOException, InterruptedException {
        int all =
                fetcher.learned()
                        .head(file.name(), remote.path())
                        .index()
                        .orElseThrow()
                        .seriesCount();
        double share =
                fetcher.compute(false, () -> selector.estimateShare(file.name(), remote.path()));
        return fetcher.compute(
                share * all > FEW_SERIES,
                () -> {
                    var found = selector.rows(file.name(), remote.path());
                    return chosen(
                            found, IntStream.range(0, found.seriesCount()), found.seriesCount());
                });
    }

    /// The rows of the series whose tags meet the conditions.
    Chosen match(TagFilters filters) throws IOException, InterruptedException {
        remote.fetch(seriesBlocks());
        return fetcher.compute(
                true,
                () -> {
                    var index = selector.index(file.name(), remote.path());
                    var found = (BitSet) new WantedSeries(selector).of(index.series()).clone();
                    filters.narrow(index.series(), found);
                    return chosen(index.index(), found.stream(), found.cardinality());
                });
    }

    private static Chosen chosen(SeriesIndex index, IntStream numbers, int count) {
        var rows = numbers.mapToObj(at -> new RowStretch(index.firstRow(at), index.endRow(at)));
        return count <= FEW_SERIES
                ? new Chosen(rows.toList(), true)
                : new Chosen(RowStretch.join(rows, Blocks.GAP_ROWS_MAX), false);
    }

    /// Of each series, the rows of the wanted times.
    List<RowStretch> ofTimes(List<RowStretch> series) throws IOException, InterruptedException {
        int timeId = request.schema().timeIndex().id();
        var blocks = Blocks.of(footer, List.of(timeId), series);
        if (!remote.canKeep(blocks)) {
            return series;
        }
        remote.fetch(blocks);
        return fetcher.compute(
                true,
                () -> {
                    try (var rows =
                            new DataFileRows(
                                    file.name(),
                                    remote.path(),
                                    DataFileIndex.flat(footer),
                                    timeId,
                                    fetcher.learned().pages())) {
                        return ofTimes(series, rows);
                    }
                });
    }

    private List<RowStretch> ofTimes(List<RowStretch> series, DataFileRows rows)
            throws IOException {
        var times = wanted.rows().times();
        var found = new ArrayList<RowStretch>();
        for (var all : series) {
            int from = rows.firstAtOrAfter(all.from(), all.to(), times.from());
            int to =
                    times.to() == Long.MAX_VALUE
                            ? all.to()
                            : rows.firstAtOrAfter(from, all.to(), times.to() + 1);
            found.add(new RowStretch(from, to));
        }
        return found;
    }

    /// Leaves out the row groups whose statistics show that no row meets the conditions.
    List<RowStretch> ofStatistics(List<RowStretch> rows, boolean isFlat) {
        var flat =
                Optional.of(request)
                        .filter(_ -> isFlat)
                        .map(each -> new FlatRequest(each, wanted.rows().columnIds()));
        var onTags = flat.map(FlatFilter::new);
        var read = flat.map(FlatRequest::series).orElse(request);
        var onFields = new RowConditions(read);
        var groups =
                IntStream.range(0, footer.groupCount())
                        .mapToObj(number ->
                                new RowStretch(footer.groupStart(number), footer.groupEnd(number)))
                        .filter(each -> {
                            var group = RowGroup.of(footer, each.from(), null);
                            var ranges = new ExprRanges(read.schema(), group);
                            return onFields.mayHold(group)
                                    && onTags.stream().allMatch(filter -> filter.mayHold(group))
                                    && wanted.filters().stream()
                                            .allMatch(filter -> ranges.of(filter).mayBeTrue());
                        });
        return RowStretch.intersection(rows, RowStretch.join(groups, 0));
    }

    /// Leaves out the rows whose filters lack the words of a condition.
    List<RowStretch> ofWords(List<RowStretch> rows) throws IOException, InterruptedException {
        var left = rows;
        for (var condition : request.rowConditions()) {
            var search = WordSearch.of(condition, request.schema());
            var words = footer.words(condition.columnId());
            if (search.isPresent() && words.isPresent()) {
                left = ofWords(left, search.get(), words.get());
            }
        }
        // A scan may do without filters that skip so little.
        return 4L * RowStretch.rowCount(left) > 3L * RowStretch.rowCount(rows) ? rows : left;
    }

    private List<RowStretch> ofWords(List<RowStretch> rows, WordSearch search, WordFilters words)
            throws IOException, InterruptedException {
        var filters = new BitSet();
        rows.forEach(each ->
                filters.set(
                        each.from() / WordFilters.ROWS, Math.ceilDiv(each.to(), WordFilters.ROWS)));
        var blocks = Blocks.of(filters.stream().mapToObj(words.extents()::get).toList());
        if (!remote.canKeep(blocks)) {
            return rows;
        }
        remote.fetch(blocks);
        for (int filter : filters.stream().toArray()) {
            filters.set(filter, search.mayMatch(remote, footer, filter));
        }
        var matches =
                filters.stream()
                        .mapToObj(filter ->
                                new RowStretch(
                                        filter * WordFilters.ROWS,
                                        (filter + 1) * WordFilters.ROWS));
        return RowStretch.intersection(rows, RowStretch.join(matches, 0));
    }
}
