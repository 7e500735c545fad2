package terrane.engine.merge;

import terrane.core.table.MergeMode;
import terrane.engine.parquet.FileColumn;

import java.util.Arrays;

/// Merges the times that several sources have of one series as the table wants it
/// (`docs/formats/data-files.md`), and gives each [MergeInput] its spans.
public final class SeriesMerge {
    private final MergeInput[] inputs;
    private final MergeMode mode;
    private final long[] times;
    private int rowCount;
    private boolean areShared;

    /// A binary heap of the inputs with further rows: by their next time, then the older first.
    private final int[] heap;

    private final long[] heapTimes;
    private int heapSize;

    /// The input and the row of each version that counts for the row at hand.
    private int[] versions = new int[8];

    /// @param inputs from the oldest to the newest
    public SeriesMerge(MergeInput[] inputs, MergeMode mode) {
        this.inputs = inputs;
        this.mode = mode;
        this.heap = new int[inputs.length];
        this.heapTimes = new long[inputs.length];
        int total = 0;
        for (int i = 0; i < inputs.length; i++) {
            total += inputs[i].times().length;
            if (inputs[i].hasNext()) {
                heapTimes[heapSize] = inputs[i].nextTime();
                heap[heapSize++] = i;
            }
        }
        this.times = new long[total];
        for (int at = heapSize / 2 - 1; at >= 0; at--) {
            siftDown(at, heap[at], heapTimes[at]);
        }
        while (heapSize > 0) {
            mergeNext();
        }
    }

    private void mergeNext() {
        var input = inputs[heap[0]];
        long others =
                heapSize == 1
                        ? Long.MAX_VALUE
                        : Math.min(heapTimes[1], heapTimes[Math.min(2, heapSize - 1)]);
        int count = input.countPlainBefore(others);
        if (count == 0) {
            mergeVersions(heapTimes[0]);
            return;
        }
        int row = input.take(count);
        input.addSpan(row, rowCount, count);
        System.arraycopy(input.times(), row, times, rowCount, count);
        rowCount += count;
        replaceTop();
    }

    /// Makes one row at most.
    private void mergeVersions(long time) {
        int end = 0;
        do {
            var input = inputs[heap[0]];
            int row = input.take(1);
            if (input.state(row) != FileColumn.ORDINARY || mode == MergeMode.LAST_ROW) {
                end = 0; // older versions are hidden
            }
            if (input.state(row) != FileColumn.DELETED) {
                versions = end < versions.length ? versions : Arrays.copyOf(versions, 2 * end);
                versions[end++] = heap[0];
                versions[end++] = row;
            }
            replaceTop();
        } while (mode != MergeMode.APPEND && heapSize > 0 && heapTimes[0] == time);
        for (int at = 0; at < end; at += 2) {
            inputs[versions[at]].addSpan(versions[at + 1], rowCount, 1);
        }
        areShared |= end > 2;
        if (end > 0) {
            times[rowCount++] = time;
        }
    }

    private void replaceTop() {
        var input = inputs[heap[0]];
        if (input.hasNext()) {
            siftDown(0, heap[0], input.nextTime());
        } else {
            heapSize--;
            siftDown(0, heap[heapSize], heapTimes[heapSize]);
        }
    }

    private void siftDown(int from, int input, long time) {
        int at = from;
        for (int child = 2 * at + 1; child < heapSize; child = 2 * at + 1) {
            if (child + 1 < heapSize && isBefore(child + 1, heap[child], heapTimes[child])) {
                child++;
            }
            if (!isBefore(child, input, time)) {
                break;
            }
            heap[at] = heap[child];
            heapTimes[at] = heapTimes[child];
            at = child;
        }
        heap[at] = input;
        heapTimes[at] = time;
    }

    private boolean isBefore(int at, int input, long time) {
        return heapTimes[at] < time || (heapTimes[at] == time && heap[at] < input);
    }

    public int rowCount() {
        return rowCount;
    }

    /// Of the merged rows, and perhaps more.
    public long[] times() {
        return times;
    }

    /// As [RowPlaces#areShared].
    public boolean areShared() {
        return areShared;
    }
}
