package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;
import java.util.concurrent.Executors;

/// EXPLAIN ANALYZE of a query that begins again tells the requests of its result from the others.
@ExtendWith(CaseCluster.Shared.class)
class ExplainRepeatedQueryTest {
    private static final String UNUSED = "not used, because";
    private static final String TABLE =
            """
            CREATE TABLE t (host STRING, dc STRING, ts TIMESTAMP TIME INDEX, v DOUBLE,
            PRIMARY KEY (dc, host)) PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');
            INSERT INTO t VALUES ('a', 'x', 1, 1), ('n', 'x', 2, 2), ('z', 'x', 3, 4)
            """;

    @Test
    void afterAMethodHasGivenUp(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("explain_given_up")) {
            session.execute(TABLE);
            var rows =
                    session.runOnce(
                                    "EXPLAIN ANALYZE SELECT max(d) FROM (SELECT v - lag(v) OVER"
                                            + " (PARTITION BY dc ORDER BY ts) AS d FROM t)")
                            .rows();
            assertThat(rows).anyMatch(row -> row.contains(UNUSED + " the query began again"));
            assertThat(usedRegions(rows)).hasSize(2).doesNotHaveDuplicates();
        }
    }

    @Test
    void duringSplitsAndMerges(CaseCluster cluster) throws Exception {
        String halves = "(host >= 'm' AND host < 'x', host >= 'x')";
        try (var session = cluster.open("explain_splits");
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            session.execute(TABLE);
            var changes =
                    threads.submit(() -> {
                        for (int round = 0; round < 5; round++) {
                            session.execute(
                                    "ALTER TABLE t SPLIT PARTITION (host >= 'm') INTO " + halves);
                            session.execute("ALTER TABLE t MERGE PARTITION " + halves);
                        }
                        return true;
                    });
            do {
                var answer = session.runOnce("EXPLAIN ANALYZE SELECT stddev(v) FROM t");
                assertThat(usedRegions(answer.rows()))
                        .as("%s", answer)
                        .hasSizeBetween(2, 3)
                        .doesNotHaveDuplicates();
            } while (!changes.isDone());
            assertThat(changes.get()).isTrue();
        }
    }

    private static List<String> usedRegions(List<String> rows) {
        return rows.stream()
                .skip(1)
                .filter(row -> !row.contains(UNUSED))
                .map(row -> Answer.cells(row).get(2))
                .toList();
    }
}
