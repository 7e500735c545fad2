package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import terrane.frontend.protocol.postgres.CursorCommand.Direction;
import terrane.frontend.protocol.postgres.RunningStatement.ResultColumn;
import terrane.query.sql.dialect.SessionVariables;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The cursors that one client has declared. Each is a running query that waits until the client
/// takes its next rows, so it holds only a few megabytes of them.
@NullMarked
final class NamedCursors {
    /// Each holds a running query.
    private static final int CURSORS_MAX = 100;

    private final Map<String, Open> cursors = new LinkedHashMap<>();
    private final SessionVariables variables;

    /// @param variables get the list for `pg_cursors`
    NamedCursors(SessionVariables variables) {
        this.variables = variables;
    }

    /// One cursor.
    static final class Open {
        private final CursorCommand.Declare declared;
        private final Function<List<Boolean>, Portal> starter;
        private Portal portal;
        private List<ResultColumn> columns = List.of();
        private boolean isCommitted;
        private boolean hasSent;

        /// How many rows lie behind it.
        private long position;

        /// The FETCH that ran last, and how many of its rows the client has not taken yet.
        private @Nullable Portal fetching;

        private long left;

        private Open(CursorCommand.Declare declared, Function<List<Boolean>, Portal> starter) {
            this.declared = declared;
            this.starter = starter;
            this.portal = starter.apply(List.of(declared.isBinary()));
        }

        /// A portal of the protocol as a cursor, for one statement. It has sent its rows itself.
        static Open of(String name, Portal running) throws InterruptedException {
            var cursor = new Open(new CursorCommand.Declare(name, false, false, ""), _ -> running);
            cursor.columns = cursor.running().columns().orElse(List.of());
            cursor.hasSent = true;
            return cursor;
        }

        List<ResultColumn> columns() {
            return columns;
        }

        /// How a FETCH that names no formats gets its rows.
        List<Boolean> areBinary() {
            return List.of(declared.isBinary());
        }

        RunningStatement running() {
            return portal.running().orElseThrow();
        }

        /// Only the first FETCH says whether the client wants text or binary values. If it wants
        /// others than the query writes, the query begins again.
        void setFormats(List<Boolean> areBinary) throws InterruptedException {
            if (IntStream.range(0, columns.size())
                    .allMatch(i ->
                            ClientMessage.isBinary(areBinary, i)
                                    == ClientMessage.isBinary(portal.areBinary(), i))) {
                return;
            }
            if (hasSent) {
                throw new PostgresException(
                        "0A000",
                        "a cursor cannot change between text and binary values; fetch all of its"
                                + " rows in the same way");
            }
            portal.close();
            portal = starter.apply(areBinary);
            position = portal.skip(position);
        }

        /// Carries out a FETCH or MOVE, or goes on with it.
        ///
        /// @param by the portal of that statement
        /// @param rowsMax 0 for all that the statement names
        Portal.Sent fetch(CursorCommand.Fetch fetch, Portal by, int rowsMax, ClientOutput out)
                throws IOException, InterruptedException {
            if (fetching != by) {
                position += portal.skip(left);
                left = 0;
                seek(fetch);
                fetching = by;
            }
            long wanted = rowsMax == 0 || fetch.isMove() ? left : Math.min(left, rowsMax);
            long count =
                    fetch.isMove() || wanted == 0
                            ? portal.skip(wanted)
                            : portal.send(wanted, out).rowCount();
            hasSent |= count > 0 && !fetch.isMove();
            position += count;
            left = count < wanted ? 0 : left - count;
            return new Portal.Sent(count, left > 0);
        }

        /// Goes to the first row that the statement wants.
        private void seek(CursorCommand.Fetch fetch) throws InterruptedException {
            long ahead = fetch.count() - (fetch.direction() == Direction.ABSOLUTE ? position : 0);
            // A FETCH of no rows ahead asks for the current row again.
            if (ahead < 0 || (ahead == 0 && !fetch.isMove() && position > 0)) {
                throw new PostgresException(
                        "55000", "cursor can only scan forward; declare it again to go back");
            }
            left = fetch.direction() == Direction.FORWARD ? ahead : Math.min(ahead, 1);
            position += portal.skip(ahead - left);
        }
    }

    /// Starts the query, and waits for its columns.
    ///
    /// @param starter starts it with these formats of its columns
    void declare(
            CursorCommand.Declare declare,
            Function<List<Boolean>, Portal> starter,
            boolean isInTransaction)
            throws InterruptedException {
        if (cursors.containsKey(declare.name())) {
            throw new PostgresException(
                    "42P03", "cursor \"%s\" already exists".formatted(declare.name()));
        }
        if (cursors.size() >= CURSORS_MAX) {
            throw new PostgresException(
                    "54000", "this connection has too many open cursors; close some");
        }
        var cursor = new Open(declare, starter);
        cursor.columns = cursor.running().columns().orElse(List.of());
        cursor.isCommitted = declare.isHeld() && !isInTransaction;
        cursors.put(declare.name(), cursor);
        publish();
    }

    Optional<Open> find(String name) {
        return Optional.ofNullable(cursors.get(name));
    }

    Open get(String name) {
        return find(name)
                .orElseThrow(() ->
                        new PostgresException(
                                "34000", "cursor \"%s\" does not exist".formatted(name)));
    }

    void close(String name) {
        var cursor = get(name);
        closeIf(other -> other == cursor);
    }

    void closeAll() {
        closeIf(_ -> true);
    }

    /// Closes all but those `WITH HOLD` whose transaction was committed.
    void endTransaction(boolean isCommitted) {
        for (var cursor : cursors.values()) {
            cursor.isCommitted |= isCommitted && cursor.declared.isHeld();
        }
        closeIf(cursor -> !cursor.isCommitted);
    }

    private void closeIf(Predicate<Open> condition) {
        if (cursors.isEmpty()) {
            return;
        }
        cursors.values().stream().filter(condition).forEach(cursor -> cursor.portal.close());
        if (cursors.values().removeIf(condition)) {
            publish();
        }
    }

    private void publish() {
        variables.setCursors(
                cursors.values().stream()
                        .map(cursor -> cursor.declared)
                        .map(declared ->
                                new SessionVariables.OpenCursor(
                                        declared.name(),
                                        declared.query(),
                                        declared.isHeld(),
                                        declared.isBinary()))
                        .toList());
    }
}
