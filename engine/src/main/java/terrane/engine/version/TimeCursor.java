package terrane.engine.version;

import terrane.engine.series.SortedSource;

import java.io.IOException;

/// Goes forward through the times of one series after the other.
final class TimeCursor {
    private final SortedSource source;
    private final long[] times = new long[128];

    /// The rows whose times are copied.
    private int copiedFrom;

    private int copiedTo;
    private int row;
    private int endRow;

    TimeCursor(SortedSource source) {
        this.source = source;
    }

    /// @return whether the series has rows
    boolean begin(int series) {
        row = source.firstRow(series);
        endRow = source.endRow(series);
        copiedTo = row;
        return row < endRow;
    }

    /// Goes on to the first row that is not before a time, which may be the one at hand.
    ///
    /// @return false if the series has none
    boolean seek(long time) throws IOException {
        if (row == copiedTo || times[copiedTo - 1 - copiedFrom] < time) {
            return copyFrom(source.firstAtOrAfter(copiedTo, endRow, time));
        }
        while (time() < time) {
            row++;
        }
        return true;
    }

    private boolean copyFrom(int first) throws IOException {
        if (first == endRow) {
            return false;
        }
        var page = source.times(first);
        row = first;
        copiedFrom = first;
        copiedTo = first + Math.min(times.length, Math.min(endRow, page.endRow()) - first);
        page.read(copiedFrom, copiedTo, times);
        return true;
    }

    long time() {
        return times[row - copiedFrom];
    }

    /// Returns the row at hand and leaves it. Then only [#seek] may follow.
    int take() {
        return row++;
    }
}
