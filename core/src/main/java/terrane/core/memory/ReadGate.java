package terrane.core.memory;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.InterruptedOutage;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// The running reads of one frontend or datanode. It has no limit until [#shed] sets one, which
/// [#widen] then takes back step by step. Thread-safe.
public final class ReadGate {
    private static final int NO_LIMIT = Integer.MAX_VALUE;

    /// A limit with so many free places has done its work.
    private static final int FREE_PLACES_MAX = 64;

    private final String role;
    private final Duration retryDelay;
    private final ReentrantLock lock = new ReentrantLock();

    /// The oldest first.
    private final SequencedSet<Read> running = new LinkedHashSet<>();

    /// Were shed, and still have their memory.
    private final Set<Read> ending = new HashSet<>();

    private final Deque<Condition> waiting = new ArrayDeque<>();
    private int limit = NO_LIMIT;
    private long shedCount;

    /// @param shed since the start
    public record Counts(int running, int ending, int waiting, long shed, boolean isLimited) {}

    /// @param role for messages
    /// @param retryDelay what a refused caller is told to wait
    public ReadGate(String role, Duration retryDelay) {
        this.role = role;
        this.retryDelay = retryDelay;
    }

    /// Has its place until it is closed.
    public final class Read implements AutoCloseable {
        private final Consumer<TerraneException.Unavailable> abort;

        private Read(Consumer<TerraneException.Unavailable> abort) {
            this.abort = abort;
        }

        @Override
        public void close() {
            lock.lock();
            try {
                running.remove(this);
                ending.remove(this);
                signalFirst();
            } finally {
                lock.unlock();
            }
        }
    }

    /// Never blocks, so the caller may have other places.
    ///
    /// @param abort ends the read from another thread; may come just after it was closed
    /// @throws TerraneException.Unavailable if there is no place
    public Read enter(Consumer<TerraneException.Unavailable> abort) {
        lock.lock();
        try {
            if (running.size() >= limit) {
                throw overload();
            }
            var read = new Read(abort);
            running.add(read);
            return read;
        } finally {
            lock.unlock();
        }
    }

    /// As [#enter], but waits for a place. Callers get theirs in the order in which they came.
    public Read await(Consumer<TerraneException.Unavailable> abort) throws InterruptedOutage {
        var turn = lock.newCondition();
        lock.lock();
        try {
            waiting.addLast(turn);
            while (!waiting.getFirst().equals(turn) || running.size() >= limit) {
                turn.await();
            }
            return enter(abort);
        } catch (InterruptedException e) {
            throw InterruptedOutage.of(e, overload());
        } finally {
            waiting.remove(turn);
            signalFirst();
            lock.unlock();
        }
    }

    /// Ends all reads but the oldest, which have come furthest, and admits no more than are left.
    ///
    /// @return how many it has ended
    public int shed(int kept) {
        var ended = new ArrayList<Read>();
        lock.lock();
        try {
            while (running.size() > kept) {
                ended.add(running.removeLast());
            }
            ending.addAll(ended);
            shedCount += ended.size();
            limit = kept;
        } finally {
            lock.unlock();
        }
        ended.forEach(read -> read.abort.accept(overload()));
        return ended.size();
    }

    /// Admits one more read at a time.
    public void widen() {
        lock.lock();
        try {
            limit = limit - running.size() >= FREE_PLACES_MAX ? NO_LIMIT : limit + 1;
            signalFirst();
        } finally {
            lock.unlock();
        }
    }

    public Counts counts() {
        lock.lock();
        try {
            return new Counts(
                    running.size(), ending.size(), waiting.size(), shedCount, limit < NO_LIMIT);
        } finally {
            lock.unlock();
        }
    }

    private void signalFirst() {
        if (!waiting.isEmpty()) {
            waiting.getFirst().signal();
        }
    }

    private TerraneException.Unavailable overload() {
        return new TerraneException.Unavailable(
                ErrorCode.OVERLOADED,
                ("the heap of the %s is too full for this query; repeat it later, run fewer large"
                                + " queries at a time, or give the process more heap")
                        .formatted(role),
                retryDelay,
                null);
    }
}
