package terrane.engine.scan;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.flat.FlatChoice;
import terrane.engine.flat.FlatPart;
import terrane.engine.flat.OwnRows;
import terrane.engine.manifest.Manifest;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.merge.RowRanges;
import terrane.engine.region.RegionEngine;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.FileCaches;
import terrane.engine.series.MemtableRows;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SortedSource;
import terrane.engine.series.WantedSeries;
import terrane.engine.version.HiddenRows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Divides the sources of one query into [FlatPart]s.
final class FlatPlanner {
    /// More first rows are better read in the order of their times.
    private static final int FIRST_ROWS_MAX = 1_024;

    /// The last rows of more series may not all be held at once.
    static final int LAST_SERIES_MAX = 1 << 17;

    private final SeriesRequest request;
    private final TableSchema schema;
    private final FileCaches files;
    private final HiddenRows hidden;

    FlatPlanner(SeriesRequest request, FileCaches files, BooleanSupplier isCancelled) {
        this.request = request;
        this.schema = request.schema();
        this.files = files;
        var wanted = new WantedSeries(SeriesSelector.of(request, files));
        this.hidden = new HiddenRows(request, wanted, files, isCancelled);
    }

    /// For all sources of a scan together.
    static FlatChoice choice(ScanRequest rows, RegionEngine.RegionSources region, FileCaches files)
            throws IOException {
        return new FlatChoice(SeriesRequest.of(rows, region.schema()), slice(rows, region), files);
    }

    /// All sources with rows of a scan's times.
    static SeriesSlice slice(ScanRequest rows, RegionEngine.RegionSources region) {
        var local =
                region.files().stream()
                        .map(each -> new SeriesSlice.LocalFile(each.path(), each.file()))
                        .toList();
        return new SeriesSlice(TimeRange.ALL, local, region.memtables(), true).part(rows.times());
    }

    /// Whether the last or a few first rows should be left to a piece.
    static boolean prefersPiece(
            RowRequest request, RegionEngine.RegionSources region, FileCaches files)
            throws IOException {
        if (request.selection() instanceof RowRequest.Selection.Last) {
            var choice = choice(request.rows(), region, files);
            return choice.wantsMoreSeries(LAST_SERIES_MAX) || choice.isFarFaster();
        }
        return request.rows().limit() <= FIRST_ROWS_MAX
                && choice(request.rows(), region, files).isFarFaster();
    }

    /// Makes the frontend try its next method. Only before it has passed on a row of any region.
    static TerraneException refusal() {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "a region has so many short series that a scan by columns is faster");
    }

    /// Finds the hidden rows of a slice.
    ///
    /// @return false if it must be merged
    boolean canRead(SeriesSlice slice) throws IOException {
        var columns = Stream.concat(request.columns().stream(), schema.tags().stream()).toList();
        for (var each : slice.files()) {
            var footer = files.footer(each.file().name(), each.path());
            if (!columns.stream().allMatch(column -> DataFileRows.hasAsItIs(footer, column))) {
                return false;
            }
        }
        boolean keepsAll =
                schema.mergeMode() == MergeMode.APPEND
                        && slice.files().stream().noneMatch(each -> each.file().hasState())
                        && slice.memtables().stream().noneMatch(MemtableSnapshot::hasDeletes);
        return keepsAll || hidden.findFlat(slice);
    }

    /// One part for each row group.
    ///
    /// @param times of slices that it [can read][#canRead]
    List<FlatPart> parts(Manifest.DataFile file, Path path, TimeRange times) throws IOException {
        var footer = files.footer(file.name(), path);
        var index = DataFileIndex.flat(footer);
        int timeId = schema.timeIndex().id();
        Supplier<SortedSource> source =
                () -> new DataFileRows(file.name(), path, index, timeId, files.pages());
        return IntStream.range(0, footer.groupCount())
                .mapToObj(group ->
                        new FlatPart(
                                source,
                                footer.groupStart(group),
                                footer.groupEnd(group),
                                narrowing(times, file.times()),
                                hidden.ofFile(file.name()),
                                OwnRows.of(file.name(), request, files.ownRows())))
                .toList();
    }

    /// @param times as above
    FlatPart part(MemtableRows.Part block, TimeRange times) {
        return FlatPart.whole(
                () -> block.flatRows(schema, files.pages()),
                narrowing(times, block.records().times()),
                hidden.ofBlock(block).orElse(RowRanges.NONE),
                OwnRows.of(
                        List.of(block.records().identity(), block.from(), block.to()),
                        request,
                        files.ownRows()));
    }

    private static TimeRange narrowing(TimeRange times, TimeRange ofSource) {
        return times.intersection(ofSource).equals(ofSource) ? TimeRange.ALL : times;
    }
}
