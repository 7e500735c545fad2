package terrane.core;

import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Counts the bytes that are in use for one purpose, and keeps them below a limit. Safe for many
/// threads.
public final class MemoryLimiter {
    /// A client of the frontend waits longer than a node that sends a batch again.
    private static final Duration CLIENT_RETRY_DELAY = Duration.ofSeconds(1);

    private final String purpose;
    private final long limitBytes;
    private final AtomicLong used = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();

    /// The requests that wait for memory, in the order in which they came. Guarded by the lock.
    private final Deque<Condition> waiting = new ArrayDeque<>();

    /// Whether someone waits, so that a release need not take the lock otherwise.
    private volatile boolean hasWaiting;

    /// @param purpose what uses the memory, for error messages: `writes to region 7`
    public MemoryLimiter(String purpose, long limitBytes) {
        this.purpose = purpose;
        this.limitBytes = limitBytes;
    }

    public long usedBytes() {
        return used.get();
    }

    public long limitBytes() {
        return limitBytes;
    }

    /// How many requests wait for memory.
    public int waitingCount() {
        lock.lock();
        try {
            return waiting.size();
        } finally {
            lock.unlock();
        }
    }

    /// Takes bytes until [#release] gives them back. Never blocks.
    ///
    /// @throws TerraneException.Unavailable if that would exceed the limit; nothing is taken
    public void acquire(long bytes) {
        long before = used.getAndAdd(bytes);
        if (before + bytes > limitBytes) {
            used.addAndGet(-bytes);
            throw new TerraneException.Unavailable(
                    ErrorCode.OVERLOADED, full(before), TerraneException.RETRY_DELAY, null);
        }
    }

    /// As [#acquire], whatever the limit.
    public void force(long bytes) {
        used.addAndGet(bytes);
    }

    public void release(long bytes) {
        used.addAndGet(-bytes);
        // A request says that it waits before it looks at `used` again, so one of both sees the
        // other.
        if (hasWaiting) {
            lock.lock();
            try {
                signalFirst();
            } finally {
                lock.unlock();
            }
        }
    }

    private void signalFirst() {
        if (!waiting.isEmpty()) {
            waiting.getFirst().signal();
        }
    }

    /// Takes bytes for a request of a client. One request may exceed the limit while no other uses
    /// any memory: its size has been checked before, and it could otherwise never be served.
    ///
    /// @throws TerraneException.Unavailable if other requests use too much; nothing is taken
    public Reservation reserve(long bytes) {
        var reservation = new Reservation();
        reservation.grow(bytes);
        return reservation;
    }

    /// As [#reserve(long)], but waits for memory. Requests get it in the order in which they came.
    ///
    /// @throws TerraneException.Unavailable if other requests use too much for so long
    public Reservation reserve(long bytes, Clock clock, Duration timeout)
            throws InterruptedException {
        var reservation = new Reservation();
        lock.lockInterruptibly();
        var turn = lock.newCondition();
        try {
            waiting.addLast(turn);
            hasWaiting = true;
            long deadlineNanos = clock.nanosAfter(timeout);
            while (!waiting.getFirst().equals(turn) || !reservation.tryGrow(bytes)) {
                if (clock.passed(deadlineNanos)) {
                    throw refusal();
                }
                var _ = clock.await(turn, clock.until(deadlineNanos));
            }
            return reservation;
        } finally {
            waiting.remove(turn);
            hasWaiting = !waiting.isEmpty();
            signalFirst();
            lock.unlock();
        }
    }

    /// Takes bytes for something that must not be refused any more. Further requests are refused
    /// earlier for it.
    public Reservation take(long bytes) {
        var reservation = new Reservation();
        used.addAndGet(bytes);
        reservation.own.addAndGet(bytes);
        return reservation;
    }

    /// For a client whose request finds no room.
    public TerraneException.Unavailable refusal() {
        return new TerraneException.Unavailable(
                ErrorCode.OVERLOADED, full(used.get()), CLIENT_RETRY_DELAY, null);
    }

    private String full(long usedBytes) {
        return "too much memory in use for %s, retry later: used_bytes=%d limit_bytes=%d"
                .formatted(purpose, usedBytes, limitBytes);
    }

    /// The bytes of one request. Closing it releases them.
    public final class Reservation implements AutoCloseable {
        private final AtomicLong own = new AtomicLong();

        private Reservation() {}

        /// @throws TerraneException.Unavailable if other requests use too much; the reservation
        ///   keeps what it had
        public void grow(long bytes) {
            if (!tryGrow(bytes)) {
                throw refusal();
            }
        }

        private boolean tryGrow(long bytes) {
            long before = used.getAndAdd(bytes);
            if (before > own.get() && before + bytes > limitBytes) {
                used.addAndGet(-bytes);
                return false;
            }
            own.addAndGet(bytes);
            return true;
        }

        @Override
        public void close() {
            release(own.getAndSet(0));
        }
    }
}
