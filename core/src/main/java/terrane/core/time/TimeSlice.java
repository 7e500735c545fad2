package terrane.core.time;

import java.time.Duration;

/// Makes a busy virtual thread free its carrier now and then. Nothing else takes it away, and after
/// `Thread.yield` busy threads would only take turns with each other. For one thread.
public final class TimeSlice {
    private static final Duration LENGTH = Duration.ofMillis(10);
    private static final Duration PAUSE = Duration.ofNanos(200_000);
    private static final Duration PAUSE_MAX = Duration.ofMillis(100);

    private final Clock clock;
    private long endNanos;

    public TimeSlice(Clock clock) {
        this.clock = clock;
        this.endNanos = clock.nanosAfter(LENGTH);
    }

    /// An interrupt ends the pause, and stays set.
    public void pauseIfOver() {
        if (clock.passed(endNanos)) {
            try {
                long due = clock.nanosAfter(PAUSE);
                clock.sleep(PAUSE);
                // If it had to wait for a carrier, others do too. A carrier turns to them only when
                // no busy thread is ready.
                clock.sleep(
                        Duration.ofNanos(
                                Math.clamp(2 * (clock.nanos() - due), 0, PAUSE_MAX.toNanos())));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            endNanos = clock.nanosAfter(LENGTH);
        }
    }
}
