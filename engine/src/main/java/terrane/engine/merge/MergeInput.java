package terrane.engine.merge;

import terrane.engine.parquet.FileColumn;

import java.util.Arrays;

/// The rows that one source has of a series. A [SeriesMerge] divides those that count into *spans*:
/// neighbours that stay neighbours. So a few late rows among many cost a few steps.
public final class MergeInput {
    private final long[] times;
    private final byte[] states;

    /// Of each span the first row, its place among the merged rows, and the length.
    private int[] spans = new int[12];

    private int spanCount;

    /// The first row that is not merged yet.
    private int next;

    /// From `next` up to this one, the rows are ordinary and have times of their own.
    private int plainEnd;

    /// @param times ascending; of rows with equal times the older first
    /// @param states of each row; empty if all are ordinary, and none is a version of another one
    public MergeInput(long[] times, byte[] states) {
        this.times = times;
        this.states = states;
        this.plainEnd = states.length == 0 ? times.length : 0;
    }

    long[] times() {
        return times;
    }

    boolean hasNext() {
        return next < times.length;
    }

    long nextTime() {
        return times[next];
    }

    int state(int row) {
        return states.length == 0 ? FileColumn.ORDINARY : states[row];
    }

    /// How many of the next rows are before a time, and need no look at their versions.
    int countPlainBefore(long time) {
        plainEnd = Math.max(plainEnd, next);
        while (plainEnd < times.length
                && states[plainEnd] == FileColumn.ORDINARY
                && (plainEnd + 1 == times.length || times[plainEnd] != times[plainEnd + 1])) {
            plainEnd++;
        }
        if (plainEnd > next && times[plainEnd - 1] < time) {
            return plainEnd - next;
        }
        int end = next;
        while (end < plainEnd && times[end] < time) {
            end++;
        }
        return end - next;
    }

    /// @return the first of so many next rows
    int take(int count) {
        next += count;
        return next - count;
    }

    void addSpan(int row, int place, int length) {
        int last = spanCount - 1;
        if (last >= 0 && row(last) + length(last) == row && place(last) + length(last) == place) {
            spans[3 * last + 2] += length;
            return;
        }
        int at = 3 * spanCount++;
        spans = at < spans.length ? spans : Arrays.copyOf(spans, 2 * at);
        spans[at] = row;
        spans[at + 1] = place;
        spans[at + 2] = length;
    }

    /// They are in the order of their rows.
    public int spanCount() {
        return spanCount;
    }

    /// The first span that ends behind a place.
    public int firstBeyond(int place) {
        int low = 0;
        int high = place == 0 ? 0 : spanCount;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (place(middle) + length(middle) <= place) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    public int row(int span) {
        return spans[3 * span];
    }

    public int place(int span) {
        return spans[3 * span + 1];
    }

    public int length(int span) {
        return spans[3 * span + 2];
    }
}
