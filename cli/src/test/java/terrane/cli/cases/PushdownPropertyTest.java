package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Random statements give the same answers with pushdown, without it, and in DuckDB over a table
/// that never had two versions of a row.
@ExtendWith(CaseCluster.Shared.class)
class PushdownPropertyTest {
    private static final int TABLES = 4;
    private static final int QUERIES = 180;
    private static final String IN_DUCKDB = "SET direct_scan = false; ";
    private static final Pattern NEGATIVE_ZERO = Pattern.compile("-0\\.0 ");

    private final Dice dice = new Dice();

    @Test
    void pushdownChangesNoAnswer(CaseCluster cluster) throws IOException, InterruptedException {
        var failures = new ArrayList<String>();
        int sampled = 0;
        int pushed = 0;
        try (var session = cluster.open("pushdown_property")) {
            var tables = new ArrayList<PushdownTable>();
            int first = dice.below(12);
            for (int i = 0; i < TABLES; i++) {
                tables.add(PushdownTable.create(session, dice, first + i));
            }
            var queries = PushdownQueries.of(dice);
            for (int round = 0; round < Dice.rounds(QUERIES); round++) {
                var table = dice.pick(tables);
                String zone = "SET time_zone = '%s'; ".formatted(dice.pick(Dice.ZONES));
                String query = queries.next(rule(round, table));

                var expected = run(session, zone + IN_DUCKDB, query, table.plainName());
                var without = run(session, zone + IN_DUCKDB, query, table.name());
                var with = run(session, zone, query, table.name());
                for (var answer : List.of(expected, without)) {
                    answer.error()
                            .filter(text -> text.contains("TRN-099"))
                            .ifPresent(text -> failures.add(query + ";\n" + text));
                }
                // Whether an overflow is reached depends on the order in which DuckDB computes.
                if (expected.error().isPresent() || without.error().isPresent()) {
                    continue;
                }
                for (var answer : List.of(with, without)) {
                    difference(answer, expected, query)
                            .ifPresent(text ->
                                    failures.add(
                                            zone
                                                    + query.replace("$t", table.name())
                                                    + ";\n"
                                                    + text));
                }
                if (round % 4 == 0) {
                    sampled++;
                    var analysis = run(session, zone, "EXPLAIN ANALYZE " + query, table.name());
                    assertThat(analysis.error()).as(query).isEmpty();
                    pushed += analysis.rows().getFirst().contains("| PUSHDOWN |") ? 1 : 0;
                }
            }
        }
        assertThat(failures).as("with %s", dice).isEmpty();
        assertThat(sampled).as("answered").isGreaterThan(Dice.rounds(QUERIES) / 6);
        assertThat(pushed).as("pushed down, of %d", sampled).isGreaterThan(sampled * 2 / 3);
    }

    /// With two rows of a series at one time, it is open which comes before the other.
    private static String rule(int round, PushdownTable table) {
        return switch (round % 9) {
            case 0, 1 -> "join";
            case 2 -> "window";
            case 3 -> table.hasDuplicates() ? "window" : "sequence";
            case 4 -> "reshaped";
            default -> "query";
        };
    }

    /// The two zeros are equal, so either may stand for a group or be the least.
    private static Answer run(CaseSession session, String settings, String query, String table)
            throws IOException, InterruptedException {
        var answer = session.runOnce(settings + query.replace("$t", table));
        var rows =
                answer.rows().stream()
                        .map(row -> NEGATIVE_ZERO.matcher(row).replaceAll("0.0 "))
                        .toList();
        var columns = answer.columns().stream().map(name -> name.replace(table, "t")).toList();
        return new Answer(columns, answer.types(), rows, answer.affected(), answer.error());
    }

    static Optional<String> difference(Answer answer, Answer expected, String query) {
        if (!answer.hasRows(expected.rows(), query.matches(".* LIMIT \\d+( OFFSET \\d+)?"))) {
            return Optional.of(answer.difference(expected.rows()));
        }
        boolean isAlike =
                answer.types().equals(expected.types())
                        && answer.columns().equals(expected.columns());
        return isAlike
                ? Optional.empty()
                : Optional.of(
                        "%s %s, not %s %s"
                                .formatted(
                                        answer.columns(),
                                        answer.types(),
                                        expected.columns(),
                                        expected.types()));
    }
}
