package terrane.frontend;

import terrane.core.time.Clock;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Condition;

/// Moves only when it is asked to sleep.
public final class SleepClock implements Clock {
    private long nanos;

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public Instant now() {
        return Instant.EPOCH.plusNanos(nanos);
    }

    @Override
    public void sleep(Duration duration) {
        nanos += duration.toNanos();
    }

    @Override
    public boolean await(Condition condition, Duration duration) {
        throw new UnsupportedOperationException();
    }

    @Override
    public <T> T poll(BlockingQueue<T> queue, Duration duration) {
        throw new UnsupportedOperationException();
    }

    @Override
    public <T> T get(Future<T> future, Duration duration) {
        throw new UnsupportedOperationException();
    }
}
