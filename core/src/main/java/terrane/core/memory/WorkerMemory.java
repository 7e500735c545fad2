package terrane.core.memory;

import terrane.core.HeapLimit;

import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;

/// What the threads of one pool of scans may hold (decision 0154). Each may hold a little. To hold
/// more, a thread waits for one of the *places* that the heap has room for, and keeps it to the end
/// of its work. So more processors never make a scan too large. Thread-safe.
public final class WorkerMemory {
    /// Of a pool.
    public static final int THREADS = HeapLimit.threads(64L << 20);

    public static final int PLACES = HeapLimit.threads(512L << 20);

    /// Of a thread with a place. All of these take an eighth of the heap.
    public static final long BYTES_MAX = HeapLimit.of(64L << 20, 8 * PLACES);

    private final Semaphore places;
    private final long littleBytes;

    /// Threads without a place take a sixteenth of the heap.
    public WorkerMemory() {
        this(PLACES, THREADS > PLACES ? HeapLimit.of(BYTES_MAX, 16 * THREADS) : Long.MAX_VALUE);
    }

    public WorkerMemory(int places, long littleBytes) {
        this.places = new Semaphore(places, true);
        this.littleBytes = littleBytes;
    }

    public Claim newClaim() {
        return new Claim();
    }

    /// Of one thread, which must wait for no other one of the pool until it has closed this.
    public final class Claim implements AutoCloseable {
        private boolean hasPlace;

        private Claim() {}

        /// If not, [#hold] does nothing.
        public boolean isLimited() {
            return !hasPlace && littleBytes < Long.MAX_VALUE;
        }

        /// Blocks until the thread may go on.
        ///
        /// @param bytes that it holds now
        public void hold(long bytes) throws InterruptedIOException {
            if (hasPlace || bytes <= littleBytes) {
                return;
            }
            try {
                places.acquire();
                hasPlace = true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the query was cancelled");
            }
        }

        @Override
        public void close() {
            if (hasPlace) {
                hasPlace = false;
                places.release();
            }
        }
    }
}
