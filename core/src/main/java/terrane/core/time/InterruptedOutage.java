package terrane.core.time;

import terrane.core.TerraneException;

import java.time.Duration;

/// An interrupt that came while a thread was waiting to try an unavailable node again. A query
/// whose time ends so was not slow.
public final class InterruptedOutage extends InterruptedException {
    private static final long serialVersionUID = 1;

    private final TerraneException outage;

    private InterruptedOutage(TerraneException outage) {
        super(outage.text());
        this.outage = outage;
    }

    /// Sleeps before the next attempt.
    ///
    /// @param outage why the last attempt failed
    public static void sleep(Clock clock, Duration delay, TerraneException outage)
            throws InterruptedOutage {
        try {
            clock.sleep(delay);
        } catch (InterruptedException e) {
            throw of(e, outage);
        }
    }

    public static InterruptedOutage of(InterruptedException interrupt, TerraneException outage) {
        var told = new InterruptedOutage(outage);
        told.initCause(interrupt);
        return told;
    }

    public TerraneException outage() {
        return outage;
    }
}
