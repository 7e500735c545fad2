package terrane.engine.index;

import terrane.core.HeapLimit;

import java.util.concurrent.Semaphore;

/// The memory for the tags of the series that scans of samples hold. A scan of many series waits
/// for its part, so that those of all regions and queries together fit into the heap. Thread-safe.
public final class SelectionMemory {
    /// To match the series of several sources takes as much again.
    public static final long BYTES_MAX = HeapLimit.of(64L << 30, 8);

    /// A scan that needs no more takes nothing, and so never waits. There are 64 at most.
    private static final long FREE_BYTES = BYTES_MAX / 128;

    /// Scans that need no more have memory of their own, and do not wait for larger ones.
    private static final long MEDIUM_BYTES = BYTES_MAX / 16;

    /// In kibibytes.
    private final Semaphore large = new Semaphore(permits(BYTES_MAX), true);

    private final Semaphore medium = new Semaphore(permits(BYTES_MAX / 2), true);

    /// @return false if the caller must wait
    public boolean tryTake(long bytes) {
        return permits(bytes) == 0
                || (!pool(bytes).hasQueuedThreads() && pool(bytes).tryAcquire(permits(bytes)));
    }

    /// Blocks until earlier scans have left room. One that needs more than there is runs alone.
    public void take(long bytes) throws InterruptedException {
        pool(bytes).acquire(permits(bytes));
    }

    public void give(long bytes) {
        pool(bytes).release(permits(bytes));
    }

    private Semaphore pool(long bytes) {
        return bytes <= MEDIUM_BYTES ? medium : large;
    }

    private static int permits(long bytes) {
        return bytes <= FREE_BYTES ? 0 : (int) (Math.min(bytes, BYTES_MAX) >> 10);
    }
}
