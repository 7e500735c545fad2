package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Compares the sinks of random flows with their queries. `-Dterrane.flows.seed=N` and
/// `-Dterrane.flows.count=N` try other flows, and more of them.
@ExtendWith(CaseCluster.Shared.class)
class FlowPropertyTest {
    private static final long SEED = Long.getLong("terrane.flows.seed", 1);

    /// For each of the four units of time.
    private static final int FLOW_COUNT = Integer.getInteger("terrane.flows.count", 3);

    private static final List<String> ZONES =
            List.of("UTC", "Europe/Berlin", "+05:45", "America/New_York");

    /// Where clocks change in Berlin, and where a day and a month end.
    private static final List<Instant> EDGES =
            List.of(
                    Instant.parse("2025-03-30T01:00:00Z"),
                    Instant.parse("2025-10-26T01:00:00Z"),
                    Instant.parse("2025-10-26T23:00:00Z"),
                    Instant.parse("2025-11-01T00:00:00Z"));

    private final Random random = new Random(SEED);

    @Test
    void sinkEqualsItsQueryAfterLateRowsAndDeletes(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("flow_property")) {
            for (int digits = 0; digits <= 9; digits += 3) {
                session.execute("SET time_zone = '%s'".formatted(any(ZONES)));
                check(session, "s" + digits, digits);
            }
        }
    }

    private void check(CaseSession session, String table, int digits)
            throws IOException, InterruptedException {
        session.execute(
                ("CREATE TABLE %s (k STRING, r STRING, ts TIMESTAMP(%d) TIME INDEX, v INT, PRIMARY"
                                + " KEY (k, r)) PARTITION ON COLUMNS (k) (k < 'b', k >= 'b')")
                        .formatted(table, digits));
        var flows = new ArrayList<RandomFlow>();
        for (int i = 0; i < FLOW_COUNT; i++) {
            flows.add(RandomFlow.of(random, table));
            session.execute(
                    "CREATE FLOW %1$s_%2$d SINK TO %1$s_%2$d EVAL INTERVAL '1h' AS %3$s"
                            .formatted(table, i, flows.getLast().sql()));
        }
        var delete = "DELETE FROM %s WHERE %s".formatted(table, any(List.of("v < 4", "k = 'a'")));
        var last = any(List.of("TRUNCATE %s", "ADMIN flush_table('%s')")).formatted(table);
        for (var steps :
                List.of(
                        List.of(insert(table, digits, 30)),
                        List.of(insert(table, digits, 2), delete),
                        List.of(last, insert(table, digits, 2)))) {
            for (var step : steps) {
                session.execute(step);
            }
            for (int i = 0; i < flows.size(); i++) {
                compare(session, table + "_" + i, flows.get(i), steps);
            }
        }
        for (int i = 0; i < flows.size(); i++) {
            session.execute("DROP FLOW %s_%d".formatted(table, i));
        }
    }

    private static void compare(
            CaseSession session, String name, RandomFlow flow, List<String> steps)
            throws IOException, InterruptedException {
        var description = "seed %d: %s after %s".formatted(SEED, flow.sql(), steps);
        assertThat(session.run("ADMIN flush_flow('%s')".formatted(name)).error())
                .as(description)
                .isEmpty();
        var expected = session.run(flow.sql());
        var found = session.run("SELECT %s FROM %s".formatted(flow.columns(), name));
        assertThat(expected.error()).as(description).isEmpty();
        assertThat(found.error()).as(description).isEmpty();
        assertThat(found.rows())
                .as(description)
                .containsExactlyInAnyOrderElementsOf(expected.rows());
    }

    private String insert(String table, int digits, int rowCount) {
        return IntStream.range(0, rowCount)
                .mapToObj(_ ->
                        "(%s, %s, '%s', %d)"
                                .formatted(
                                        any(List.of("'a'", "'a'", "'A'", "'b'", "NULL")),
                                        any(List.of("'x'", "'y'")),
                                        time(digits),
                                        random.nextInt(10)))
                .collect(Collectors.joining(", ", "INSERT INTO " + table + " VALUES ", ""));
    }

    /// On the edge of a window, or one unit before it.
    private Instant time(int digits) {
        long unitNanos = Math.round(Math.pow(10, 9 - digits));
        return any(EDGES)
                .plusSeconds(1_200L * random.nextInt(-4, 5))
                .minusNanos(random.nextInt(2) * unitNanos);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
