package terrane.frontend.job.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.scan.TimeRange;

import java.util.ArrayList;
import java.util.List;

class TimeSlicesTest {
    /// The slices that succeed if only those up to some span do.
    private static List<TimeRange> done(long spanMax, TimeRange... ranges) {
        var done = new ArrayList<TimeRange>();
        for (var slices = new TimeSlices(List.of(ranges)); slices.hasNext(); ) {
            var slice = slices.next();
            if (Long.compareUnsigned(slice.to() - slice.from(), spanMax) <= 0) {
                done.add(slice);
            } else {
                assertThat(slices.divide(slice)).isTrue();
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

    @Test
    void oneTimeCannotBeDivided() {
        var slices = new TimeSlices(List.of(new TimeRange(5, 5)));
        assertThat(slices.divide(slices.next())).isFalse();
    }
}
