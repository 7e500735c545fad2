package terrane.engine.page;

import terrane.core.scan.StepWindows;

import java.io.IOException;
import java.util.Arrays;

/// Picks the rows of a series that [StepWindows] need, and maybe some more. A graph of a month
/// needs one sample in hundreds. For one thread.
final class StepPicker {
    /// So many samples fit into a processor's first caches.
    static final int ROWS_MAX = 2_048;

    // How many rows are passed on in the time that it takes to find a window, and to pick a row.
    private static final int STEP_COST = 6;
    private static final int ROW_COST = 2;

    private final StepWindows windows;
    private final MilliScale scale;

    private int[] rows = new int[64];
    private long[] times = new long[64];
    private int count;

    StepPicker(StepWindows windows, MilliScale scale) {
        this.windows = windows;
        this.scale = scale;
    }

    boolean needsOnlyLast() {
        return windows.needsOnlyLast();
    }

    /// Whether to pick among some rows is faster than to read all, if they are evenly spaced.
    boolean isWorthwhile(PagedRows source, int from, int to) throws IOException {
        double share =
                needsOnlyLast() ? 0 : (double) windows.length() / (double) windows.interval();
        double spared = (to - from) * (1 - ROW_COST * share);
        if (spared <= STEP_COST + ROW_COST) {
            return false;
        }
        int lastStep = step(source.times(to - 1), to - 1);
        int steps = 1 + lastStep - step(source.times(from), from);
        return spared > (double) steps * (STEP_COST + ROW_COST);
    }

    private int step(TimePage page, int row) {
        return windows.stepOf(scale.millis(page.time(row)));
    }

    /// Picks anew among some rows of one series, up to [#ROWS_MAX].
    ///
    /// @return the row behind those that it has dealt with
    int pick(PagedRows source, int from, int to) throws IOException {
        count = 0;
        int row = from;
        while (row < to && count < ROWS_MAX) {
            var page = source.times(row);
            int step = step(page, row);
            if (step == windows.count()) {
                return to;
            }
            row = pick(page, row, Math.min(to, page.endRow()), windows.end(step));
        }
        return row;
    }

    /// Picks the rows of the window that ends at `last`, as far as a page has them.
    private int pick(TimePage page, int from, int to, long last) {
        int end = Math.max(from + 1, page.firstAtOrAfter(from, to, scale.units(last + 1)));
        int row =
                needsOnlyLast()
                        ? end - 1
                        : page.firstAtOrAfter(from, end, scale.units(last - windows.length() + 1));
        for (; row < end && count < ROWS_MAX; row++) {
            if (count == rows.length) {
                rows = Arrays.copyOf(rows, 2 * count);
                times = Arrays.copyOf(times, 2 * count);
            }
            rows[count] = row;
            times[count++] = page.time(row);
        }
        return row;
    }

    /// How many rows it has picked last.
    int count() {
        return count;
    }

    /// Ascending; the first [#count] are in use.
    int[] rows() {
        return rows;
    }

    /// Of [#rows].
    long[] times() {
        return times;
    }
}
