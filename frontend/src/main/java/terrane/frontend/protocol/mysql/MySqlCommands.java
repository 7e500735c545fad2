package terrane.frontend.protocol.mysql;

import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.frontend.protocol.tcp.ConnectionListener;
import terrane.frontend.protocol.tcp.PortContext;
import terrane.frontend.session.Session;
import terrane.query.sql.dialect.MySqlDialect;
import terrane.query.sql.dialect.ResultNames;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.parse.StatementText;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Carries out the commands of a client that has logged in.
final class MySqlCommands implements AutoCloseable {
    // The status in replies.
    static final int AUTOCOMMIT = 2;
    private static final int IN_TRANSACTION = 1;
    private static final int MORE_RESULTS = 8;

    private static final int QUIT = 0x01;
    private static final int INIT_DB = 0x02;
    private static final int QUERY = 0x03;
    private static final int PING = 0x0E;
    private static final int PREPARE = 0x16;
    private static final int EXECUTE = 0x17;
    private static final int SEND_LONG_DATA = 0x18;
    private static final int CLOSE_STATEMENT = 0x19;
    private static final int RESET_STATEMENT = 0x1A;
    private static final int SET_OPTION = 0x1B;
    private static final int RESET_CONNECTION = 0x1F;

    /// As MySQL has it. Their texts count as memory of requests.
    private static final int STATEMENTS_MAX = 16_382;

    private final PortContext context;
    private final ConnectionListener listener;
    private final PacketChannel channel;
    private final int id;
    private final boolean sendsFiles;
    private final Map<Long, MySqlStatement> statements = new HashMap<>();
    private long lastStatement;
    private List<String> warnings = List.of();
    private Session session;
    private boolean hasMultiStatements;

    /// There are no transactions, but drivers open them and trust the status.
    private boolean isInTransaction;

    MySqlCommands(
            PortContext context,
            ConnectionListener listener,
            PacketChannel channel,
            MySqlLogin.Greeted greeted,
            int id)
            throws InterruptedException {
        this.context = context;
        this.listener = listener;
        this.channel = channel;
        this.id = id;
        sendsFiles = greeted.sendsFiles();
        hasMultiStatements = greeted.hasMultiStatements();
        var schema =
                greeted.database().isEmpty()
                        ? TableName.SCHEMA
                        : context.executor().database(greeted.database());
        session = newSession(greeted.client(), schema);
    }

    private Session newSession(Session.Client client, String schema) {
        var fresh = new Session(client, schema, context.timeout());
        fresh.setConnectionId(id);
        fresh.variables().switchOn(context.switches());
        fresh.prepared()
                .setDialect(sql ->
                        MySqlDialect.translate(
                                sql.getBytes(StandardCharsets.UTF_8), fresh.variables(), id));
        return fresh;
    }

    /// @return false if the client leaves
    /// @throws TerraneException which the caller sends as the reply, or as its end
    boolean run(PacketReader in) throws IOException, InterruptedException {
        int command = in.u8();
        switch (command) {
            case QUIT -> {}
            case PING -> ok();
            case INIT_DB -> {
                session.use(context.executor().database(in.text()));
                ok();
            }
            case QUERY -> query(split(in, hasMultiStatements));
            case PREPARE -> prepare(split(in, false).getFirst());
            case EXECUTE -> {
                var statement = statement(in);
                execute(statement.text(), statement.bind(in), true, 0);
            }
            // These two have no reply, not even an error.
            case SEND_LONG_DATA ->
                    Optional.ofNullable(statements.get(in.number(4)))
                            .ifPresent(statement -> statement.addLongData(in));
            case CLOSE_STATEMENT ->
                    Optional.ofNullable(statements.remove(in.number(4)))
                            .ifPresent(MySqlStatement::close);
            case RESET_STATEMENT -> {
                statement(in).reset();
                ok();
            }
            case SET_OPTION -> {
                hasMultiStatements = in.number(2) == 0;
                channel.write(PacketWriter.end(status()));
            }
            case RESET_CONNECTION -> {
                close();
                session = newSession(session.client(), session.schema());
                isInTransaction = false;
                ok();
            }
            default ->
                    throw TerraneException.rejected(
                            ErrorCode.UNSUPPORTED,
                            "this command of MySQL is not supported: command=%d",
                            command);
        }
        return command != QUIT;
    }

    private int status() {
        boolean isAutocommit = !session.variables().mySql("autocommit").orElse("").equals("0");
        return (isAutocommit ? AUTOCOMMIT : 0) | (isInTransaction ? IN_TRANSACTION : 0);
    }

    private void ok() throws IOException {
        channel.write(PacketWriter.ok(0, status()));
    }

    private List<StatementText> split(PacketReader in, boolean canBeSeveral) {
        var texts = StatementText.split(MySqlDialect.translate(in.rest(), session.variables(), id));
        if (texts.size() > 1 && !canBeSeveral) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_SQL,
                    "send one statement at a time, or allow several in the driver"
                            + " (allowMultiQueries=true)");
        }
        return texts.isEmpty()
                ? List.of(new StatementText("", 0, List.of(), List.of(), Optional.empty()))
                : texts;
    }

    private void query(List<StatementText> texts) throws IOException, InterruptedException {
        for (int i = 0; i < texts.size(); i++) {
            execute(
                    texts.get(i),
                    texts.get(i).sql(),
                    false,
                    i + 1 < texts.size() ? MORE_RESULTS : 0);
        }
    }

    /// @param sql the text with the values of its parameters
    /// @param more is added to the status
    private void execute(StatementText text, String sql, boolean isBinary, int more)
            throws IOException, InterruptedException {
        var result =
                new MySqlResult(
                        channel,
                        isBinary,
                        session.timeZone(),
                        status() | more,
                        columns -> named(text, columns));
        boolean showsWarnings = text.word(0).equals("SHOW") && text.word(1).equals("WARNINGS");
        warnings = showsWarnings ? warnings : List.of();
        switch (text.word(0)) {
            case "BEGIN", "START" -> isInTransaction = true;
            case "COMMIT", "ROLLBACK" -> isInTransaction = false;
            case "LOAD" ->
                    result.affectedRows(
                            LocalInfile.load(sql, context, channel, session, sendsFiles));
            default -> {
                if (isShowCreateTable(text)) {
                    context.queries()
                            .pass(context.describer().showCreateForMySql(sql, session), result);
                } else if (!killQuery(text)) {
                    var meant = warnings.isEmpty() ? sql : warningsQuery();
                    context.executor().run(meant, List.of(), session, Optional.empty(), result);
                }
            }
        }
        warnings = showsWarnings ? warnings : result.notices();
        result.finish(status() | more);
    }

    /// Answers SHOW WARNINGS with the notices of the statement before it.
    private String warningsQuery() {
        var rows = warnings.stream().map(text -> "('Warning', 1105, " + Quoting.text(text) + ")");
        return "SELECT * FROM (VALUES %s) AS w(\"Level\", \"Code\", \"Message\")"
                .formatted(String.join(", ", rows.toList()));
    }

    private static boolean isShowCreateTable(StatementText text) {
        return text.word(0).equals("SHOW")
                && text.word(1).equals("CREATE")
                && text.word(2).equals("TABLE");
    }

    /// The columns of a statement with the names that the session wants.
    private List<Field> named(StatementText text, List<Field> columns) {
        if (!session.variables().isOn(SessionVariables.NATIVE_NAMES)) {
            return columns;
        }
        var names = ResultNames.MYSQL.of(text.sql(), columns.stream().map(Field::getName).toList());
        return IntStream.range(0, columns.size())
                .mapToObj(i ->
                        new Field(
                                names.get(i),
                                columns.get(i).getFieldType(),
                                columns.get(i).getChildren()))
                .toList();
    }

    /// Drivers cancel a query by `KILL QUERY` with the id of its connection.
    ///
    /// @return false for all other statements
    private boolean killQuery(StatementText text) throws InterruptedException {
        if (!text.word(0).equals("KILL")
                || !text.word(1).equals("QUERY")
                || !text.word(2).matches("[0-9]{1,10}")) {
            return false;
        }
        var other = listener.find((int) Long.parseLong(text.word(2)));
        if (other.isPresent()) {
            context.executor().kill(((MySqlConnection) other.get()).name(), session);
        }
        return other.isPresent();
    }

    private void prepare(StatementText text) throws IOException, InterruptedException {
        int parameters = text.parameterCount();
        if (statements.size() == STATEMENTS_MAX || parameters > 0xFFFF) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "too many prepared statements or parameters; close some: statements=%d"
                            + " parameters=%d",
                    statements.size(),
                    parameters);
        }
        var columns = columns(text);
        lastStatement = lastStatement % Integer.MAX_VALUE + 1;
        statements.put(lastStatement, new MySqlStatement(text, context.budget()));
        channel.write(
                new PacketWriter()
                        .u8(0)
                        .number(lastStatement, 4)
                        .number(columns.size(), 2)
                        .number(parameters, 2)
                        .number(0, 3));
        describe(Collections.nCopies(parameters, Field.nullable("?", ArrowType.Utf8.INSTANCE)));
        describe(columns);
    }

    /// Each execution tells its columns again, so they may be left out here.
    private List<Field> columns(StatementText text) throws InterruptedException {
        if (!text.word(0).equals("SELECT") && !text.word(0).equals("WITH")) {
            return List.of();
        }
        return named(text, context.describer().select(text.sql(), session).fields());
    }

    private void describe(List<Field> fields) throws IOException {
        for (var field : fields) {
            channel.write(MySqlType.describe(field));
        }
        if (!fields.isEmpty()) {
            channel.write(PacketWriter.end(status()));
        }
    }

    private MySqlStatement statement(PacketReader in) {
        return Optional.ofNullable(statements.get(in.number(4)))
                .orElseThrow(() -> PacketReader.malformed("it names no prepared statement"));
    }

    @Override
    public void close() {
        statements.values().forEach(MySqlStatement::close);
        statements.clear();
    }
}
