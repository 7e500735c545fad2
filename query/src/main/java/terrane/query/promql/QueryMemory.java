package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/// Counts what one query holds against the limit for all queries. Thread-safe.
public final class QueryMemory implements AutoCloseable {
    private final MemoryLimiter limiter;
    private final AtomicLong heldBytes = new AtomicLong();

    public QueryMemory(MemoryLimiter limiter) {
        this.limiter = limiter;
    }

    /// For all queries of a frontend or of a datanode.
    public static MemoryLimiter newLimiter() {
        return new MemoryLimiter("PromQL queries", HeapLimit.of(4L << 30, 6));
    }

    /// @param bytes negative to give them back
    public void add(long bytes) {
        try {
            if (bytes > 0) {
                limiter.acquire(bytes);
            } else if (bytes < 0) {
                limiter.release(-bytes);
            }
        } catch (TerraneException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.OUT_OF_MEMORY,
                    "query processing would load too many samples into memory; select fewer series,"
                            + " a shorter range or a longer step: held_bytes="
                            + heldBytes,
                    e);
        }
        heldBytes.addAndGet(bytes);
    }

    long heldBytes() {
        return heldBytes.get();
    }

    /// A series without samples.
    StepSeries series(Labels labels, boolean isNameDropped, int steps) {
        add(labels.sizeBytes() + 8L * steps);
        double[] values = new double[steps];
        Arrays.fill(values, ABSENT);
        return new StepSeries(labels, isNameDropped, values);
    }

    /// Ends a long computation if its query was ended.
    public static void checkInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw TerraneException.rejected(ErrorCode.CANCELLED, "the query was cancelled");
        }
    }

    @Override
    public void close() {
        add(-heldBytes.get());
    }
}
