package terrane.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import terrane.core.table.ColumnType;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

class FlushCutTest {
    private static final long WINDOW = 7_200;

    private static long[] starts(long... times) {
        var cut = new FlushCut(ColumnType.TIMESTAMP_SECOND);
        cut.add(times);
        return cut.starts();
    }

    @Test
    void eachWindowGetsFile() {
        assertThat(starts(5, WINDOW - 1)).containsExactly(0);
        assertThat(starts(9 * WINDOW, 5, WINDOW, -1))
                .containsExactly(-WINDOW, 0, WINDOW, 9 * WINDOW);
    }

    @Test
    void windowsWithFewRowsShareFiles() {
        long[] times = new long[10_000];
        for (int i = 0; i < times.length; i++) {
            times[i] = i < 9_000 ? 100 * WINDOW + i % 2 * WINDOW : i % 100 * WINDOW;
        }
        long[] starts = starts(times);
        assertThat(starts).hasSizeLessThanOrEqualTo(FlushCut.FILES_MAX);
        assertThat(starts).endsWith(100 * WINDOW, 101 * WINDOW);
    }

    @Test
    void timesOfAnyKindGiveFewFiles() {
        for (int seed = 0; seed < 50; seed++) {
            var random = new SplittableRandom(seed);
            long[] times =
                    random.longs(20_000, -9_000_000_000_000L, 9_000_000_000_000L)
                            .map(time -> time >> random.nextInt(40))
                            .toArray();
            long[] starts = starts(times);
            assertThat(starts).hasSizeBetween(2, FlushCut.FILES_MAX).isSorted();
            assertThat(starts[0]).isLessThanOrEqualTo(Arrays.stream(times).min().orElseThrow());
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void strayRowsOnTheOtherSideOf1970LetItEnd() {
        for (int seed = 0; seed < 200; seed++) {
            var random = new SplittableRandom(seed);
            long sign = random.nextBoolean() ? 1 : -1;
            var usual = random.longs(500, 1, 40 * WINDOW);
            var busy = LongStream.generate(() -> 41 * WINDOW).limit(500);
            var stray =
                    random.longs(1 + seed % 3, Long.MIN_VALUE / 2, 0)
                            .map(time -> time >> random.nextInt(64));
            long[] times =
                    LongStream.concat(LongStream.concat(usual, busy), stray)
                            .map(time -> sign * time)
                            .toArray();

            long[] starts = starts(times);

            assertThat(starts).as("seed %d", seed).hasSizeBetween(3, FlushCut.FILES_MAX).isSorted();
            assertThat(starts[0]).isNegative();
            assertThat(starts[starts.length - 1]).isNotNegative();
        }
    }

    @Test
    void flushesOfABackfillHaveTheSameWindows() {
        for (int seed = 0; seed < 20; seed++) {
            long[] starts =
                    starts(new SplittableRandom(seed).longs(300, 0, 384 * WINDOW).toArray());
            assertThat(Arrays.stream(starts).map(start -> start / (32 * WINDOW)).toArray())
                    .containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
        }
    }
}
