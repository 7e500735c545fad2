package terrane.frontend.protocol.postgres;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Threads;
import terrane.frontend.session.Session;
import terrane.frontend.statement.ResultSink;
import terrane.frontend.statement.StatementExecutor;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// One statement on a thread of its own. The connection's thread takes the rows in parts, as its
/// client asks for them, and may leave the rest.
final class RunningStatement implements ResultSink {
    private static final Logger LOG = System.getLogger(RunningStatement.class.getName());

    /// Until then a query can start again if a region moves.
    private static final int FIRST_PART_BYTES_MAX = 4 << 20;

    private static final int PART_BYTES_MAX = 256 << 10;

    /// A column of a result.
    record ResultColumn(String name, PostgresType type) {}

    /// How the client wants its rows.
    ///
    /// @param types that the client was told; empty for those of the result
    /// @param areBinary as [ClientMessage#isBinary] reads it
    record Format(
            Optional<List<PostgresType>> types,
            List<Boolean> areBinary,
            ZoneId zone,
            ResultStyle style) {
        Format(Optional<List<PostgresType>> types, List<Boolean> areBinary, ZoneId zone) {
            this(types, areBinary, zone, ResultStyle.PLAIN);
        }
    }

    /// Writes one message for each row.
    interface RowMessages {
        RowMessages DATA_ROWS = (values, rows, out, _) -> values.write(rows, out);

        /// @param isFirst whether the result has no rows before these
        void write(RowEncoder values, VectorSchemaRoot rows, MessageBuffer out, boolean isFirst);
    }

    private final Format format;
    private RowMessages messages = RowMessages.DATA_ROWS;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    // Guarded by the lock.
    private @Nullable Thread worker;
    private @Nullable List<ResultColumn> columns;
    private final Deque<MessageBuffer> parts = new ArrayDeque<>();
    private @Nullable TerraneException failure;
    private long affectedRows;
    private final List<String> notices = new ArrayList<>();
    private boolean isDone;
    private boolean isCancelled;

    // Only one thread at a time works for the statement.
    private @Nullable RowEncoder encoder;
    private MessageBuffer rows = new MessageBuffer();
    private boolean hasSent;

    private RunningStatement(Format format) {
        this.format = format;
    }

    static RunningStatement start(
            StatementExecutor executor, String sql, Session session, Format format) {
        return start(executor, sql, session, format, RowMessages.DATA_ROWS);
    }

    static RunningStatement start(
            StatementExecutor executor,
            String sql,
            Session session,
            Format format,
            RowMessages messages) {
        var statement = new RunningStatement(format);
        statement.messages = messages;
        var _ = Threads.virtual("postgres-statement", () -> statement.run(executor, sql, session));
        return statement;
    }

    /// Runs a statement without a result on the caller's thread.
    ///
    /// @throws TerraneException if it has failed
    static void runHere(StatementExecutor executor, String sql, Session session)
            throws InterruptedException {
        var statement =
                new RunningStatement(new Format(Optional.empty(), List.of(), session.timeZone()));
        statement.run(executor, sql, session);
        var _ = statement.next();
    }

    private void run(StatementExecutor executor, String sql, Session session) {
        TerraneException error = null;
        try {
            begin(Thread.currentThread());
            executor.run(sql, List.of(), session, Optional.empty(), this);
            if (rows.size() > 0) {
                handOver();
            }
        } catch (TerraneException e) {
            error = e;
        } catch (InterruptedException e) {
            error = cancelled(e);
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, "a statement failed by a mistake in Terrane", e);
            error = new TerraneException.Rejected(ErrorCode.INTERNAL, "internal error: " + e, e);
        }
        finish(error);
    }

    private static TerraneException cancelled(@Nullable Exception cause) {
        return new TerraneException.Rejected(
                ErrorCode.CANCELLED, "canceling statement due to user request", cause);
    }

    private void begin(Thread thread) throws InterruptedException {
        lock.lock();
        try {
            worker = thread;
            if (isCancelled) {
                throw new InterruptedException("cancelled before it began");
            }
        } finally {
            lock.unlock();
        }
    }

    private void finish(@Nullable TerraneException error) {
        lock.lock();
        try {
            worker = null;
            failure = error != null && isCancelled ? cancelled(error) : error;
            isDone = true;
            if (error != null && error.code() == ErrorCode.OVERLOADED) {
                // A client that does not read would keep the memory for which the query was ended.
                parts.clear();
                rows = new MessageBuffer();
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Ends the statement if it still runs. Does not wait for its end.
    void cancel() {
        lock.lock();
        try {
            isCancelled = true;
            if (worker != null) {
                worker.interrupt();
            }
        } finally {
            lock.unlock();
        }
    }

    /// Waits until the columns are known, or until the statement has ended without a result.
    ///
    /// @throws TerraneException if the statement has failed
    Optional<List<ResultColumn>> columns() throws InterruptedException {
        lock.lock();
        try {
            while (columns == null && !isDone) {
                changed.await();
            }
            if (failure != null) {
                throw failure;
            }
            return Optional.ofNullable(columns);
        } finally {
            lock.unlock();
        }
    }

    /// Waits for more rows.
    ///
    /// @return one message for each row; empty at the end
    /// @throws TerraneException if the statement has failed
    Optional<MessageBuffer> next() throws InterruptedException {
        lock.lock();
        try {
            while (parts.isEmpty() && !isDone) {
                changed.await();
            }
            var next = parts.poll();
            changed.signalAll();
            if (next == null && failure != null) {
                throw failure;
            }
            return Optional.ofNullable(next);
        } finally {
            lock.unlock();
        }
    }

    /// How many rows the statement has changed, after its end.
    long affectedRows() {
        lock.lock();
        try {
            return affectedRows;
        } finally {
            lock.unlock();
        }
    }

    /// What the client should know about the statement, after its end.
    List<String> notices() {
        lock.lock();
        try {
            return List.copyOf(notices);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void notice(String text) {
        lock.lock();
        try {
            notices.add(text);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void expect(int statements) {}

    @Override
    public void affectedRows(long count) {
        lock.lock();
        try {
            affectedRows += count;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void begin(Schema schema) {
        var found =
                schema.getFields().stream()
                        .map(field -> new ResultColumn(field.getName(), PostgresType.exact(field)))
                        .toList();
        rows.cut(0);
        lock.lock();
        try {
            var known = columns == null ? asTold(format.style().columns(found)) : columns;
            if (known.size() != found.size()) {
                throw RowEncoder.otherColumns();
            }
            columns = known;
            encoder =
                    new RowEncoder(
                            known.stream().map(ResultColumn::type).toList(),
                            format.areBinary(),
                            format.zone());
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private List<ResultColumn> asTold(List<ResultColumn> found) {
        var types = format.types();
        if (types.isEmpty()) {
            return found;
        }
        if (types.get().size() != found.size()) {
            throw RowEncoder.otherColumns();
        }
        var told = new ArrayList<ResultColumn>();
        for (int i = 0; i < found.size(); i++) {
            told.add(new ResultColumn(found.get(i).name(), types.get().get(i)));
        }
        return told;
    }

    @Override
    public void add(VectorSchemaRoot more) {
        var open = encoder;
        if (open == null) {
            throw new IllegalStateException("rows before their columns");
        }
        messages.write(open, more, rows, !hasSent && rows.size() == 0);
    }

    @Override
    public void flush() {
        if (rows.size() > (hasSent ? PART_BYTES_MAX : FIRST_PART_BYTES_MAX)) {
            handOver();
        }
    }

    /// Gives the rows to the connection's thread, as soon as it has taken those before.
    private void handOver() {
        var more = rows.split(PART_BYTES_MAX);
        rows = new MessageBuffer();
        lock.lock();
        try {
            while (!parts.isEmpty()) {
                changed.await();
            }
            parts.addAll(more);
            hasSent = true;
            changed.signalAll();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw cancelled(e);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void end() {}

    @Override
    public boolean hasSent() {
        return hasSent;
    }
}
