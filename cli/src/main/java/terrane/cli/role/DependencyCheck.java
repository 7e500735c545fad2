package terrane.cli.role;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageCheck;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Tells `/ready` whether Kafka or the shared storage works. It checks only while somebody asks,
/// and once in an interval however often they do, because requests to an object store cost money.
public final class DependencyCheck implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DependencyCheck.class.getName());

    /// A check that has run for so long counts as failed until it ends.
    static final Duration REPLY_TIMEOUT = Duration.ofSeconds(4);

    /// After a failure, so that a node is ready soon after the repair.
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final Dependency dependency;
    private final Check check;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    private @Nullable Result last;
    private @Nullable Running running;

    enum Dependency {
        KAFKA("Kafka", ErrorCode.WAL_UNAVAILABLE, Duration.ofSeconds(3)),
        STORAGE("the shared storage", ErrorCode.STORAGE_UNAVAILABLE, Duration.ofSeconds(10));

        private final String text;
        private final ErrorCode code;
        private final Duration interval;

        Dependency(String text, ErrorCode code, Duration interval) {
            this.text = text;
            this.code = code;
            this.interval = interval;
        }
    }

    interface Check {
        /// @throws TerraneException with the reason, if the dependency does not work
        void run() throws InterruptedException;
    }

    private record Result(long nanos, Optional<TerraneException> failure) {}

    private record Running(Thread thread, long deadlineNanos) {}

    DependencyCheck(Dependency dependency, Check check, Clock clock) {
        this.dependency = dependency;
        this.check = check;
        this.clock = clock;
    }

    /// Reads the object that this node has seen at its start. So it also notices a store that
    /// replies and is empty, such as a folder that is no longer mounted.
    static void checkStorage(ObjectStore store) throws InterruptedException {
        if (store.read(StorageCheck.OBJECT).isEmpty()) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "the shared storage has lost an object; mount it again, or if only that object"
                            + " was deleted, restart a node: object=%s",
                    StorageCheck.OBJECT);
        }
    }

    /// Why the dependency does not work. Returns at once if there is a recent result, and otherwise
    /// waits for a new one.
    Optional<TerraneException> failure() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            refresh();
            while (running != null
                    && isOlderThan(dependency.interval.multipliedBy(2))
                    && !clock.passed(running.deadlineNanos())) {
                clock.await(ended, clock.until(running.deadlineNanos()));
            }
            return known();
        } finally {
            lock.unlock();
        }
    }

    /// As [#failure], but never waits. For callers that ask all the time.
    Optional<TerraneException> lastFailure() {
        lock.lock();
        try {
            refresh();
            return known();
        } finally {
            lock.unlock();
        }
    }

    private void refresh() {
        boolean hasFailed = last != null && last.failure().isPresent();
        if (running == null && isOlderThan(hasFailed ? RETRY_INTERVAL : dependency.interval)) {
            running =
                    new Running(
                            Threads.virtual("dependency-check", this::run),
                            clock.nanosAfter(REPLY_TIMEOUT));
        }
    }

    private boolean isOlderThan(Duration age) {
        return last == null || clock.nanos() - last.nanos() >= age.toNanos();
    }

    private Optional<TerraneException> known() {
        var failure = last == null ? Optional.<TerraneException>empty() : last.failure();
        if (failure.isEmpty() && running != null && clock.passed(running.deadlineNanos())) {
            return Optional.of(
                    TerraneException.unavailable(
                            dependency.code, "%s does not reply", dependency.text));
        }
        return failure;
    }

    private void run() {
        try {
            check.run();
            end(Optional.empty());
        } catch (TerraneException e) {
            end(Optional.of(e));
        } catch (RuntimeException e) {
            end(
                    Optional.of(
                            TerraneException.unavailable(
                                    dependency.code, "cannot check %s: %s", dependency.text, e)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void end(Optional<TerraneException> failure) {
        lock.lock();
        try {
            var before = last == null ? Optional.<TerraneException>empty() : last.failure();
            if (!failure.map(TerraneException::code).equals(before.map(TerraneException::code))) {
                failure.ifPresentOrElse(
                        e -> LOG.log(Level.WARNING, "not ready: {0}", describe(e)),
                        () -> LOG.log(Level.INFO, "{0} works again", dependency.text));
            }
            last = new Result(clock.nanos(), failure);
            running = null;
            ended.signalAll();
        } finally {
            lock.unlock();
        }
    }

    static String describe(TerraneException failure) {
        return "%s (%s)".formatted(failure.text(), failure.code().text());
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (running != null) {
                running.thread().interrupt();
            }
        } finally {
            lock.unlock();
        }
    }
}
