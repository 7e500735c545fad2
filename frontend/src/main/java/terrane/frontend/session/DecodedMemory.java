package terrane.frontend.session;

import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.time.Clock;

import java.time.Duration;

/// The memory for requests whose values are objects until they are written: statements, logs and
/// spans. A short value takes up to fifty times its text, so they count by their values.
/// Thread-safe.
public final class DecodedMemory {
    /// A request that needs no more never waits.
    private static final long FREE_BYTES = HeapLimit.of(1 << 20, 4_096);

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final long CONSTANT_BYTES = 110;

    private final MemoryLimiter limiter =
            new MemoryLimiter("decoded requests", HeapLimit.of(4L << 30, 8));
    private final Clock clock;

    public DecodedMemory(Clock clock) {
        this.clock = clock;
    }

    /// Blocks until earlier requests have left room. One that needs more than there is runs nearly
    /// alone. The caller must have no other reservation here.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if that takes too long
    public MemoryLimiter.Reservation reserve(long bytes) throws InterruptedException {
        return bytes <= FREE_BYTES
                ? limiter.take(0)
                : limiter.reserve(Math.min(bytes, limiter.limitBytes() * 3 / 4), clock, TIMEOUT);
    }

    /// About what the parsed statements of a text take.
    public static long bytesOfSql(String sql) {
        long values = 0;
        for (int i = 0; i < sql.length(); i++) {
            values += sql.charAt(i) == ',' || sql.charAt(i) == '(' ? 1 : 0;
        }
        return 2L * sql.length() + CONSTANT_BYTES * values;
    }
}
