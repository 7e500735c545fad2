package terrane.cli.local;

import com.sun.management.ThreadMXBean;

import terrane.cli.process.JavaHeap;
import terrane.core.time.Clock;

import java.lang.management.ManagementFactory;
import java.time.Duration;

/// Returns the heap of an idle process to the system. The JVM does so only after a collection of
/// the whole heap, which an idle process never needs.
final class HeapTrimmer {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    /// In one interval: four times as much as an idle cluster allocates.
    private static final long IDLE_BYTES_MAX = 10 << 20;

    /// After work, so many idle intervals make it unlikely that more follows at once.
    private static final int IDLE_INTERVALS = 12;

    private static final long GROWTH_BYTES_MIN = 128 << 20;

    /// The collection stops all threads, for up to a millisecond for each megabyte that lives.
    private static final long OLD_BYTES_MAX = 256 << 20;

    private long allocatedBytes;

    /// After the last collection.
    private long trimmedBytes;

    /// The start is no work, so a cluster that nobody uses is trimmed after one interval.
    private int idleIntervals = IDLE_INTERVALS - 1;

    /// @param allocatedBytes since the process began
    /// @param heapBytes that the JVM has taken from the system
    /// @param oldBytes of objects that have survived a collection
    record Heap(long allocatedBytes, long heapBytes, long oldBytes) {
        static Heap now() {
            var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            return new Heap(
                    threads.getTotalThreadAllocatedBytes(),
                    Runtime.getRuntime().totalMemory(),
                    JavaHeap.ofThisProcess().oldBytes());
        }
    }

    HeapTrimmer(Heap first) {
        allocatedBytes = first.allocatedBytes();
    }

    /// Runs until this thread is interrupted.
    static void run(BackgroundWarmUp warmUp, Clock clock) {
        try {
            warmUp.awaitStarted();
            var trimmer = new HeapTrimmer(Heap.now());
            while (true) {
                clock.sleep(CHECK_INTERVAL);
                if (trimmer.isDue(Heap.now())) {
                    System.gc();
                    trimmer.onTrimmed(Heap.now());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Call this once in each interval.
    boolean isDue(Heap heap) {
        boolean isIdle = heap.allocatedBytes() - allocatedBytes <= IDLE_BYTES_MAX;
        allocatedBytes = heap.allocatedBytes();
        idleIntervals = isIdle ? Math.min(IDLE_INTERVALS, idleIntervals + 1) : 0;
        return idleIntervals == IDLE_INTERVALS
                && heap.heapBytes() - trimmedBytes >= GROWTH_BYTES_MIN
                && heap.oldBytes() <= OLD_BYTES_MAX;
    }

    void onTrimmed(Heap heap) {
        trimmedBytes = heap.heapBytes();
    }
}
