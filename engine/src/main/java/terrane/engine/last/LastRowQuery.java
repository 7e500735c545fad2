package terrane.engine.last;

import terrane.core.rows.ShareFilter;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.table.Column;
import terrane.core.tags.ValuePacker;
import terrane.engine.compute.RunExpr;
import terrane.engine.flat.FlatChoice;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SortedSource;
import terrane.engine.series.WantedSeries;
import terrane.engine.tags.FileSeries;

import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Which series and times of a region count for the last rows of one query. For one thread at a
/// time, but for [#open].
final class LastRowQuery {
    private final SeriesRequest request;
    private final SeriesSlice slice;
    private final FileCaches files;
    private final WantedSeries wanted;
    private final Optional<RunExpr> onTags;
    private final Choice choice;

    /// Queries with the same choice share a [LastRowTable].
    record Choice(List<Column> tags, List<Predicate> predicates, List<RowExpr> filters) {}

    /// @param slice all sources with rows of the query's times
    LastRowQuery(LastRowPiece piece, SeriesRequest request, SeriesSlice slice, FileCaches files) {
        this.request = request;
        this.slice = slice.withoutBlocks();
        this.files = files;
        this.wanted = new WantedSeries(SeriesSelector.of(request, files));
        var filters =
                piece.conditions().stream()
                        .filter(each -> each.columnIds().allMatch(id -> request.place(id) < 0))
                        .toList();
        this.onTags =
                filters.stream()
                        .reduce(RowExpr.Operation.AND::of)
                        .map(all -> new RunExpr(all, request));
        this.choice = new Choice(piece.tags(), request.tagConditions(), filters);
    }

    Choice choice() {
        return choice;
    }

    /// Then an ordinary scan looks its series up, and a table would need to test them all.
    boolean hasSelectiveRanges(List<RowExpr> filters) throws IOException {
        return !new FlatChoice(request, slice, files)
                .selectiveRanges(filters)
                .conditions()
                .isEmpty();
    }

    boolean wantsAllSeries() {
        return request.wantsAllSeries() && onTags.isEmpty();
    }

    SeriesSlice slice() {
        return slice;
    }

    /// Whether the largest file or a memtable has so many series that meet the predicates.
    boolean hasSeries(long count) throws IOException {
        if (slice.memtables().stream()
                .map(MemtableSnapshot::series)
                .anyMatch(all -> all.count() >= count && wanted.of(all).cardinality() >= count)) {
            return true;
        }
        var largest =
                slice.files().stream()
                        .filter(each -> each.file().rowCount() >= count)
                        .max(Comparator.comparingLong(each -> each.file().rowCount()))
                        .orElse(null);
        if (largest == null) {
            return false;
        }
        // Only files with many more series have an index.
        return (request.wantsAllSeries() && footer(largest).seriesIndex().isPresent())
                || wanted.of(selection(largest).series()).cardinality() >= count;
    }

    private DataFileIndex selection(SeriesSlice.LocalFile file) throws IOException {
        return wanted.selector().index(file.file().name(), file.path());
    }

    /// Without conditions, the values of their tags stay in the file.
    DataFileIndex series(SeriesSlice.LocalFile file, RangeReader bytes) throws IOException {
        var footer = footer(file);
        var all =
                wantsAllSeries()
                        ? FileSeries.ofIndex(bytes, footer, request.schema()).orElse(null)
                        : null;
        return all == null
                ? selection(file)
                : new DataFileIndex(
                        footer,
                        all.rows(),
                        SeriesTable.View.selection(
                                all.count(), all.tags().stream().map(this::forShares).toList()));
    }

    /// A share is tested series by series, and only the values of the first tag are in that order.
    private SeriesTable.TagView forShares(SeriesTable.TagView tag) {
        var column = request.schema().column(tag.columnId()).orElseThrow();
        if (column.equals(request.schema().tags().getFirst())
                || request.shares().stream().noneMatch(share -> ShareFilter.reads(share, column))) {
            return tag;
        }
        return new SeriesTable.TagView(
                tag.columnId(),
                tag.type(),
                ValuePacker.copy(tag.values(), Long.MAX_VALUE),
                tag.codes());
    }

    /// Those of some series that count.
    int[] wanted(SeriesTable.View series, int from, int to) throws IOException {
        var found = wanted.of(series);
        int[] numbers = new int[to - from];
        int count = 0;
        for (int at = found.nextSetBit(from); at >= 0 && at < to; at = found.nextSetBit(at + 1)) {
            numbers[count] = at;
            count += onTags.isEmpty() || onTags.get().holdsFor(series, at) ? 1 : 0;
        }
        return Arrays.copyOf(numbers, count);
    }

    ParquetFooter footer(SeriesSlice.LocalFile file) throws IOException {
        return files.footer(file.file().name(), file.path());
    }

    /// As a flat source.
    SortedSource open(SeriesSlice.LocalFile file) throws IOException {
        return new DataFileRows(
                file.file().name(),
                file.path(),
                DataFileIndex.flat(footer(file)),
                request.schema().timeIndex().id(),
                files.pages());
    }
}
