package terrane.frontend.protocol.postgres;

import terrane.frontend.protocol.postgres.RunningStatement.ResultColumn;
import terrane.frontend.session.Session;
import terrane.query.execute.SelectDescription;
import terrane.query.sql.dialect.ParameterPlaces;
import terrane.query.sql.parse.StatementText;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Finds out the columns of a prepared statement and the types of its parameters, before there are
/// values.
final class QueryDescription {
    private final MessageHandler.Services services;
    private final Session session;
    private final StatementText text;
    private final List<Integer> parameters;
    private final ParameterPlaces places;

    /// @param declared object ids of the parameters' types; 0 for those to be found out
    QueryDescription(
            MessageHandler.Services services,
            Session session,
            StatementText text,
            List<Integer> declared) {
        this.services = services;
        this.session = session;
        this.text = text;
        this.parameters = new ArrayList<>(declared);
        this.places = new ParameterPlaces(parameters.isEmpty() ? "" : text.sql());
        for (int i = 0; i < parameters.size(); i++) {
            if (parameters.get(i) == 0) {
                parameters.set(
                        i,
                        places.cast(i)
                                .flatMap(PostgresType::named)
                                .map(PostgresType::oid)
                                .orElse(0));
            }
        }
    }

    private ResultStyle style() {
        return ResultStyle.of(text.sql(), parameters, session, services.describer().tables());
    }

    /// Finds the types of the parameters in the query within a statement that returns no rows.
    void learnParameters() throws InterruptedException {
        if (!parameters.contains(0)) {
            return;
        }
        String sql = places.unquantified();
        var query =
                switch (text.word(0)) {
                    case "DELETE" -> Optional.of("SELECT 1 " + sql.substring("DELETE".length()));
                    case "DECLARE" ->
                            Optional.of(((CursorCommand.Declare) CursorCommand.parse(sql)).query());
                    default -> Optional.<String>empty();
                };
        if (query.isPresent()) {
            learn(describe(query.get(), true));
        }
    }

    /// The types of the parameters that are known.
    List<Integer> found() {
        return List.copyOf(parameters);
    }

    /// The types of the parameters. Text fits where nothing else is known: a constant in quotes
    /// takes the type that it is compared with.
    List<Integer> parameters() {
        return parameters.stream().map(type -> type == 0 ? PostgresType.TEXT.oid() : type).toList();
    }

    /// Empty for a statement that returns no rows.
    Optional<List<ResultColumn>> columns() throws InterruptedException {
        return switch (text.word(0)) {
            case "SELECT", "WITH", "VALUES", "FROM", "TQL", "(" -> select();
            // It must run only once. The result has one column, named like the call.
            case "ADMIN" -> Optional.of(List.of(new ResultColumn(text.word(1), PostgresType.TEXT)));
            default -> {
                var nulls = Collections.nCopies(parameters.size(), "NULL");
                var format =
                        new RunningStatement.Format(
                                Optional.empty(), List.of(), session.timeZone());
                var running =
                        RunningStatement.start(
                                services.executor(), text.bind(nulls, 0), session, format);
                var columns = running.columns();
                running.cancel();
                yield columns;
            }
        };
    }

    private Optional<List<ResultColumn>> select() throws InterruptedException {
        String sql = parameters.isEmpty() ? text.sql() : places.unquantified();
        var found = describe(sql, true);
        learn(found);
        if (found.columns().isEmpty()) {
            found = describe(sql, false);
        }
        return found.columns()
                .map(columns ->
                        columns.stream()
                                .map(column ->
                                        new ResultColumn(
                                                column.name(),
                                                PostgresType.ofDuckType(column.type())))
                                .toList())
                .map(style()::columns);
    }

    /// @param hasParameters false to put NULL in their places
    private SelectDescription describe(String sql, boolean hasParameters)
            throws InterruptedException {
        var casts = new ArrayList<String>();
        for (int i = 0; i < parameters.size(); i++) {
            casts.add(cast(hasParameters ? "$" + (i + 1) : "NULL", i));
        }
        return services.describer()
                .select(StatementText.split(sql).getFirst().bind(casts, 0), session);
    }

    private void learn(SelectDescription found) {
        var style = style();
        for (int i = 0; i < parameters.size(); i++) {
            var name = i < found.parameters().size() ? found.parameters().get(i) : "INVALID";
            var type = style.zoned(PostgresType.ofDuckType(name));
            if (parameters.get(i) == 0 && places.isQuantified(i)) {
                parameters.set(i, type.array().oid());
            } else if (parameters.get(i) == 0 && !name.equals("INVALID")) {
                parameters.set(i, type.oid());
            }
        }
    }

    /// Gives a parameter the type that its value will have as a constant. One in quotes has none.
    private String cast(String value, int parameter) {
        return PostgresType.ofOid(parameters.get(parameter))
                .flatMap(
                        type -> places.isQuantified(parameter) ? type.element() : Optional.of(type))
                .filter(_ -> places.cast(parameter).isEmpty())
                .filter(type -> !type.duckType().equals("VARCHAR") && type != PostgresType.BYTEA)
                .filter(type -> !ParameterText.isQuoted(type.oid()) || places.needsType(parameter))
                .map(type -> "CAST(%s AS %s)".formatted(value, type.duckType()))
                .orElse(value);
    }
}
