package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.Nullable;

import terrane.query.sql.dialect.ParameterPlaces;
import terrane.query.sql.parse.StatementText;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A prepared statement with its values, from which a client may take the rows in parts.
final class Portal implements AutoCloseable {
    private final PreparedStatement statement;
    private final List<String> values;
    private final List<Boolean> areBinary;
    private @Nullable RunningStatement running;
    private MessageBuffer rows = new MessageBuffer();
    private int sentBytes;

    /// A statement as a client prepared it.
    static final class PreparedStatement {
        private final Optional<StatementText> text;
        private final List<Integer> declared;
        private Optional<List<Integer>> parameters = Optional.empty();
        private Optional<List<PostgresType>> results = Optional.empty();
        private @Nullable ParameterPlaces places;

        /// @param text empty if the client sent only comments
        /// @param declared object ids of the parameters' types, as far as the client knows them
        PreparedStatement(Optional<StatementText> text, List<Integer> declared) {
            this.text = text;
            this.declared = declared;
        }

        Optional<StatementText> text() {
            return text;
        }

        /// The object id of a parameter's type; 0 if the client leaves it to the server.
        int declared(int parameter) {
            return parameter < declared.size() ? declared.get(parameter) : 0;
        }

        /// Object ids of the parameters' types, as far as they are known.
        List<Integer> known() {
            return parameters.orElse(declared);
        }

        ParameterPlaces places() {
            if (places == null) {
                places = new ParameterPlaces(text.orElseThrow().sql());
            }
            return places;
        }

        /// The types of all parameters, once they were found out.
        Optional<List<Integer>> parameters() {
            return parameters;
        }

        void know(List<Integer> types) {
            parameters = Optional.of(types);
        }

        /// The types of the columns that the client was told.
        Optional<List<PostgresType>> results() {
            return results;
        }

        void tell(List<PostgresType> types) {
            results = Optional.of(types);
        }
    }

    /// @param values as SQL
    /// @param areBinary whether the client wants the columns as binary values
    Portal(PreparedStatement statement, List<String> values, List<Boolean> areBinary) {
        this.statement = statement;
        this.values = values;
        this.areBinary = areBinary;
    }

    PreparedStatement statement() {
        return statement;
    }

    List<String> values() {
        return values;
    }

    List<Boolean> areBinary() {
        return areBinary;
    }

    Optional<RunningStatement> running() {
        return Optional.ofNullable(running);
    }

    void run(RunningStatement newRunning) {
        running = newRunning;
    }

    /// How rows were sent.
    ///
    /// @param isSuspended whether there may be more
    record Sent(long rowCount, boolean isSuspended) {}

    /// Sends more rows. Blocks while the statement runs or the client reads slowly.
    ///
    /// @param rowsMax 0 for all
    Sent send(long rowsMax, ClientOutput out) throws IOException, InterruptedException {
        long count = 0;
        while (rowsMax == 0 || count < rowsMax) {
            if (sentBytes == rows.size() && !takeMore()) {
                return new Sent(count, false);
            }
            int from = sentBytes;
            while (sentBytes < rows.size() && (rowsMax == 0 || count < rowsMax)) {
                sentBytes += rows.lengthOfMessage(sentBytes);
                count++;
            }
            out.rows(rows, from, sentBytes - from);
        }
        return new Sent(count, true);
    }

    /// Passes over rows.
    ///
    /// @return how many there were
    long skip(long rowsMax) throws InterruptedException {
        long count = 0;
        while (count < rowsMax && (sentBytes < rows.size() || takeMore())) {
            sentBytes += rows.lengthOfMessage(sentBytes);
            count++;
        }
        return count;
    }

    private boolean takeMore() throws InterruptedException {
        var source = running;
        var more = source == null ? Optional.<MessageBuffer>empty() : source.next();
        rows = more.orElseGet(MessageBuffer::new);
        sentBytes = 0;
        return more.isPresent();
    }

    /// Ends the statement if it still runs.
    @Override
    public void close() {
        if (running != null) {
            running.cancel();
        }
    }
}
