package terrane.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.memory.ReadGate;
import terrane.core.time.SystemClock;

import java.time.Duration;

class HeapGuardTest {
    private final ReadGate gate = new ReadGate("datanode", Duration.ZERO);
    private final FakeHeap heap = new FakeHeap();
    private final HeapGuard guard =
            new HeapGuard(heap, () -> heap.cached * heap.unit, new SystemClock());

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

    private void begin(int reads) {
        guard.add(gate);
        for (int i = 0; i < reads; i++) {
            var _ = gate.enter(_ -> {});
        }
    }
}
