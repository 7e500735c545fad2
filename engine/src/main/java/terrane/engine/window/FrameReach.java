package terrane.engine.window;

import terrane.core.scan.RowExpr;
import terrane.core.scan.Windows;

import java.io.IOException;
import java.util.Arrays;
import java.util.stream.IntStream;

/// How far the frames of some functions reach around a row. So a partition that is too large to
/// hold can be computed in steps of time. A function that reads another reaches as far as both.
record FrameReach(Windows windows) {
    /// Looks into the rows that are held.
    interface Operands {
        /// @return the last of the first rows in which a function's operand is not null, or -1
        int lastPresent(int columnId, int count) throws IOException;
    }

    /// Whether a row needs no rows that are arbitrarily late, and [EarlierRows] can stand for those
    /// that are arbitrarily early.
    boolean isBounded() {
        return windows.buckets().isPresent()
                || windows.functions().stream().allMatch(FrameReach::isBounded);
    }

    private static boolean isBounded(Windows.Function function) {
        return (function.frame().last() != Long.MAX_VALUE || endsAtValue(function))
                && (function.frame().first() != Long.MIN_VALUE || function.percentile().isEmpty())
                && !function.sorts();
    }

    /// Whether it looks only as far as the next value, as `lead … IGNORE NULLS` does.
    private static boolean endsAtValue(Windows.Function function) {
        var frame = function.frame();
        return function.kind() == Windows.Kind.FIRST_PRESENT
                && frame.last() == Long.MAX_VALUE
                && frame.first() != Long.MIN_VALUE
                && frame.first() <= (frame.isByTime() ? 0 : Integer.MAX_VALUE);
    }

    /// The indexes of the functions that one reads. They come before it.
    private IntStream inputs(int index) {
        return windows.functions()
                .get(index)
                .operands()
                .flatMap(RowExpr::columnIds)
                .filter(Windows::isFunction)
                .mapToInt(id -> id - Windows.columnId(0));
    }

    /// How many of the first rows have all of their frames.
    ///
    /// @param times of the rows, ascending
    /// @param known no row up to this time is missing
    int completeCount(long[] times, long known, Operands operands) throws IOException {
        if (windows.buckets().isPresent()) {
            var spans = windows.buckets().get().spans();
            return countUpTo(times, Math.subtractExact(spans.of(known + 1), 1));
        }
        int[] counts = new int[windows.functions().size()];
        for (int i = 0; i < counts.length; i++) {
            var frame = windows.functions().get(i).frame();
            int ready = inputs(i).map(input -> counts[input]).min().orElse(times.length);
            long ahead = Math.max(0, frame.last());
            long own;
            if (endsAtValue(windows.functions().get(i))) {
                own =
                        operands.lastPresent(Windows.columnId(i), ready)
                                + 1
                                - Math.max(0, frame.first());
            } else if (frame.isByTime()) {
                long readyTime = ready < times.length ? times[ready] - 1 : known;
                own = countUpTo(times, Math.subtractExact(readyTime, ahead));
            } else {
                own = ready - ahead;
            }
            counts[i] = (int) Math.max(0, own);
        }
        return Arrays.stream(counts).min().orElse(times.length);
    }

    /// For each function, how many of the first rows are at most [EarlierRows] for the rows from
    /// one on, and for those that are yet to come.
    int[] spareCounts(long[] times, int next, long known) {
        int[] counts = new int[windows.functions().size()];
        // Until its turn, a function has here the first row whose value is still needed.
        Arrays.fill(counts, next);
        for (int i = counts.length - 1; i >= 0 && windows.buckets().isEmpty(); i--) {
            var frame = windows.functions().get(i).frame();
            long nearest = frame.first() == Long.MIN_VALUE ? frame.last() : frame.first();
            long back = Math.min(0, Math.min(nearest, frame.last()));
            long time = counts[i] < times.length ? times[counts[i]] : known;
            int spare =
                    frame.isByTime()
                            ? countUpTo(times, Math.addExact(time, back - 1))
                            : (int) Math.max(0, counts[i] + back);
            counts[i] = Math.min(counts[i], spare);
            inputs(i).forEach(input -> counts[input] = Math.min(counts[input], spare));
        }
        return counts;
    }

    private static int countUpTo(long[] times, long time) {
        int count = times.length;
        while (count > 0 && times[count - 1] > time) {
            count--;
        }
        return count;
    }
}
