package terrane.engine.scan;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.WorkerMemory;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.engine.compute.PieceWorker;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.region.RegionEngine;
import terrane.engine.series.FileCaches;
import terrane.engine.series.RowCollector;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SliceReader;
import terrane.engine.series.WantedSeries;
import terrane.engine.share.SeriesDivision;
import terrane.engine.share.ShareTurns;
import terrane.engine.window.WindowStage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/// Divides a piece with windows into shares of whole partitions, and reads each over all times.
final class WindowShares {
    /// A thread may hold eight times as much, because a partition or its texts may be large.
    static final long SHARE_BYTES = WorkerMemory.BYTES_MAX / 8;

    /// A thread that reads scattered shares together holds as much as so many.
    private static final int TURN_SHARES = 3;

    private static final int PART_HASHES = 1 << 15;

    private final PieceRequest request;
    private final RegionEngine.RegionSources region;
    private final SeriesRequest stored;
    private final WantedSeries wanted;
    private final FileCaches files;
    private final List<SeriesSlice> slices;

    /// Null if there is one share.
    private final @Nullable SeriesDivision division;

    private final int count;
    private final ShareTurns turns;
    private final long rowCount;
    private final long shareBytes;

    /// Of shares that are done. New arrays for each would cost the collector of garbage a fifth of
    /// the time.
    private final Queue<RowCollector> spare = new ConcurrentLinkedQueue<>();

    /// @param shareBytes about what a thread should hold at a time
    WindowShares(
            PieceRequest request,
            RegionEngine.RegionSources region,
            SeriesRequest stored,
            WantedSeries wanted,
            FileCaches files,
            long shareBytes)
            throws IOException {
        this.shareBytes = shareBytes;
        this.request = request;
        this.region = region;
        this.stored = stored;
        this.wanted = wanted;
        this.files = files;
        this.slices = slices(request, region);
        wanted.selector().keep(slices);
        this.rowCount = estimateRows(files(slices), memtables(request, region), wanted);
        long shareRows = Math.max(1, shareBytes / WindowStage.rowBytes(stored));
        var tagIds = request.windows().orElseThrow().tagIds();
        this.division =
                rowCount <= shareRows || tagIds.isEmpty()
                        ? null
                        : division(tagIds, request, region, slices, wanted);
        this.count = division == null ? 1 : division.divide(shareRows, Long.MAX_VALUE);
        this.turns =
                new ShareTurns(
                        count,
                        division != null && division.isScattered() ? TURN_SHARES * shareBytes : 0,
                        WorkerMemory.PLACES);
    }

    /// All that a piece reads, in order of time.
    static List<SeriesSlice> slices(PieceRequest request, RegionEngine.RegionSources region) {
        var slices = new ArrayList<SeriesSlice>();
        for (var part :
                Overlap.groups(request.rows().times(), region.files(), region.memtables())) {
            slices.addAll(RowScanner.slices(part, region.memtables(), RowScanner.MEMTABLE_ROWS));
        }
        return slices;
    }

    static SeriesDivision division(
            List<Integer> tagIds,
            PieceRequest request,
            RegionEngine.RegionSources region,
            List<SeriesSlice> slices,
            WantedSeries wanted)
            throws IOException {
        var division = new SeriesDivision(tagIds, wanted.selector());
        for (var file : files(slices)) {
            division.add(file);
        }
        memtables(request, region).forEach(division::add);
        return division;
    }

    private static List<SeriesSlice.LocalFile> files(List<SeriesSlice> slices) {
        return slices.stream().flatMap(slice -> slice.files().stream()).distinct().toList();
    }

    private static List<MemtableSnapshot> memtables(
            PieceRequest request, RegionEngine.RegionSources region) {
        return region.memtables().stream()
                .filter(each -> each.times().overlaps(request.rows().times()))
                .toList();
    }

    private static long estimateRows(
            List<SeriesSlice.LocalFile> files,
            List<MemtableSnapshot> memtables,
            WantedSeries wanted)
            throws IOException {
        long rows = 0;
        for (var each : files) {
            var index = wanted.selector().index(each.file().name(), each.path());
            rows +=
                    wanted.of(index.series()).stream()
                            .mapToLong(at -> index.index().endRow(at) - index.index().firstRow(at))
                            .sum();
        }
        for (var memtable : memtables) {
            var series = memtable.series();
            rows +=
                    memtable.rowCount()
                            * wanted.of(series).cardinality()
                            / Math.max(1, series.count());
        }
        return rows;
    }

    /// About how many rows all shares have.
    long rowCount() {
        return rowCount;
    }

    /// So often [#readNext] must be called.
    int count() {
        return count;
    }

    /// Reads the next shares, if any are left.
    ///
    /// @return the parts with the hashes of their partitions, if the request asks for these
    List<ScanPart> readNext(PieceWorker worker) throws IOException {
        var turn = turns.next().orElse(null);
        if (turn == null) {
            return List.of();
        }
        var rows =
                Objects.requireNonNullElseGet(
                        spare.poll(), () -> new RowCollector(stored, stored.columns()));
        var stage = new WindowStage(request, stored, rows);
        var own = division == null ? wanted.asShare() : division.wanted(turn.from(), turn.to());
        boolean isReported = request.windows().orElseThrow().isReported();
        for (var slice : slices) {
            for (var step : stage.hasSteps() ? steps(slice, own) : List.of(slice)) {
                if (isReported || worker.wants(TimeRange.ALL)) {
                    read(step, own, stage, worker);
                }
            }
        }
        region.rowsRead().add(stage.rowsRead());
        turns.end(turn, stage.addedBytes());
        if (isReported || worker.wants(TimeRange.ALL)) {
            stage.passRest(worker);
        }
        // The worker may remember what it has found in an array of texts.
        if (stored.columns().stream()
                .noneMatch(each -> each.type().physical() == ColumnType.Physical.BYTES)) {
            rows.clear();
            spare.add(rows);
        }
        return isReported ? parts(stage.partitionHashes()) : List.of();
    }

    private void read(SeriesSlice step, WantedSeries own, WindowStage stage, PieceWorker worker)
            throws IOException {
        // An ordinary share stays whole.
        if (stage.hasSteps() && 2 * stage.sizeBytes() > 3 * shareBytes) {
            stage.passComplete(worker, step.times().from() - 1);
        }
        try (var reader = SliceReader.open(stored, step, own, files)) {
            for (var run = reader.next(stage::wants);
                    run.isPresent();
                    run = reader.next(stage::wants)) {
                stage.add(run.get());
                worker.hold(stage.sizeBytes());
            }
        }
    }

    /// Divides a slice into equal times, if a share has too many rows in it.
    private List<SeriesSlice> steps(SeriesSlice slice, WantedSeries own) throws IOException {
        long bytes =
                estimateRows(slice.files(), slice.memtables(), own) * WindowStage.rowBytes(stored);
        var sources =
                Stream.concat(
                                slice.files().stream().map(each -> each.file().times()),
                                slice.memtables().stream().map(MemtableSnapshot::times))
                        .toList();
        double first = sources.stream().mapToLong(TimeRange::from).min().orElse(0);
        double last = sources.stream().mapToLong(TimeRange::to).max().orElse(0);
        long count = Math.ceilDiv(bytes, shareBytes);
        var steps = new ArrayList<SeriesSlice>();
        long from = slice.times().from();
        for (int i = 1; i < count; i++) {
            long cut = (long) (first + (last - first) * i / count);
            if (cut > from && cut <= slice.times().to()) {
                steps.add(slice.part(new TimeRange(from, cut - 1)));
                from = cut;
            }
        }
        steps.add(slice.part(new TimeRange(from, slice.times().to())));
        return steps;
    }

    static List<ScanPart> parts(long[] hashes) {
        var parts = new ArrayList<ScanPart>();
        for (int from = 0; from < hashes.length; from += PART_HASHES) {
            int count = Math.min(PART_HASHES, hashes.length - from);
            var bytes = ByteBuffer.allocate(Long.BYTES * count);
            bytes.asLongBuffer().put(hashes, from, count);
            parts.add(new ScanPart(0, bytes.array()));
        }
        return parts;
    }
}
