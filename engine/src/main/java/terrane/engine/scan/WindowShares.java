package terrane.engine.scan;

import terrane.core.HeapLimit;
import terrane.core.scan.PieceRequest;
import terrane.engine.compute.PieceWorker;
import terrane.engine.region.RegionEngine;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesShare;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SliceReader;
import terrane.engine.series.WantedSeries;
import terrane.engine.window.WindowStage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Divides a piece with windows into shares of whole partitions, and reads each over all times.
final class WindowShares {
    /// A thread may hold eight times as much, because shares are not of equal size.
    private static final long SHARE_BYTES =
            HeapLimit.of(8L << 20, 64 * Runtime.getRuntime().availableProcessors());

    private static final int PART_HASHES = 1 << 15;

    private final PieceRequest request;
    private final RegionEngine.RegionSources region;
    private final SeriesRequest stored;
    private final WantedSeries wanted;
    private final FileCaches files;
    private final List<SeriesSlice> slices = new ArrayList<>();
    private final long rowCount;

    WindowShares(
            PieceRequest request,
            RegionEngine.RegionSources region,
            SeriesRequest stored,
            WantedSeries wanted,
            FileCaches files)
            throws IOException {
        this.request = request;
        this.region = region;
        this.stored = stored;
        this.wanted = wanted;
        this.files = files;
        for (var part :
                Overlap.groups(request.rows().times(), region.files(), region.memtables())) {
            slices.addAll(RowScanner.slices(part, region.memtables(), RowScanner.MEMTABLE_ROWS));
        }
        wanted.selector().keep(slices);
        this.rowCount = estimateRows();
    }

    private long estimateRows() throws IOException {
        long rows = 0;
        for (var each :
                slices.stream().flatMap(slice -> slice.files().stream()).distinct().toList()) {
            var index = wanted.selector().index(each.file().name(), each.path());
            rows +=
                    wanted.of(index.series()).stream()
                            .mapToLong(at -> index.index().endRow(at) - index.index().firstRow(at))
                            .sum();
        }
        for (var memtable : region.memtables()) {
            if (memtable.times().overlaps(request.rows().times())) {
                rows += wanted.rowsOf(memtable.series(), memtable.rowCount());
            }
        }
        return rows;
    }

    /// About how many rows all shares have.
    long rowCount() {
        return rowCount;
    }

    List<SeriesShare> divide() throws IOException {
        var tagIds = request.windows().orElseThrow().tagIds();
        var tags =
                stored.schema().tags().stream().filter(tag -> tagIds.contains(tag.id())).toList();
        long count = Math.ceilDiv(rowCount * WindowStage.rowBytes(stored), SHARE_BYTES);
        return SeriesShare.divide(tags, slices, Math.toIntExact(count), wanted.selector());
    }

    /// @return the parts with the hashes of its partitions, if the request asks for these
    List<ScanPart> read(SeriesShare share, PieceWorker worker) throws IOException {
        var stage = new WindowStage(request, stored);
        var own = share.wanted(wanted.selector());
        for (var slice : slices) {
            try (var reader = SliceReader.open(stored, slice, own, files)) {
                for (var run = reader.next(stage::wants);
                        run.isPresent();
                        run = reader.next(stage::wants)) {
                    stage.add(run.get());
                }
            }
        }
        region.rowsRead().add(stage.rowsRead());
        stage.passTo(worker);
        return request.windows().orElseThrow().isReported()
                ? parts(stage.partitionHashes())
                : List.of();
    }

    private static List<ScanPart> parts(long[] hashes) {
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
