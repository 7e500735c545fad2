package terrane.cli.upgrade.format1;

import terrane.cli.output.Screen;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.engine.manifest.Manifest;
import terrane.engine.wal.Wal;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Copies the records that no file has yet from the log into one local file for each region. It
/// reads each partition once, and keeps the rows that the replay rule of format 1 applies.
///
/// A file is a sequence of records: offset (8 bytes, big-endian), length (4 bytes), and the record.
final class UnflushedRecords {
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(30);

    private final Wal wal;
    private final ClusterId cluster;
    private final Path folder;
    private final Clock clock;
    private final Map<RegionId, Tail> tails = new HashMap<>();
    private final Map<WalPartition, WalOffset> ends = new TreeMap<>();
    private final Map<String, String> topicIds = new HashMap<>();

    /// What the log has of one region.
    static final class Tail {
        private final Path file;
        private final Optional<Manifest> manifest;
        private Epoch fenceEpoch;
        private long rowCount;

        private Tail(Path file, Optional<Manifest> manifest) {
            this.file = file;
            this.manifest = manifest;
            this.fenceEpoch = manifest.map(Manifest::fenceEpoch).orElse(Epoch.NONE);
        }

        /// Exists if there are rows.
        Path file() {
            return file;
        }

        /// In force at the end.
        Epoch fenceEpoch() {
            return fenceEpoch;
        }

        long rowCount() {
            return rowCount;
        }

        private boolean isUnflushed(WalOffset offset) {
            return manifest.filter(each ->
                            !offset.isBelow(each.flushed()) && !each.skipped().contains(offset))
                    .isPresent();
        }

        void forEach(RecordSink sink) throws IOException, InterruptedException {
            if (rowCount == 0) {
                return;
            }
            try (var in =
                    new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
                for (long left = Files.size(file); left > 0; ) {
                    var offset = new WalOffset(in.readLong());
                    byte[] bytes = in.readNBytes(in.readInt());
                    sink.accept(offset, OldRecord.read(bytes));
                    left -= Long.BYTES + Integer.BYTES + bytes.length;
                }
            }
        }
    }

    interface RecordSink {
        void accept(WalOffset offset, OldRecord record) throws IOException, InterruptedException;
    }

    UnflushedRecords(Wal wal, ClusterId cluster, Path folder, Clock clock) {
        this.wal = wal;
        this.cluster = cluster;
        this.folder = folder;
        this.clock = clock;
    }

    /// @throws TerraneException if Kafka does not have the cluster's log, or a record is unreadable
    void read(List<ConversionPlan.Region> regions, Screen screen)
            throws InterruptedException, IOException {
        var starts = new TreeMap<WalPartition, WalOffset>();
        for (var region : regions) {
            var partition = region.record().wal();
            if (!ends.containsKey(partition)) {
                topicIds.put(partition.topic(), wal.topicId(partition.topic()));
                ends.put(partition, wal.end(partition));
            }
            region.manifest().ifPresent(this::checkLog);
            region.manifest()
                    .ifPresent(manifest ->
                            starts.merge(partition, manifest.flushed(), WalOffset::min));
            tails.put(
                    region.id(), new Tail(folder.resolve("wal-" + region.id()), region.manifest()));
        }
        for (var start : starts.entrySet()) {
            screen.line(
                    "reading %,d records of %s"
                            .formatted(
                                    end(start.getKey()).minus(start.getValue()),
                                    start.getKey().topic()));
            read(start.getKey(), start.getValue(), screen);
        }
    }

    private void checkLog(Manifest manifest) {
        if (!topicId(manifest.wal()).equals(manifest.walTopicId())
                || end(manifest.wal()).isBelow(manifest.flushed())) {
            throw TerraneException.corrupt(
                    ErrorCode.WAL_LOST,
                    "Kafka does not have the log of a region; give the kafka.* settings with which"
                            + " the cluster ran: region=%s topic=%s topic_id=%s expected=%s",
                    manifest.region(),
                    manifest.wal().topic(),
                    topicId(manifest.wal()),
                    manifest.walTopicId());
        }
    }

    private void read(WalPartition partition, WalOffset from, Screen screen)
            throws InterruptedException, IOException {
        var end = end(partition);
        try (var reader = wal.reader(partition, from)) {
            while (reader.position().isBelow(end)) {
                screen.progress("%,d records to go".formatted(end.minus(reader.position())));
                var entries = reader.poll(POLL_TIMEOUT);
                if (entries.isEmpty()) {
                    var _ = wal.end(partition); // throws if Kafka does not reply
                }
                var byRegion = new TreeMap<RegionId, List<Wal.Entry>>();
                entries.stream()
                        .filter(entry -> entry.offset().isBelow(end))
                        .forEach(entry ->
                                OldRecord.owner(entry.record(), cluster)
                                        .filter(tails::containsKey)
                                        .ifPresent(region ->
                                                byRegion.computeIfAbsent(
                                                                region, _ -> new ArrayList<>())
                                                        .add(entry)));
                for (var each : byRegion.entrySet()) {
                    keep(each.getKey(), each.getValue());
                }
            }
        }
    }

    private void keep(RegionId region, List<Wal.Entry> entries) throws IOException {
        var tail = tail(region);
        try (var out =
                new DataOutputStream(
                        new BufferedOutputStream(
                                Files.newOutputStream(
                                        tail.file,
                                        StandardOpenOption.CREATE,
                                        StandardOpenOption.APPEND)))) {
            for (var entry : entries) {
                if (!tail.isUnflushed(entry.offset())) {
                    continue;
                }
                var record = decode(region, entry);
                if (record.kind() == OldRecord.Kind.FENCE
                        && record.epoch().isAbove(tail.fenceEpoch)) {
                    tail.fenceEpoch = record.epoch();
                } else if (record.rows().isPresent() && record.epoch().equals(tail.fenceEpoch)) {
                    out.writeLong(entry.offset().value());
                    out.writeInt(entry.record().length);
                    out.write(entry.record());
                    tail.rowCount += record.rows().get().rowCount();
                }
            }
        }
    }

    private static OldRecord decode(RegionId region, Wal.Entry entry) {
        try {
            return OldRecord.read(entry.record());
        } catch (TerraneException.Corrupt e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_RECORD,
                    ("a record of the log is unreadable; start release d82b49eb, give the"
                                    + " record up with 'terrane region skip', and convert then:"
                                    + " region=%s offset=%s")
                            .formatted(region, entry.offset()),
                    e);
        }
    }

    Tail tail(RegionId region) {
        return Objects.requireNonNull(tails.get(region));
    }

    /// Below it, this has every unflushed row.
    WalOffset end(WalPartition partition) {
        return Objects.requireNonNull(ends.get(partition));
    }

    String topicId(WalPartition partition) {
        return Objects.requireNonNull(topicIds.get(partition.topic()));
    }

    /// Makes the log end at `least` or above, so that new rows get higher versions than converted
    /// ones. It appends records of no region, and only if there were more batches than records.
    void fill(WalPartition partition, WalOffset least) throws InterruptedException {
        while (end(partition).isBelow(least)) {
            if (!append(partition).equals(end(partition))) {
                throw stillWritten(partition);
            }
            ends.put(partition, end(partition).next());
        }
    }

    private WalOffset append(WalPartition partition) throws InterruptedException {
        var filling =
                new WalRecord.WarmUp(
                        new WalRecord.Header(new RegionId(0), Epoch.NONE, 0), new byte[0]);
        var appended = new CompletableFuture<WalOffset>();
        try (var producer = wal.producer(partition)) {
            producer.send(
                    WalRecordCodec.encode(cluster, filling),
                    new Wal.Producer.Outcome() {
                        @Override
                        public void landed(WalOffset offset) {
                            appended.complete(offset);
                        }

                        @Override
                        public void unknown(Exception cause) {
                            appended.completeExceptionally(cause);
                        }
                    });
            return clock.get(appended, APPEND_TIMEOUT);
        } catch (ExecutionException | TimeoutException e) {
            throw new TerraneException.Uncertain(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "Kafka did not confirm a record; run 'terrane upgrade' again: topic="
                            + partition.topic(),
                    e);
        }
    }

    /// @throws TerraneException.Rejected if a record was appended since [#read]
    void checkUnchanged() throws InterruptedException {
        for (var known : ends.entrySet()) {
            if (!wal.end(known.getKey()).equals(known.getValue())) {
                throw stillWritten(known.getKey());
            }
        }
    }

    private static TerraneException stillWritten(WalPartition partition) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "a datanode still appends to the log; stop every process of the cluster, and run"
                        + " 'terrane upgrade' again, which converts those rows too: topic=%s",
                partition.topic());
    }
}
