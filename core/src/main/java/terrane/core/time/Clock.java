package terrane.core.time;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;

/// Reads the time, and waits with a timeout. All code waits by this interface, so that the
/// simulation can replace the time.
public interface Clock {
    /// Nanoseconds that also count while the machine is suspended (CLOCK_BOOTTIME). Only
    /// differences between values of the same machine have a meaning.
    long nanos();

    /// Wall-clock time, for reports and logs. No decision may depend on it, except whether a token
    /// has expired and when regions may move automatically.
    Instant now();

    void sleep(Duration duration) throws InterruptedException;

    /// Waits on `condition`, whose lock the caller holds, at most for `duration`.
    ///
    /// @return false if the time ran out; true otherwise, also on a spurious wake-up
    boolean await(Condition condition, Duration duration) throws InterruptedException;

    /// @return the head of the queue, or null if it stayed empty
    <T> @Nullable T poll(BlockingQueue<T> queue, Duration duration) throws InterruptedException;

    /// @throws TimeoutException if the future was not done in time; it is not cancelled
    <T> T get(Future<T> future, Duration duration)
            throws InterruptedException, ExecutionException, TimeoutException;

    default long nanosAfter(Duration duration) {
        return nanos() + duration.toNanos();
    }

    /// The time left until `deadlineNanos`; zero if it has passed.
    default Duration until(long deadlineNanos) {
        return Duration.ofNanos(Math.max(0, deadlineNanos - nanos()));
    }

    /// The time until [#nanos] is the next multiple of `interval`. Loops that wait for it wake the
    /// processor together, also those of several processes on one machine. Each wake-up costs more
    /// than the checks of an idle node do.
    default Duration untilTick(Duration interval) {
        return interval.minusNanos(Math.floorMod(nanos(), interval.toNanos()));
    }

    default void sleepUntilTick(Duration interval) throws InterruptedException {
        sleep(untilTick(interval));
    }

    default boolean passed(long deadlineNanos) {
        return nanos() - deadlineNanos >= 0;
    }
}
