package terrane.core.time;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Writes the text of `/metrics` on a platform thread, which ends when nobody asks.
///
/// On a virtual thread, the JDK's `BufferedWriter` begins small and copies its buffer for each
/// write. Prometheus' library writes word by word, so one reply would allocate 8 MB.
public final class MetricsThread {
    /// Each request waits for its task, so the server's connections limit the queue.
    private final ThreadPoolExecutor pool =
            new ThreadPoolExecutor(
                    0,
                    1,
                    2,
                    TimeUnit.MINUTES,
                    new LinkedBlockingQueue<>(),
                    Threads.platformFactory("metrics"));

    /// Blocks until the text is written.
    public String write(Supplier<String> text) throws InterruptedException {
        try {
            return pool.submit(text::get).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the metrics cannot be written", e.getCause());
        }
    }
}
