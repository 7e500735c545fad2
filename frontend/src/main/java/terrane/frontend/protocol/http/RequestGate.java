package terrane.frontend.protocol.http;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Counts running requests, and refuses new ones when the frontend shuts down.
public final class RequestGate {
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition left = lock.newCondition();
    private int inside;
    private long leftNanos;
    private boolean isSendingClientsAway;
    private boolean closed;
    private volatile Optional<TerraneException> clusterFailure = Optional.empty();

    public RequestGate(Clock clock) {
        this.clock = clock;
        this.leftNanos = clock.nanos();
    }

    /// @throws TerraneException.Unavailable once the frontend shuts down
    void enter() {
        lock.lock();
        try {
            if (closed) {
                throw TerraneException.unavailable(
                        ErrorCode.SHUTTING_DOWN, "this frontend is shutting down");
            }
            inside++;
        } finally {
            lock.unlock();
        }
    }

    void leave() {
        lock.lock();
        try {
            inside--;
            leftNanos = clock.nanos();
            left.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Whether no request has run since a moment.
    public boolean isQuietSince(long nanos) {
        lock.lock();
        try {
            return inside == 0 && leftNanos - nanos < 0;
        } finally {
            lock.unlock();
        }
    }

    boolean open() {
        lock.lock();
        try {
            return !closed;
        } finally {
            lock.unlock();
        }
    }

    /// Whether clients should send their requests to this frontend.
    boolean isReady() {
        lock.lock();
        try {
            return !isSendingClientsAway && !closed;
        } finally {
            lock.unlock();
        }
    }

    /// Why the cluster cannot take the writes of this frontend. Requests are let in all the same,
    /// because queries may work.
    Optional<TerraneException> clusterFailure() {
        return clusterFailure;
    }

    public void setClusterFailure(Optional<TerraneException> failure) {
        clusterFailure = failure;
    }

    /// Tells clients and load balancers from now on that they should go to another frontend, and
    /// answers their requests all the same. Blocks for `time`.
    public void sendClientsAway(Duration time) throws InterruptedException {
        lock.lock();
        try {
            isSendingClientsAway = true;
        } finally {
            lock.unlock();
        }
        clock.sleep(time);
    }

    /// Refuses new requests and waits for the running ones.
    ///
    /// @return whether all of them ended in time
    public boolean drain(Duration atMost) throws InterruptedException {
        long deadline = clock.nanosAfter(atMost);
        lock.lockInterruptibly();
        try {
            closed = true;
            while (inside > 0 && !clock.passed(deadline)) {
                clock.await(left, clock.until(deadline));
            }
            return inside == 0;
        } finally {
            lock.unlock();
        }
    }
}
