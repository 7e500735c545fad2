package terrane.engine.scan;

import org.jspecify.annotations.Nullable;

import terrane.core.table.Column;
import terrane.engine.flat.FlatChoice;
import terrane.engine.flat.FlatCursor;
import terrane.engine.flat.FlatPart;
import terrane.engine.flat.FlatRequest;
import terrane.engine.series.FileCaches;
import terrane.engine.series.MemtableRows;
import terrane.engine.series.RowCollector;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesScan;
import terrane.engine.series.SeriesSlice;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Collects the rows of some slices in any order: flat where that is faster, and otherwise series
/// by series. Not thread-safe.
final class UnorderedScan implements Closeable {
    private final FlatRequest request;
    private final int[] places;
    private final FileCaches files;
    private final FlatPlanner planner;
    private final Deque<SeriesSlice> slices;
    private final Deque<FlatPart> parts = new ArrayDeque<>();
    private SeriesScan bySeries;
    private boolean hasRanges;
    private @Nullable FlatCursor cursor;

    /// @param slices whose times do not overlap
    UnorderedScan(
            SeriesRequest request,
            List<Column> columns,
            List<SeriesSlice> slices,
            FileCaches files,
            BooleanSupplier isCancelled) {
        this.request = new FlatRequest(request, columns.stream().map(Column::id).toList());
        this.places = this.request.series().places(columns);
        this.files = files;
        this.planner = new FlatPlanner(request, files, isCancelled);
        this.slices = new ArrayDeque<>(slices);
        this.bySeries = new SeriesScan(request, List.of(), files);
    }

    /// Adds those rows of the next run that meet the conditions.
    ///
    /// @return how many rows it has read; -1 at the end
    int addNext(RowCollector into) throws IOException {
        do {
            var flat = cursor;
            if (flat != null && flat.advance()) {
                if (flat.count() > 0) {
                    into.add(flat.run(), places, flat.selected(), flat.count());
                }
                return flat.run().to();
            }
            var run = bySeries.next();
            if (run.isPresent()) {
                into.add(run.get());
                return run.get().to() - run.get().from();
            }
        } while (openNext());
        return -1;
    }

    /// @return false at the end
    private boolean openNext() throws IOException {
        close();
        if (!parts.isEmpty()) {
            cursor = new FlatCursor(request, parts.removeFirst());
            return true;
        }
        var slice = slices.pollFirst();
        if (slice == null) {
            return false;
        }
        var choice = new FlatChoice(request.stored(), slice, files);
        var ranges = choice.selectiveRanges(List.of());
        boolean findsFew = !ranges.conditions().isEmpty();
        if (findsFew && !hasRanges) {
            bySeries = new SeriesScan(request.stored(), ranges, files);
            hasRanges = true;
        }
        if (findsFew || !choice.isFasterToCopy() || !planner.canRead(slice)) {
            bySeries.append(slice);
            return true;
        }
        for (var each : slice.files()) {
            parts.addAll(planner.parts(each.file(), each.path(), slice.times()));
        }
        for (var memtable : slice.memtables()) {
            MemtableRows.parts(memtable, slice.times())
                    .forEach(block -> parts.add(planner.part(block, slice.times())));
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        try (var _ = cursor;
                var _ = bySeries) {
            cursor = null;
        }
    }
}
