package terrane.query.sql.analyze;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.duckdb.ComputedResult;
import terrane.duckdb.DuckSession;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;
import terrane.query.sql.tree.TreeNotes;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Asks DuckDB's parser and binder, for one query. No question names a table, so the answers hold
/// for all queries, and a query that resembles an earlier one needs no call of DuckDB.
public final class Binder {
    /// The query is wrong, and DuckDB will say why when it gets all of it.
    private static final Set<ErrorCode> REFUSALS =
            Set.of(
                    ErrorCode.INVALID_QUERY,
                    ErrorCode.INVALID_SQL,
                    ErrorCode.COLUMN_NOT_FOUND,
                    ErrorCode.TABLE_NOT_FOUND,
                    ErrorCode.QUERY_FAILED);

    /// A short expression can have a value that would not fit into the heap.
    private static final int VALUE_CHARS_MAX = 1 << 20;

    private static final int SHORT_HEADING_CHARS = 254;

    private final DuckSession session;
    private final FunctionKinds functions;
    private final Answers answers;

    /// What DuckDB has answered, by the question. Thread-safe.
    public static final class Answers {
        /// With the next limit, at most some megabytes for each kind of question.
        private static final int COUNT_MAX = 4_096;

        private static final int LENGTH_MAX = 4_000;

        private final Map<String, List<Described>> columns = new ConcurrentHashMap<>();
        private final Map<String, String> headings = new ConcurrentHashMap<>();
        private final Map<String, Optional<String>> values = new ConcurrentHashMap<>();
        private final Map<String, Expr> expressions = new ConcurrentHashMap<>();
    }

    /// Carries an interruption through code that computes types lazily.
    public static final class Interrupted extends RuntimeException {
        private final InterruptedException original;

        public Interrupted(InterruptedException original) {
            super(original);
            this.original = original;
        }

        public InterruptedException original() {
            return original;
        }
    }

    record Described(String name, SqlType type) {}

    private interface Question<T> {
        T ask() throws InterruptedException;
    }

    public Binder(DuckSession session, FunctionKinds functions, Answers answers) {
        this.session = session;
        this.functions = functions;
        this.answers = answers;
    }

    public FunctionKinds functions() {
        return functions;
    }

    private static <T> T remember(Map<String, T> known, String key, Question<T> question) {
        var answer = known.get(key);
        if (answer != null) {
            return answer;
        }
        try {
            answer = question.ask();
        } catch (InterruptedException e) {
            throw new Interrupted(e);
        }
        if (known.size() >= Answers.COUNT_MAX) {
            known.clear();
        }
        if (key.length() + answer.toString().length() <= Answers.LENGTH_MAX) {
            known.put(key, answer);
        }
        return answer;
    }

    /// The type of an expression over the columns `a0`, `a1`, … of these types.
    public SqlType type(Expr shape, List<SqlType> columnTypes) {
        var found =
                remember(
                        answers.columns,
                        shape.node() + " " + columnTypes,
                        () -> {
                            var columns = new ArrayList<Described>();
                            for (var type : columnTypes) {
                                columns.add(new Described("a" + columns.size(), type));
                            }
                            var from = RelationNode.subquery(standIn(columns), "operands");
                            return describe(QueryNode.select(List.of(shape), from));
                        });
        return found.size() == 1 ? found.getFirst().type() : SqlType.UNKNOWN;
    }

    /// @param query names no table; it loses its notes
    /// @return none if DuckDB refuses the query
    List<Described> columns(QueryNode query) {
        TreeNotes.removeAll(query.node());
        return remember(answers.columns, query.node().toString(), () -> describe(query));
    }

    /// A query with these columns and a row of nulls.
    QueryNode standIn(List<Described> columns) {
        var items = new ArrayList<Expr>();
        for (var column : columns) {
            if (column.type().isKnown()) {
                items.add(parse("CAST(NULL AS " + column.type().name() + ")"));
                items.getLast().nameAs(column.name());
            }
        }
        var some = items.isEmpty() ? List.of(Expr.ofInteger(0)) : items;
        return QueryNode.select(some, RelationNode.none());
    }

    private List<Described> describe(QueryNode query) throws InterruptedException {
        return orIfRefused(
                List.of(),
                () -> {
                    String sql = "DESCRIBE " + print(query);
                    return session.run(() -> described(sql));
                });
    }

    private List<Described> described(String sql) throws SQLException {
        var columns = new ArrayList<Described>();
        try (var statement = session.statement();
                var rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                columns.add(new Described(rows.getString(1), new SqlType(rows.getString(2))));
            }
        }
        return List.copyOf(columns);
    }

    private static <T> T orIfRefused(T otherwise, Question<T> question)
            throws InterruptedException {
        try {
            return question.ask();
        } catch (TerraneException.Rejected e) {
            if (REFUSALS.contains(e.code())) {
                return otherwise;
            }
            throw e;
        }
    }

    private String print(QueryNode query) throws InterruptedException {
        return SqlAst.print(session, SqlNodes.statement(query.node()));
    }

    private static QueryNode selecting(Expr expression) {
        var item = Expr.of(expression.unnamed().deepCopy());
        TreeNotes.removeAll(item.node());
        return QueryNode.select(List.of(item), RelationNode.none());
    }

    /// The name that DuckDB gives to a column with this expression, or its beginning if no result
    /// could have it.
    public String heading(Expr expression) {
        String whole = wholeHeading(expression);
        return isTooLong(whole)
                ? whole.substring(0, whole.offsetByCodePoints(0, SHORT_HEADING_CHARS)) + "…"
                : whole;
    }

    /// Whether a column with this expression must be named, because DuckDB's name is too long.
    boolean needsHeading(Expr expression) {
        // To print the tree takes a call of DuckDB, and it is longer than its text.
        return isTooLong(expression.node().toString()) && isTooLong(wholeHeading(expression));
    }

    private static boolean isTooLong(String name) {
        return name.getBytes(StandardCharsets.UTF_8).length > ComputedResult.NAME_BYTES_MAX;
    }

    private String wholeHeading(Expr expression) {
        var query = selecting(expression);
        return remember(
                answers.headings,
                query.node().toString(),
                () -> print(query).substring("SELECT ".length()));
    }

    /// The value of an expression as text; empty if it is null, very long or fails, or if it
    /// depends on rows or on the time.
    public Optional<String> value(Expr expression) {
        if (expression.text().isPresent() || !isConstant(expression)) {
            return expression.text();
        }
        var text = expression.cast("VARCHAR");
        var query = selecting(Expr.call("left", text, Expr.ofInteger(VALUE_CHARS_MAX + 1)));
        return remember(
                answers.values,
                query.node().toString(),
                () ->
                        orIfRefused(Optional.<String>empty(), () -> evaluate(print(query)))
                                .filter(value -> value.length() <= VALUE_CHARS_MAX));
    }

    private Optional<String> evaluate(String sql) throws InterruptedException {
        return session.run(() -> {
            try (var statement = session.statement();
                    var rows = statement.executeQuery(sql)) {
                return rows.next() ? Optional.ofNullable(rows.getString(1)) : Optional.empty();
            }
        });
    }

    public boolean isConstant(Expr expression) {
        boolean isPure =
                switch (expression.kind()) {
                    case BETWEEN,
                            CASE,
                            CAST,
                            COLLATE,
                            COMPARISON,
                            CONJUNCTION,
                            CONSTANT,
                            OPERATOR ->
                            true;
                    case FUNCTION -> functions.pure().contains(expression.function());
                    case COLUMN_REF,
                            DEFAULT,
                            LAMBDA,
                            PARAMETER,
                            POSITIONAL_REFERENCE,
                            STAR,
                            SUBQUERY,
                            WINDOW ->
                            false;
                };
        return isPure && expression.operands().stream().allMatch(this::isConstant);
    }

    /// @param sql one expression, which no client has written
    public Expr parse(String sql) {
        var parsed =
                remember(
                        answers.expressions,
                        sql,
                        () ->
                                QueryNode.of(SqlAst.query(session, "SELECT " + sql))
                                        .items()
                                        .getFirst());
        return Expr.of(parsed.node().deepCopy());
    }
}
