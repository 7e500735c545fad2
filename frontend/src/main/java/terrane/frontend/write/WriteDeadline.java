package terrane.frontend.write;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Durations;
import terrane.core.time.Threads;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;

/// When `frontend.write.timeout` is over for one request. Creating its tables and writing its rows
/// share this time.
///
/// @param timeout the whole time, for messages
public record WriteDeadline(Clock clock, long nanos, Duration timeout) {
    /// Creates or extends tables.
    public interface SchemaChange {
        void run() throws InterruptedException;
    }

    public static WriteDeadline after(Duration timeout, Clock clock) {
        return new WriteDeadline(clock, clock.nanosAfter(timeout), timeout);
    }

    public Duration remaining() {
        return clock.until(nanos);
    }

    /// Runs the change on a thread of its own, and interrupts it when the time is over, whatever it
    /// waits for. What the metasrv has begun by then goes on.
    ///
    /// @throws TerraneException.Unavailable if the time is over
    public void await(SchemaChange change) throws InterruptedException {
        var task =
                new FutureTask<@Nullable Void>(() -> {
                    change.run();
                    return null;
                });
        var thread = Threads.virtual("schema-change", task);
        try {
            clock.get(task, remaining());
        } catch (TimeoutException e) {
            throw new TerraneException.Unavailable(
                    ErrorCode.TIMED_OUT,
                    "the request's new tables and columns were not ready in time, and no row was"
                            + " written; those that exist by now stay, so send the request again:"
                            + " frontend.write.timeout="
                            + Durations.format(timeout),
                    Duration.ZERO,
                    e);
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case InterruptedException interrupted -> throw interrupted;
                case RuntimeException unchecked -> throw unchecked;
                case Error error -> throw error;
                case null, default -> throw new IllegalStateException("a change failed", e);
            }
        } finally {
            thread.interrupt();
        }
    }
}
