package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.memory.MemoryTurns;

import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Counts what one query holds against the limit for all queries. Thread-safe.
public final class QueryMemory implements AutoCloseable {
    /// What a shared text takes besides its characters.
    private static final long TEXT_BYTES = 88;

    private final MemoryLimiter limiter;
    private final Runnable pause;
    private final AtomicLong heldBytes = new AtomicLong();

    /// The names and values of labels. They stay until the query ends.
    private final Map<String, String> texts = new ConcurrentHashMap<>();

    private final AtomicLong textBytes = new AtomicLong();

    /// Null if the query cannot begin again.
    private volatile MemoryTurns.@Nullable Turn turn;

    private volatile boolean hasGivenWay;

    /// Can begin again for as long as it adds memory.
    public interface Work<T> {
        T run() throws InterruptedException;
    }

    public QueryMemory(MemoryLimiter limiter) {
        this(limiter, () -> {});
    }

    /// @param pause runs at each [#checkpoint]
    public QueryMemory(MemoryLimiter limiter, Runnable pause) {
        this.pause = pause;
        this.limiter = limiter;
    }

    /// For all queries of a frontend or of a datanode.
    public static MemoryLimiter newLimiter() {
        return new MemoryLimiter("PromQL queries", HeapLimit.of(4L << 30, 6));
    }

    /// Runs the query. If others leave it no room, it frees all that it holds, and begins again in
    /// its turn.
    ///
    /// @param turns of the same limiter
    /// @param timeout for each wait
    /// @throws TerraneException.Unavailable if its turn does not come
    public <T> T inTurn(MemoryTurns turns, Duration timeout, Work<T> work)
            throws InterruptedException {
        var own = turns.newTurn();
        turn = own;
        try {
            while (true) {
                hasGivenWay = false;
                try {
                    return work.run();
                } catch (TerraneException.Rejected e) {
                    if (e.code() != ErrorCode.OVERLOADED || !hasGivenWay) {
                        throw e;
                    }
                }
                close();
                own.await(timeout);
            }
        } finally {
            endTurn();
        }
    }

    /// Call this before a result is sent, which may take long.
    public void endTurn() {
        var own = turn;
        turn = null;
        if (own != null) {
            own.close();
        }
    }

    /// @param bytes negative to give them back
    public void add(long bytes) {
        long held = heldBytes.addAndGet(bytes);
        if (bytes <= 0) {
            limiter.release(-bytes);
            return;
        }

        var own = turn;
        if ((own == null ? limiter.usedBytes() + bytes : held) > limitBytes()) {
            heldBytes.addAndGet(-bytes);
            throw TerraneException.rejected(
                    ErrorCode.OUT_OF_MEMORY,
                    "query processing would load too many samples into memory; select fewer series,"
                            + " a shorter range or a longer step: held_bytes=%d",
                    held - bytes);
        }
        limiter.force(bytes);
        if (own != null && !own.mayHold(held)) {
            add(-bytes);
            hasGivenWay = true;
            throw TerraneException.rejected(
                    ErrorCode.OVERLOADED,
                    "other PromQL queries have the memory; repeat this one later");
        }
    }

    /// For all queries together.
    long limitBytes() {
        return limiter.limitBytes();
    }

    /// Without the shared texts.
    public long heldBytes() {
        return heldBytes.get() - textBytes.get();
    }

    /// The one copy of a text that all labels of the query use.
    String share(String text) {
        var known = texts.putIfAbsent(text, text);
        if (known != null) {
            return known;
        }
        add(TEXT_BYTES + text.length());
        textBytes.addAndGet(TEXT_BYTES + text.length());
        return text;
    }

    /// A series without samples.
    StepSeries series(Labels labels, boolean isNameDropped, int steps) {
        add(labels.sizeBytes() + 8L * steps);
        double[] values = new double[steps];
        Arrays.fill(values, ABSENT);
        return new StepSeries(labels, isNameDropped, values);
    }

    /// Call this often in a long computation, so that it can be paused or ended.
    public void checkpoint() {
        pause.run();
        checkInterrupt();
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
        texts.clear();
        textBytes.set(0);
    }
}
