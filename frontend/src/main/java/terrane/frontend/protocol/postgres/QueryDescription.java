package terrane.frontend.protocol.postgres;

import terrane.frontend.protocol.postgres.RunningStatement.ResultColumn;
import terrane.frontend.session.Session;
import terrane.query.execute.SelectDescription;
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
        var casts = new ArrayList<String>();
        for (int i = 0; i < parameters.size(); i++) {
            casts.add(cast("$" + (i + 1), parameters.get(i)));
        }
        var found = services.describer().select(text.bind(casts, 0), session);
        learn(found);
        if (found.columns().isEmpty()) {
            var nulls = parameters.stream().map(type -> cast("NULL", type)).toList();
            found = services.describer().select(text.bind(nulls, 0), session);
        }
        return found.columns()
                .map(columns ->
                        columns.stream()
                                .map(column ->
                                        new ResultColumn(
                                                column.name(),
                                                PostgresType.ofDuckType(column.type())))
                                .toList());
    }

    private void learn(SelectDescription found) {
        for (int i = 0; i < Math.min(parameters.size(), found.parameters().size()); i++) {
            var type = found.parameters().get(i);
            if (parameters.get(i) == 0 && !type.equals("INVALID")) {
                parameters.set(i, PostgresType.ofDuckType(type).oid());
            }
        }
    }

    private static String cast(String value, int type) {
        var name =
                switch (type) {
                    case 16 -> "BOOLEAN";
                    case 20 -> "BIGINT";
                    case 21 -> "SMALLINT";
                    case 23 -> "INTEGER";
                    case 700 -> "FLOAT";
                    case 701, 1700 -> "DOUBLE";
                    default -> "";
                };
        return name.isEmpty() ? value : "CAST(%s AS %s)".formatted(value, name);
    }
}
