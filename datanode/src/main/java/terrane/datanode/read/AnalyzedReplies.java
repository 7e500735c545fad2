package terrane.datanode.read;

import terrane.core.RegionId;
import terrane.core.time.Clock;
import terrane.engine.manifest.Manifest;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.region.RegionData;
import terrane.engine.region.SourceFile;
import terrane.engine.storage.StoreTraffic;
import terrane.wire.Reply;
import terrane.wire.message.RegionRequest.ReadStatistics;
import terrane.wire.message.RegionRequest.RegionStatistics;
import terrane.wire.rpc.ReplySink;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Passes the replies to a request on, and measures what the request takes: for EXPLAIN ANALYZE.
public final class AnalyzedReplies implements ReplySink {
    private final ReplySink replies;
    private final Clock clock;
    private final long beganNanos;
    private final Map<RegionId, ReadRegion> regions = new LinkedHashMap<>();
    private final StoreTraffic traffic = new StoreTraffic();
    private long readingNanos;
    private long sendingNanos;

    public AnalyzedReplies(ReplySink replies, Clock clock) {
        this.replies = replies;
        this.clock = clock;
        this.beganNanos = clock.nanos();
    }

    private static final class ReadRegion {
        private final RegionData.View view;

        /// How many rows each file has that was read, by its name.
        private final Map<String, Long> files = new HashMap<>();

        private boolean isCounted;
        private long countedRows;

        private ReadRegion(RegionData.View view) {
            this.view = view;
        }

        private RegionStatistics statistics(RegionId region) {
            long inMemory = view.memtables().stream().mapToLong(MemtableSnapshot::rowCount).sum();
            long stored = view.files().stream().mapToLong(Manifest.DataFile::rowCount).sum();
            long inFiles = files.values().stream().mapToLong(rows -> rows).sum();
            long rowsRead = isCounted ? countedRows : inFiles + inMemory;
            return new RegionStatistics(
                    region,
                    files.size(),
                    view.files().size() - files.size(),
                    rowsRead,
                    Math.max(0, stored + inMemory - rowsRead));
        }
    }

    /// Counts what is fetched for the request.
    public StoreTraffic traffic() {
        return traffic;
    }

    ReplySink unmeasured() {
        return replies;
    }

    /// Notes which files of a region are read.
    public void addFiles(RegionId region, RegionData.View view, List<SourceFile> files) {
        var read = regions.computeIfAbsent(region, _ -> new ReadRegion(view));
        files.forEach(file -> read.files.put(file.file().name(), file.file().rowCount()));
    }

    /// Notes how many rows of a region were read; otherwise all rows of its files count.
    public void addRows(RegionId region, long rows) {
        var read = regions.get(region);
        if (read != null) {
            read.isCounted = true;
            read.countedRows += rows;
        }
    }

    @Override
    public void send(Reply reply) throws InterruptedException {
        long began = clock.nanos();
        replies.send(reply);
        sendingNanos += clock.nanos() - began;
    }

    @Override
    public <T> T runWhileOpen(Work<T> work) throws InterruptedException {
        long began = clock.nanos();
        try {
            return replies.runWhileOpen(work);
        } finally {
            readingNanos += clock.nanos() - began;
        }
    }

    public ReadStatistics statistics() {
        long opening = clock.nanos() - beganNanos - readingNanos - sendingNanos;
        return new ReadStatistics(
                regions.entrySet().stream()
                        .map(entry -> entry.getValue().statistics(entry.getKey()))
                        .toList(),
                Duration.ofNanos(opening),
                Duration.ofNanos(readingNanos),
                Duration.ofNanos(sendingNanos));
    }
}
