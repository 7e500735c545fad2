package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.SampleSink;
import terrane.core.table.Column;

import java.io.IOException;

/// Passes rows from their pages to a [SampleSink]. Reads only the values that it passes, and leaves
/// out those that no step needs if that is faster. For one thread.
public final class PagedSamples {
    private final Column field;
    private final MilliScale scale;
    private final SampleSink sink;
    private final @Nullable StepPicker picker;

    private long[] times = new long[0];
    private double[] values = new double[0];

    /// The page that was read last, and its source. Most series lie in that of the one before.
    private @Nullable SamplePage page;

    private @Nullable PagedRows pageSource;
    private long rowCount;

    /// @param field has numbers
    public PagedSamples(Column time, Column field, SampleSink sink) {
        this.field = field;
        this.scale = MilliScale.of(time.type());
        this.sink = sink;
        this.picker = sink.windows().map(windows -> new StepPicker(windows, scale)).orElse(null);
    }

    /// How many rows it has passed.
    public long rowCount() {
        return rowCount;
    }

    /// Passes some neighbouring rows of one series.
    ///
    /// @param source has the field
    /// @param series the sink's number
    public void read(PagedRows source, int from, int to, int series) throws IOException {
        int row = from;
        if (picker != null && picker.isWorthwhile(source, from, to)) {
            row = readPicked(picker, source, from, to, series);
        }
        while (row < to) {
            var own = source.times(row);
            int end = Math.min(Math.min(to, own.endRow()), row + StepPicker.ROWS_MAX);
            makeRoom(end - row);
            own.read(row, end, times);
            page(source, row).read(row, end, values);
            pass(series, times, end - row);
            row = end;
        }
    }

    /// @return the row from which on all must be read, because a window's last one has no value
    private int readPicked(StepPicker steps, PagedRows source, int from, int to, int series)
            throws IOException {
        for (int row = from; row < to; ) {
            int end = steps.pick(source, row, to);
            int count = steps.count();
            makeRoom(count);
            for (int at = 0; at < count; ) {
                at = page(source, steps.rows()[at]).gather(steps.rows(), at, count, values);
            }
            if (steps.needsOnlyLast() && hasAbsent(count)) {
                return row;
            }
            pass(series, steps.times(), count);
            row = end;
        }
        return to;
    }

    private boolean hasAbsent(int count) {
        for (int i = 0; i < count; i++) {
            if (SampleSink.isAbsent(values[i])) {
                return true;
            }
        }
        return false;
    }

    private void makeRoom(int count) {
        if (values.length < count) {
            times = new long[Math.max(count, 2 * values.length)];
            values = new double[times.length];
        }
    }

    private SamplePage page(PagedRows source, int row) throws IOException {
        var known = page;
        if (known == null || !source.equals(pageSource) || !known.has(row)) {
            known = source.samples(field, row);
            page = known;
            pageSource = source;
        }
        return known;
    }

    private void pass(int series, long[] stored, int count) {
        scale.toMillis(stored, count);
        sink.add(series, stored, values, 0, count);
        rowCount += count;
    }
}
