package terrane.frontend.catalog;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.wire.message.FrontendRequest.GetCluster;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// The format level of the cluster, as a frontend knows it. A level never falls, so the metasrv is
/// asked only while the known one is too low.
public final class ClusterLevel {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// For a request that can do without the answer.
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

    /// For so long [#has] goes by an answer that was too low.
    private static final Duration ANSWER_AGE_MAX = Duration.ofSeconds(2);

    private final Source source;
    private final Clock clock;

    private volatile FormatLevel known = FormatLevel.RELEASE_2;
    private volatile long askAgainNanos;
    private final AtomicBoolean isAsking = new AtomicBoolean();

    interface Source {
        FormatLevel level(Duration atMost) throws InterruptedException;
    }

    ClusterLevel(Source source, Clock clock) {
        this.source = source;
        this.clock = clock;
        this.askAgainNanos = clock.nanos();
    }

    static FormatLevel ask(MetasrvClient metasrv, Duration atMost) throws InterruptedException {
        try {
            return new FormatLevel(metasrv.call(new GetCluster(), atMost).formatLevel());
        } catch (TerraneException.Corrupt e) {
            // The metasrv leader is of a release that does not know the request.
            return FormatLevel.RELEASE_2;
        }
    }

    /// For requests that come often. It may miss a raise of the last seconds.
    ///
    /// @throws TerraneException if it must ask, and no metasrv replies
    public boolean has(FormatLevel wanted) throws InterruptedException {
        return known.isAtLeast(wanted)
                || (clock.passed(askAgainNanos) && refresh().isAtLeast(wanted));
    }

    /// As [#has], but it never waits: it asks in the background, and is false meanwhile.
    public boolean isKnownToHave(FormatLevel wanted) {
        if (known.isAtLeast(wanted)) {
            return true;
        }
        if (clock.passed(askAgainNanos) && isAsking.compareAndSet(false, true)) {
            Threads.virtual("format-level", this::refreshQuietly);
        }
        return false;
    }

    private void refreshQuietly() {
        try {
            var _ = refresh();
        } catch (TerraneException e) {
            askAgainNanos = clock.nanosAfter(ANSWER_AGE_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            isAsking.set(false);
        }
    }

    /// As [#has], for requests that must work while no metasrv does: then it is false.
    public boolean hasIfAvailable(FormatLevel wanted) throws InterruptedException {
        if (!known.isAtLeast(wanted) && clock.passed(askAgainNanos)) {
            try {
                var _ = learn(source.level(SHORT_TIMEOUT));
            } catch (TerraneException e) {
                askAgainNanos = clock.nanosAfter(ANSWER_AGE_MAX);
            }
        }
        return known.isAtLeast(wanted);
    }

    /// @param feature for people: `downsampling`
    /// @throws TerraneException.Rejected if the cluster has a lower level now
    public void require(FormatLevel wanted, String feature) throws InterruptedException {
        if (!known.isAtLeast(wanted) && !refresh().isAtLeast(wanted)) {
            throw TerraneException.rejected(
                    ErrorCode.FORMAT_TOO_OLD,
                    "%s needs format level %s, and the cluster has %s; start every process with"
                            + " this release, then run 'terrane upgrade'",
                    feature,
                    wanted,
                    known);
        }
    }

    private FormatLevel refresh() throws InterruptedException {
        return learn(source.level(TIMEOUT));
    }

    private synchronized FormatLevel learn(FormatLevel level) {
        if (level.isAtLeast(known)) {
            known = level;
        }
        askAgainNanos = clock.nanosAfter(ANSWER_AGE_MAX);
        return known;
    }
}
