package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The analysis and DuckDB's binder are recursive, and a full native stack ends the process.
@ExtendWith(CaseCluster.Shared.class)
class DeepQueryTest {
    @Test
    void queriesUpToTheLimitsOfDepthRun(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("deep_query")) {
            session.execute("CREATE TABLE c0 (ts TIMESTAMP TIME INDEX, v INT)");
            session.execute("INSERT INTO c0 VALUES (1, 7)");
            String calls = "abs(".repeat(120) + "v" + ")".repeat(120);
            String chain =
                    IntStream.rangeClosed(1, 200)
                            .mapToObj(i -> "c%d AS (SELECT v FROM c%d)".formatted(i, i - 1))
                            .collect(Collectors.joining(", "));

            assertThat(session.run("SELECT " + calls + " / 2 AS x FROM c0").rows())
                    .containsExactly("| 3 |");
            assertThat(session.run("WITH " + chain + " SELECT v / 2 FROM c200").rows())
                    .containsExactly("| 3 |");
        }
    }

    @Test
    void anExpressionMayBeLongerThanAnyHeading(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("long_headings")) {
            session.execute("CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX)");
            session.execute("INSERT INTO t VALUES ('höst-7', 0), ('other', 0)");
            String isListed =
                    IntStream.range(0, 3_000)
                            .mapToObj("'höst-%d'"::formatted)
                            .collect(Collectors.joining(", ", "host IN (", ")"));
            String count = "count(*) FILTER (WHERE %s)".formatted(isListed);

            assertThat(session.run("SELECT " + count + " FROM t").rows()).containsExactly("| 1 |");
            assertThat(session.run("FROM (SELECT %s FROM t) ORDER BY 1".formatted(isListed)).rows())
                    .containsExactly("| false |", "| true |");
            // The heading of a text has its quotes.
            for (int length : new int[] {32_764, 32_765}) {
                String text = "x".repeat(length);
                assertThat(session.runOnce("SELECT '" + text + "'").rows())
                        .containsExactly("| " + text + " |");
            }
            assertThat(
                            session.runOnce("SELECT {'%s': 1} AS s".formatted("x".repeat(33_000)))
                                    .error())
                    .hasValueSatisfying(error -> assertThat(error).contains("TRN-005"));
        }
    }
}
