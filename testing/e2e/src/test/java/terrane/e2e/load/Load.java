package terrane.e2e.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.jspecify.annotations.Nullable;

import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.e2e.cluster.ClusterInvariants;
import terrane.e2e.cluster.TestCluster;
import terrane.sim.history.Allowance;
import terrane.sim.history.CheckResult;
import terrane.sim.history.ClientError.Kind;
import terrane.sim.history.History;
import terrane.sim.history.HistoryChecker;
import terrane.sim.history.Row;
import terrane.sim.history.Scope;
import terrane.sim.history.Span;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Eight writers and two readers on the four regions of [LoadTables], from [#start] to
/// [#finishAndCheck].
public final class Load implements AutoCloseable {
    private static final int WRITERS = 8;
    private static final int READERS = 2;

    /// Rows for each of a writer's two keys in one request.
    private static final int ROWS = 3;

    /// A history with fewer acknowledged requests proves little.
    private static final int WRITES_MIN = 300;

    /// A writer reads its own rows after this many writes.
    private static final int WRITES_PER_READ = 16;

    /// A writer deletes its rows of [LoadTables#GAUGE] once in so many rounds.
    private static final int ROUNDS_PER_DELETE = 32;

    /// A writer writes expired rows to [LoadTables#LOG] as often.
    private static final int EXPIRED_ROUND = 16;

    private static final Duration TRUNCATE_INTERVAL = Duration.ofSeconds(2);

    /// Readers read this many of the last serials: the rows of a few seconds.
    private static final long SERIALS_BACK = 200;

    /// Pause between two requests of a client, so that two cores suffice for the cluster too.
    private static final Duration REQUEST_INTERVAL = Duration.ofMillis(15);

    /// The pause while a process starts. Under the full load a start takes much longer.
    private static final Duration STARTING_INTERVAL = Duration.ofMillis(150);

    /// After a role is ready again, clients may still get errors for a while.
    private static final Duration AFTER = Duration.ofSeconds(10);

    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(60);

    private final TestCluster cluster;
    private final String run;
    private final boolean reading;
    private final History history = new History();
    private final Clock clock = new SystemClock();
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> running = new ArrayList<>();
    private final AtomicLongArray serials = new AtomicLongArray(WRITERS);
    private final AtomicLongArray acknowledged = new AtomicLongArray(WRITERS);

    /// Clients hold the read lock during a request. A check of the history holds the write lock.
    private final ReentrantReadWriteLock turns = new ReentrantReadWriteLock(true);

    private volatile boolean stopping;

    private Load(TestCluster cluster, String run, boolean reading) {
        this.cluster = cluster;
        this.run = run;
        this.reading = reading;
    }

    /// Creates the tables and starts the clients.
    ///
    /// @param run distinguishes this load's idempotency keys from those of others
    public static Load start(TestCluster cluster, String run)
            throws IOException, InterruptedException {
        return start(cluster, run, 0);
    }

    /// The same, with this many followers of each region.
    public static Load start(TestCluster cluster, String run, int followers)
            throws IOException, InterruptedException {
        return new Load(cluster, run, true).startClients(followers);
    }

    /// The same, but without reads before [#finishAndCheck], so that they do not slow down the
    /// writes.
    public static Load startWriting(TestCluster cluster, String run)
            throws IOException, InterruptedException {
        return new Load(cluster, run, false).startClients(0);
    }

    private Load startClients(int followers) throws IOException, InterruptedException {
        for (var statement : LoadTables.ddl(followers)) {
            cluster.sql(statement);
        }
        for (int i = 0; i < WRITERS; i++) {
            int id = i;
            running.add(clients.submit(() -> runWriter(id)));
        }
        for (int i = WRITERS; reading && i < WRITERS + READERS; i++) {
            int id = i;
            running.add(clients.submit(() -> runReader(id)));
        }
        return this;
    }

    /// Adds a client that truncates the tables in turn.
    public void addTruncates() {
        running.add(clients.submit(this::runTruncates));
    }

    private @Nullable Void runTruncates() throws InterruptedException {
        var client = client(WRITERS + READERS + 1);
        for (int round = 1; !stopping; round++) {
            clock.sleep(TRUNCATE_INTERVAL);
            var table = round % 2 == 0 ? LoadTables.LOG : LoadTables.GAUGE;
            long serial = -round;
            var keys =
                    IntStream.range(0, WRITERS)
                            .mapToObj(writer -> LoadTables.keys(table, writer))
                            .flatMap(Set::stream)
                            .map(key -> new Row(table, key, serial))
                            .toList();
            turns.readLock().lockInterruptibly();
            try {
                client.truncate(table, keys);
            } finally {
                turns.readLock().unlock();
            }
        }
        return null;
    }

    public History history() {
        return history;
    }

    /// Allows errors of clients from `beganNanos` until shortly after now.
    ///
    /// @param beganNanos on the clock of `System.nanoTime`
    public void allowOutage(long beganNanos) {
        long until = System.nanoTime() + AFTER.toNanos();
        history.allow(
                new Allowance(
                        new Span(beganNanos, until),
                        Set.of(Kind.CONNECTION, Kind.UNAVAILABLE, Kind.UNKNOWN)));
    }

    /// Waits until every writer has had another write acknowledged, so that one fault is over
    /// before the next.
    public void awaitProgress() {
        var before = acknowledged();
        await("every writer continues")
                .atMost(PROGRESS_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> allAbove(acknowledged(), before));
    }

    private static boolean allAbove(long[] now, long[] before) {
        return IntStream.range(0, now.length).allMatch(i -> now[i] > before[i]);
    }

    private long[] acknowledged() {
        return IntStream.range(0, WRITERS).mapToLong(acknowledged::get).toArray();
    }

    private LoadClient client(int id) {
        return new LoadClient(id, run, cluster::frontendHttp, cluster.calls(), history, clock);
    }

    private @Nullable Void runWriter(int id) throws InterruptedException {
        var client = client(id);
        for (int round = 0; !stopping; round++) {
            turns.readLock().lockInterruptibly();
            try {
                writeOnce(client, id, round);
            } finally {
                turns.readLock().unlock();
            }
            pause();
        }
        return null;
    }

    private void pause() throws InterruptedException {
        clock.sleep(cluster.isStarting() ? STARTING_INTERVAL : REQUEST_INTERVAL);
    }

    private void writeOnce(LoadClient client, int id, int round) throws InterruptedException {
        var table = round % 2 == 0 ? LoadTables.LOG : LoadTables.GAUGE;
        boolean asLines = (round + id) % 4 < 2;
        boolean isDelete = round % ROUNDS_PER_DELETE == ROUNDS_PER_DELETE - 1;
        var rows = newRows(table, id);
        if (isDelete ? client.delete(rows) : client.write(rows, asLines)) {
            acknowledged.incrementAndGet(id);
        }
        if (round % ROUNDS_PER_DELETE == EXPIRED_ROUND) {
            client.writeExpired(newRows(LoadTables.LOG, id));
        }
        if (reading && round % WRITES_PER_READ == WRITES_PER_READ - 1) {
            client.read(recent(LoadTables.LOG, id));
            client.read(recent(LoadTables.GAUGE, id));
        }
    }

    private List<Row> newRows(String table, int writer) {
        var rows = new ArrayList<Row>();
        long first = serials.get(writer) + 1;
        for (long serial = first; serial < first + ROWS; serial++) {
            for (var host : LoadTables.hosts(writer)) {
                rows.add(LoadTables.row(table, host, serial));
            }
        }
        serials.set(writer, first + ROWS - 1);
        return rows;
    }

    private @Nullable Void runReader(int id) throws InterruptedException {
        var client = client(id);
        for (int round = 0; !stopping; round++) {
            int writer = (round / 2 + id) % WRITERS;
            turns.readLock().lockInterruptibly();
            try {
                client.read(recent(round % 2 == 0 ? LoadTables.LOG : LoadTables.GAUGE, writer));
            } finally {
                turns.readLock().unlock();
            }
            pause();
        }
        return null;
    }

    /// Returns the scope of what one writer has written lately.
    private Scope recent(String table, int writer) {
        boolean tail = table.equals(LoadTables.LOG);
        long min = tail ? Math.max(0, serials.get(writer) - SERIALS_BACK) : Long.MIN_VALUE;
        return new Scope(table, LoadTables.keys(table, writer), min);
    }

    /// Waits for the requests in progress, checks the cluster and everything that clients saw, and
    /// lets the clients continue.
    public void check() throws IOException, InterruptedException {
        turns.writeLock().lockInterruptibly();
        try {
            checkAll();
        } finally {
            turns.writeLock().unlock();
        }
    }

    /// Stops the clients, and checks the cluster and everything that they saw. Can be called again
    /// after the cluster was restarted.
    public CheckResult finishAndCheck()
            throws IOException, InterruptedException, ExecutionException {
        await("the writers have written enough")
                .atMost(PROGRESS_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() ->
                        LongStream.of(acknowledged()).sum() >= WRITES_MIN
                                || running.stream().anyMatch(Future::isDone));
        stopping = true;
        for (var client : running) {
            client.get();
        }
        var result = checkAll();
        assertThat(result.acknowledgedRows()).as("acknowledged rows").isGreaterThan(1_000);
        return result;
    }

    private CheckResult checkAll() throws IOException, InterruptedException {
        ClusterInvariants.check(cluster);
        var reader = client(WRITERS + READERS);
        for (var table : LoadTables.MERGE_MODES.keySet()) {
            reader.read(Scope.everything(table));
        }
        var result = HistoryChecker.check(history, LoadTables.MERGE_MODES);
        assertThat(result.violations()).as("%s", result).isEmpty();
        return result;
    }

    @Override
    public void close() {
        stopping = true;
        clients.shutdownNow();
    }
}
