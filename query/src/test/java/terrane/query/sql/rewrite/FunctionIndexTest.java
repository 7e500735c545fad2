package terrane.query.sql.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.duckdb.DuckSetup;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The index in docs/reference/functions.md lists what [FunctionTable] and [DuckSetup] define.
class FunctionIndexTest {
    private static final Path PAGE = Path.of("../docs/reference/functions.md");
    private static final String HEAD = "| function | arguments |\n| --- | --- |\n";

    /// A macro has names for its parameters, a function in Java only types.
    private static final String DEFINED =
            """
            SELECT function_name, len(parameters), coalesce(array_to_string(
              CASE WHEN function_type = 'macro' THEN parameters ELSE parameter_types END, ', '), '')
            FROM duckdb_functions()
            """;

    private record Call(String name, String count, String arguments) {}

    @Test
    void indexListsEveryFunctionThatTerraneAddsOrChanges() throws Exception {
        var page = Files.readString(PAGE);
        var expected = page.substring(0, page.indexOf(HEAD)) + HEAD + rows();
        if (Boolean.getBoolean("terrane.write")) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Files.readString(PAGE))
                .as("bin/test FunctionIndexTest -Dterrane.write=true writes the index again")
                .isEqualTo(expected);
    }

    private static String rows() throws SQLException, ReflectiveOperationException {
        var calls = added();
        var named =
                calls.stream()
                        .map(call -> call.name() + ":" + call.count())
                        .collect(Collectors.toSet());
        for (var rule : rules()) {
            if (!named.contains(rule)) {
                calls.add(unnamed(rule));
            }
        }
        var byName = new TreeMap<String, SortedSet<String>>();
        for (var call : calls) {
            if (call.name().matches("[a-z]\\w*")) {
                byName.computeIfAbsent(call.name(), _ -> new TreeSet<>())
                        .add("`(" + call.arguments() + ")`");
            }
        }
        return byName.entrySet().stream()
                .map(row ->
                        "| `%s` | %s |\n"
                                .formatted(row.getKey(), String.join(", ", row.getValue())))
                .collect(Collectors.joining());
    }

    private static Call unnamed(String rule) {
        int colon = rule.lastIndexOf(':');
        var count = rule.substring(colon + 1);
        var arguments =
                count.equals("*")
                        ? List.of("…")
                        : Collections.nCopies(Integer.parseInt(count), "_");
        return new Call(rule.substring(0, colon), count, String.join(", ", arguments));
    }

    private static List<String> rules() throws ReflectiveOperationException {
        var field = FunctionTable.class.getDeclaredField("RULES");
        field.setAccessible(true);
        var rules = (Map<?, ?>) Objects.requireNonNull(field.get(null));
        return rules.keySet().stream().map(String::valueOf).toList();
    }

    private static Set<Call> added() throws SQLException {
        try (var connection = DriverManager.getConnection("jdbc:duckdb:")) {
            var builtIn = defined(connection);
            DuckSetup.apply(connection);
            var all = defined(connection);
            all.removeAll(builtIn);
            return all;
        }
    }

    private static Set<Call> defined(Connection connection) throws SQLException {
        var calls = new HashSet<Call>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(DEFINED)) {
            while (rows.next()) {
                calls.add(new Call(rows.getString(1), rows.getString(2), rows.getString(3)));
            }
        }
        return calls;
    }
}
