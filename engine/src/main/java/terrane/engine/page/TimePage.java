package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// Decoded times. Most clients send the rows of a series at a fixed interval. Then its first time
/// and the interval are enough, and a row is found by arithmetic.
public final class TimePage implements ScanCache.Entry {
    /// Differences between times of less than this do not overflow.
    private static final long ORDINARY_MAX = 1L << 62;

    /// If runs are shorter on average, plain times are smaller and faster.
    private static final int ROWS_PER_RUN_MIN = 8;

    private final int firstRow;
    private final int endRow;

    /// Null if there are runs.
    private final @Nullable IrregularTimes times;

    /// Rows at a fixed interval: the first row of each run, its time, and the interval.
    private final int[] starts;

    private final long[] firsts;
    private final long[] steps;

    private TimePage(
            int firstRow,
            int endRow,
            @Nullable IrregularTimes times,
            int[] starts,
            long[] firsts,
            long[] steps) {
        this.firstRow = firstRow;
        this.endRow = endRow;
        this.times = times;
        this.starts = starts;
        this.firsts = firsts;
        this.steps = steps;
    }

    /// @param times of the rows from `firstRow` on, and perhaps more. Copied
    public static TimePage of(int firstRow, int endRow, long[] times) {
        int rows = endRow - firstRow;
        int runsMax = rows / ROWS_PER_RUN_MIN;
        int[] starts = new int[runsMax];
        long[] firsts = new long[runsMax];
        long[] steps = new long[runsMax];
        int runs = 0;
        int row = 0;
        while (row < rows && runs < runsMax && isOrdinary(times[row])) {
            int next = row + 1;
            long step = next < rows ? times[next] - times[row] : 1;
            if (step > 0) {
                long ordinarySteps = (ORDINARY_MAX - 1 - times[row]) / step;
                next =
                        endOfRun(
                                times,
                                row,
                                next + (int) Math.min(rows - next, ordinarySteps),
                                step);
            }
            starts[runs] = firstRow + row;
            firsts[runs] = times[row];
            steps[runs++] = Math.max(1, step);
            row = next;
        }
        return row == rows
                ? new TimePage(
                        firstRow,
                        endRow,
                        null,
                        Arrays.copyOf(starts, runs),
                        Arrays.copyOf(firsts, runs),
                        Arrays.copyOf(steps, runs))
                : new TimePage(
                        firstRow,
                        endRow,
                        new IrregularTimes(times, rows),
                        new int[0],
                        new long[0],
                        new long[0]);
    }

    private static int endOfRun(long[] times, int from, int to, long step) {
        long expected = times[from];
        for (int row = from; row < to; row++, expected += step) {
            if (times[row] != expected) {
                return row;
            }
        }
        return to;
    }

    private static boolean isOrdinary(long time) {
        return time > -ORDINARY_MAX && time < ORDINARY_MAX;
    }

    public boolean has(int row) {
        return row >= firstRow && row < endRow;
    }

    public int firstRow() {
        return firstRow;
    }

    public int endRow() {
        return endRow;
    }

    public long time(int row) {
        if (times != null) {
            return times.time(row - firstRow);
        }
        int run = runOf(row);
        return firsts[run] + (row - starts[run]) * steps[run];
    }

    /// Begins where the run is if all are equally long, which they mostly are.
    private int runOf(int row) {
        int run = (int) ((long) (row - firstRow) * starts.length / (endRow - firstRow));
        if (starts[run] <= row && (run + 1 == starts.length || starts[run + 1] > row)) {
            return run;
        }
        return searchRun(run, row);
    }

    /// Doubles its steps from a guess, and then halves them.
    private int searchRun(int guess, int row) {
        int low = guess;
        int high = guess + 1;
        for (int step = 1; starts[low] > row; step *= 2) {
            high = low;
            low = Math.max(0, low - step);
        }
        for (int step = 1; high < starts.length && starts[high] <= row; step *= 2) {
            low = high;
            high = Math.min(starts.length, high + step);
        }
        int found = Arrays.binarySearch(starts, low, high, row);
        return found >= 0 ? found : -found - 2;
    }

    /// Returns the interval between some rows, or 0 if it is not known to be always the same.
    public long interval(int from, int to) {
        if (times != null) {
            return 0;
        }
        int run = runOf(from);
        return run + 1 == starts.length || to <= starts[run + 1] ? steps[run] : 0;
    }

    /// Copies the times of some rows.
    public void read(int from, int to, long[] into) {
        if (times != null) {
            times.read(from - firstRow, to - firstRow, into);
            return;
        }
        int run = runOf(from);
        int row = from;
        while (row < to) {
            int end = run + 1 < starts.length ? Math.min(to, starts[run + 1]) : to;
            long time = firsts[run] + (row - starts[run]) * steps[run];
            for (; row < end; row++) {
                into[row - from] = time;
                time += steps[run];
            }
            run++;
        }
    }

    /// The first row from `from` on whose time is not before `time`.
    ///
    /// @param to at most this row; up to it, all rows are of one series
    public int firstAtOrAfter(int from, int to, long time) {
        if (from >= to) {
            return to;
        }
        if (times != null) {
            return firstRow + times.firstAtOrAfter(from - firstRow, to - firstRow, time);
        }
        for (int run = runOf(from); run < starts.length && starts[run] < to; run++) {
            int end = run + 1 < starts.length ? Math.min(to, starts[run + 1]) : to;
            long last = firsts[run] + (end - 1 - starts[run]) * steps[run];
            if (last >= time) {
                if (time <= firsts[run]) {
                    return Math.max(from, starts[run]);
                }
                int row = starts[run] + (int) Math.ceilDiv(time - firsts[run], steps[run]);
                return Math.max(from, row);
            }
        }
        return to;
    }

    @Override
    public long sizeBytes() {
        return (times == null ? 0 : times.sizeBytes()) + 20L * starts.length + 100;
    }
}
