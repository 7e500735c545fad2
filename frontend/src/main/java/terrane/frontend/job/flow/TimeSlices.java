package terrane.frontend.job.flow;

import terrane.core.scan.TimeRange;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/// Hands out ranges of time in ascending order, those for one statement together. While statements
/// are quick, each gets more of them. Once one has failed, all further ones get shorter slices.
final class TimeSlices {
    /// A statement that fails has taken a minute, so each new length is an eighth.
    private static final int SHORTER_BITS = 3;

    /// Each becomes a condition of the statement.
    private static final int RANGES_MAX = 64;

    private static final int GROWTH = 4;
    private static final Duration QUICK_TIME = Duration.ofSeconds(2);

    private final Deque<TimeRange> left;
    private final long gapMax;
    private int rangesMax = 1;

    /// Of a slice, less one; unsigned.
    private long spanMax = -1;

    /// @param ranges ascending
    /// @param gapMax a statement also reads the rows between its ranges, so these lie no further
    ///   apart
    TimeSlices(List<TimeRange> ranges, long gapMax) {
        this.gapMax = gapMax;
        left = new ArrayDeque<>(ranges);
    }

    boolean hasNext() {
        return !left.isEmpty();
    }

    List<TimeRange> next() {
        var first = left.removeFirst();
        if (!isWithin(first.from(), first.to(), spanMax)) {
            long last = first.from() + spanMax;
            left.addFirst(new TimeRange(last + 1, first.to()));
            return List.of(new TimeRange(first.from(), last));
        }
        var slice = new ArrayList<>(List.of(first));
        while (slice.size() < rangesMax
                && hasNext()
                && isWithin(slice.getLast().to(), left.getFirst().from(), gapMax)
                && isWithin(first.from(), left.getFirst().to(), spanMax)) {
            slice.add(left.removeFirst());
        }
        return Collections.unmodifiableList(slice);
    }

    private static boolean isWithin(long from, long to, long span) {
        return Long.compareUnsigned(to - from, span) <= 0;
    }

    /// Takes the time that the statements of the last slice have needed.
    void done(List<TimeRange> last, Duration time) {
        rangesMax =
                Math.clamp(
                        time.compareTo(QUICK_TIME) < 0
                                ? last.size() * GROWTH
                                : last.size() / GROWTH,
                        1,
                        RANGES_MAX);
    }

    /// Hands the last slice out again, in shorter ones.
    ///
    /// @return false if there are no shorter ones
    boolean divide(List<TimeRange> last) {
        var times = hull(last);
        if (times.from() == times.to()) {
            return false;
        }
        spanMax = (times.to() - times.from()) >>> SHORTER_BITS;
        rangesMax = 1;
        last.reversed().forEach(left::addFirst);
        return true;
    }

    /// @param ranges ascending; at least one
    static TimeRange hull(List<TimeRange> ranges) {
        return new TimeRange(ranges.getFirst().from(), ranges.getLast().to());
    }
}
