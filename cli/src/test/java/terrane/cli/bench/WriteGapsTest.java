package terrane.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class WriteGapsTest {
    @Test
    void gapIsTheLongestWaitAcrossAChangeOfEpoch() {
        var slow = writer(new long[] {10, 1}, new long[] {20, 1}, new long[] {50, 2});
        var quick = writer(new long[] {22, 1}, new long[] {30, 2}, new long[] {99, 2});
        assertThat(WriteGaps.byEpoch(List.of(slow, quick))).isEqualTo(Map.of(2L, 30L));
        assertThat(WriteGaps.lastArrivals(List.of(slow, quick))).isEqualTo(Map.of(2L, 50L));
    }

    @Test
    void eachChangeOfEpochHasItsOwnGap() {
        var writer = writer(new long[] {10, 1}, new long[] {15, 2}, new long[] {22, 3});
        assertThat(WriteGaps.byEpoch(List.of(writer))).isEqualTo(Map.of(2L, 5L, 3L, 7L));
    }

    @Test
    void quietMomentHasTheGapOfTheSlowestWriter() {
        var one = writer(new long[] {10, 1}, new long[] {20, 1}, new long[] {21, 1});
        var other = writer(new long[] {12, 1}, new long[] {16, 1}, new long[] {40, 1});
        assertThat(WriteGaps.around(List.of(15L, 17L), List.of(one, other)))
                .containsExactly(10L, 24L);
    }

    @Test
    void momentNeedsAcknowledgementsOnBothSides() {
        var writer = writer(new long[] {10, 1}, new long[] {20, 1});
        assertThat(WriteGaps.around(List.of(5L, 20L), List.of(writer))).isEmpty();
    }

    @Test
    void windowHasTheLongestGapThatReachesIntoIt() {
        long end = 100 + WriteWindows.WINDOW_NANOS;
        var one =
                writer(
                        new long[] {100, 1},
                        new long[] {end - 5, 2},
                        new long[] {end + 5, 2},
                        new long[] {9 * end, 2});
        var other =
                writer(
                        new long[] {-end, 1},
                        new long[] {90, 1},
                        new long[] {105, 1},
                        new long[] {120, 2});
        var writers = List.of(one, other);
        assertThat(WriteGaps.handovers(writers)).containsExactly(100L);
        assertThat(WriteGaps.inWindows(List.of(100L, 110L), writers))
                .containsExactly(end - 105, 8 * end - 5);
    }

    private static AckTimeline writer(long[]... all) {
        var writer = new AckTimeline();
        for (var each : all) {
            writer.add(each[0], each[1], 0);
        }
        return writer;
    }

    @Test
    void gapAtLeaderChangeLeavesOutOtherGapsAndOtherSpans() {
        var writer = new AckTimeline();
        for (long at : new long[] {0, 50, 57, 60, 69, 70, 100}) {
            writer.add(at, 0, 1);
            if (at == 0 || at == 57 || at == 69 || at == 100) {
                writer.markLeaderChange();
            }
        }

        assertThat(writer.longestGapAtLeaderChange(-1, 80)).isEqualTo(9);
        assertThat(writer.longestGapAtLeaderChange(10, 60)).isEqualTo(7);
        assertThat(writer.longestGapAtLeaderChange(69, 99)).isZero();
    }
}
