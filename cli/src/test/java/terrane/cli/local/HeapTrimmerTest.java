package terrane.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.cli.local.HeapTrimmer.Heap;

import java.util.stream.IntStream;

class HeapTrimmerTest {
    private static final long MIB = 1 << 20;

    private final HeapTrimmer trimmer = new HeapTrimmer(new Heap(0, 600 * MIB, 50 * MIB));
    private long allocatedBytes;

    private boolean isDueAfter(int allocatedMib, int heapMib, int oldMib) {
        allocatedBytes += allocatedMib * MIB;
        return trimmer.isDue(new Heap(allocatedBytes, heapMib * MIB, oldMib * MIB));
    }

    @Test
    void anUnusedClusterIsTrimmedOnce() {
        assertThat(isDueAfter(2, 600, 50)).isTrue();
        trimmer.onTrimmed(new Heap(allocatedBytes, 160 * MIB, 50 * MIB));

        assertThat(IntStream.range(0, 100).filter(_ -> isDueAfter(2, 176, 50))).isEmpty();
    }

    @Test
    void afterWorkItWaitsForAMinuteWithoutAny() {
        assertThat(isDueAfter(500, 900, 50)).isFalse();
        assertThat(IntStream.range(0, 11).filter(_ -> isDueAfter(2, 900, 50))).isEmpty();
        assertThat(isDueAfter(2, 900, 50)).isTrue();
    }

    @Test
    void aHeapWhoseCollectionWouldStopTheClusterForLongStays() {
        assertThat(IntStream.range(0, 100).filter(_ -> isDueAfter(2, 8_000, 2_000))).isEmpty();
    }

    @Test
    void itSeesWhatThisProcessAllocates() {
        var before = Heap.now();
        byte[] some = new byte[4 << 20];
        assertThat(Heap.now().allocatedBytes() - before.allocatedBytes())
                .isGreaterThanOrEqualTo(some.length);
    }
}
