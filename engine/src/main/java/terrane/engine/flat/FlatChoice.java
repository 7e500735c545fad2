package terrane.engine.flat;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;
import terrane.core.scan.RowExpr;
import terrane.core.scan.SeriesChoice;
import terrane.engine.filter.TagRanges;
import terrane.engine.index.FileIndex;
import terrane.engine.index.FileIndexWriter;
import terrane.engine.index.SeriesFilter;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Decides whether a scan reads its sources flat. Either way gives the same rows.
public final class FlatChoice {
    /// A scan pays for a series that is in memory about as much as a flat one for so many rows.
    private static final int SHORT_ROWS = 8;

    /// The same for a series that an index finds.
    private static final int FOUND_ROWS = 32;

    /// The same for a series that is loaded from its file.
    private static final int LOADED_ROWS = 256;

    /// The cache has no room for the series of several files with more than these.
    private static final long CACHED_SERIES_MAX = HeapLimit.of(256L << 20, 16) / 256;

    /// An index is faster if it leaves at most this part of a file's series, see [FileIndex#weigh].
    private static final int PAGES_PART = 4;

    /// The same of a memtable's series.
    private static final int SERIES_PART = 64;

    private final SeriesRequest request;
    private final SeriesSlice slice;
    private final FileCaches files;
    private long rowCount;

    /// Of the sources that have many, added up.
    private long seriesCount;

    private long seriesMax;
    private SeriesSlice.@Nullable LocalFile largestFile;
    private @Nullable MemtableSnapshot largestMemtable;

    public FlatChoice(SeriesRequest request, SeriesSlice slice, FileCaches files)
            throws IOException {
        this.request = request;
        this.slice = slice;
        this.files = files;
        if (SeriesFilter.hasLabels(request.schema())) {
            return;
        }
        for (var each : slice.files()) {
            if (add(each.file().rowCount(), seriesCount(each))) {
                largestFile = each;
            }
        }
        for (var each : slice.memtables()) {
            if (add(each.rowCount(), Math.min(each.rowCount(), each.series().count()))) {
                largestMemtable = each;
            }
        }
    }

    /// @return 0 for a file without an index
    private long seriesCount(SeriesSlice.LocalFile local) throws IOException {
        String name = local.file().name();
        return areMany(local.file().rowCount())
                        && files.footer(name, local.path()).seriesIndex().isPresent()
                ? files.head(name, local.path()).index().map(FileIndex::seriesCount).orElse(0)
                : 0;
    }

    private boolean areMany(long series) {
        return FileIndexWriter.isWorthwhile(request.schema(), series);
    }

    /// @return whether the source has the most series so far
    private boolean add(long rows, long series) {
        rowCount += rows;
        if (!areMany(series)) {
            return false;
        }
        seriesCount += series;
        seriesMax = Math.max(seriesMax, series);
        return series == seriesMax;
    }

    /// Whether a flat scan is faster, and one by series would also load them each time.
    public boolean isFarFaster() throws IOException {
        return seriesMax > CACHED_SERIES_MAX && isFaster();
    }

    /// Whether a scan without conditions on tags finds more series than these in one source.
    public boolean wantsMoreSeries(long count) {
        return seriesMax > count && request.wantsAllSeries();
    }

    /// Whether it may be faster. That takes no search of an index.
    public boolean hasShortSeries() {
        return rowCount < seriesCount * (seriesMax > CACHED_SERIES_MAX ? LOADED_ROWS : SHORT_ROWS);
    }

    /// As [#isFaster], for a scan that copies its rows. It pays for each series in each slice.
    public boolean isFasterToCopy() throws IOException {
        boolean areShort = request.wantsAllSeries() && rowCount < seriesCount * FOUND_ROWS;
        return areShort ? !slice.isSearchedByWords(request, files) : isFaster();
    }

    public boolean isFaster() throws IOException {
        var schema = request.schema();
        if (!hasShortSeries() || slice.isSearchedByWords(request, files)) {
            return false;
        }
        var filter = new SeriesFilter(schema, request.tagConditions(), SeriesChoice.ALL);
        if (filter.isEmpty()) {
            return true;
        }
        return rowCount < seriesCount * FOUND_ROWS && !isSelective(filter);
    }

    /// Those [TagRanges] of some filters by which the largest file's index finds few series. If
    /// there are any, a scan of these series is the fastest.
    public SeriesChoice selectiveRanges(List<RowExpr> filters) throws IOException {
        var file = largestFile;
        if (file == null) {
            return SeriesChoice.ALL;
        }
        var ranges = TagRanges.of(filters, request.tagConditions(), request.schema());
        if (ranges.isEmpty() || listsFewSeries()) {
            return SeriesChoice.ALL;
        }
        var selective = new ArrayList<SeriesChoice.Condition>();
        for (var condition : ranges) {
            var alone = new SeriesChoice(List.of(condition), Optional.empty());
            if (new SeriesSelector(request.schema(), List.of(), alone, files)
                    .findsFew(file.file().name(), file.path())) {
                selective.add(condition);
            }
        }
        return new SeriesChoice(selective, Optional.empty());
    }

    /// A memtable looks listed values up, but tests all its values for a range.
    private boolean listsFewSeries() throws IOException {
        var filter = new SeriesFilter(request.schema(), request.tagConditions(), SeriesChoice.ALL);
        return !filter.isEmpty() && isSelective(filter);
    }

    private boolean isSelective(SeriesFilter filter) throws IOException {
        var file = largestFile;
        if (file != null) {
            return SeriesSelector.of(request, files).weighShare(file.file().name(), file.path())
                            * PAGES_PART
                    <= 1;
        }
        var series = Objects.requireNonNull(largestMemtable).series();
        return series.find(filter).length <= series.count() / SERIES_PART;
    }
}
