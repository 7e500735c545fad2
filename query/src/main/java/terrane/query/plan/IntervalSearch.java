package terrane.query.plan;

import terrane.core.scan.TimeRange;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Chooses the intervals of time for which a SELECT with a LIMIT runs, from the end at which its
/// result begins. They follow each other without gaps, so the result does not depend on their
/// lengths. These grow, so that they are few.
///
/// Positions are times in the order of the result: for a descending one, their complements.
public final class IntervalSearch {
    /// So many rows tell how densely the next ones lie.
    public static final int SAMPLE_ROWS = 4_096;

    /// To sort so many rows for an OFFSET takes about as long as to count an interval.
    public static final int SKIPPED_ROWS_MAX = 4_096;

    private static final int GROWTH = 8;

    /// A search that has found nothing yet mostly reads the whole table.
    private static final int GROWTH_WITHOUT_ROWS = 32;

    /// Rows that lie unevenly could take a round for each of them.
    private static final int INTERPOLATIONS_MAX = 12;

    /// @param times outside of which the SELECT has no rows
    /// @param rowsMin about how many rows of the table an interval has at least
    /// @param lengthMin of an interval, in the unit of the times
    public record Goal(
            TimeRange times,
            boolean isDescending,
            long limit,
            long offset,
            int rowsMin,
            double lengthMin) {}

    /// Runs the SELECT over some times.
    public interface Source {
        /// The times of the table's files and memtables; all times if they are not known.
        List<TimeRange> storedTimes() throws InterruptedException;

        /// The times of the first [#SAMPLE_ROWS] rows in the order of the result, whether or not
        /// they meet the conditions. With fewer, the rest is read at once.
        long[] sample(TimeRange times) throws InterruptedException;

        /// How many rows the result has of these times, without its LIMIT.
        long count(TimeRange times) throws InterruptedException;

        /// Adds rows to the result.
        ///
        /// @return how many
        long read(TimeRange times, long limit, long offset) throws InterruptedException;
    }

    private final Source source;
    private final Goal goal;
    private final boolean isDescending;
    private final long end;

    /// The first position that is neither read nor skipped.
    private long next;

    private long offset;

    /// The positions of [Source#storedTimes], ascending.
    private List<TimeRange> stored = List.of();

    /// From where the lengths of intervals count; empty before the first sample.
    private OptionalLong origin = OptionalLong.empty();

    private IntervalSearch(Source source, Goal goal) {
        this.source = source;
        this.goal = goal;
        this.isDescending = goal.isDescending();
        this.next = isDescending ? ~goal.times().to() : goal.times().from();
        this.end = isDescending ? ~goal.times().from() : goal.times().to();
        this.offset = goal.offset();
    }

    /// Calls [Source#read] at least once.
    public static void run(Source source, Goal goal) throws InterruptedException {
        new IntervalSearch(source, goal).run();
    }

    private void run() throws InterruptedException {
        long left = goal.limit();
        stored = storedPositions();
        if (stored.isEmpty()
                || distance(stored.getFirst().from(), stored.getLast().to())
                        < 2 * goal.lengthMin()) {
            var _ = source.read(goal.times(), left, offset);
            return;
        }
        int growth = GROWTH;
        while (true) {
            long[] sample = source.sample(upTo(end));
            long last = sample.length < SAMPLE_ROWS ? end : lastOfInterval(sample, growth);
            if (offset > SKIPPED_ROWS_MAX && sample.length >= SAMPLE_ROWS) {
                long count = source.count(upTo(last));
                if (count > offset) {
                    last = approachOffset(position(sample[0]), last, count);
                } else if (last < end) {
                    skip(last, count);
                    continue;
                } else {
                    next = end; // the result has no rows, but needs its columns
                }
            } else if (last < end) {
                last = withWholeFiles(last);
            }
            long found = source.read(upTo(last), left, offset);
            left -= found;
            if (left == 0 || last == end) {
                return;
            }
            skip(last, found > 0 || offset == 0 ? offset : source.count(upTo(last)));
            growth = found > 0 ? GROWTH : GROWTH_WITHOUT_ROWS;
        }
    }

    private List<TimeRange> storedPositions() throws InterruptedException {
        var ranges = new ArrayList<TimeRange>();
        for (var times : source.storedTimes()) {
            long first = position(isDescending ? times.to() : times.from());
            long last = position(isDescending ? times.from() : times.to());
            ranges.add(new TimeRange(Math.max(next, first), Math.min(end, last)));
        }
        ranges.removeIf(TimeRange::isEmpty);
        return TimeRange.union(ranges);
    }

    /// Judges by the second half of a sample, because a few rows may lie far from all others.
    private long lastOfInterval(long[] sample, int growth) {
        long middle = position(sample[sample.length / 2]);
        long last = position(sample[sample.length - 1]);
        origin = OptionalLong.of(origin.orElse(middle));
        double ofRows = distance(middle, last) * 2 * goal.rowsMin() / SAMPLE_ROWS;
        double grown = (growth - 1) * distance(origin.getAsLong(), last);
        return advance(last, Math.max(Math.max(ofRows, grown), goal.lengthMin()), end);
    }

    /// Makes an interval up to twice as long, if it then ends with the table or with a file: two
    /// intervals would both decode most of that file.
    private long withWholeFiles(long last) {
        long most = advance(last, distance(origin.getAsLong(), last), end);
        if (stored.getLast().to() <= most) {
            return end;
        }
        return stored.stream()
                .filter(range -> range.contains(last) && range.to() <= most)
                .map(TimeRange::to)
                .findFirst()
                .orElse(last);
    }

    /// Skips parts of an interval that has more rows than the offset, until few are left to skip.
    ///
    /// @param first not behind the interval's first row
    /// @return the last position of an interval that still has more rows than the offset
    private long approachOffset(long first, long last, long count) throws InterruptedException {
        long from = first;
        long to = last;
        long rows = count;
        for (int round = 0;
                round < INTERPOLATIONS_MAX && offset > SKIPPED_ROWS_MAX && from < to;
                round++) {
            double share = (offset - SKIPPED_ROWS_MAX / 2.0) / rows;
            long cut = advance(from, share * distance(from, to), to - 1);
            long before = source.count(upTo(cut));
            if (before > offset) {
                to = cut;
                rows = before;
            } else {
                skip(cut, before);
                from = next;
                rows -= before;
            }
        }
        return to;
    }

    private void skip(long last, long count) {
        next = last + 1;
        offset -= Math.min(offset, count); // rows may be written between two queries
    }

    /// @param from not behind `to`
    private static double distance(long from, long to) {
        long exact = to - from;
        return exact < 0 ? (double) to - (double) from : (double) exact;
    }

    private static long advance(long from, double length, long most) {
        return length >= distance(from, most) ? most : from + (long) length;
    }

    private long position(long time) {
        return isDescending ? ~time : time;
    }

    private TimeRange upTo(long last) {
        return isDescending ? new TimeRange(~last, ~next) : new TimeRange(next, last);
    }
}
