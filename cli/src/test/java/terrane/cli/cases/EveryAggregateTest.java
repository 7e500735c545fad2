package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Each of DuckDB's aggregates has one result in all methods, with whatever arguments it takes.
/// Pieces and datanodes know some of them by name, and a name may have further forms.
@ExtendWith(CaseCluster.Shared.class)
class EveryAggregateTest {
    /// Their results depend on the order of the rows.
    private static final Pattern OPEN =
            Pattern.compile(
                    "first|last|any_value|arbitrary|list|array_agg|string_agg|group_concat|listagg"
                            + "|mode|lttb|approx_top_k|(approx|reservoir)_quantile");

    /// By their number. All values repeat, but those of `u`; `c` has only one.
    private static final List<List<String>> ARGUMENTS =
            List.of(
                    List.of(""),
                    List.of("n", "f", "c", "host", "DISTINCT n"),
                    List.of("n, u", "c, u", "c, c", "n, 3", "host, 3", "f, 0.37"),
                    List.of("n, u, 3"));

    @Test
    void allMethodsAgree(CaseCluster cluster) throws Exception {
        var failures = new ArrayList<String>();
        int answered = 0;
        try (var session = cluster.open("every_aggregate")) {
            session.execute(
                    """
                    CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, g INT, n INT,
                    u DOUBLE, f FLOAT, c DOUBLE)
                    PARTITION ON COLUMNS (host) (host < 'h2', host >= 'h2');
                    INSERT INTO t SELECT 'h' || (i % 4), i, least(i, 2), nullif(i * i % 7, 0),
                    i * 37 % 101, i % 9 * 0.7, 0.1 FROM range(100) AS r(i)
                    """);
            for (String call : calls()) {
                String query = "SELECT g, %s FROM t GROUP BY g ORDER BY g".formatted(call);
                var expected =
                        session.runOnce(
                                "SET direct_scan = false; SET datanode_query = false; " + query);
                // With a constant to order by, all rows tie.
                if (expected.error().isPresent()
                        || call.matches("(arg_?m|m.._by)\\w*\\(\\w+, [0-9].*")) {
                    continue;
                }
                answered++;
                for (String setting : List.of("", "SET direct_scan = false; ")) {
                    PushdownPropertyTest.difference(
                                    session.runOnce(setting + query), expected, query)
                            .ifPresent(text -> failures.add(setting + query + ";\n" + text));
                }
            }
        }
        assertThat(failures).isEmpty();
        assertThat(answered).isGreaterThan(calls().size() / 4);
    }

    private static List<String> calls() throws SQLException {
        var calls = new ArrayList<String>();
        try (var connection = DriverManager.getConnection("jdbc:duckdb:");
                var statement = connection.createStatement();
                var rows =
                        statement.executeQuery(
                                "SELECT DISTINCT function_name, least(len(parameters), 3) FROM"
                                    + " duckdb_functions() WHERE function_type = 'aggregate' ORDER"
                                    + " BY ALL")) {
            while (rows.next()) {
                String name = rows.getString(1);
                if (!OPEN.matcher(name).matches()) {
                    calls.addAll(calls(name, ARGUMENTS.get(rows.getInt(2))));
                }
            }
        }
        return calls;
    }

    private static List<String> calls(String name, List<String> arguments) {
        return IntStream.range(0, arguments.size())
                .filter(i -> arguments.size() < 3 || Dice.tries(i, name.length()))
                .mapToObj(i -> name + "(" + arguments.get(i) + ")")
                .toList();
    }
}
