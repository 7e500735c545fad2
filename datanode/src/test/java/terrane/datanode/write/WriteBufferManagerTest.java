package terrane.datanode.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.datanode.replica.RegionMap;

import java.time.Duration;
import java.util.Random;
import java.util.stream.IntStream;

class WriteBufferManagerTest {
    private final Clock clock = new SystemClock();
    private final RegionMap regionMap = new RegionMap();
    private final WriteBufferManager writeBuffers = new WriteBufferManager(regionMap, 100, 1_000);

    @Test
    void datanodesOfAProcessShareTheAllowanceForSeries() {
        var allowance = new SeriesAllowance(100);
        var other = new WriteBufferManager(regionMap, 100, 1_000, allowance);
        assertThat(allowance.cover(writeBuffers, 70)).isEqualTo(70);
        assertThat(allowance.cover(other, 70)).isEqualTo(30);
        assertThat(allowance.cover(writeBuffers, 10)).isEqualTo(10);
        assertThat(allowance.cover(other, 200)).isEqualTo(90);
    }

    @Test
    void aWriteIsAcceptedAsSoonAsFlushesHaveMadeRoom() {
        regionMap.countWritten(1_001); // and flushed since: there is no region with rows
        writeBuffers.checkMemory();
        assertThat(regionMap.memoryEstimateBytes()).isZero();
    }

    /// The exception of the sort ended the thread that flushes.
    @Test
    void regionsAreSortedWhileWritesChangeTheirSizes() {
        var regions = IntStream.range(0, 5_000).boxed().toList();
        var random = new Random(1);
        assertThat(WriteBufferManager.largestFirst(regions, _ -> random.nextInt(100)))
                .hasSameSizeAs(regions);
        assertThat(WriteBufferManager.largestFirst(regions, region -> region))
                .isEqualTo(regions.reversed());
    }

    @Test
    void theFlushBeginsWhenHalfOfTheMemoryIsFull() throws InterruptedException {
        regionMap.countWritten(500);
        writeBuffers.checkMemory();
        assertThat(writeBuffers.awaitShortage(clock, Duration.ZERO)).isFalse();
        regionMap.countWritten(1);
        writeBuffers.checkMemory();
        assertThat(writeBuffers.awaitShortage(clock, Duration.ZERO)).isTrue();
        assertThat(writeBuffers.awaitShortage(clock, Duration.ZERO)).isFalse();
    }
}
