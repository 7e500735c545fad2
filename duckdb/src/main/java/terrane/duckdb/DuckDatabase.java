package terrane.duckdb;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;

import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// An in-memory DuckDB database. It has a memory limit, and its statements can use no file outside
/// its folders and change no setting. Its calls run on a few platform threads, because native calls
/// pin virtual threads.
public final class DuckDatabase implements AutoCloseable {
    /// Sessions at once on a datanode, which are scans. An idle one is a connection of some ten
    /// kilobytes and a stream with a megabyte of buffered rows: 64 MiB in all. Each has one step at
    /// most in the pool's queue, a step takes some milliseconds on average, so the last waits for
    /// about a second; then it is better to say no.
    public static final int SESSIONS_MAX = 64;

    /// Queries of a frontend that run or wait, for each thread: at 100 ms each, the last in line
    /// waits for about two seconds.
    private static final int QUEUED_PER_THREAD_MAX = 16;

    /// What a chunk of rows on its way into DuckDB may take; it is copied at once.
    private static final long ARROW_BYTES_MAX = 512L << 20;

    /// Of a frontend's database.
    ///
    /// @param folder for what does not fit into memory; made if it is not there
    /// @param memoryBytes what all queries together may use before they spill
    /// @param threads that run queries, and as many for DuckDB's own work
    public record Limits(Path folder, long memoryBytes, int threads) {}

    /// Of a datanode's database.
    ///
    /// @param memoryBytes for everything that DuckDB holds; what does not fit is spilled
    /// @param threads that DuckDB computes with, and as many for our calls into it
    /// @param spill a folder for what does not fit into memory
    /// @param folders which SQL may read and write; nothing else on this machine
    /// @param stepTimeout how long one step may take
    public record Settings(
            long memoryBytes, int threads, Path spill, List<Path> folders, Duration stepTimeout) {
        public Settings {
            folders = List.copyOf(folders);
        }
    }

    private final DuckInstances instances;
    private final BufferAllocator allocator = new RootAllocator(ARROW_BYTES_MAX);
    private final DuckErrors errors;
    private final ExecutorService pool;
    private final int sessionsMax;
    private final Semaphore places;
    private final Clock clock;
    private final Set<DuckSession> sessions = ConcurrentHashMap.newKeySet();
    private final Duration stepTimeout;

    private DuckDatabase(
            DuckInstances instances,
            DuckErrors errors,
            ExecutorService pool,
            int sessionsMax,
            Duration stepTimeout,
            Clock clock) {
        this.instances = instances;
        this.errors = errors;
        this.pool = pool;
        this.sessionsMax = sessionsMax;
        this.places = new Semaphore(sessionsMax);
        this.stepTimeout = stepTimeout;
        this.clock = clock;
    }

    /// Starts a datanode's database; blocks for some ten milliseconds.
    public static DuckDatabase open(Settings settings, Clock clock) {
        var limits = new Limits(settings.spill(), settings.memoryBytes(), settings.threads());
        return new DuckDatabase(
                DuckInstances.one(limits, settings.folders()),
                DuckErrors.DATANODE,
                Threads.nativePool("duck", Math.max(2, settings.threads())),
                SESSIONS_MAX,
                settings.stepTimeout(),
                clock);
    }

    /// Starts a frontend's database, whose statements can use no files.
    public static DuckDatabase open(Limits limits, Clock clock) {
        return open(limits, List.of(), clock);
    }

    /// Starts a frontend's database whose statements can use the files in its folder. No client's
    /// SQL must run in it.
    public static DuckDatabase openWithFiles(Limits limits, Clock clock) {
        return open(limits, List.of(limits.folder()), clock);
    }

    /// As [#openWithFiles(Limits, Clock)], with a second folder.
    public static DuckDatabase openWithFiles(Limits limits, Path other, Clock clock) {
        return open(limits, List.of(limits.folder(), other), clock);
    }

    private static DuckDatabase open(Limits limits, List<Path> folders, Clock clock) {
        try {
            Files.createDirectories(limits.folder());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create folder " + limits.folder(), e);
        }
        return new DuckDatabase(
                folders.isEmpty() ? DuckInstances.two(limits) : DuckInstances.one(limits, folders),
                DuckErrors.FRONTEND,
                Threads.nativePool("select", limits.threads()),
                limits.threads() * QUEUED_PER_THREAD_MAX,
                Duration.ofDays(365),
                clock);
    }

    /// A session in which each step has [Settings#stepTimeout], for results that are read slowly.
    ///
    /// @throws TerraneException.Unavailable with code OVERLOADED if there are too many
    public DuckSession session() {
        return session(() -> stepTimeout);
    }

    /// A session whose steps share one deadline.
    ///
    /// @throws TerraneException.Unavailable with code OVERLOADED if there are too many
    public DuckSession session(long deadlineNanos) {
        return session(() -> clock.until(deadlineNanos));
    }

    /// As [#session(long)], for statements that take some milliseconds. They run on one thread and
    /// with little memory, until [DuckSession#useAllThreads].
    public DuckSession serialSession(long deadlineNanos) {
        return session(deadlineNanos).serial();
    }

    private DuckSession session(Supplier<Duration> timeLeft) {
        if (!places.tryAcquire()) {
            throw errors.overloaded(sessionsMax);
        }
        var session =
                new DuckSession(instances, allocator, pool, errors, clock, timeLeft, this::forget);
        sessions.add(session);
        return session;
    }

    private void forget(DuckSession session) {
        sessions.remove(session);
        places.release();
    }

    /// Where the rows of a frontend's queries are kept.
    public BufferAllocator allocator() {
        return allocator;
    }

    /// An empty file, for work that holds no session. The caller closes it.
    public ScratchFile scratchFile() throws IOException {
        return new ScratchFile(instances.limits().folder());
    }

    /// As [DuckSession#checkTime], for such work.
    public void checkTime(long deadlineNanos) {
        if (clock.passed(deadlineNanos)) {
            throw errors.timedOut(Duration.ZERO);
        }
    }

    public Clock clock() {
        return clock;
    }

    /// Stops what runs, waits until it has stopped, and closes all connections.
    @Override
    public void close() {
        pool.shutdown();
        boolean interrupted = false;
        while (!pool.isTerminated()) {
            sessions.forEach(DuckSession::cancel);
            try {
                clock.sleep(DuckSession.CANCEL_INTERVAL);
            } catch (InterruptedException e) {
                interrupted = true; // once stopped, native work must not be left behind either
            }
        }
        sessions.forEach(DuckSession::abandon);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        try {
            instances.close();
        } catch (SQLException e) {
            throw new IllegalStateException("DuckDB cannot be stopped", e);
        }
    }
}
