package terrane.engine.window;

import terrane.core.scan.RowExpr;
import terrane.core.scan.Windows;

/// How far the frames of some functions reach around a row. So a partition that is too large to
/// hold can be computed in steps of time.
record FrameReach(Windows windows) {
    /// Whether a row needs no rows that are arbitrarily late, and [EarlierRows] can stand for those
    /// that are arbitrarily early.
    boolean isBounded() {
        return windows.buckets().isPresent()
                || windows.functions().stream().allMatch(FrameReach::isBounded);
    }

    private static boolean isBounded(Windows.Function function) {
        boolean hasOneState = function.kind().compareTo(Windows.Kind.SPREAD) < 0;
        return function.frame().last() != Long.MAX_VALUE
                && (function.frame().first() != Long.MIN_VALUE || hasOneState)
                && !function.sorts()
                && function.operands().flatMap(RowExpr::columnIds).noneMatch(Windows::isFunction);
    }

    /// How many of the first rows have all of their frames.
    ///
    /// @param times of the rows, ascending
    /// @param known no row up to this time is missing
    int completeCount(long[] times, long known) {
        if (windows.buckets().isPresent()) {
            var spans = windows.buckets().get().spans();
            return countUpTo(times, Math.subtractExact(spans.of(known + 1), 1));
        }
        long count = times.length;
        for (var function : windows.functions()) {
            var frame = function.frame();
            long ahead = Math.max(0, frame.last());
            long own =
                    frame.isByTime()
                            ? countUpTo(times, Math.subtractExact(known, ahead))
                            : times.length - ahead;
            count = Math.min(count, own);
        }
        return (int) Math.max(0, count);
    }

    /// How many of the first rows are at most [EarlierRows] for the rows from one on, and for those
    /// that are yet to come.
    int spareCount(long[] times, int next, long known) {
        if (windows.buckets().isPresent()) {
            return next;
        }
        long count = next;
        long time = next < times.length ? times[next] : known;
        for (var function : windows.functions()) {
            var frame = function.frame();
            long back =
                    Math.min(
                            0,
                            frame.first() == Long.MIN_VALUE
                                    ? frame.last()
                                    : Math.min(frame.first(), frame.last()));
            count =
                    Math.min(
                            count,
                            frame.isByTime()
                                    ? countUpTo(times, Math.addExact(time, back - 1))
                                    : next + back);
        }
        return (int) Math.max(0, count);
    }

    private static int countUpTo(long[] times, long time) {
        int count = times.length;
        while (count > 0 && times[count - 1] > time) {
            count--;
        }
        return count;
    }
}
