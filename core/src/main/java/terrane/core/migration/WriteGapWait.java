package terrane.core.migration;

import java.time.Duration;
import java.util.Optional;

/// Decides how long to wait for the write gap of a migration that has just ended. Frontends report
/// it on their own, one after the other, and the gap only grows.
public final class WriteGapWait {
    /// How long after a change of leader the first write of a slow client still counts.
    public static final Duration FIRST_WRITE_TIMEOUT = Duration.ofSeconds(2);

    /// A frontend with writers reports something a tenth of a second after it learns of the change.
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(1);

    /// For the reports of other frontends.
    private static final Duration SETTLE_DELAY = Duration.ofMillis(200);

    private final long beganNanos;
    private Optional<Duration> known = Optional.empty();
    private long changedNanos;

    public WriteGapWait(long beganNanos) {
        this.beganNanos = beganNanos;
        this.changedNanos = beganNanos;
    }

    /// @param gap as the procedure has it now; zero if clients write, but none has waited yet
    public boolean isOver(Optional<Duration> gap, long nanos) {
        if (!gap.equals(known)) {
            known = gap;
            changedNanos = nanos;
        }
        long waited = nanos - beganNanos;
        if (gap.isEmpty()) {
            return waited >= REPORT_TIMEOUT.toNanos();
        }
        return waited >= FIRST_WRITE_TIMEOUT.plus(SETTLE_DELAY).toNanos()
                || (gap.get().isPositive() && nanos - changedNanos >= SETTLE_DELAY.toNanos());
    }
}
