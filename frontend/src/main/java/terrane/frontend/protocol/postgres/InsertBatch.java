package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.Nullable;

import terrane.frontend.protocol.postgres.Portal.PreparedStatement;

import java.util.Optional;

/// Collects the rows of one prepared INSERT that a client executes again and again, as drivers do
/// for a batch. They are written at once: one by one, each would wait for the log.
final class InsertBatch {
    private static final int CHARS_MAX = 1 << 20;
    private static final int ROWS_MAX = 10_000;

    private final StringBuilder sql = new StringBuilder();
    private @Nullable PreparedStatement statement;
    private int repliesBegin;
    private int rowCount;

    /// Whether this may wait longer although the client sends that message.
    boolean isPossible(ClientMessage message) {
        return message instanceof ClientMessage.Bind
                || message instanceof ClientMessage.Execute
                || (message instanceof ClientMessage.Describe describe && describe.isPortal())
                || statement == null;
    }

    /// @param replies how many bytes of replies wait for the client, before that to this INSERT
    /// @return false if it is another statement, or if there are enough rows
    boolean add(Portal portal, int replies) {
        var text = portal.statement().text().orElseThrow();
        var rows = text.rows();
        boolean fits = sql.length() < CHARS_MAX && rowCount < ROWS_MAX;
        if (rows.isEmpty() || !fits || (statement != null && statement != portal.statement())) {
            return false;
        }
        if (statement == null) {
            statement = portal.statement();
            repliesBegin = replies;
            sql.append(text.bind(portal.values(), 0));
        } else {
            sql.append(',').append(text.bind(portal.values(), rows.get().begin()));
        }
        rowCount += rows.get().count();
        return true;
    }

    /// The whole INSERT, after which this is empty.
    Optional<String> take() {
        if (statement == null) {
            return Optional.empty();
        }
        var whole = sql.toString();
        sql.setLength(0);
        statement = null;
        rowCount = 0;
        return Optional.of(whole);
    }

    /// Where the replies to the inserts begin that were taken last.
    int repliesBegin() {
        return repliesBegin;
    }
}
