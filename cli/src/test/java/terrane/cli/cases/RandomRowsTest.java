package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/// Scans draw samples, in which each row has the same chance. Every bound lies ten deviations or
/// more from its mean.
@ExtendWith(CaseCluster.Shared.class)
class RandomRowsTest {
    /// One region has a tenth of the rows. All rows of a series have one time.
    private static final String TABLE =
            """
            CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n INT)
            PARTITION ON COLUMNS (k) (k < '1', k >= '1') WITH (append_mode = 'true');
            INSERT INTO t SELECT (i % 10)::STRING, 0, i FROM range(30000) r(i);
            ADMIN flush_table('t');
            INSERT INTO t SELECT (i % 10)::STRING, 0, i FROM range(30000, 40000) r(i);
            CREATE VIEW even AS SELECT k, n FROM t WHERE n % 2 = 0
            """;

    @Test
    void rowsAreDrawnEvenlyAndFewAreSent(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("random_rows")) {
            session.execute(TABLE);
            for (String rows :
                    List.of(
                            "SELECT * FROM t ORDER BY random() LIMIT 4000",
                            "SELECT * FROM t WHERE n % 3 = 0 ORDER BY random() DESC LIMIT 4000"
                                    + " OFFSET 9",
                            "SELECT * FROM t USING SAMPLE 4000",
                            "SELECT * FROM t TABLESAMPLE 10%",
                            "SELECT * FROM t USING SAMPLE 10 PERCENT (bernoulli)",
                            "SELECT * FROM t WHERE random() < 0.1",
                            "SELECT * FROM t WHERE 0.2 >= random() AND random() <= 0.5")) {
                String from = " FROM (" + rows + ")";
                assertThat(session.rowsSent(rows)).as(rows).isBetween(3_000L, 9_500L);
                assertThat(number(session, "SELECT count(DISTINCT n)" + from))
                        .as(rows)
                        .isBetween(3_380L, 4_620L);
                assertThat(number(session, "SELECT count_if(k = '0')" + from))
                        .as(rows)
                        .isBetween(200L, 600L);
                assertThat(number(session, "SELECT avg(n)::INT" + from))
                        .as(rows)
                        .isBetween(18_000L, 22_000L);
                assertThat(session.run(rows).rows())
                        .as(rows)
                        .isNotEqualTo(session.run(rows).rows());
            }
        }
    }

    @Test
    void clausesKeepTheirOrder(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("random_order")) {
            session.execute(TABLE);
            String count = "SELECT count(*) FROM ";

            for (String method : List.of("", "SET direct_scan = false; ")) {
                for (String rows :
                        List.of(
                                "t WHERE k = '0' USING SAMPLE 4000",
                                "t TABLESAMPLE 4000 ROWS WHERE k = '0'")) {
                    assertThat(number(session, method + count + rows))
                            .as(method + rows)
                            .isBetween(200L, 600L);
                }
            }
            assertThat(number(session, count + "even TABLESAMPLE 100 ROWS")).isEqualTo(100);
            assertThat(number(session, count + "(FROM t WHERE n < 7 ORDER BY random() LIMIT 9)"))
                    .isEqualTo(7);
            assertThat(number(session, count + "(FROM t WHERE n < 0 ORDER BY random() LIMIT 9)"))
                    .isZero();
            assertThat(number(session, count + "t TABLESAMPLE 50% USING SAMPLE 30")).isEqualTo(30);
            assertThat(session.rowsSent("SELECT k, avg(n) FROM even TABLESAMPLE 50% GROUP BY k"))
                    .isBetween(5L, 99L);

            // A sample of a table has all partners of its rows, and one of a join has not.
            String whole = count + "(SELECT n FROM %s GROUP BY n HAVING count(*) = 2)";
            assertThat(number(session, whole.formatted("t TABLESAMPLE 10%, range(2)")))
                    .isBetween(3_380L, 4_620L);
            assertThat(number(session, whole.formatted("t, range(2) WHERE random() < 0.1")))
                    .isBetween(200L, 600L);
        }
    }

    private static long number(CaseSession session, String query) throws Exception {
        var answer = session.runOnce(query);
        assertThat(answer.rows()).as("%s: %s", query, answer.error()).hasSize(1);
        return Long.parseLong(answer.rows().getFirst().replace("|", "").strip());
    }
}
