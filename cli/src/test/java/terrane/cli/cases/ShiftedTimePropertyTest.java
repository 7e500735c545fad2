package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A condition on the day, a bucket or a shift of the time narrows the scan, and loses no row by
/// it. The same condition in a FILTER narrows nothing, and says what is right.
@ExtendWith(CaseCluster.Shared.class)
class ShiftedTimePropertyTest {
    /// The ends of a year and of a February, and changes of daylight saving time.
    private static final List<String> DAYS =
            List.of("2024-01-01", "2024-03-01", "2024-03-10", "2024-03-31", "2024-10-27");

    private static final List<String> VALUES =
            List.of(
                    "$",
                    "$::DATE",
                    "date($)",
                    "$::TIMESTAMP(0)",
                    "date_trunc('hour', $)",
                    "date_trunc('day', $)",
                    "date_trunc('week', $)",
                    "date_trunc('month', $)",
                    "date_trunc('quarter', $)",
                    "date_trunc('year', $)",
                    "date_bin('45 minutes', $)",
                    "date_bin(INTERVAL '1 month', $)",
                    "date_bin('7 days', $, TIMESTAMP '2001-02-03 04:05:06')",
                    "time_bucket(INTERVAL '6 hours', $)",
                    "($ + INTERVAL '90 minutes')",
                    "($ - INTERVAL '1 day')",
                    "($ + INTERVAL '1 month')",
                    "($ - INTERVAL '1 month')");

    private final Dice dice = new Dice();

    @Test
    void narrowedScansFindAllRows(CaseCluster cluster) throws IOException, InterruptedException {
        var failures = new ArrayList<String>();
        int rounds = Dice.rounds(300);
        int compared = 0;
        try (var session = cluster.open("shifted_time_property")) {
            for (int digits : List.of(0, 9)) {
                session.execute(
                        "CREATE TABLE t%d (ts TIMESTAMP(%d) TIME INDEX, v INT)"
                                .formatted(digits, digits));
                session.execute("INSERT INTO t%d VALUES %s".formatted(digits, rows()));
            }
            for (int round = 0; round < rounds; round++) {
                String zone = "SET time_zone = '%s'; ".formatted(dice.pick(Dice.ZONES));
                String table = dice.pick("t0", "t9", "(SELECT v, ts FROM t9)");
                String condition = condition();
                var expected =
                        session.runOnce(
                                "%sSET direct_scan = false; SELECT count(*) FILTER (%s) FROM %s"
                                        .formatted(zone, condition, table));
                String sql = "%sSELECT count(*) FROM %s WHERE %s".formatted(zone, table, condition);
                if (expected.error().isEmpty()) {
                    compared++;
                    var found = session.runOnce(sql);
                    if (!found.rows().equals(expected.rows())) {
                        failures.add("%s: %s, not %s".formatted(sql, found, expected.rows()));
                    }
                }
            }
        }
        assertThat(failures).as("with %s", dice).isEmpty();
        assertThat(compared).isGreaterThan(rounds * 3 / 4);
    }

    /// Each half hour around the days or a nanosecond before, and some of all others.
    private String rows() {
        var rows = new ArrayList<Instant>();
        for (var day : DAYS) {
            IntStream.range(-120, 120)
                    .forEach(i ->
                            rows.add(
                                    Instant.parse(day + "T00:00:00Z")
                                            .plusSeconds(1_800L * i)
                                            .minusNanos(dice.below(2))));
        }
        IntStream.range(0, 1_500)
                .forEach(i ->
                        rows.add(Instant.parse("2022-12-01T00:00:00Z").plusSeconds(47_003L * i)));
        return rows.stream().map("('%s', 1)"::formatted).collect(Collectors.joining(", "));
    }

    private String condition() {
        return switch (dice.below(8)) {
            case 0 -> "(%s OR %s)".formatted(comparison(), comparison());
            case 1 ->
                    "NOT (%s %s %s)".formatted(comparison(), dice.pick("AND", "OR"), comparison());
            case 2 -> "(%s %s v = 1)".formatted(comparison(), dice.pick("AND", "OR"));
            default -> comparison();
        };
    }

    private String comparison() {
        String inner = dice.below(4) == 0 ? dice.pick(VALUES) : "$";
        String value = dice.pick(VALUES).replace("$", inner).replace("$", "ts");
        String operator = dice.pick("=", "<", "<=", ">", ">=", "<>");
        long seconds = Instant.parse(dice.pick(DAYS) + "T00:00:00Z").getEpochSecond();
        return switch (dice.below(10)) {
            case 0 -> "year(%s) %s %d".formatted(value, operator, 2023 + dice.below(3));
            case 1 -> "%s BETWEEN %s AND %s".formatted(value, constant(), constant());
            case 2 -> "%s %s %s".formatted(constant(), operator, value);
            case 3 -> "%s IN (%s, %s)".formatted(value, constant(), constant());
            case 4 ->
                    "%s%s) %s %d"
                            .formatted(
                                    dice.pick("extract(epoch FROM ", "to_unixtime("),
                                    value,
                                    operator,
                                    seconds);
            case 5 -> "epoch_ms(%s) %s %d".formatted(value, operator, seconds * 1_000);
            case 6 ->
                    "TIMESTAMP '%s 02:00:00' - %s %s INTERVAL '%s'"
                            .formatted(
                                    dice.pick(DAYS),
                                    value,
                                    operator,
                                    dice.pick("2 hours", "1 day"));
            default -> "%s %s %s".formatted(value, operator, constant());
        };
    }

    private String constant() {
        var day = LocalDate.parse(dice.pick(DAYS)).plusDays(dice.below(3) - 1L);
        return dice.pick(
                        "'#'",
                        "'# 13:30:00'",
                        "'# 19:00:00-05'",
                        "DATE '#'",
                        "(DATE '#' - 1)",
                        "TIMESTAMP '# 02:30:00'",
                        "date_trunc('month', TIMESTAMP '# 23:00:00')",
                        "date_trunc('week', TIMESTAMP '# 01:00:00')")
                .replace("#", day.toString());
    }
}
