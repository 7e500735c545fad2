package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.frontend.protocol.postgres.Portal.PreparedStatement;
import terrane.frontend.protocol.postgres.RunningStatement.ResultColumn;
import terrane.frontend.protocol.postgres.SessionCommands.Transaction;
import terrane.frontend.session.PreparedStatements.Prepared;
import terrane.frontend.session.Session;
import terrane.frontend.statement.StatementDescriber;
import terrane.frontend.statement.StatementExecutor;
import terrane.query.load.ClientCopyParser;
import terrane.query.load.ClientTransfer;
import terrane.query.sql.dialect.ParameterPlaces;
import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token;
import terrane.query.sql.parse.StatementText;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Carries out the messages of one client after its login, and writes the replies.
///
/// In the extended protocol the client sends several messages, then a Sync. After an error all of
/// them are skipped until there.
final class MessageHandler {
    /// Each may hold the text of a statement and a suspended query.
    private static final int STATEMENTS_MAX = 10_000;

    private static final int PORTALS_MAX = 100;

    /// Types of parameters that say nothing about the value: unknown and void.
    private static final int UNKNOWN = 705;

    /// What runs statements.
    record Services(
            StatementExecutor executor, StatementDescriber describer, CopyStatements copies) {}

    private final Services services;
    private final Session session;
    private final SessionCommands commands;
    private final ClientOutput output;
    private final MessageBuffer out;
    private final Map<String, PreparedStatement> statements = new HashMap<>();
    private final Map<String, Portal> portals = new HashMap<>();
    private final InsertBatch inserts = new InsertBatch();
    private final NamedCursors cursors;
    private boolean isSkipping;

    /// Whether a statement of the open transaction may have written something.
    private boolean hasWritten;

    /// The query that a cancel request ends.
    private volatile @Nullable RunningStatement cancellable;

    MessageHandler(
            Services services, Session session, SessionCommands commands, ClientOutput output) {
        this.services = services;
        this.session = session;
        this.commands = commands;
        this.output = output;
        this.out = output.messages();
        this.cursors = new NamedCursors(session.variables());
    }

    /// Ends the running query. Another thread calls this.
    void cancel() {
        var running = cancellable;
        if (running != null) {
            running.cancel();
        }
    }

    /// Ends all queries, because the client has gone.
    void close() {
        portals.values().forEach(Portal::close);
        cursors.closeAll();
        cancel();
    }

    void handle(ClientMessage message) throws IOException, InterruptedException {
        if (isSkipping && !(message instanceof ClientMessage.Sync)) {
            return;
        }
        try {
            if (!inserts.isPossible(message)) {
                runInserts();
            }
            if (!isSkipping || message instanceof ClientMessage.Sync) {
                carryOut(message);
            }
        } catch (TerraneException e) {
            refuse(PostgresError.of(e));
        } catch (PostgresException e) {
            refuse(e.error());
        }
    }

    private void carryOut(ClientMessage message) throws IOException, InterruptedException {
        switch (message) {
            case ClientMessage.Query(var sql) -> {
                query(sql);
                ready();
            }
            case ClientMessage.Parse parse -> prepare(parse);
            case ClientMessage.Bind bind -> bind(bind);
            case ClientMessage.Describe(boolean isPortal, var name) -> {
                if (isPortal && cursors.find(name).isPresent()) {
                    describe(cursors.get(name).columns());
                } else if (isPortal) {
                    describe(portal(name));
                } else {
                    describe(statement(name));
                }
            }
            case ClientMessage.Execute(var name, int rowsMax) -> execute(portal(name), rowsMax);
            case ClientMessage.Close(boolean isPortal, var name) -> {
                if (isPortal) {
                    cursors.find(name).ifPresent(_ -> cursors.close(name));
                    closePortal(name);
                } else {
                    statements.remove(name);
                }
                out.begin('3').end();
            }
            case ClientMessage.Flush _ -> output.flush();
            case ClientMessage.Sync _ -> {
                isSkipping = false;
                ready();
            }
            case ClientMessage.Terminate _, ClientMessage.Password _, ClientMessage.Copy _ -> {}
        }
    }

    /// Refuses a message that cannot be read. Clients send Sync after all but a simple query.
    void refuse(TerraneException e, int type) throws IOException, InterruptedException {
        runInserts();
        if (!isSkipping) {
            refuse(PostgresError.of(e));
        }
        if (type == 'Q' || type == 'S') {
            isSkipping = false;
            ready();
        }
    }

    private void refuse(PostgresError error) throws IOException, InterruptedException {
        runInserts();
        if (isSkipping) {
            return; // the inserts before have failed, so the client has its error
        }
        skip(error);
    }

    /// The client may wait for the error before it sends more.
    private void skip(PostgresError error) throws IOException {
        error.write(out, false);
        output.flush();
        commands.fail();
        isSkipping = true;
    }

    /// Tells the client that it may send the next statement.
    void ready() throws IOException {
        if (commands.transaction() == Transaction.NONE) {
            portals.values().forEach(Portal::close);
            portals.clear();
            cursors.endTransaction(true);
        }
        out.begin('Z').int8(commands.transaction().letter()).end();
        output.flush();
    }

    private void query(String sql) throws IOException, InterruptedException {
        int begin = 0;
        try {
            var texts = StatementText.split(sql);
            if (texts.isEmpty()) {
                out.begin('I').end();
            }
            for (var text : texts) {
                begin = text.begin();
                var statement = new PreparedStatement(Optional.of(text), List.of());
                try (var portal = new Portal(statement, List.of(), List.of())) {
                    checkTransaction(text);
                    if (CursorCommand.isOne(text)) {
                        simpleCursorCommand(portal, text, texts.size() > 1);
                    } else if (!command(text, true) && !copy(text)) {
                        start(portal, text.sql()).columns().ifPresent(this::describe);
                        finish(portal, text, 0);
                    }
                }
            }
        } catch (TerraneException e) {
            PostgresError.of(e, sql, begin).write(out, false);
            commands.fail();
        } catch (PostgresException e) {
            e.error().write(out, false);
        }
    }

    private void checkTransaction(StatementText text) {
        if (commands.transaction() == Transaction.FAILED
                && !SessionCommands.endsTransaction(text)) {
            throw new PostgresException(
                    "25P02",
                    "current transaction is aborted, commands ignored until end of transaction"
                            + " block; send ROLLBACK");
        }
    }

    /// Carries out a statement that concerns only this connection.
    ///
    /// @return false if it is another one
    private boolean command(StatementText text, boolean isDescribed) {
        var before = commands.reported();
        var found = commands.run(text);
        if (found.isEmpty()) {
            return false;
        }
        var result = found.get();
        if (text.word(0).equals("DEALLOCATE") || result.tag().equals("DISCARD ALL")) {
            deallocate(text);
        }
        if (result.tag().equals("DISCARD ALL")) {
            cursors.closeAll();
        } else if (SessionCommands.endsTransaction(text)
                && commands.transaction() == Transaction.NONE) {
            cursors.endTransaction(result.tag().equals("COMMIT"));
        }
        if (result.shown().isPresent()) {
            var shown = result.shown().get();
            if (isDescribed) {
                describe(List.of(new ResultColumn(shown.getKey(), PostgresType.TEXT)));
            }
            out.begin('D').int16(1);
            int value = out.beginValue();
            out.raw(shown.getValue().getBytes(StandardCharsets.UTF_8));
            out.endValue(value);
            out.end();
        }
        if (result.tag().equals("ROLLBACK") && hasWritten) {
            warn("there are no transactions: what was written before ROLLBACK stays");
        }
        hasWritten &= commands.transaction() != Transaction.NONE;
        commands.reported()
                .forEach((name, value) -> {
                    if (!value.equals(before.get(name))) {
                        report(name, value);
                    }
                });
        complete(result.tag());
        return true;
    }

    void warn(String message) {
        out.begin('N').int8('S').text("WARNING").int8('V').text("WARNING");
        out.int8('C').text("01000").int8('M').text(message).int8(0).end();
    }

    /// @param hasOthers whether the text has more statements, which are one transaction then
    private void simpleCursorCommand(Portal portal, StatementText text, boolean hasOthers)
            throws IOException, InterruptedException {
        var command = CursorCommand.parse(text.sql());
        List<Boolean> areBinary = List.of();
        if (command instanceof CursorCommand.Fetch fetch && !fetch.isMove()) {
            var cursor = cursor(fetch);
            areBinary = cursor.areBinary();
            describe(cursor.columns(), areBinary);
        }
        cursorCommand(command, new Portal(portal.statement(), List.of(), areBinary), 0, hasOthers);
    }

    private void cursorCommand(CursorCommand command, Portal portal, int rowsMax, boolean hasOthers)
            throws IOException, InterruptedException {
        switch (command) {
            case CursorCommand.Declare declare -> declare(declare, portal, hasOthers);
            case CursorCommand.Close(var name) -> {
                name.ifPresentOrElse(cursors::close, cursors::closeAll);
                complete(name.isPresent() ? "CLOSE CURSOR" : "CLOSE CURSOR ALL");
            }
            case CursorCommand.Fetch fetch -> {
                var cursor = cursor(fetch);
                if (!fetch.isMove()) {
                    cursor.setFormats(portal.areBinary());
                }
                cancellable = cursor.running();
                var sent = cursor.fetch(fetch, portal, rowsMax, output);
                if (sent.isSuspended()) {
                    out.begin('s').end();
                } else {
                    complete((fetch.isMove() ? "MOVE " : "FETCH ") + sent.rowCount());
                }
            }
        }
        cancellable = null;
    }

    private void declare(CursorCommand.Declare declare, Portal portal, boolean hasOthers)
            throws InterruptedException {
        boolean isInTransaction = commands.transaction() != Transaction.NONE;
        if (!isInTransaction && !hasOthers && !declare.isHeld()) {
            throw new PostgresException(
                    "25P01",
                    "DECLARE CURSOR can only be used in transaction blocks; send BEGIN first, or"
                            + " declare it WITH HOLD");
        }
        var text = StatementText.split(declare.query()).getFirst();
        var query = new PreparedStatement(Optional.of(text), portal.statement().known());
        cursors.declare(
                declare,
                areBinary -> {
                    var rows = new Portal(query, List.of(), areBinary);
                    start(rows, text.sql());
                    return rows;
                },
                isInTransaction);
        complete("DECLARE CURSOR");
    }

    /// A portal of the protocol is a cursor too: asyncpg skips its rows with MOVE.
    private NamedCursors.Open cursor(CursorCommand.Fetch fetch) throws InterruptedException {
        var portal = portals.get(fetch.name());
        if (portal == null
                || cursors.find(fetch.name()).isPresent()
                || fetch.direction() == CursorCommand.Direction.ABSOLUTE
                || portal.statement().text().filter(this::hasRows).isEmpty()) {
            return cursors.get(fetch.name());
        }
        if (portal.running().isEmpty()) {
            start(portal, portal.statement().text().orElseThrow().bind(portal.values(), 0));
        }
        return NamedCursors.Open.of(fetch.name(), portal);
    }

    /// The columns that a FETCH returns; empty for all other statements.
    private Optional<List<ResultColumn>> fetched(StatementText text) throws InterruptedException {
        return text.word(0).equals("FETCH")
                        && CursorCommand.parse(text.sql()) instanceof CursorCommand.Fetch fetch
                ? Optional.of(cursor(fetch).columns())
                : Optional.empty();
    }

    private ResultStyle style(StatementText text, List<Integer> parameters) {
        return ResultStyle.of(
                executed(text).sql(), parameters, session, services.describer().tables());
    }

    /// Carries out a COPY whose rows travel on this connection.
    ///
    /// @return false if it is another statement
    private boolean copy(StatementText text) throws IOException, InterruptedException {
        if (!text.word(0).equals("COPY") || !ClientCopyParser.matches(text.sql())) {
            return false;
        }
        var copies = services.copies();
        long rowCount =
                switch (copies.parse(text.sql())) {
                    case ClientTransfer.Load load -> {
                        hasWritten = commands.transaction() != Transaction.NONE;
                        yield copies.load(load);
                    }
                    case ClientTransfer.Unload unload ->
                            copies.unload(unload, running -> cancellable = running);
                };
        cancellable = null;
        complete("COPY " + rowCount);
        return true;
    }

    private void deallocate(StatementText text) {
        int name = text.word(1).equals("PREPARE") ? 2 : 1;
        if (text.word(name).equals("ALL")) {
            statements.clear();
            session.prepared().clear();
        } else if (name < text.words().size()) {
            statements.remove(text.words().get(name));
            session.prepared().remove(preparedName(text, name));
        }
    }

    /// The word with this index as a name, whose case only quotes keep.
    private static String preparedName(StatementText text, int index) {
        var lexer = new Lexer(text.sql());
        var name = lexer.next();
        for (int i = 0; i < index; i++) {
            name = lexer.next();
        }
        return name.kind() == Token.Kind.WORD ? name.text().toLowerCase(Locale.ROOT) : name.text();
    }

    /// The prepared statement for an EXECUTE, which replies as that one does.
    private StatementText executed(StatementText text) {
        return text.word(0).equals("EXECUTE")
                ? session.prepared().find(preparedName(text, 1)).map(Prepared::text).orElse(text)
                : text;
    }

    /// Tells the client the value of a setting.
    void report(String name, String value) {
        out.begin('S').text(name).text(value).end();
    }

    private void complete(String tag) {
        out.begin('C').text(tag).end();
    }

    private RunningStatement start(Portal portal, String sql) {
        var format =
                new RunningStatement.Format(
                        portal.statement().results(),
                        portal.areBinary(),
                        session.timeZone(),
                        portal.statement()
                                .text()
                                .filter(this::hasRows)
                                .map(text -> style(text, portal.statement().known()))
                                .orElse(ResultStyle.PLAIN));
        var running = RunningStatement.start(services.executor(), sql, session, format);
        portal.run(running);
        if (portal.statement().text().filter(this::hasRows).isPresent()) {
            cancellable = running;
        } else {
            hasWritten = commands.transaction() != Transaction.NONE;
        }
        return running;
    }

    /// Whether a statement returns rows. A cancel request ends only these: it is not known what
    /// became of a write that is interrupted.
    private boolean hasRows(StatementText text) {
        return switch (executed(text).word(0)) {
            case "SELECT", "WITH", "VALUES", "FROM", "TQL", "(" -> true;
            case "SHOW", "DESC", "DESCRIBE", "EXPLAIN", "ADMIN" -> true;
            default -> false;
        };
    }

    private void finish(Portal portal, StatementText text, int rowsMax)
            throws IOException, InterruptedException {
        var running = portal.running().orElseThrow();
        var sent = portal.send(rowsMax, output);
        if (sent.isSuspended()) {
            out.begin('s').end();
            return;
        }
        cancellable = null;
        for (var notice : running.notices()) {
            out.begin('N').int8('S').text("NOTICE").int8('V').text("NOTICE");
            out.int8('C').text("00000").int8('M').text(notice.replace('\0', ' ')).int8(0).end();
        }
        complete(
                tag(
                        executed(text),
                        running.columns().isPresent(),
                        sent.rowCount() + running.affectedRows()));
    }

    private static String tag(StatementText text, boolean hasResult, long count) {
        if (hasResult) {
            return "SELECT " + count;
        }
        var first = text.word(0);
        return switch (first) {
            case "INSERT" -> "INSERT 0 " + count;
            case "DELETE", "UPDATE", "COPY" -> first + " " + count;
            case "TRUNCATE" -> "TRUNCATE TABLE";
            case "CREATE", "DROP", "ALTER", "UNDROP" -> first + " " + text.word(1);
            default -> first;
        };
    }

    private void prepare(ClientMessage.Parse parse) {
        var texts = StatementText.split(ParameterPlaces.withDoubles(parse.sql()));
        if (texts.size() > 1) {
            throw new PostgresException(
                    "42601", "cannot insert multiple commands into a prepared statement");
        }
        if (statements.size() >= STATEMENTS_MAX) {
            throw new PostgresException(
                    "54000", "this connection has too many prepared statements; close some");
        }
        if (!parse.name().isEmpty() && statements.containsKey(parse.name())) {
            throw new PostgresException(
                    "42P05", "prepared statement \"%s\" already exists".formatted(parse.name()));
        }
        texts.forEach(this::checkTransaction);
        statements.put(
                parse.name(), new PreparedStatement(texts.stream().findFirst(), parse.types()));
        out.begin('1').end();
    }

    private PreparedStatement statement(String name) {
        var statement = statements.get(name);
        if (statement == null) {
            throw new PostgresException(
                    "26000", "prepared statement \"%s\" does not exist".formatted(name));
        }
        return statement;
    }

    private Portal portal(String name) {
        var portal = portals.get(name);
        if (portal == null) {
            throw new PostgresException("34000", "portal \"%s\" does not exist".formatted(name));
        }
        return portal;
    }

    private void closePortal(String name) {
        var before = portals.remove(name);
        if (before != null) {
            before.close();
        }
    }

    private void bind(ClientMessage.Bind bind) throws InterruptedException {
        var statement = statement(bind.statement());
        int count = statement.text().map(StatementText::parameterCount).orElse(0);
        if (bind.values().size() != count) {
            throw new PostgresException(
                    "08P01",
                    "bind message supplies %d parameters, but the prepared statement requires %d"
                            .formatted(bind.values().size(), count));
        }
        var types = count == 0 ? List.<Integer>of() : parameterTypes(statement);
        boolean isInsert = statement.text().filter(text -> text.rows().isPresent()).isPresent();
        var values = new ArrayList<String>(count);
        for (int i = 0; i < count; i++) {
            var value =
                    ParameterText.of(
                            types.get(i),
                            ClientMessage.isBinary(bind.areBinary(), i),
                            bind.values().get(i));
            if (!isInsert
                    && ParameterText.isQuoted(types.get(i))
                    && statement.places().needsType(i)) {
                value = ParameterText.typed(types.get(i), value);
            }
            // A cast after the parameter binds tighter than a sign.
            values.add(value.startsWith("-") && !isInsert ? "(" + value + ")" : value);
        }
        closePortal(bind.portal());
        if (portals.size() >= PORTALS_MAX) {
            throw new PostgresException(
                    "54000", "this connection has too many open portals; close some");
        }
        portals.put(bind.portal(), new Portal(statement, values, bind.resultsAreBinary()));
        out.begin('2').end();
    }

    /// The types of a statement's parameters: as the client says, or as the columns have them into
    /// which an INSERT puts them.
    private List<Integer> parameterTypes(PreparedStatement statement) throws InterruptedException {
        if (statement.parameters().isPresent()) {
            return statement.parameters().get();
        }
        var text = statement.text().orElseThrow();
        var types = new ArrayList<Integer>();
        for (int i = 0; i < text.parameterCount(); i++) {
            types.add(statement.declared(i) == UNKNOWN ? 0 : statement.declared(i));
        }
        if (text.word(0).equals("INSERT") && types.contains(0)) {
            var columns = services.describer().insertedTypes(text, session);
            var style = style(text, List.of());
            for (int i = 0; i < types.size(); i++) {
                var column =
                        columns.get(i)
                                .map(type ->
                                        type == ColumnType.JSON
                                                ? PostgresType.JSON
                                                : style.zoned(
                                                        PostgresType.ofDuckType(type.duckType())));
                types.set(
                        i,
                        types.get(i) != 0 ? types.get(i) : column.map(PostgresType::oid).orElse(0));
            }
            statement.know(types);
        }
        return types;
    }

    private void describe(List<ResultColumn> columns) {
        describe(columns, List.of());
    }

    private void describe(List<ResultColumn> columns, List<Boolean> areBinary) {
        out.begin('T').int16(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            var type = columns.get(i).type();
            out.text(columns.get(i).name()).int32(0).int16(0); // of no table
            out.int32(type.oid()).int16(type.sizeBytes()).int32(-1);
            out.int16(ClientMessage.isBinary(areBinary, i) ? 1 : 0);
        }
        out.end();
    }

    /// Starts the query, because its first reply has the columns.
    private void describe(Portal portal) throws IOException, InterruptedException {
        var text = portal.statement().text();
        var setting = text.flatMap(commands::setting);
        if (setting.isPresent()) {
            describe(List.of(new ResultColumn(setting.get().getKey(), PostgresType.TEXT)));
            return;
        }
        var fetched = text.isPresent() ? fetched(text.get()) : Optional.<List<ResultColumn>>empty();
        if (fetched.isPresent()) {
            describe(fetched.get(), portal.areBinary());
            return;
        }
        if (text.filter(this::hasRows).isEmpty()) {
            out.begin('n').end();
            return;
        }
        runInserts();
        if (isSkipping) {
            return;
        }
        checkTransaction(text.get());
        var running =
                portal.running().isPresent()
                        ? portal.running().get()
                        : start(portal, text.get().bind(portal.values(), 0));
        var columns = running.columns();
        if (columns.isEmpty()) {
            out.begin('n').end();
            return;
        }
        portal.statement().tell(columns.get().stream().map(ResultColumn::type).toList());
        describe(columns.get(), portal.areBinary());
    }

    private void describe(PreparedStatement statement) throws InterruptedException {
        var text = statement.text();
        var types = text.isEmpty() ? List.<Integer>of() : parameterTypes(statement);
        var columns = Optional.<List<ResultColumn>>empty();
        if (text.isPresent()) {
            var description = new QueryDescription(services, session, text.get(), types);
            var setting = commands.setting(text.get());
            columns =
                    setting.isPresent()
                            ? Optional.of(
                                    List.of(
                                            new ResultColumn(
                                                    setting.get().getKey(), PostgresType.TEXT)))
                            : hasRows(text.get()) ? description.columns() : fetched(text.get());
            description.learnParameters();
            types = description.parameters();
            statement.know(description.found());
        }
        out.begin('t').int16(types.size());
        types.forEach(out::int32);
        out.end();
        if (columns.isEmpty()) {
            out.begin('n').end();
        } else {
            statement.tell(columns.get().stream().map(ResultColumn::type).toList());
            describe(columns.get());
        }
    }

    private void execute(Portal portal, int rowsMax) throws IOException, InterruptedException {
        var found = portal.statement().text();
        if (found.isEmpty()) {
            out.begin('I').end();
            return;
        }
        var text = found.get();
        if (portal.running().isEmpty()) {
            checkTransaction(text);
            if (inserts.add(portal, out.size())) {
                complete("INSERT 0 " + text.rows().orElseThrow().count());
                return;
            }
            runInserts();
            if (isSkipping || command(text, false) || copy(text)) {
                return;
            }
            if (CursorCommand.isOne(text)) {
                cursorCommand(
                        CursorCommand.parse(text.bind(portal.values(), 0)), portal, rowsMax, false);
                return;
            }
            start(portal, text.bind(portal.values(), 0));
        }
        finish(portal, text, rowsMax);
    }

    /// Writes the rows of all inserts that came one after the other. If that fails, the client gets
    /// the error in place of the replies that wait.
    private void runInserts() throws IOException, InterruptedException {
        var sql = inserts.take();
        if (sql.isEmpty()) {
            return;
        }
        hasWritten = commands.transaction() != Transaction.NONE;
        try {
            RunningStatement.runHere(services.executor(), sql.get(), session);
        } catch (TerraneException e) {
            out.cut(inserts.repliesBegin());
            skip(PostgresError.of(e));
        }
    }
}
