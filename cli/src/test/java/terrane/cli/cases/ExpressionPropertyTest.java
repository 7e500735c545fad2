package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The value of an expression does not depend on what stands around it or around its operands.
@ExtendWith(CaseCluster.Shared.class)
class ExpressionPropertyTest {
    private static final int EXPRESSIONS_PER_QUERY = 8;
    private static final String COLUMNS = "k, ts, t0, t6, t9, dt, i, n, d, m, s, p";

    /// The columns of `b` have the names of those of `a`, and other types.
    private static final String TABLES =
            """
            CREATE TABLE a (k INT, ts TIMESTAMP(3) TIME INDEX, t0 TIMESTAMP(0), t6 TIMESTAMP(6),
              t9 TIMESTAMP(9), dt DATE, i INT, n BIGINT, d DOUBLE, m DECIMAL(9, 2), s STRING,
              p STRING, PRIMARY KEY (k));
            CREATE TABLE b (k INT, ts TIMESTAMP(0) TIME INDEX, t0 TIMESTAMP(9), t6 DATE, t9 BIGINT,
              dt TIMESTAMP(3), i DOUBLE, n DECIMAL(9, 2), d INT, m BIGINT, s INT, p DOUBLE,
              PRIMARY KEY (k));
            INSERT INTO a VALUES
              (1, '2025-03-30T00:59:59.999Z', '2025-03-09T07:00:00Z', '2025-10-26T00:30:00.000001Z',
               '2025-01-31T23:59:59.999999999Z', '2025-03-30', 7, -7, 2.5, 7.25, 'a_b', 'a\\_b'),
              (2, '1969-12-31T23:59:59.999Z', '1965-02-28T18:15:00Z', '2024-02-29T18:14:59.999999Z',
               '1969-12-31T23:59:59.999999999Z', '1969-12-31', -1, 9, -0.75, -3.5, 'axb', 'a\\_%'),
              (3, '2025-11-02T05:30:00Z', NULL, NULL, NULL, NULL,
               NULL, NULL, NULL, NULL, NULL, NULL);
            INSERT INTO b (k, ts) VALUES (1, 1), (2, 2), (3, 3);
            CREATE VIEW va AS SELECT * FROM a
            """;

    /// @param query has `%s` for the expressions, which read the relation `a`
    /// @param column what stands before the name of a column
    /// @param before what stands before each operand
    private record Wrapping(String query, String column, String before, String after) {
        static Wrapping of(String query) {
            return new Wrapping(query, "a.", "(", ")");
        }

        String sql(List<String> expressions) {
            var items =
                    IntStream.range(0, expressions.size())
                            .mapToObj(i -> "«" + expressions.get(i) + "» AS e" + i)
                            .collect(Collectors.joining(", ", "a.k, ", ""));
            return query.formatted(
                    items.replace("@", column).replace("«", before).replace("»", after));
        }
    }

    private static final Wrapping BARE = new Wrapping("SELECT %s FROM a", "", "(", ")");

    private static final List<Wrapping> WRAPPINGS =
            List.of(
                    new Wrapping("SELECT %s FROM a", "", "coalesce(", ", NULL)"),
                    new Wrapping("SELECT %s FROM a", "", "(CASE WHEN k > 0 THEN ", " END)"),
                    new Wrapping("SELECT %s FROM a", "a.", "(SELECT ", ")"),
                    Wrapping.of("SELECT * FROM (SELECT %s FROM (SELECT * FROM a) a)"),
                    Wrapping.of("SELECT %s FROM va a"),
                    Wrapping.of("CREATE OR REPLACE VIEW w AS SELECT %s FROM a; SELECT * FROM w"),
                    new Wrapping(
                            "WITH b(k, %s) AS (SELECT %s FROM a) SELECT %%s FROM b a"
                                    .formatted(COLUMNS.replace(", ", ", x").substring(3), COLUMNS),
                            "x",
                            "(",
                            ")"),
                    Wrapping.of(
                            "SELECT %s FROM (SELECT * FROM a WHERE k = 1"
                                    + " UNION ALL SELECT * FROM a WHERE k > 1) a"),
                    Wrapping.of("SELECT %s FROM a JOIN b ON a.k = b.k"),
                    Wrapping.of("SELECT %s FROM b JOIN a ON a.k = b.k"));

    @Test
    void expressionHasOneValueWhereverItStands(CaseCluster cluster)
            throws IOException, InterruptedException {
        var dice = new Dice();
        var random = new RandomExpressions(dice);
        var failures = new ArrayList<String>();
        try (var session = cluster.open("expression_property")) {
            session.execute(TABLES);
            for (int round = 0; round < Dice.steps(Dice.ZONES.size()); round++) {
                var zone =
                        "SET time_zone = '%s'".formatted(Dice.ZONES.get(round % Dice.ZONES.size()));
                session.execute(zone);
                var expressions =
                        Stream.generate(random::next).limit(EXPRESSIONS_PER_QUERY).toList();
                if (!differences(session, expressions).isEmpty()) {
                    var alone = differencesOfEach(session, expressions);
                    failures.add(zone + ";\n" + String.join("\n", alone));
                }
            }
        }
        assertThat(failures).as("with %s", dice).isEmpty();
    }

    /// Makes the report short, unless the expressions fail only together.
    private static List<String> differencesOfEach(CaseSession session, List<String> expressions)
            throws IOException, InterruptedException {
        var found = new ArrayList<String>();
        for (var expression : expressions) {
            differences(session, List.of(expression)).stream().limit(1).forEach(found::add);
        }
        return found.isEmpty() ? differences(session, expressions) : found;
    }

    private static List<String> differences(CaseSession session, List<String> expressions)
            throws IOException, InterruptedException {
        var bare = session.run(BARE.sql(expressions));
        if (bare.error().isPresent()) {
            return List.of("%s;\n%s\n".formatted(BARE.sql(expressions), bare));
        }
        var found = new ArrayList<String>();
        for (var wrapping : WRAPPINGS) {
            var sql = wrapping.sql(expressions);
            var wrapped = session.run(sql);
            if (!wrapped.hasRows(bare.rows(), false) || !wrapped.types().equals(bare.types())) {
                found.add(
                        "%s;\n%s\n%s;\n%s\n".formatted(BARE.sql(expressions), bare, sql, wrapped));
            }
        }
        return Collections.unmodifiableList(found);
    }
}
