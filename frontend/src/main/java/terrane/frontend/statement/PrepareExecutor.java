package terrane.frontend.statement;

import org.jspecify.annotations.NullMarked;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.PreparedStatements.Prepared;
import terrane.frontend.session.Session;
import terrane.query.sql.dialect.SqlParameters;
import terrane.query.sql.lex.Lexer;
import terrane.query.sql.parse.PrepareCommand;
import terrane.query.sql.parse.PrepareCommand.Argument;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;
import terrane.query.sql.parse.StatementText;
import terrane.query.value.ArrowValues;
import terrane.query.value.SqlValue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// Carries out PREPARE, DEALLOCATE and `SET @name`, and finds the statement that an EXECUTE stands
/// for. A session keeps only texts, so that statement is planned and has its privileges checked as
/// any other.
@NullMarked
final class PrepareExecutor {
    /// USE and SET change how the statements behind them in a request are parsed, which has
    /// happened when an EXECUTE runs. PostgreSQL's clients may run an EXECUTE to learn its columns,
    /// and ADMIN must run once.
    private static final Set<String> UNPREPARED =
            Set.of("PREPARE", "EXECUTE", "DEALLOCATE", "USE", "SET", "ADMIN");

    private final CatalogCache cache;
    private final QueryService queries;

    PrepareExecutor(CatalogCache cache, QueryService queries) {
        this.cache = cache;
        this.queries = queries;
    }

    /// @return the prepared statement with its values for an EXECUTE; any other one as it is
    Statement resolve(Statement statement, Session session) throws InterruptedException {
        if (!(statement
                instanceof Statement.OfPrepared(PrepareCommand.Execute(var name, var arguments)))) {
            return statement;
        }
        var prepared = session.prepared().find(name).orElseThrow(() -> unknown(name));
        if (arguments.size() != prepared.parameterCount()) {
            throw invalid(
                    "EXECUTE needs one value for each parameter of %s: parameters=%d values=%d",
                    TerraneException.quoted(name), prepared.parameterCount(), arguments.size());
        }
        var values = new ArrayList<String>();
        for (var argument : arguments) {
            String type =
                    values.size() < prepared.types().size()
                            ? prepared.types().get(values.size())
                            : "unknown";
            values.add(cast(value(argument, session), type));
        }
        return bind(prepared, values, session);
    }

    /// Without a precision, PostgreSQL's `numeric` keeps all digits, and DuckDB's only three.
    private static String cast(String value, String type) {
        if (type.matches("(?i)unknown|numeric|decimal")) {
            // A cast behind the parameter binds tighter than a sign.
            return value.startsWith("-") ? "(" + value + ")" : value;
        }
        return "CAST(%s AS %s)".formatted(value, type);
    }

    private Statement bind(Prepared prepared, List<String> values, Session session) {
        long chars =
                prepared.text().parameters().stream()
                        .mapToLong(parameter -> values.get(parameter.number() - 1).length())
                        .sum();
        if (chars > StatementParser.TEXT_CHARS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the values make the statement too long: chars=%d max=%d",
                    chars,
                    StatementParser.TEXT_CHARS_MAX);
        }
        return parse(prepared.text().bind(values, 0), prepared.schema(), session);
    }

    private Statement parse(String sql, String schema, Session session) {
        return StatementParser.parse(sql, schema, session.timeZone(), cache.dialect()).getFirst();
    }

    /// The value as a constant of SQL. An expression is computed once, and sees no columns of the
    /// prepared statement.
    private String value(Argument argument, Session session) throws InterruptedException {
        return switch (argument) {
            case Argument.Constant(var value) -> value.text();
            case Argument.Variable(var name) ->
                    session.prepared()
                            .variable(name)
                            .orElseThrow(() ->
                                    invalid("@%s has no value; write SET @%s = …", name, name));
            case Argument.Computed(var sql) -> compute(sql, session);
        };
    }

    private String compute(String expression, Session session) throws InterruptedException {
        String sql =
                "SELECT typeof(__v), __v, __v::VARCHAR FROM (SELECT (%s) AS __v) __value"
                        .formatted(expression);
        var row = new ArrayList<SqlValue>();
        var result = new ComputedRows<>(rows -> ArrowValues.row(rows, 0), row::addAll);
        var select = (Statement.Select) parse(sql, session.schema(), session);
        queries.asRead(select.sql(), session, () -> queries.run(select, session, result));
        result.writeRest();
        String type = ((SqlValue.Text) row.getFirst()).value();
        if (type.equals("VARCHAR") || row.get(1) instanceof SqlValue.Null) {
            return row.get(1).text();
        }
        // Only the first text of a time says its offset.
        return "CAST(%s AS %s)"
                .formatted(row.get(type.startsWith("TIMESTAMP") ? 1 : 2).text(), type);
    }

    StatementResult run(PrepareCommand command, Session session) throws InterruptedException {
        var stored = session.prepared();
        switch (command) {
            case PrepareCommand.PrepareAs(var name, var types, var sql, var schema) -> {
                if (stored.find(name).isPresent()) {
                    throw invalid(
                            "prepared statement %s already exists; DEALLOCATE it first",
                            TerraneException.quoted(name));
                }
                prepare(name, new Prepared(one(sql), types, schema), session);
            }
            case PrepareCommand.PrepareFrom(var name, var text, var schema) -> {
                String value = value(text, session);
                if (!value.startsWith("'")) {
                    throw invalid("PREPARE … FROM takes the text of a statement in '…'");
                }
                String sql = stored.translate(new Lexer(value).next().text());
                prepare(name, new Prepared(one(sql), List.of(), schema), session);
            }
            case PrepareCommand.Deallocate(var name) -> {
                if (name.isEmpty()) {
                    stored.clear();
                } else if (!stored.remove(name.get())) {
                    throw unknown(name.get());
                }
            }
            case PrepareCommand.Assign(var assignments) -> {
                for (var each : assignments) {
                    stored.setVariable(each.variable(), value(each.value(), session));
                }
            }
            case PrepareCommand.Execute _ ->
                    throw new IllegalArgumentException("not resolved: " + command);
        }
        return new StatementResult.AffectedRows(0);
    }

    private static StatementText one(String sql) {
        String numbered = SqlParameters.numbered(sql);
        var texts = StatementText.split(numbered);
        if (texts.size() != 1) {
            throw invalid("PREPARE takes one statement: statements=%d", texts.size());
        }
        var text = texts.getFirst();
        if (UNPREPARED.contains(text.word(0))) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED, "%s cannot be prepared; send it as it is", text.word(0));
        }
        if (!numbered.equals(sql) && StatementText.split(sql).getFirst().parameterCount() > 0) {
            throw invalid("write all parameters as ?, or all as $1, $2, …");
        }
        return text;
    }

    /// Refuses the mistakes that no values can mend.
    private void prepare(String name, Prepared prepared, Session session)
            throws InterruptedException {
        try {
            var nulls = Collections.nCopies(prepared.parameterCount(), "NULL");
            if (bind(prepared, nulls, session) instanceof Statement.Select select) {
                var _ = queries.describe(select, session);
            }
        } catch (TerraneException.Rejected e) {
            boolean isFinal =
                    e.code() == ErrorCode.TABLE_NOT_FOUND
                            || e.code() == ErrorCode.COLUMN_NOT_FOUND
                            || (e.code() == ErrorCode.INVALID_SQL
                                    && prepared.text().parameterCount() == 0);
            if (isFinal) {
                throw e;
            }
        }
        session.prepared().put(name, prepared);
    }

    private static TerraneException unknown(String name) {
        return invalid(
                "prepared statement %s does not exist; PREPARE it on the same connection, or over"
                        + " HTTP in the same request",
                TerraneException.quoted(name));
    }

    private static TerraneException invalid(String format, Object... values) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, values);
    }
}
