package terrane.engine.version;

import terrane.core.HeapLimit;
import terrane.core.scan.TimeRange;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.index.SeriesFilter;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.merge.RowRanges;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.series.FileCaches;
import terrane.engine.series.MemtableRows;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.WantedSeries;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Finds the rows that newer sources replace or delete, so that a query can read each source by
/// itself and leave these out (decision 0119). For one query, while it plans.
public final class HiddenRows {
    /// A smaller part of the series is merged faster than all are compared.
    private static final int SERIES_SHARE = 16;

    private static final int SOURCES_MAX = 128;

    /// Of all sources of a slice, at about 200 bytes each.
    private static final long SERIES_MAX = HeapLimit.of(1L << 30, 8) / 200;

    /// So many comparisons take about as long as to merge a row twice.
    private static final int STEPS_OF_ROW = 16;

    /// Of the ranges that one query holds.
    private static final long BYTES_MAX = HeapLimit.of(64L << 20, 64);

    private final SeriesRequest request;
    private final TableSchema schema;
    private final WantedSeries wanted;
    private final FileCaches files;
    private final BooleanSupplier isCancelled;

    /// By the names of the sources that have been compared.
    private final Map<Object, RowRanges> hidden = new HashMap<>();

    /// The names of the pairs that [#hidden] has.
    private final Set<List<Object>> compared = new HashSet<>();

    private long bytes;

    private record Pair(VersionSource older, VersionSource newer) {
        long steps() {
            return Math.min(older.rowCount(), newer.rowCount())
                    + older.series().count() / SERIES_SHARE;
        }
    }

    public HiddenRows(
            SeriesRequest request,
            WantedSeries wanted,
            FileCaches files,
            BooleanSupplier isCancelled) {
        this.request = request;
        this.schema = request.schema();
        this.wanted = wanted;
        this.files = files;
        this.isCancelled = isCancelled;
    }

    /// Finds those of a slice, whose files [have the columns as they are][DataFileRows#hasAsItIs].
    ///
    /// @return false if it must be merged, or if that is faster
    public boolean find(SeriesSlice slice) throws IOException {
        if (schema.mergeMode() == MergeMode.APPEND || SeriesFilter.hasLabels(schema)) {
            return false;
        }
        var sources = sources(slice).orElse(null);
        return sources != null && compare(sources, slice);
    }

    /// As [#find], without loading the series of a file.
    public boolean findFlat(SeriesSlice slice) throws IOException {
        var sources = new ArrayList<VersionSource>();
        for (var local : slice.filesByAge()) {
            var index = DataFileIndex.flat(files.footer(local.file().name(), local.path()));
            sources.add(VersionSource.of(local, index, schema, files.pages()));
        }
        for (var memtable : slice.memtables()) {
            MemtableRows.parts(memtable, slice.times())
                    .forEach(part -> sources.add(VersionSource.flat(part, schema, files.pages())));
        }
        return schema.mergeMode() != MergeMode.APPEND && compare(sources, slice);
    }

    private boolean compare(List<VersionSource> sources, SeriesSlice slice) throws IOException {
        if (sources.size() > SOURCES_MAX) {
            return false;
        }
        var pairs = pairs(sources);
        for (var memtable : slice.memtables()) {
            pairs.removeIf(pair ->
                    memtable.isUnique()
                            && pair.older().isBlockOf(memtable)
                            && pair.newer().isBlockOf(memtable));
        }
        long rows = sources.stream().mapToLong(VersionSource::rowCount).sum();
        if (pairs.stream().mapToLong(Pair::steps).sum() > STEPS_OF_ROW * rows) {
            return false;
        }
        var comparison = new SourceComparison(schema, files, isCancelled);
        for (var pair : pairs) {
            if (!add(pair.older(), pair.newer(), comparison)) {
                return false;
            }
        }
        sources.forEach(source -> hidden.putIfAbsent(source.name(), RowRanges.NONE));
        return true;
    }

    /// From the oldest to the newest; empty if they are not worth comparing.
    private Optional<List<VersionSource>> sources(SeriesSlice slice) throws IOException {
        var sources = new ArrayList<VersionSource>();
        var held = new HashSet<SeriesTable.View>();
        for (var local : slice.filesByAge()) {
            var index = wanted.selector().index(local.file().name(), local.path());
            if (!canHold(index.series(), held)) {
                return Optional.empty();
            }
            sources.add(VersionSource.of(local, index, schema, files.pages()));
        }
        for (var memtable : slice.memtables()) {
            if (!canHold(memtable.series(), held)) {
                return Optional.empty();
            }
            MemtableRows.parts(memtable, slice.times())
                    .forEach(part -> sources.add(VersionSource.of(part, schema, files.pages())));
        }
        boolean wantsMany =
                sources.stream().max(Comparator.comparingLong(VersionSource::rowCount)).stream()
                        .allMatch(largest -> wanted.rowsOf(largest.series(), SERIES_SHARE) > 0);
        return wantsMany ? Optional.of(sources) : Optional.empty();
    }

    /// @param held the series of the sources before, some of which share theirs; it gets these too
    private static boolean canHold(SeriesTable.View series, Set<SeriesTable.View> held) {
        held.add(series);
        return !series.isSelection()
                && held.stream().mapToLong(SeriesTable.View::count).sum() <= SERIES_MAX;
    }

    private static List<Pair> pairs(List<VersionSource> sources) {
        var pairs = new ArrayList<Pair>();
        for (int i = 0; i < sources.size(); i++) {
            var newer = sources.get(i);
            for (var older : sources.subList(0, newer.hasDeletes() ? i + 1 : i)) {
                if (older.times().overlaps(newer.times())) {
                    pairs.add(new Pair(older, newer));
                }
            }
        }
        return pairs;
    }

    private boolean add(VersionSource older, VersionSource newer, SourceComparison comparison)
            throws IOException {
        var names = List.of(older.name(), newer.name());
        if (compared.contains(names)) {
            return true;
        }
        if (isCancelled.getAsBoolean()) {
            throw new InterruptedIOException("the query was cancelled");
        }
        if (bytes > BYTES_MAX) {
            return false;
        }
        var shared = comparison.shared(older, newer);
        if (schema.mergeMode() == MergeMode.LAST_NON_NULL && !shared.newer().isEmpty()) {
            for (var field : request.columns().subList(1, request.columns().size())) {
                if (comparison.hasNull(older, newer, shared, field)) {
                    return false; // the older value shows through
                }
            }
        }
        if (!shared.older().isEmpty()) {
            hidden.merge(older.name(), shared.older(), RowRanges::plus);
            bytes += shared.older().sizeBytes();
        }
        compared.add(names);
        return true;
    }

    /// Complete for the times of the slices that were found.
    public RowRanges ofFile(String name) {
        return hidden.getOrDefault(name, RowRanges.NONE);
    }

    /// @return present if the records were compared. Then they must be read as a block
    public Optional<RowRanges> ofBlock(MemtableRows.Part part) {
        return hidden.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(hidden.get(VersionSource.name(part, schema)));
    }

    /// Whether some of its records were compared.
    public boolean hasBlocksOf(MemtableSnapshot memtable) {
        return !hidden.isEmpty()
                && MemtableRows.parts(memtable, TimeRange.ALL).stream()
                        .anyMatch(part -> ofBlock(part).isPresent());
    }
}
