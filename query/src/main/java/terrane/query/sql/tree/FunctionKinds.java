package terrane.query.sql.tree;

import org.jspecify.annotations.Nullable;

import terrane.duckdb.DuckSession;
import terrane.query.sql.analyze.TableReference;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Which functions of DuckDB compute one value from many rows, and which depend on nothing but
/// their arguments.
///
/// @param aggregates their names in lower case
/// @param pure scalar functions that have the same result on every datanode
/// @param parameters by the name of a function, the names of those of each of its forms
public record FunctionKinds(
        Set<String> aggregates, Set<String> pure, Map<String, List<List<String>>> parameters) {
    private static final Pattern CALL = Pattern.compile("(\\w+)\"?\\(");

    /// DuckDB writes these as it does a call.
    private static final Set<String> OPERATORS = Set.of("cast", "try_cast", "coalesce");

    /// A macro with one of these reads tables, the clock or the session.
    private static final Pattern STATE = Pattern.compile("select|current_|localtime");

    /// Our macros, which are not internal, are pure. Those of DuckDB may hide an aggregate.
    private static final String QUERY =
            """
            SELECT function_name, bool_or(function_type = 'aggregate'),
              bool_and(function_type = 'scalar' AND stability = 'CONSISTENT'
                OR function_type = 'macro' AND NOT internal),
                string_agg(DISTINCT lower(array_to_string(parameters, ',')), ';')
                    FILTER (varargs IS NULL),
              CASE WHEN bool_and(function_type = 'macro')
                THEN lower(string_agg(macro_definition, ';')) END
            FROM duckdb_functions() WHERE function_type NOT LIKE 'table%' GROUP BY 1
            """;

    private static volatile @Nullable FunctionKinds known;

    /// Every DuckDB of a process has the same. The first call takes a fifth of a second.
    public static FunctionKinds of(DuckSession session) throws InterruptedException {
        var kinds = known;
        if (kinds == null) {
            kinds = session.run(() -> read(session));
            known = kinds;
        }
        return kinds;
    }

    private static FunctionKinds read(DuckSession session) throws SQLException {
        var aggregates = new HashSet<String>();
        var parameters = new HashMap<String, List<List<String>>>();
        var pure = new HashSet<String>();
        var macros = new HashMap<String, String>();
        try (var statement = session.statement();
                var rows = statement.executeQuery(QUERY)) {
            while (rows.next()) {
                String name = TableReference.lower(rows.getString(1));
                var forms = Stream.of(Objects.toString(rows.getString(4), "").split(";", -1));
                parameters.put(name, forms.map(form -> List.of(form.split(",", -1))).toList());
                if (rows.getBoolean(2)) {
                    aggregates.add(name);
                } else if (rows.getBoolean(3)) {
                    pure.add(name);
                } else if (rows.getString(5) != null) {
                    macros.put(name, rows.getString(5));
                }
            }
        }
        pure.remove("age"); // with one argument it counts from today
        addMacros(macros, pure);
        return new FunctionKinds(Set.copyOf(aggregates), Set.copyOf(pure), Map.copyOf(parameters));
    }

    /// Adds those that call only pure functions, and then those that call these.
    private static void addMacros(Map<String, String> definitions, Set<String> pure) {
        int count;
        do {
            count = pure.size();
            definitions.forEach((name, definition) -> {
                if (isPure(definition, pure)) {
                    pure.add(name);
                }
            });
        } while (count < pure.size());
    }

    private static boolean isPure(String definition, Set<String> pure) {
        return !STATE.matcher(definition).find()
                && CALL.matcher(definition)
                        .results()
                        .map(call -> call.group(1))
                        .allMatch(name -> pure.contains(name) || OPERATORS.contains(name));
    }
}
