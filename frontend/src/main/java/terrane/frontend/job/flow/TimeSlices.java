package terrane.frontend.job.flow;

import terrane.core.scan.TimeRange;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Hands out ranges of time in ascending order. Once one has been too much for a statement, it cuts
/// all further ones into shorter slices.
final class TimeSlices {
    /// A statement that fails has taken a minute, so each new length is an eighth.
    private static final int SHORTER_BITS = 3;

    private final Deque<TimeRange> left;

    /// Of a slice, less one; unsigned.
    private long spanMax = -1;

    /// @param ranges ascending
    TimeSlices(List<TimeRange> ranges) {
        left = new ArrayDeque<>(ranges);
    }

    boolean hasNext() {
        return !left.isEmpty();
    }

    TimeRange next() {
        var range = left.removeFirst();
        if (Long.compareUnsigned(range.to() - range.from(), spanMax) <= 0) {
            return range;
        }
        long last = range.from() + spanMax;
        left.addFirst(new TimeRange(last + 1, range.to()));
        return new TimeRange(range.from(), last);
    }

    /// Hands the last slice out again, in shorter ones.
    ///
    /// @return false if there are no shorter ones
    boolean divide(TimeRange last) {
        if (last.from() == last.to()) {
            return false;
        }
        spanMax = (last.to() - last.from()) >>> SHORTER_BITS;
        left.addFirst(last);
        return true;
    }
}
