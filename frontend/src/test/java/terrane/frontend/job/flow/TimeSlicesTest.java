package terrane.frontend.job.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.scan.TimeRange;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

class TimeSlicesTest {
    /// The slices that succeed if only those up to some span do.
    private static List<TimeRange> done(long spanMax, TimeRange... ranges) {
        var done = new ArrayList<TimeRange>();
        for (var slices = new TimeSlices(List.of(ranges), 0); slices.hasNext(); ) {
            var slice = slices.next().getFirst();
            if (Long.compareUnsigned(slice.to() - slice.from(), spanMax) <= 0) {
                done.add(slice);
            } else {
                assertThat(slices.divide(List.of(slice))).isTrue();
            }
        }
        return done;
    }

    @Test
    void rangesStayWholeWhileNothingFails() {
        assertThat(done(-1, TimeRange.ALL)).containsExactly(TimeRange.ALL);
    }

    @Test
    void shorterSlicesCoverEachTimeOnceAndInOrder() {
        assertThat(done(2, new TimeRange(-1, 0), new TimeRange(10, 25), new TimeRange(40, 42)))
                .map(slice -> slice.from() + ".." + slice.to())
                .containsExactly(
                        "-1..0", "10..11", "12..13", "14..15", "16..17", "18..19", "20..21",
                        "22..23", "24..25", "40..41", "42..42");
    }

    @Test
    void allTimesCanBeDivided() {
        var slices = done(Long.MAX_VALUE, TimeRange.ALL);
        assertThat(slices).hasSize(8);
        assertThat(slices.getFirst().from()).isEqualTo(Long.MIN_VALUE);
        assertThat(slices.getLast().to()).isEqualTo(Long.MAX_VALUE);
    }

    /// How many of 100 ranges, which lie 10 apart, each slice has.
    private static List<Integer> sizes(long gapMax, Duration timeOfRange) {
        var ranges = LongStream.range(0, 100).mapToObj(i -> new TimeRange(10 * i, 10 * i)).toList();
        var done = new ArrayList<List<TimeRange>>();
        for (var slices = new TimeSlices(ranges, gapMax); slices.hasNext(); ) {
            done.add(slices.next());
            slices.done(done.getLast(), timeOfRange.multipliedBy(done.getLast().size()));
        }
        assertThat(done.stream().flatMap(List::stream)).containsExactlyElementsOf(ranges);
        return done.stream().map(List::size).toList();
    }

    @Test
    void nearRangesShareStatementsWhileTheseAreQuick() {
        assertThat(sizes(10, Duration.ZERO)).containsExactly(1, 4, 16, 64, 15);
        assertThat(sizes(10, Duration.ofSeconds(1))).containsOnly(1, 4);
        assertThat(sizes(10, Duration.ofSeconds(3))).containsOnly(1);
        assertThat(sizes(9, Duration.ZERO)).containsOnly(1);
    }

    @Test
    void oneTimeCannotBeDivided() {
        var slices = new TimeSlices(List.of(new TimeRange(5, 5)), 0);
        assertThat(slices.divide(slices.next())).isFalse();
    }
}
