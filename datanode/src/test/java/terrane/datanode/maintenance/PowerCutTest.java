package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.core.time.SystemClock;
import terrane.core.wal.IdempotencyKey;
import terrane.datanode.DatanodeConfig.Cleanup;
import terrane.datanode.region.RegionRequestHandler;
import terrane.datanode.region.TwoNodes;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.write.WriteBufferManager;
import terrane.duckdb.DuckDatabase;
import terrane.engine.region.ParquetRegionEngine;
import terrane.engine.series.FileCaches;
import terrane.engine.storage.FileCache;
import terrane.wire.message.RegionRequest;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Cuts the power of the machine with the shared folder at every step that flushes, compactions and
/// housekeeping make on its disk, and opens the region again from what is left.
///
/// The steps are recorded once. Then each cut is made on a model of the disk, which forgets what
/// was not synced.
class PowerCutTest {
    private static final long CACHE_BYTES = 1 << 20;

    /// Data files have the rows of two hours.
    private static final long NEXT_WINDOW = Duration.ofHours(2).toMillis();

    @TempDir private static Path folder;
    private static final List<Recorded> RECORDED = new ArrayList<>();
    private static Workload workload;
    private static DuckDatabase duck;

    /// What was wrong after each cut that was tried. Many leave the same.
    private static final Map<Cut, Optional<String>> PROBLEMS = new HashMap<>();

    /// What is true when the power fails.
    ///
    /// @param flushed the metasrv may have pruned the log below it
    /// @param rows the values of all rows by their times
    private record Moment(WalOffset flushed, WalOffset logEnd, SortedMap<Long, Long> rows) {}

    private record Recorded(FileStep step, Moment moment) {}

    /// @param remains what is on the disk
    private record Cut(SortedMap<String, ByteBuffer> remains, Moment moment) {}

    /// A region to which everything happens that changes files.
    private static final class Workload implements AutoCloseable {
        private final TreeMap<Long, Long> rows = new TreeMap<>();
        private final FlushFixture node;
        private final Housekeeping housekeeping;
        private long requests;

        Workload(Path folder) throws Exception {
            node = new FlushFixture(folder);
            housekeeping =
                    new Housekeeping(
                            node.regions,
                            node.leader.leases,
                            node.nodes.store,
                            node.leader.node,
                            node.nodes.clock,
                            new Cleanup(Duration.ofMinutes(1), Duration.ZERO, Duration.ZERO),
                            node.compactor::unpublished,
                            _ -> {});
        }

        Moment now() {
            return new Moment(
                    node.leader.replica.data().manifest().flushed(),
                    new WalOffset(node.nodes.logSize()),
                    new TreeMap<>(rows));
        }

        void run() throws InterruptedException {
            write(NEXT_WINDOW, 1);
            for (int i = 0; i < 4; i++) {
                write(i, i);
                write(0, 10 + i);
                node.flush();
            }
            write(5, 5); // is in the log only
            delete(2);
            node.compactor.compactDue();
            assertThat(node.compacted).hasPositiveValue();
            node.flush();
            housekeeping.cleanUpLeaders();
            assertThat(node.files()).containsExactlyInAnyOrderElementsOf(node.named());
            truncate();
            write(3, 33);
            node.flush();
            housekeeping.cleanUpLeaders();
            delete(3);
            write(4, 44);
            node.flush();
        }

        private void write(long time, long value) throws InterruptedException {
            var values =
                    new ColumnValues.Longs(
                            2, ColumnType.INT64, Optional.empty(), new long[] {value});
            var batch = new RowBatch(1, 1, List.of(time(time), values));
            send(RowBatchCodec.encode(batch, TwoNodes.SCHEMA));
            rows.put(time, value);
        }

        private void delete(long time) throws InterruptedException {
            var batch = new RowBatch(1, 1, List.of(time(time)));
            send(RowBatchCodec.encodeDelete(batch, TwoNodes.SCHEMA));
            rows.remove(time);
        }

        private void truncate() throws InterruptedException {
            send(RowBatchCodec.encodeTruncate(TwoNodes.SCHEMA));
            rows.clear();
        }

        private static ColumnValues time(long time) {
            return new ColumnValues.Longs(
                    1, ColumnType.TIMESTAMP_MILLISECOND, Optional.empty(), new long[] {time});
        }

        private void send(byte[] batch) throws InterruptedException {
            var key = new IdempotencyKey(new Incarnation(9, 9), ++requests, 0);
            node.leader
                    .replica
                    .writer()
                    .write(
                            new RegionRequest.Write(
                                    TwoNodes.REGION,
                                    FlushFixture.EPOCH,
                                    node.leader.node.incarnation(),
                                    Optional.of(key),
                                    Optional.of(WalOffset.ZERO),
                                    1,
                                    batch),
                            Duration.ofSeconds(10));
        }

        @Override
        public void close() {
            node.close();
        }
    }

    @BeforeAll
    static void recordSteps() throws Exception {
        folder = folder.toRealPath();
        var spill = Files.createDirectory(folder.resolve("spill"));
        var settings =
                new DuckDatabase.Settings(
                        64L << 20, 1, spill, List.of(folder), Duration.ofSeconds(10));
        duck = DuckDatabase.open(settings, new SystemClock());
        var disk = Files.createDirectory(folder.resolve("disk"));
        var files = new RecordedFileSystem(PowerCutTest::onStep);
        workload = new Workload(files.of(disk));
        workload.run();
    }

    /// Until the region is open, nothing was written and nothing pruned.
    private static void onStep(FileStep step) {
        var moment =
                workload == null
                        ? new Moment(WalOffset.ZERO, WalOffset.ZERO, new TreeMap<>())
                        : workload.now();
        RECORDED.add(new Recorded(step, moment));
    }

    @AfterAll
    static void close() {
        workload.close();
        duck.close();
    }

    @Test
    void everyRowIsThereAfterAPowerCutAtAnyStep() throws Exception {
        assertThat(firstProblem(_ -> true)).isEmpty();
        assertThat(PROBLEMS).hasSizeGreaterThan(RECORDED.size());
    }

    /// Leaves out one sync after the other, as if the product did not have it. Only files on the
    /// datanode's own disk need none, because a datanode that starts has no use for them.
    @Test
    void everySyncOfTheSharedFolderIsNeeded() throws Exception {
        var unneeded = new TreeSet<String>();
        RECORDED.forEach(each -> caller(each.step()).ifPresent(unneeded::add));
        assertThat(unneeded).hasSize(7);
        for (var sync : List.copyOf(unneeded)) {
            if (firstProblem(step -> !caller(step).equals(Optional.of(sync))).isPresent()) {
                unneeded.remove(sync);
            }
        }
        assertThat(unneeded).containsExactly("PageOutput.sync < ParquetWriter.finish");
    }

    private static Optional<String> caller(FileStep step) {
        return step instanceof FileStep.Sync sync ? Optional.of(sync.by()) : Optional.empty();
    }

    /// Cuts the power after every step, until something is wrong then.
    ///
    /// @param does whether the product makes a step
    private static Optional<String> firstProblem(Predicate<FileStep> does) throws Exception {
        var disk = new VolatileDisk(folder.resolve("disk"));
        for (int i = 0; i < RECORDED.size(); i++) {
            var step = RECORDED.get(i).step();
            if (does.test(step)) {
                disk.apply(step);
            }
            // What the product does next may rely on this step.
            var moment = i + 1 < RECORDED.size() ? RECORDED.get(i + 1).moment() : workload.now();
            for (var loss : VolatileDisk.Loss.values()) {
                var cut = new Cut(disk.remains(loss, i), moment);
                var problem = PROBLEMS.get(cut);
                if (problem == null) {
                    problem = problem(cut);
                    PROBLEMS.put(cut, problem);
                }
                if (problem.isPresent()) {
                    return Optional.of("after %s, %s: %s".formatted(step, loss, problem.get()));
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> problem(Cut cut) throws InterruptedException, IOException {
        var moment = cut.moment();
        var disk = Files.createDirectory(folder.resolve("cut-" + PROBLEMS.size()));
        for (var each : cut.remains().entrySet()) {
            var path = disk.resolve(each.getKey());
            if (each.getKey().endsWith("/")) {
                Files.createDirectory(path);
            } else {
                Files.write(path, each.getValue().array());
            }
        }
        try {
            var found = openAgain(disk, moment);
            return found.equals(moment.rows())
                    ? Optional.empty()
                    : Optional.of("rows=" + found + " expected=" + moment.rows());
        } catch (RuntimeException e) {
            return Optional.of(e.toString());
        }
    }

    /// Opens the region on another datanode and reads it.
    private static SortedMap<Long, Long> openAgain(Path disk, Moment moment)
            throws InterruptedException {
        var log = workload.node.nodes.wal.copy(moment.flushed(), moment.logEnd());
        var epoch = new Epoch(2);
        try (var nodes = new TwoNodes(disk.resolve("store"), log);
                var regions = new RegionMap();
                var cache = new FileCache(nodes.store, disk.resolve("cache"), CACHE_BYTES, 0)) {
            var leader = nodes.claims(2, epoch.value());
            regions.put(leader.replica);
            var engine = new ParquetRegionEngine(duck, nodes.allocator, new FileCaches());
            var buffers = new WriteBufferManager(regions, 1 << 20, 2 << 20);
            var requests =
                    new RegionRequestHandler(
                            leader.node,
                            regions,
                            buffers,
                            engine,
                            cache,
                            (_, _) -> {},
                            new FlushFixture.NoLoad(),
                            nodes.clock);
            var columns =
                    new ScanRequest(List.of(1, 2), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
            var scan =
                    new RegionRequest.Scan(
                            TwoNodes.REGION, epoch, leader.node.incarnation(), columns);
            var rows = new TreeMap<Long, Long>();
            requests.scan(scan, reply -> read(((RegionRequest.ScanChunk) reply).arrow(), rows));
            return rows;
        }
    }

    private static void read(byte[] arrow, SortedMap<Long, Long> into) {
        try (var allocator = new RootAllocator();
                var reader = new ArrowStreamReader(new ByteArrayInputStream(arrow), allocator)) {
            while (reader.loadNextBatch()) {
                var batch = reader.getVectorSchemaRoot();
                var times = (TimeStampVector) batch.getVector(0);
                var values = (BigIntVector) batch.getVector(1);
                for (int i = 0; i < batch.getRowCount(); i++) {
                    into.merge(times.get(i), values.get(i), (a, b) -> Long.MIN_VALUE);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
