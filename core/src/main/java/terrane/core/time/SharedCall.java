package terrane.core.time;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Lets threads that ask the same question at the same time share one call. One call runs at a
/// time. A thread gets the result or the failure of a call that began after it asked, so nothing is
/// stale.
public final class SharedCall<T> {
    private final Call<T> call;
    private final ReentrantLock calling = new ReentrantLock(true);
    private final AtomicLong begunCount = new AtomicLong();
    private @Nullable Ended<T> last; // guarded by the lock

    public interface Call<T> {
        T run() throws InterruptedException;
    }

    private record Ended<T>(long number, Supplier<T> outcome) {}

    public SharedCall(Call<T> call) {
        this.call = call;
    }

    /// Blocks for the call that runs now, and for one more.
    public T get() throws InterruptedException {
        long begunBefore = begunCount.get();
        calling.lockInterruptibly();
        try {
            var ended = last;
            if (ended == null || ended.number() <= begunBefore) {
                ended = new Ended<>(begunCount.incrementAndGet(), run());
                last = ended;
            }
            return ended.outcome().get();
        } finally {
            calling.unlock();
        }
    }

    private Supplier<T> run() throws InterruptedException {
        try {
            T result = call.run();
            return () -> result;
        } catch (TerraneException e) {
            return () -> {
                throw e;
            };
        }
    }
}
