package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/// An index of words spares rows wherever its column is tested, and changes no answer.
@ExtendWith(CaseCluster.Shared.class)
class WordIndexPropertyTest {
    private static final int ROWS = 100_000;
    private final Dice dice = new Dice();

    @Test
    void skipsRowsInAnyStatement(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("word_index")) {
            create(session, "t", "SKIPPING INDEX", "append_mode = 'true'");
            session.execute("CREATE VIEW v AS SELECT id AS trace, n + 1 AS m FROM t");
            for (var query :
                    List.of(
                            "* FROM t WHERE true AND id = 'i77'",
                            "sum(n + 1) FROM t WHERE id IN ('i77', 'i78')",
                            "* FROM t WHERE id = 'i77' OR (id = 'i78' AND n > 0) ORDER BY n + 1"
                                    + " LIMIT 9",
                            "max(m) FROM v WHERE trace = 'i77'",
                            "lag(n) OVER (PARTITION BY host ORDER BY ts) FROM t WHERE id = 'i77'",
                            "max(m) FROM v WHERE matches_term(trace, 'i77')",
                            "sum(n) FROM t WHERE id IN (SELECT 'i' || i FROM range(77, 79) r(i))",
                            "sum(n) FROM t JOIN (VALUES ('i77')) w(id) USING (id)")) {
                var analysis = session.runOnce("EXPLAIN ANALYZE SELECT " + query);
                var region = Answer.cells(analysis.rows().getLast());
                assertThat(Long.parseLong(region.get(1 + analysis.columns().indexOf("rows_read"))))
                        .as(query)
                        .isBetween(1L, ROWS / 2L);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "append_mode = 'true'",
                "merge_mode = 'last_row'",
                "merge_mode = 'last_non_null'"
            })
    void answersAsATableWithoutIt(String mode, CaseCluster cluster) throws Exception {
        try (var session = cluster.open("word_index_" + mode.replaceAll("\\W", ""))) {
            create(session, "t", "SKIPPING INDEX", mode);
            create(session, "plain", "", mode);
            for (var change :
                    List.of(
                            "SELECT 1",
                            "INSERT INTO # SELECT 'h' || i % 2, i, -i, nullif('i' || i % 9, 'i3'),"
                                    + " 'warn' FROM range(0, 900, 3) r(i)",
                            "ADMIN flush_table('#')")) {
                session.execute(change.replace("#", "t") + ";" + change.replace("#", "plain"));
                for (int round = 0; round < Dice.rounds(12); round++) {
                    var query = query();
                    var expected = session.runOnce(query.replace("#", "plain"));
                    assertThat(expected.error()).as(query).isEmpty();
                    assertThat(session.runOnce(query.replace("#", "t")))
                            .as("with %s: %s", dice, query)
                            .isEqualTo(expected);
                }
            }
        }
    }

    private static void create(CaseSession session, String name, String index, String mode)
            throws Exception {
        session.execute(
                """
                CREATE TABLE %1$s (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n BIGINT,
                id STRING %2$s, level STRING %2$s) WITH (%3$s);
                INSERT INTO %1$s SELECT 'h' || i %% 2, i, i, nullif('i' || i // 4, 'i5'),
                ['info', 'warn', ''][i %% 4] FROM range(%4$d) r(i);
                ADMIN flush_table('%1$s')
                """
                        .formatted(name, index, mode, ROWS));
    }

    private String query() {
        return dice.pick(
                        "SELECT count(*), sum(n + 1) FROM # WHERE ?",
                        "SELECT level, sum(n + 1) FROM # WHERE ? GROUP BY level ORDER BY level",
                        "SELECT * FROM # WHERE ? ORDER BY n + 1, id, level LIMIT 7",
                        "SELECT ts FROM # WHERE true AND ? ORDER BY ts DESC LIMIT 7",
                        "SELECT count(*) FILTER (?) FROM #",
                        "SELECT count(d), sum(d) FROM (SELECT n - lag(n) OVER (PARTITION BY host"
                                + " ORDER BY ts) AS d FROM # WHERE n > 0 AND ?)",
                        "SELECT sum(r) FROM (SELECT *, rank() OVER (PARTITION BY host ORDER BY ts"
                                + " DESC) AS r FROM #) WHERE ?",
                        "SELECT sum(r * n) FROM (SELECT n, rank() OVER (PARTITION BY host ORDER BY"
                                + " ts DESC) AS r FROM # WHERE ?)",
                        "SELECT DISTINCT ON (host) host, ts FROM # WHERE ? ORDER BY host, ts DESC",
                        "SELECT count(*) FROM (SELECT DISTINCT ON (host) * FROM # ORDER BY host, ts"
                                + " DESC) WHERE ?")
                .replace("?", condition(2));
    }

    private String condition(int depth) {
        if (depth > 0 && dice.below(3) > 0) {
            return "("
                    + condition(depth - 1)
                    + dice.pick(" AND ", " OR ", " OR ", " AND NOT ")
                    + condition(depth - 1)
                    + ")";
        }
        var id = "'i" + dice.below(dice.below(2) == 0 ? 9 : ROWS / 4) + "'";
        return dice.pick(
                "id = " + id,
                "id IN ('i1', " + id + ")",
                "id IN (NULL, " + id + ")",
                "id <> " + id,
                "id IS NULL",
                "matches_term(id, " + id + ")",
                "id IN (SELECT " + id + ")",
                "level = 'info'",
                "level = ''",
                "n % 2 = 0");
    }
}
