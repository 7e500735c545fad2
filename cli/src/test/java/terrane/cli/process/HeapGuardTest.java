package terrane.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.memory.HeapBorrower;
import terrane.core.memory.ReadGate;
import terrane.core.time.Clock;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Condition;

class HeapGuardTest {
    private final ReadGate gate = new ReadGate("datanode", Duration.ZERO);
    private final FakeHeap heap = new FakeHeap();
    private final FakeCache cache = new FakeCache();
    private final HandClock clock = new HandClock();
    private final HeapGuard guard =
            new HeapGuard(heap, cache, () -> heap.cached * heap.unit, clock);

    /// Takes all that it is offered. What it gives up becomes garbage.
    private final class FakeCache implements HeapBorrower {
        private long borrowed;

        @Override
        public long borrowedBytes() {
            return borrowed * heap.unit;
        }

        @Override
        public void limitLoan(long bytes) {
            long more = bytes / heap.unit - borrowed;
            borrowed += more;
            heap.live += more;
            heap.garbage += Math.max(0, -more);
        }
    }

    /// Stands still, but for the time that a test sleeps.
    private static final class HandClock implements Clock {
        private long nanos;

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public Instant now() {
            return Instant.EPOCH.plusNanos(nanos);
        }

        @Override
        public void sleep(Duration duration) {
            nanos += duration.toNanos();
        }

        @Override
        public boolean await(Condition condition, Duration duration) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> @Nullable T poll(BlockingQueue<T> queue, Duration duration) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> T get(Future<T> future, Duration duration) {
            throw new UnsupportedOperationException();
        }
    }

    private static final class FakeHeap implements JavaHeap {
        private long unit = 8 << 20;
        private long live;
        private long garbage;
        private long cached;
        private int collections;

        @Override
        public long maxBytes() {
            return 1_000 * unit;
        }

        @Override
        public long oldBytes() {
            return (live + garbage) * unit;
        }

        @Override
        public void collect() {
            garbage = 0;
            collections++;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "850, 0, 0, 40, 0, 40",
        "950, 0, 0, 0, 0, 0",
        "500, 400, 0, 40, 1, 40",
        "850, 50, 0, 40, 1, 20",
        "850, 50, 0, 4, 1, 4",
        "950, 0, 0, 40, 1, 10",
        "950, 0, 100, 1, 1, 1",
        "950, 0, 0, 1, 1, 0"
    })
    void readsEndOnlyIfWhatLivesFillsTheHeap(
            long live, long garbage, long cached, int reads, int collections, int left) {
        heap.live = live;
        heap.garbage = garbage;
        heap.cached = cached;
        begin(reads);

        // A heap that has not grown is not collected again.
        var _ = guard.check();
        var _ = guard.check();

        assertThat(heap.collections).isEqualTo(collections);
        assertThat(gate.counts().running()).isEqualTo(left);
    }

    @Test
    void moreReadsEndIfTheHeapGrowsBeforeTheFirstHaveEnded() {
        begin(40);
        heap.live = 880;
        var _ = guard.check();
        assertThat(gate.counts().ending()).isEqualTo(20);

        heap.live = 930;
        var _ = guard.check();

        assertThat(gate.counts().running()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"6, 6", "60, 30"})
    void manyReadsOfASmallHeapEndSooner(int reads, int left) {
        heap.unit = 200_000;
        heap.live = 780;
        begin(reads);

        var _ = guard.check();

        assertThat(gate.counts().running()).isEqualTo(left);
    }

    private long borrowedAfterCheck() {
        var _ = guard.check();
        return cache.borrowed;
    }

    @Test
    void aCacheBorrowsUntilFiveEighthsAreUsedAndRepaysBeyondThreeQuarters() {
        heap.live = 200;
        assertThat(borrowedAfterCheck()).isEqualTo(425);

        heap.live += 125;
        assertThat(borrowedAfterCheck()).isEqualTo(425);

        heap.live += 1;
        assertThat(borrowedAfterCheck()).isZero();
    }

    @Test
    void noReadEndsBecauseOfALoan() {
        heap.live = 200;
        assertThat(borrowedAfterCheck()).isPositive();
        begin(40);
        heap.live += 330;

        assertThat(borrowedAfterCheck()).isZero();
        assertThat(heap.collections).isOne();
        assertThat(gate.counts().running()).isEqualTo(40);
    }

    @Test
    void aLoanThatWasTakenBackIsRenewedOnlyAfterAMinute() {
        assertThat(borrowedAfterCheck()).isPositive();
        heap.garbage = 200;
        assertThat(borrowedAfterCheck()).isZero();
        heap.collect();

        clock.sleep(Duration.ofSeconds(59));
        assertThat(borrowedAfterCheck()).isZero();

        clock.sleep(Duration.ofSeconds(2));
        assertThat(borrowedAfterCheck()).isPositive();
    }

    private void begin(int reads) {
        guard.add(gate);
        for (int i = 0; i < reads; i++) {
            var _ = gate.enter(_ -> {});
        }
    }
}
