package terrane.frontend.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Incarnation;
import terrane.core.MemoryLimiter;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionRule;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.core.time.Threads;
import terrane.frontend.FakeCluster;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.MetasrvClient;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;

/// Holds up one write at the datanode, lets others queue behind it, and shows what becomes of them.
/// The time stands still, so a group waits until the test lets it go.
class WriteCoalescerTest {
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(
                                    1,
                                    "ts",
                                    ColumnType.TIMESTAMP_MILLISECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false),
                            new Column(2, "v", ColumnType.INT64, Column.Semantic.FIELD, true)),
                    MergeMode.LAST_ROW);

    private final StillClock clock = new StillClock();
    private final FakeCluster cluster = new FakeCluster();
    private final IdempotencyKeyFactory keys = new IdempotencyKeyFactory(new Incarnation(9, 9));
    private final Table table = cluster.create("cpu", SCHEMA, PartitionRule.SINGLE);
    private final RegionId region = table.id().region(0);
    private final CompletableFuture<Boolean> gate = new CompletableFuture<>();
    private CatalogCache cache;
    private WriteGapReporter reporter;
    private Inserter inserter;
    private Writer first;

    /// Its time passes only when a test sets it.
    private static final class StillClock implements Clock {
        private final SystemClock real = new SystemClock();
        private final AtomicLong nanos = new AtomicLong();

        @Override
        public long nanos() {
            return nanos.get();
        }

        @Override
        public Instant now() {
            return Instant.EPOCH;
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            real.sleep(duration);
        }

        @Override
        public boolean await(Condition condition, Duration duration) throws InterruptedException {
            return real.await(condition, duration);
        }

        @Override
        public <T> @Nullable T poll(BlockingQueue<T> queue, Duration duration)
                throws InterruptedException {
            return real.poll(queue, duration);
        }

        @Override
        public <T> T get(Future<T> future, Duration duration)
                throws InterruptedException, ExecutionException, TimeoutException {
            return real.get(future, duration);
        }
    }

    private record Writer(Thread thread, FutureTask<Long> result) {
        long rows() throws InterruptedException, ExecutionException {
            return result.get();
        }
    }

    @BeforeEach
    void holdUpTheFirstWrite() throws InterruptedException {
        var metasrv = new MetasrvClient(List.of(FakeCluster.METASRV), cluster, clock.real);
        var meters = new WriteMeters(new SimpleMeterRegistry());
        cache = new CatalogCache(metasrv, clock.real);
        reporter = new WriteGapReporter(metasrv, meters);
        assertThat(cache.awaitLoaded(Duration.ofSeconds(10))).isTrue();
        var limits = new WriteLimits(Duration.ofSeconds(10), 1 << 20, 1 << 20);
        inserter =
                new Inserter(
                        cache,
                        cluster,
                        clock,
                        limits,
                        new MemoryLimiter("requests", 1 << 20),
                        meters,
                        reporter);
        cluster.next(request -> {
            var _ = gate.join();
            return cluster.append(request);
        });
        first = start(0);
    }

    @AfterEach
    void stop() {
        gate.complete(true);
        cache.close();
        reporter.close();
    }

    private TableRows row(long time, boolean hasField, boolean isDelete) {
        var builder = new RowBatchBuilder(1);
        builder.addRow();
        builder.column(1, ColumnType.TIMESTAMP_MILLISECOND).put(time);
        if (hasField) {
            builder.column(2, ColumnType.INT64).put(time);
        }
        return new TableRows(table, List.of(builder.build()), isDelete);
    }

    private Writer start(long time) {
        return start(row(time, true, false), keys.fresh());
    }

    /// Returns when the write waits at the gate or in a group, or has ended.
    private Writer start(TableRows rows, IdempotencyKeyFactory.RequestKeys requestKeys) {
        var result = new FutureTask<>(() -> inserter.write(List.of(rows), requestKeys).rows());
        var thread = Threads.virtual("writer", result);
        while (!result.isDone()
                && !(LockSupport.getBlocker(thread)
                        instanceof CompletableFuture.AsynchronousCompletionTask)) {
            Thread.onSpinWait();
        }
        return new Writer(thread, result);
    }

    private void finish(Writer... writers) throws Exception {
        gate.complete(true);
        for (var writer : writers) {
            assertThat(writer.rows()).isEqualTo(1);
        }
    }

    /// The times of the rows of each record.
    private List<String> records() {
        return cluster.log(region).stream()
                .map(landed -> (ColumnValues.Longs) landed.rows().column(1).orElseThrow())
                .map(times -> Arrays.toString(times.values()))
                .toList();
    }

    @Test
    void writesThatArriveDuringAnAppendShareTheNext() throws Exception {
        finish(start(3), start(1), start(2));

        assertThat(records()).containsExactly("[0]", "[3, 1, 2]");
    }

    @Test
    void groupWaitsForTheWriterOfTheLastAppend() throws Exception {
        var waiting = start(1);
        clock.nanos.addAndGet(1_000_000);
        finish(first);

        finish(start(2), waiting);

        assertThat(records()).containsExactly("[0]", "[1, 2]");
    }

    @Test
    void groupWaitsForAWriterNoLongerThanItsAppendTook() throws Exception {
        var waiting = start(1);
        clock.nanos.addAndGet(1_000_000);
        finish(first);

        clock.nanos.addAndGet(1_000_000);

        finish(waiting);
    }

    @Test
    void loneWriterNeverWaits() throws Exception {
        clock.nanos.addAndGet(1_000_000);
        finish(first);

        finish(start(1));
    }

    @Test
    void groupPassesAnAppendThatIsStuck() throws Exception {
        var waiting = start(1);

        clock.nanos.addAndGet(WriteCoalescer.GROUP_TIMEOUT.toNanos());

        assertThat(waiting.rows()).isEqualTo(1);
        assertThat(records()).containsExactly("[1]");
    }

    @Test
    void groupIsWrittenOnceAlthoughItsReplyIsLostAndTheRegionMoves() throws Exception {
        cluster.next(request -> {
            cluster.append(request);
            cluster.lead(FakeCluster.hint(region, 2, 2), false);
            throw FakeCluster.lost();
        });

        finish(start(1), start(2));

        assertThat(records()).containsExactly("[0]", "[1, 2]");
        assertThat(cluster.attempts().getLast().epoch()).isEqualTo(new Epoch(2));
    }

    @Test
    void refusedRowFailsOnlyItsOwnWrite() throws Exception {
        for (int i = 0; i < 4; i++) {
            cluster.next(request -> {
                var times =
                        (ColumnValues.Longs)
                                RowBatchCodec.decode(request.batch()).column(1).orElseThrow();
                if (Arrays.stream(times.values()).anyMatch(time -> time == 13)) {
                    throw TerraneException.rejected(ErrorCode.TYPE_MISMATCH, "unlucky");
                }
                return cluster.append(request);
            });
        }
        var before = start(1);
        var bad = start(13);

        finish(before, start(2));

        assertThatThrownBy(bad::rows).hasMessageContaining("unlucky; nothing was written");
        assertThat(records()).containsExactlyInAnyOrder("[0]", "[1]", "[2]");
    }

    @Test
    void unknownOutcomeIsUnknownToAllAndNotRepeatedAlone() {
        cluster.next(request -> {
            cluster.append(request);
            throw FakeCluster.lost();
        });
        cluster.next(_ -> {
            throw TerraneException.rejected(ErrorCode.KEY_FORGOTTEN, "forgotten");
        });
        var writers = List.of(start(1), start(2));

        gate.complete(true);

        for (var writer : writers) {
            assertThatThrownBy(writer::rows)
                    .hasCauseInstanceOf(TerraneException.Uncertain.class)
                    .hasMessageContaining("unknown: 1 rows");
        }
        assertThat(records()).containsExactly("[0]", "[1, 2]");
    }

    @Test
    void interruptedWriterDoesNotFailItsGroup() throws Exception {
        var killed = start(1);
        var other = start(2);

        killed.thread().interrupt();

        assertThatThrownBy(killed::rows).hasCauseInstanceOf(InterruptedException.class);
        finish(other);
    }

    @Test
    void writesOfOtherColumnsGetRecordsOfTheirOwn() throws Exception {
        finish(start(1), start(row(2, false, false), keys.fresh()), start(3));

        assertThat(records()).containsExactlyInAnyOrder("[0]", "[1, 3]", "[2]");
    }

    @Test
    void deletesAndWritesWithKeysThatMayComeAgainGoAloneAndAtOnce() {
        start(row(1, true, false), IdempotencyKeyFactory.ofClient("mine", 0));
        start(row(2, true, false), IdempotencyKeyFactory.ofContent(7));
        start(row(3, false, true), keys.fresh());

        assertThat(records()).containsExactly("[1]", "[2]", "[3]");
    }
}
