package terrane.frontend.session;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.memory.ReadGate;
import terrane.core.time.Clock;
import terrane.core.time.Durations;
import terrane.core.time.InterruptedOutage;
import terrane.core.time.Threads;
import terrane.query.sql.system.VirtualRow;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Knows the queries that run on this frontend, ends those whose time is over or that a client
/// kills, and remembers the slow ones.
///
/// To end a query it interrupts the query's thread. Each blocking call then ends what it has begun:
/// a step of DuckDB, a stream from a datanode, or the sending to a client.
public final class ProcessManager implements AutoCloseable {
    /// How late a query may end that does not look at its own time limit.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /// With the longest texts 8 MiB.
    private static final int SLOW_QUERIES_MAX = 1_000;

    private static final int SLOW_QUERY_CHARS_MAX = 4_096;

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final ReadGate readGate = new ReadGate("frontend", RETRY_DELAY);
    private final Supplier<Address> self;
    private final Duration slowThreshold;
    private final Timer queries;
    private final Clock clock;
    private final AtomicLong nextId = new AtomicLong();
    private final ConcurrentSkipListMap<Long, TrackedQuery> running = new ConcurrentSkipListMap<>();
    private final Deque<VirtualRow.SlowQuery> slow = new ArrayDeque<>();

    /// Wakes the watchdog, which sleeps while no query runs.
    private final BlockingQueue<Boolean> starts = new ArrayBlockingQueue<>(1);

    private final Thread watchdog;
    private volatile long endedNanos;

    /// @param self where clients reach this frontend
    /// @param slowThreshold a query that takes as long is remembered
    public ProcessManager(
            Supplier<Address> self, Duration slowThreshold, MeterRegistry registry, Clock clock) {
        this.self = self;
        this.slowThreshold = slowThreshold;
        this.queries =
                Timer.builder("terrane_frontend_query")
                        .publishPercentileHistogram()
                        .register(registry);
        FunctionCounter.builder(
                        "terrane_frontend_shed_queries", readGate, gate -> gate.counts().shed())
                .register(registry);
        Gauge.builder("terrane_frontend_waiting_queries", readGate, gate -> gate.counts().waiting())
                .register(registry);
        this.clock = clock;
        this.endedNanos = clock.nanos();
        this.watchdog = Threads.virtual("query-watchdog", this::watch);
    }

    private void watch() {
        try {
            while (true) {
                if (running.isEmpty()) {
                    starts.take();
                }
                clock.sleep(CHECK_INTERVAL);
                running.values().forEach(TrackedQuery::check);
            }
        } catch (InterruptedException e) {
            // Only [#close] interrupts this thread, which ends here.
            Thread.currentThread().interrupt();
        }
    }

    /// Registers a query of the current thread until it is closed.
    public TrackedQuery start(Session session, String sql) {
        var process = new TrackedQuery(nextId.incrementAndGet(), session, sql);
        running.put(process.id, process);
        starts.offer(true);
        return process;
    }

    /// A running query.
    public final class TrackedQuery implements AutoCloseable {
        private final long id;
        private final Session.Client client;
        private final String schema;
        private final String sql;
        private final Duration timeout;
        private final Instant started = clock.now();
        private final long beganNanos = clock.nanos();
        private final Thread worker = Thread.currentThread();
        private @Nullable TerraneException reason;
        private boolean isClosed;
        private volatile boolean isRead;

        private TrackedQuery(long id, Session session, String sql) {
            this.id = id;
            this.client = session.client();
            this.schema = session.schema();
            this.sql = sql;
            this.timeout = session.timeout();
        }

        /// For a query that changes nothing: waits while the heap is full, and lets the query be
        /// ended if the heap fills up or its client leaves.
        public ReadGate.Read admit() throws InterruptedException {
            isRead = true;
            return readGate.await(this::end);
        }

        private void check() {
            if (isTimeOver()) {
                end(tooSlow());
            } else if (isRead
                    && elapsed().compareTo(CHECK_INTERVAL) >= 0
                    && client.hasLeft().getAsBoolean()) {
                end(
                        TerraneException.rejected(
                                ErrorCode.CANCELLED,
                                "the query was ended, because its client has closed the"
                                        + " connection"));
            }
        }

        private Duration elapsed() {
            return Duration.ofNanos(clock.nanos() - beganNanos);
        }

        private boolean isTimeOver() {
            return elapsed().compareTo(timeout) >= 0;
        }

        private TerraneException tooSlow() {
            return TerraneException.rejected(
                    ErrorCode.TIMED_OUT,
                    "the query took too long and was stopped; select a shorter time or fewer rows,"
                        + " or give it more time (header x-greptime-timeout, SET query_timeout):"
                        + " timeout=%s",
                    Durations.format(timeout));
        }

        private synchronized void end(TerraneException why) {
            if (!isClosed && reason == null) {
                reason = why;
                worker.interrupt();
            }
        }

        /// To be called with whatever the query has thrown.
        ///
        /// @throws TerraneException the reason, if the query was ended from outside or its time is
        ///   over
        public synchronized void checkEnded(Exception thrown) {
            var why = reason;
            boolean isLate =
                    thrown instanceof TerraneException.Unavailable
                            || thrown instanceof TerraneException.Uncertain;
            if (why == null && isLate && isTimeOver()) {
                why = tooSlow();
            }
            if (why != null
                    && why.code() == ErrorCode.TIMED_OUT
                    && thrown instanceof InterruptedOutage waiting) {
                throw waiting.outage();
            }
            if (why != null) {
                why.addSuppressed(thrown);
                throw why;
            }
        }

        private VirtualRow.RunningQuery describe() {
            var frontend = self.get();
            return new VirtualRow.RunningQuery(
                    frontend + "/" + id,
                    schema,
                    sql,
                    client.connection(),
                    frontend,
                    started,
                    elapsed(),
                    client.login().name());
        }

        @Override
        public void close() {
            endedNanos = clock.nanos();
            running.remove(id);
            synchronized (this) {
                isClosed = true;
                if (reason != null) {
                    // The interrupt was meant for this query, not for what its thread does next.
                    var _ = Thread.interrupted();
                }
            }
            var cost = elapsed();
            queries.record(cost);
            if (cost.compareTo(slowThreshold) >= 0) {
                remember(cost, sql);
            }
        }
    }

    private void remember(Duration cost, String sql) {
        var text = sql.substring(0, Math.min(sql.length(), SLOW_QUERY_CHARS_MAX));
        synchronized (slow) {
            if (slow.size() == SLOW_QUERIES_MAX) {
                slow.removeFirst();
            }
            slow.addLast(new VirtualRow.SlowQuery(cost, slowThreshold, text, clock.now()));
        }
    }

    public ReadGate readGate() {
        return readGate;
    }

    /// Whether no query has run since a moment.
    public boolean isQuietSince(long nanos) {
        return running.isEmpty() && endedNanos - nanos < 0;
    }

    /// The running queries, the oldest first.
    public List<VirtualRow.RunningQuery> processes() {
        return running.values().stream().map(TrackedQuery::describe).toList();
    }

    /// The last slow queries, the oldest first.
    public List<VirtualRow.SlowQuery> slowQueries() {
        synchronized (slow) {
            return List.copyOf(slow);
        }
    }

    /// @param id as [#processes] shows it, or its last part
    /// @param killer ends its own queries; those of others only with the privilege OPERATE
    /// @return whether such a query ran
    /// @throws TerraneException.Rejected if it runs on another frontend
    public boolean kill(String id, Session.Client killer) {
        int slash = id.lastIndexOf('/');
        var frontend = id.substring(0, Math.max(0, slash));
        var number = id.substring(slash + 1);
        if (!number.matches("[0-9]{1,18}")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s is not the id of a query; SHOW PROCESSLIST shows them",
                    TerraneException.quoted(id));
        }
        if (slash >= 0 && !frontend.equals(self.get().toString())) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the query runs on another frontend; send KILL to that one: frontend=%s",
                    TerraneException.quoted(frontend));
        }
        var process = running.get(Long.parseLong(number));
        if (process == null) {
            return false;
        }
        if (killer.user().isEmpty() || !killer.user().equals(process.client.user())) {
            killer.check(Privilege.OPERATE, new AccessScope.Everything());
        }
        process.end(TerraneException.rejected(ErrorCode.CANCELLED, "the query was ended by KILL"));
        return true;
    }

    /// Ends the query of a connection, as [#kill] does.
    public void killOf(String connection, Session.Client killer) {
        running.values().stream()
                .filter(process -> process.client.connection().equals(connection))
                .forEach(process -> kill(Long.toString(process.id), killer));
    }

    @Override
    public void close() {
        watchdog.interrupt();
    }
}
