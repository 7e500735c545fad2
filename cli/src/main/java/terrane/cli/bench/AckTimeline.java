package terrane.cli.bench;

import java.util.Arrays;
import java.util.BitSet;

/// The times, epochs and latencies of all acknowledgements that one writer received, in their
/// order. Other threads may read it when the writer's thread has ended.
final class AckTimeline {
    private static final int INITIAL_SIZE = 1 << 12;

    private long[] nanos = new long[INITIAL_SIZE];
    private long[] epochs = new long[INITIAL_SIZE];
    private long[] latencies = new long[INITIAL_SIZE];
    private final BitSet leaderChanges = new BitSet();
    private int size;

    void add(long atNanos, long epoch, long latencyNanos) {
        if (size == nanos.length) {
            nanos = Arrays.copyOf(nanos, size * 2);
            epochs = Arrays.copyOf(epochs, size * 2);
            latencies = Arrays.copyOf(latencies, size * 2);
        }
        nanos[size] = atNanos;
        epochs[size] = epoch;
        latencies[size] = latencyNanos;
        size++;
    }

    /// Notes that the last acknowledgement names other regions or epochs than the one before.
    void markLeaderChange() {
        leaderChanges.set(size - 1);
    }

    /// Returns the longest time before an acknowledgement in this span that came from other leaders
    /// than the one before it; 0 if there is none.
    long longestGapAtLeaderChange(long from, long to) {
        int end = firstAfter(to);
        long longest = 0;
        for (int i = leaderChanges.nextSetBit(Math.max(1, firstAfter(from)));
                i >= 0 && i < end;
                i = leaderChanges.nextSetBit(i + 1)) {
            longest = Math.max(longest, nanos[i] - nanos[i - 1]);
        }
        return longest;
    }

    int size() {
        return size;
    }

    long nanos(int index) {
        return nanos[index];
    }

    long epoch(int index) {
        return epochs[index];
    }

    long latencyNanos(int index) {
        return latencies[index];
    }

    /// Returns the index of the first acknowledgement after this moment; [#size] if there is none.
    int firstAfter(long instant) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (nanos[middle] - instant <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// Returns the time between the last acknowledgement before this moment and the first one after
    /// it; -1 if there is none on one side.
    long gapAround(long instant) {
        int next = firstAfter(instant);
        return next == 0 || next == size ? -1 : nanos[next] - nanos[next - 1];
    }

    /// Returns the longest time between two acknowledgements that lies in this span, at least
    /// partly.
    long longestGap(long from, long to) {
        long longest = 0;
        int last = Math.min(size - 1, firstAfter(to));
        for (int i = Math.max(1, firstAfter(from)); i <= last; i++) {
            longest = Math.max(longest, nanos[i] - nanos[i - 1]);
        }
        return longest;
    }
}
