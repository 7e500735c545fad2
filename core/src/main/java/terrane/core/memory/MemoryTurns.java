package terrane.core.memory;

import terrane.core.MemoryLimiter;
import terrane.core.time.Clock;
import terrane.core.time.InterruptedOutage;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Lets queries take turns that fit into a [MemoryLimiter] alone, but not together. Nobody knows
/// beforehand what a query will need. So all begin, and when the memory is full, all but the oldest
/// may have to give way. One of these begins again for each query that ends. Thread-safe.
public final class MemoryTurns {
    /// A query with no more than this part of the limit needs no turn.
    private static final int SMALL_PART = 64;

    /// Results that are being sent have no turn, and free their memory without a signal.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

    private final MemoryLimiter limiter;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();

    /// The oldest first.
    private final Deque<Turn> running = new ArrayDeque<>();

    private final Deque<Turn> waiting = new ArrayDeque<>();

    /// How many run while others wait.
    private int places = 1;

    public MemoryTurns(MemoryLimiter limiter, Clock clock) {
        this.limiter = limiter;
        this.clock = clock;
    }

    public MemoryLimiter limiter() {
        return limiter;
    }

    public Turn newTurn() {
        return new Turn();
    }

    /// Of one query.
    public final class Turn implements AutoCloseable {
        private final Condition changed = lock.newCondition();
        private volatile boolean isRunning;
        private final LongAccumulator peakBytes = new LongAccumulator(Math::max, 0);

        private Turn() {}

        /// The oldest query may exceed the limit by a half, while the others give way. Small ones
        /// may by a little more, so that no large one holds up rules and dashboards.
        ///
        /// @param heldBytes of this query, which the limiter has counted
        /// @return false if the query must free them all, and call [#await]
        public boolean mayHold(long heldBytes) {
            long limit = limiter.limitBytes();
            long excess = limiter.usedBytes() - limit;
            if (heldBytes <= limit / SMALL_PART) {
                return excess <= limit / 2 + limit / 8;
            }
            peakBytes.accumulate(heldBytes);
            if (isRunning && excess <= 0) {
                return true;
            }
            lock.lock();
            try {
                if (!isRunning && waiting.isEmpty()) {
                    begin();
                }
                return isRunning && excess <= (running.getFirst().equals(this) ? limit / 2 : 0);
            } finally {
                lock.unlock();
            }
        }

        private void begin() {
            running.addLast(this);
            isRunning = true;
        }

        /// Gives way, and blocks until the query may begin again.
        ///
        /// @throws TerraneException.Unavailable if that takes too long
        public void await(Duration timeout) throws InterruptedOutage {
            long deadline = clock.nanosAfter(timeout);
            lock.lock();
            try {
                joinLine();
                while (!isNext()
                        || running.size() >= places
                        || limiter.usedBytes() > limiter.limitBytes() / 2) {
                    if (clock.passed(deadline)) {
                        throw limiter.refusal();
                    }
                    var _ = clock.await(changed, isNext() ? CHECK_INTERVAL : clock.until(deadline));
                }
                begin();
            } catch (InterruptedException e) {
                throw InterruptedOutage.of(e, limiter.refusal());
            } finally {
                waiting.remove(this);
                signalNext();
                lock.unlock();
            }
        }

        private void joinLine() {
            isRunning = false;
            if (running.remove(this)) {
                places = Math.max(1, running.size());
                waiting.addFirst(this);
            } else {
                waiting.addLast(this);
            }
        }

        private boolean isNext() {
            return waiting.getFirst().equals(this);
        }

        /// The query needs no more memory.
        @Override
        public void close() {
            if (!isRunning) {
                return;
            }
            lock.lock();
            try {
                isRunning = false;
                running.remove(this);
                places =
                        Math.clamp(
                                limiter.limitBytes() / Math.max(1, peakBytes.get()), 1, places + 1);
                signalNext();
            } finally {
                lock.unlock();
            }
        }
    }

    private void signalNext() {
        if (!waiting.isEmpty()) {
            waiting.getFirst().changed.signal();
        }
    }
}
