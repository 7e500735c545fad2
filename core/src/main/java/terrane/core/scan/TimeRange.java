package terrane.core.scan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Times in the unit of the table's time index.
///
/// @param from inclusive
/// @param to inclusive, so that every value of a long can be covered
public record TimeRange(long from, long to) {
    public static final TimeRange ALL = new TimeRange(Long.MIN_VALUE, Long.MAX_VALUE);

    /// Empty if they do not overlap.
    public TimeRange intersection(TimeRange other) {
        return new TimeRange(Math.max(from, other.from), Math.min(to, other.to));
    }

    public boolean isEmpty() {
        return from > to;
    }

    public boolean contains(long time) {
        return from <= time && time <= to;
    }

    public boolean overlaps(TimeRange other) {
        return from <= other.to && other.from <= to;
    }

    /// What `ranges` cover together, as disjoint ranges in ascending order.
    public static List<TimeRange> union(List<TimeRange> ranges) {
        var union = new ArrayList<TimeRange>();
        for (var range :
                ranges.stream().sorted(Comparator.comparingLong(TimeRange::from)).toList()) {
            if (!union.isEmpty() && union.getLast().to >= range.from) {
                var last = union.removeLast();
                union.add(new TimeRange(last.from, Math.max(last.to, range.to)));
            } else {
                union.add(range);
            }
        }
        return union;
    }

    /// As [#union], with one range for those that follow each other without a gap.
    public static List<TimeRange> joined(List<TimeRange> ranges) {
        var joined = new ArrayList<TimeRange>();
        for (var range : union(ranges)) {
            boolean follows = !joined.isEmpty() && joined.getLast().to + 1 == range.from;
            joined.add(follows ? new TimeRange(joined.removeLast().from, range.to) : range);
        }
        return joined;
    }

    /// Which part of these times lies in a range that overlaps them, from 0 to 1.
    public double shareIn(TimeRange other) {
        double common = (double) Math.min(to, other.to) - Math.max(from, other.from);
        return (common + 1) / ((double) to - from + 1);
    }
}
