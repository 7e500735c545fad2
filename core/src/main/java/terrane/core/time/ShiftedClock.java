package terrane.core.time;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;

/// The clock of a machine that was booted at another time, and so has other ticks.
public record ShiftedClock(Clock clock, Duration ahead) implements Clock {
    @Override
    public long nanos() {
        return clock.nanosAfter(ahead);
    }

    @Override
    public Instant now() {
        return clock.now();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        clock.sleep(duration);
    }

    @Override
    public boolean await(Condition condition, Duration duration) throws InterruptedException {
        return clock.await(condition, duration);
    }

    @Override
    public <T> @Nullable T poll(BlockingQueue<T> queue, Duration duration)
            throws InterruptedException {
        return clock.poll(queue, duration);
    }

    @Override
    public <T> T get(Future<T> future, Duration duration)
            throws InterruptedException, ExecutionException, TimeoutException {
        return clock.get(future, duration);
    }
}
