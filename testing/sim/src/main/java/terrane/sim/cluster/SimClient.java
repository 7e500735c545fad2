package terrane.sim.cluster;

import terrane.core.Incarnation;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionRule;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchSplitter;
import terrane.core.table.Table;
import terrane.frontend.session.ReadPreference;
import terrane.frontend.write.IdempotencyKeyFactory;
import terrane.frontend.write.NumberedWrite;
import terrane.frontend.write.TableRows;
import terrane.sim.cluster.FrontendClient.Reply;
import terrane.sim.engine.PlainEngine;
import terrane.sim.history.History;
import terrane.sim.history.Read;
import terrane.sim.history.Row;
import terrane.sim.history.Scope;
import terrane.sim.history.Span;
import terrane.sim.history.Write;
import terrane.sim.history.WriteOutcome;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// One client. It does one thing after the other and records all of it in the history.
final class SimClient {
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(35);

    /// After this time without a definite reply, the outcome of a write is recorded as unknown.
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(60);

    /// Above the ids of all clients.
    private static final int STALE_SESSIONS = 1_000;

    private final int id;
    private final SimCluster cluster;
    private final FrontendClient frontends;
    private final History history;
    private final IdempotencyKeyFactory keys;
    private long written;
    private long attempts;
    private int staleReads;

    SimClient(int id, SimCluster cluster, FrontendClient frontends, History history) {
        this.id = id;
        this.cluster = cluster;
        this.frontends = frontends;
        this.history = history;
        this.keys = new IdempotencyKeyFactory(new Incarnation(-1, id));
    }

    private long now() {
        return cluster.world().nowNanos();
    }

    /// Returns the same frontend each time, and another one after a failure.
    private FrontendHost frontend() {
        var all = cluster.frontends();
        return all.get((int) ((id + attempts) % all.size()));
    }

    void pause(Duration time) throws InterruptedException {
        frontends.process().clock().sleep(time);
    }

    /// Writes rows of one table, and retries until the outcome is known or the timeout is over.
    void write(String table, List<Row> rows) throws InterruptedException {
        write(rows, false, (parts, key) -> write(parts, table, TestTables.batch(rows), false, key));
    }

    /// Writes as a client without a key of its own does: once, whatever the outcome.
    void writeWithoutKey(String table, List<Row> rows) throws InterruptedException {
        writeOnce(rows, (parts, key) -> write(parts, table, TestTables.batch(rows), false, key));
    }

    /// As [#writeWithoutKey], in the way of remote write: known series go by their numbers.
    void writeByNumber(String table, List<Row> rows) throws InterruptedException {
        writeOnce(
                rows,
                (parts, key) ->
                        new NumberedRows(TestTables.batch(rows))
                                .write(
                                        parts,
                                        parts.changer().existing(TestTables.name(table)),
                                        key));
    }

    private record NumberedRows(RowBatch all) implements NumberedWrite.Source {
        void write(FrontendHost.Parts parts, Table table, IdempotencyKeyFactory.RequestKeys key)
                throws InterruptedException {
            var name = table.name().table();
            var fingerprints = parts.numbers().newFingerprints(name, all.rowCount());
            var hosts = (ColumnValues.Bytes) all.column(TestTables.HOST).orElseThrow();
            for (int row = 0; row < all.rowCount(); row++) {
                byte[] host = hosts.dictionary()[hosts.codes()[row]];
                fingerprints.add(host, 0, host.length);
            }
            var write =
                    new NumberedWrite(
                            parts.writer(), parts.cache(), parts.numbers(), name, fingerprints);
            boolean[] isKnown = write.known();
            int[] others =
                    IntStream.range(0, isKnown.length).filter(row -> !isKnown[row]).toArray();
            var tagged =
                    new NumberedWrite.Tagged(new TableRows(table, withTags(table, others)), others);
            var _ = write.write(this, List.of(tagged), key, parts.writer().deadline());
        }

        @Override
        public RowBatch withoutTags(Table table, int[] rows) {
            var columns = RowBatchSplitter.select(all, rows).columns();
            return new RowBatch(
                    all.schemaVersion(), rows.length, columns.subList(1, columns.size()));
        }

        @Override
        public List<RowBatch> withTags(Table table, int[] rows) {
            return List.of(RowBatchSplitter.select(all, rows));
        }
    }

    private void writeOnce(List<Row> rows, Request request) throws InterruptedException {
        long began = now();
        var reply =
                frontends.call(
                        frontend(),
                        parts -> {
                            request.send(parts, keys.fresh());
                            return true;
                        },
                        ATTEMPT_TIMEOUT);
        var outcome =
                reply instanceof Reply.Succeeded<?>
                        ? WriteOutcome.ACKNOWLEDGED
                        : reply instanceof Reply.Failed<?>(var error)
                                        && !(error instanceof TerraneException.Uncertain)
                                ? WriteOutcome.REFUSED
                                : WriteOutcome.UNKNOWN;
        history.add(new Write(id, new Span(began, now()), outcome, rows, false));
    }

    /// Writes rows, and sends them again after a pause, as a client does whose reply was lost.
    void writeTwice(String table, List<Row> rows, Duration pause) throws InterruptedException {
        write(table, rows);
        pause(pause);
        var key = key(written);
        var _ =
                frontends.call(
                        frontend(),
                        parts -> {
                            write(parts, table, TestTables.batch(rows), false, key);
                            return true;
                        },
                        ATTEMPT_TIMEOUT);
    }

    private IdempotencyKeyFactory.RequestKeys key(long number) {
        return IdempotencyKeyFactory.ofClient("s%d-%d".formatted(id, number), 0);
    }

    /// Writes rows that have expired already, so that no client may ever see them.
    void writeExpired(String table, List<Row> rows) throws InterruptedException {
        write(
                List.of(),
                false,
                (parts, key) -> write(parts, table, TestTables.expired(rows), false, key));
    }

    /// Deletes the keys of the rows.
    void delete(String table, List<Row> rows) throws InterruptedException {
        write(rows, true, (parts, key) -> write(parts, table, TestTables.keys(rows), true, key));
    }

    /// Deletes every row of a table.
    void truncate(String table) throws InterruptedException {
        var keys = TestTables.allKeys(table, -1 - written);
        write(
                keys,
                true,
                (parts, key) ->
                        parts.writer()
                                .truncate(parts.changer().existing(TestTables.name(table)), key));
    }

    private interface Request {
        void send(FrontendHost.Parts parts, IdempotencyKeyFactory.RequestKeys key)
                throws InterruptedException;
    }

    /// @param rows what the request writes or deletes
    private void write(List<Row> rows, boolean isDelete, Request request)
            throws InterruptedException {
        var key = key(++written);
        long began = now();
        var outcome = WriteOutcome.UNKNOWN;
        boolean isPossiblyDone = false;
        while (outcome == WriteOutcome.UNKNOWN && now() - began < WRITE_TIMEOUT.toNanos()) {
            var reply =
                    frontends.call(
                            frontend(),
                            parts -> {
                                request.send(parts, key);
                                return true;
                            },
                            ATTEMPT_TIMEOUT);
            if (reply instanceof Reply.Succeeded<?>) {
                outcome = WriteOutcome.ACKNOWLEDGED;
                break;
            }
            boolean refused =
                    reply instanceof Reply.Failed<?>(var error)
                            && error instanceof TerraneException.Rejected;
            if (refused) {
                outcome = isPossiblyDone ? WriteOutcome.UNKNOWN : WriteOutcome.REFUSED;
                break;
            }
            isPossiblyDone |= !(reply instanceof Reply.Refused<?>);
            attempts++;
            pause(RETRY_DELAY);
        }
        history.add(new Write(id, new Span(began, now()), outcome, rows, isDelete));
    }

    private static void write(
            FrontendHost.Parts parts,
            String table,
            RowBatch rows,
            boolean isDelete,
            IdempotencyKeyFactory.RequestKeys key)
            throws InterruptedException {
        var existing = parts.changer().existing(TestTables.name(table));
        parts.writer().write(List.of(new TableRows(existing, List.of(rows), isDelete)), key);
    }

    /// Reads a whole table. A read that fails is not recorded.
    ///
    /// @return whether the read succeeded
    boolean read(String table) throws InterruptedException {
        return read(table, ReadPreference.LEADER);
    }

    /// A stale read counts as one that began so much earlier, and as a session of its own: it may
    /// go back in time.
    boolean read(String table, ReadPreference preference) throws InterruptedException {
        long began = now() - preference.maxStaleness().toNanos();
        var reply =
                frontends.call(
                        frontend(), parts -> rows(parts, table, preference), ATTEMPT_TIMEOUT);
        if (reply instanceof Reply.Succeeded<List<Row>>(var rows)) {
            int session =
                    preference.maxStaleness().isZero() ? id : id + STALE_SESSIONS * ++staleReads;
            history.add(new Read(session, new Span(began, now()), Scope.everything(table), rows));
            return true;
        }
        attempts++;
        pause(RETRY_DELAY);
        return false;
    }

    private static List<Row> rows(FrontendHost.Parts parts, String table, ReadPreference preference)
            throws InterruptedException {
        var existing = parts.changer().existing(TestTables.name(table));
        var rows = new ArrayList<Row>();
        try (var chunks = parts.readers().apply(preference).scan(existing, TestTables.scanAll())) {
            for (var chunk = chunks.next(); chunk.isPresent(); chunk = chunks.next()) {
                PlainEngine.decode(chunk.get().arrow())
                        .forEach(values -> rows.add(TestTables.parsed(table, values)));
            }
        }
        return rows;
    }

    /// Creates the tables, and retries until they exist.
    ///
    /// @param withoutRule a table that begins with `rule` in place of its comparisons
    void createTables(Optional<String> withoutRule, PartitionRule rule)
            throws InterruptedException {
        for (var usual : TestTables.ddl(cluster.followers())) {
            var request =
                    withoutRule.equals(Optional.of(usual.name().table()))
                            ? new FrontendRequest.CreateTable(
                                    usual.name(), usual.schema(), rule, usual.options(), true)
                            : usual;
            retryUntilDone(parts -> parts.changer().create(request));
        }
    }

    /// A change that can be repeated safely.
    interface Change {
        void make(FrontendHost.Parts parts) throws InterruptedException;
    }

    /// Retries the change until it succeeds.
    void retryUntilDone(Change change) throws InterruptedException {
        boolean done = false;
        while (!done) {
            var reply =
                    frontends.call(
                            frontend(),
                            parts -> {
                                change.make(parts);
                                return true;
                            },
                            ATTEMPT_TIMEOUT);
            done = reply instanceof Reply.Succeeded<?>;
            attempts++;
            pause(RETRY_DELAY);
        }
    }

    /// Repeats a change in a new thread until it succeeds.
    ///
    /// @return whether it is done
    static BooleanSupplier begin(SimCluster cluster, FrontendClient clients, Change change) {
        var done = new ArrayList<Boolean>();
        var client = new SimClient(0, cluster, clients, new History());
        clients.process()
                .spawn(
                        "ddl",
                        () -> {
                            try {
                                client.retryUntilDone(change);
                                done.add(true);
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        });
        return () -> !done.isEmpty();
    }
}
