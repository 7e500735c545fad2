package terrane.core.lease;

import java.time.Duration;

/// How long a lease lasts for its holder, and how much longer the metasrv honours it.
///
/// @param duration what the holder counts, from when it sent its heartbeat
public record LeaseTerms(Duration duration) {
    /// Two clocks of the same kind drift apart by far less than 1 % (a quartz oscillator: 0.01 %).
    private static final int DRIFT_PERCENT = 1;

    private static final Duration DRIFT_CONSTANT = Duration.ofMillis(20);

    /// How long after its reply the metasrv considers the lease expired.
    public Duration honoured() {
        return duration.plus(Duration.ofNanos(duration.toNanos() * DRIFT_PERCENT / 100))
                .plus(DRIFT_CONSTANT);
    }

    /// A sixth of the lease, so that five heartbeats may fail before it expires.
    public Duration heartbeatInterval() {
        return Duration.ofNanos(duration.toNanos() / 6);
    }
}
