package terrane.duckdb;

import org.apache.arrow.memory.BufferAllocator;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBDriver;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.duckdb.function.RankFunctions;

import java.io.IOException;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The connection of one query, with its own temporary tables. One thread at a time runs its steps;
/// between two steps it uses no thread. Any thread may cancel it.
public final class DuckSession implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DuckSession.class.getName());

    /// DuckDB forgets an interruption that comes just before a query starts, so it is repeated.
    static final Duration CANCEL_INTERVAL = Duration.ofMillis(5);

    /// Work with DuckDB. It runs on a platform thread, and must not wait for anything else.
    public interface Step<T> {
        T run() throws SQLException, IOException;
    }

    /// Some steps, and what lies between them.
    public interface Work<T> {
        T run(DuckSession session) throws InterruptedException;
    }

    private final DuckInstances instances;
    private final BufferAllocator allocator;
    private final ExecutorService pool;
    private final DuckErrors errors;
    private final Clock clock;
    private final Supplier<Duration> timeLeft;
    private final Consumer<DuckSession> left;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile boolean isCancelled;
    private volatile boolean isSerial;
    private volatile boolean isStreaming;
    private volatile @Nullable DuckDBConnection connection;

    /// @param timeLeft for a step that begins now
    /// @param left is called once, when the connection is closed
    DuckSession(
            DuckInstances instances,
            BufferAllocator allocator,
            ExecutorService pool,
            DuckErrors errors,
            Clock clock,
            Supplier<Duration> timeLeft,
            Consumer<DuckSession> left) {
        this.instances = instances;
        this.allocator = allocator;
        this.pool = pool;
        this.errors = errors;
        this.clock = clock;
        this.timeLeft = timeLeft;
        this.left = left;
    }

    /// Before the first step.
    DuckSession serial() {
        isSerial = instances.areTwo();
        return this;
    }

    /// Gives the later steps of a [DuckDatabase#serialSession] all threads and all memory. Lent
    /// rows stay, and temporary tables do not. Call it between two steps.
    ///
    /// @return false if they had these already
    public boolean useAllThreads() {
        if (!isSerial) {
            return false;
        }
        isSerial = false;
        var open = connection;
        if (open != null) {
            keep(open);
            connection = null;
            isStreaming = false;
        }
        return true;
    }

    /// Repeats work after [#useAllThreads] if DuckDB has run out of memory before.
    public <T> T withEnoughMemory(Work<T> work) throws InterruptedException {
        try {
            return work.run(this);
        } catch (TerraneException.Rejected e) {
            boolean isOutOfMemory =
                    e.code() == ErrorCode.TOO_LARGE && e.getCause() instanceof SQLException;
            if (!isOutOfMemory || !useAllThreads()) {
                throw e;
            }
            return work.run(this);
        }
    }

    /// Whether it has one thread and little memory.
    public boolean isSerial() {
        return isSerial;
    }

    /// Within a step.
    public DuckDBConnection connection() throws SQLException {
        var open = connect();
        setStreaming(open, false);
        return open;
    }

    /// Within a step: a statement whose result is computed as it is read. That ends with the next
    /// use of the [#connection].
    Statement streamingStatement() throws SQLException {
        var open = connect();
        setStreaming(open, true);
        return open.createStatement();
    }

    private void setStreaming(DuckDBConnection open, boolean isOn) throws SQLException {
        if (isStreaming != isOn && !instances.streamsAll()) {
            try (var statement = open.createStatement()) {
                statement.execute("SET SESSION " + DuckDBDriver.JDBC_STREAM_RESULTS + " = " + isOn);
            }
            isStreaming = isOn;
        }
    }

    private DuckDBConnection connect() throws SQLException {
        var open = connection;
        if (open == null) {
            open = (isSerial ? instances.serial() : instances.parallel()).duplicate();
            connection = open;
        }
        return open;
    }

    /// Within a step.
    public Statement statement() throws SQLException {
        return connection().createStatement();
    }

    /// Within a step.
    public void execute(String sql) throws SQLException {
        try (var statement = statement()) {
            statement.execute(sql);
        }
    }

    /// The rows of a table. Within a step.
    public long count(String table) throws SQLException {
        try (var statement = statement();
                var rows = statement.executeQuery("SELECT count(*) FROM " + table)) {
            return rows.next() ? rows.getLong(1) : 0;
        }
    }

    /// See [DuckDatabase#allocator].
    public BufferAllocator allocator() {
        return allocator;
    }

    /// Has a resource closed with this session, before all that were kept earlier.
    public <T extends AutoCloseable> T keep(T resource) {
        resources.push(resource);
        return resource;
    }

    /// What the statements of all sessions share after [#useAllThreads].
    public long memoryBytes() {
        return instances.limits().memoryBytes();
    }

    /// How many threads a statement has after [#useAllThreads].
    public int threadCount() {
        return instances.limits().threads();
    }

    /// Within a step: an empty file, which is closed with this session.
    public ScratchFile scratchFile() throws IOException {
        return keep(new ScratchFile(instances.limits().folder()));
    }

    /// Lets the statements of this session read some rows, as often as they need.
    ///
    /// @return what stands in the place of a table's name
    public String lend(LentRows rows) {
        return keep(instances.lentRows().lend(rows)).sql();
    }

    /// Begins a search for percentiles, which ends with this session.
    public RankFunctions.OpenSearch searchRanks() {
        return keep(instances.ranks().open());
    }

    /// Runs a step on a platform thread and waits for it. It has ended when this returns or throws,
    /// whatever the reason, so what it used may be freed.
    ///
    /// @throws TerraneException as [DuckErrors] says, if the step fails or the time is up
    /// @throws InterruptedException if this thread is to stop; the step was stopped
    public <T> T run(Step<T> step) throws InterruptedException {
        var isTaken = new AtomicBoolean();
        var running = submit(step, isTaken);
        var timeout = timeLeft.get();
        try {
            return clock.get(running, timeout);
        } catch (ExecutionException e) {
            throw errors.ofStep(e.getCause(), isCancelled);
        } catch (TimeoutException e) {
            stop(running, isTaken);
            throw errors.timedOut(timeout);
        } catch (InterruptedException e) {
            stop(running, isTaken);
            throw e;
        }
    }

    /// @param isTaken set by the thread that begins the step, or by the caller that gives it up
    private <T> Future<T> submit(Step<T> step, AtomicBoolean isTaken) {
        try {
            return pool.submit(() -> {
                if (isTaken.getAndSet(true)) {
                    throw new CancellationException("the query ended before this step began");
                }
                var _ = connect(); // first, so that a later cancel finds it
                if (isCancelled) {
                    throw new SQLException("INTERRUPT Error: the query was cancelled");
                }
                return step.run();
            });
        } catch (RejectedExecutionException e) {
            throw errors.shuttingDown();
        }
    }

    /// Cancels a step that has begun, and waits until it is over. An interrupt does not end the
    /// wait, because the step's connection and memory must not be freed while it runs.
    private void stop(Future<?> running, AtomicBoolean isTaken) throws InterruptedException {
        isCancelled = true;
        if (!isTaken.getAndSet(true)) {
            return;
        }
        boolean interrupted = false;
        while (!running.isDone()) {
            cancel();
            try {
                var _ = clock.get(running, CANCEL_INTERVAL);
            } catch (InterruptedException e) {
                interrupted = true;
            } catch (TimeoutException | ExecutionException e) {
                LOG.log(System.Logger.Level.DEBUG, "cancelled query step", e);
            }
        }
        if (interrupted) {
            throw new InterruptedException("interrupted while a query was being stopped");
        }
    }

    /// @throws TerraneException if the session's deadline has passed
    public void checkTime() {
        var timeout = timeLeft.get();
        if (!timeout.isPositive()) {
            throw errors.timedOut(timeout);
        }
    }

    /// For a step that computes in Java, and then should end. Safe from any thread.
    public boolean isCancelled() {
        return isCancelled;
    }

    /// Makes the running and every later step fail, soon. Safe from any thread, never blocks.
    public void cancel() {
        isCancelled = true;
        var open = connection;
        if (open != null) {
            try {
                Interruption.interrupt(open);
            } catch (Exception e) {
                LOG.log(System.Logger.Level.DEBUG, "connection is closed already", e);
            }
        }
    }

    /// Returns at once; the resources and the connection are closed on a platform thread, soon
    /// afterwards. No step may be running. Harmless when repeated.
    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        try {
            pool.execute(this::release);
        } catch (RejectedExecutionException e) {
            release(); // the database is closing, and this must happen before it has
        }
    }

    /// Closes only the connection, because the session's thread may still use the resources.
    void abandon() {
        if (!isClosed.getAndSet(true)) {
            disconnect();
        }
    }

    private void release() {
        try {
            while (!resources.isEmpty()) {
                resources.pop().close();
            }
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            LOG.log(System.Logger.Level.WARNING, "a query of DuckDB cannot be closed", e);
        } finally {
            disconnect();
        }
    }

    private void disconnect() {
        var open = connection;
        try {
            if (open != null) {
                open.close();
            }
        } catch (SQLException e) {
            LOG.log(System.Logger.Level.WARNING, "a connection to DuckDB cannot be closed", e);
        } finally {
            left.accept(this);
        }
    }
}
