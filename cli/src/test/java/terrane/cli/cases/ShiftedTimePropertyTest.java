package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// A condition on the day, a bucket, a shift, a number or the text of the time narrows the scan,
/// and loses no row by it. The same condition in a FILTER narrows nothing, and says what is right.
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

    /// Of a time `$`, and compared with their values at a constant.
    private static final List<String> DERIVED =
            List.of(
                    "$",
                    "epoch($) * 1000",
                    "-epoch_ms($)",
                    "floor(extract(epoch FROM $) / 3600)",
                    "extract(epoch FROM $)::INT",
                    "(5 - to_unixtime($)) // -7",
                    "epoch($) * 0",
                    "epoch($) % 86400",
                    "1e12 / epoch($)",
                    "round(epoch($), -4)",
                    "$::TIMESTAMP::BIGINT / 1000",
                    "abs(epoch($) - 1710037800)",
                    "abs(date_diff('day', $, TIMESTAMP '2024-03-20'))",
                    "epoch(now()) - epoch($)",
                    "extract(epoch FROM now() - $)",
                    "now() - $",
                    "TIMESTAMP '2024-03-10 07:00:00' - $",
                    "date_diff('minute', $, now())",
                    "date_diff('month', now(), $)",
                    "date_diff('week', $, TIMESTAMP '2024-03-10')",
                    "current_date - $::DATE",
                    "$ + (now() - (now() - INTERVAL 3 DAY))",
                    "age(now(), $)",
                    "age($, TIMESTAMP '2024-01-31 12:00:00')",
                    "year($)",
                    "isoyear($)",
                    "yearweek($)",
                    "week($)",
                    "($::TIMESTAMPTZ AT TIME ZONE 'America/New_York')",
                    "date_diff('day', $, now())",
                    "date_diff('year', $, now())",
                    "date_part('day', now() - $)",
                    "quarter($)",
                    "month($)",
                    "day($)",
                    "hour($)",
                    "minute($)",
                    "$::STRING",
                    "left($::STRING, 13)",
                    "substr($::STRING, 6, 5)",
                    "epoch_ms($)::STRING",
                    "date_format($, '%Y-%m-%d')",
                    "strftime($, '%Y%m%d %H:%M')",
                    "strftime($, '%Y-%d')",
                    "strftime($, '%d.%m.%Y')",
                    "to_char($, 'YYYY-MM-DD HH24:MI')",
                    "to_char($, 'YYYY-MM-DD HH')",
                    "date_trunc('day', $, 'Pacific/Apia')",
                    "date_trunc('hour', $, 'America/New_York')");

    /// An aggregate, and what makes groups, rows or first rows of the piece below it.
    private static final List<Map.Entry<String, String>> FORMS =
            List.of(
                    Map.entry("count(*)", ""),
                    Map.entry("count(*)", "LIMIT 9999"),
                    Map.entry(
                            "max(ts)",
                            "QUALIFY row_number() OVER (PARTITION BY k ORDER BY ts DESC) = 1"),
                    Map.entry("min(ts)", "QUALIFY rank() OVER (PARTITION BY k ORDER BY ts) <= 2"));

    private final Dice dice = new Dice();

    @Test
    void narrowedScansFindAllRows(CaseCluster cluster) throws IOException, InterruptedException {
        var failures = new ArrayList<String>();
        int rounds = Dice.rounds(150);
        int compared = 0;
        try (var session = cluster.open("shifted_time_property")) {
            for (int digits : List.of(0, 9)) {
                session.execute(
                        "CREATE TABLE t%d (ts TIMESTAMP(%d) TIME INDEX, v INT, k TEXT PRIMARY KEY)"
                                .formatted(digits, digits));
                for (var some : rows()) {
                    session.execute("INSERT INTO t%d VALUES %s".formatted(digits, some));
                    session.execute("ADMIN flush_table('t%d')".formatted(digits));
                }
            }
            for (int round = 0; round < rounds; round++) {
                String zone = "SET time_zone = '%s'; ".formatted(dice.pick(Dice.ZONES));
                String table = dice.pick("t0", "t9", "(SELECT v, k, ts FROM t9)");
                String condition = condition();
                var form = dice.pick(FORMS);
                var expected =
                        session.runOnce(
                                "%sSET direct_scan = false; SELECT %s FILTER (%s) FROM %s"
                                        .formatted(zone, form.getKey(), condition, table));
                String sql =
                        "%sSELECT %s FROM (FROM %s WHERE %s %s)"
                                .formatted(zone, form.getKey(), table, condition, form.getValue());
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

    /// Each value is that of rows just behind a step back, which the ends of a cell do not enclose.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    1 | UTC | 3 | epoch(ts + INTERVAL 1 MONTH) * 2 = 3418329602
                    2 | Australia/South | 2 | strftime(ts, '%Y%m%d%H%M%S') = '20240407020001'
                    3 | UTC | 1 | epoch(ts) > 0 AND day(ts) = 31
                    4 | UTC | 1 | abs(epoch(ts) - 1704067201) < 1
                    5 | UTC | 2 | to_char(ts, 'YYYYMMDDTHH24:MI:SS') = '20240406THH24:30:01'
                    """)
    void valuesThatStepBackLoseNoRow(
            int number, String zone, int count, String condition, CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("shifted_time_steps_" + number)) {
            session.execute(
                    """
                    CREATE TABLE t (ts TIMESTAMP TIME INDEX);
                    INSERT INTO t VALUES ('2024-01-01 00:00:01'), ('2024-01-29 00:00:01'),
                      ('2024-01-30 00:00:01'), ('2024-01-31 00:00:01'),
                      ('2024-04-06 15:30:01'), ('2024-04-06 16:30:01')
                    """);
            session.execute("SET time_zone = '%s'".formatted(zone));

            assertThat(session.run("SELECT count(*) FROM t WHERE " + condition).rows())
                    .containsExactly("| %d |".formatted(count));
        }
    }

    /// Each half hour around the days or a nanosecond before, and some of all others, in files of
    /// different times.
    private List<String> rows() {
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
        rows.addAll(
                List.of(
                        Instant.parse("1800-03-10T00:00:00Z"),
                        Instant.parse("2200-03-10T00:00:00Z")));
        return rows.stream()
                .sorted()
                .map("('%s', 1, 'a')"::formatted)
                .gather(Gatherers.windowFixed(400))
                .map(some -> String.join(", ", some))
                .toList();
    }

    private String condition() {
        return switch (dice.below(10)) {
            case 8, 9 -> String.join(" AND ", comparison(), comparison(), comparison());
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
        String derived = "(%s)".formatted(dice.pick(DERIVED));
        String own = derived.replace("$", dice.below(2) == 0 ? "ts" : value);
        Supplier<String> other = () -> derived.replace("$", moment());
        return switch (dice.below(20)) {
            case 10, 11, 12, 13 -> "%s %s %s".formatted(own, operator, other.get());
            case 14 -> "%s %s %s".formatted(other.get(), operator, own);
            case 15, 16 ->
                    "%s %s %s AND %s"
                            .formatted(
                                    own,
                                    dice.pick("BETWEEN", "NOT BETWEEN"),
                                    other.get(),
                                    other.get());
            case 17 -> "%s IN (%s, %s)".formatted(own, other.get(), other.get());
            case 19 ->
                    "%s %s %s"
                            .formatted(
                                    value,
                                    operator,
                                    dice.pick(
                                            "#",
                                            "# - INTERVAL 1 DAY",
                                            "coalesce(#, DATE '2024-03-10')"))
                            .replace(
                                    "#",
                                    "(SELECT %s FROM t0 WHERE ts < %s%s)"
                                            .formatted(
                                                    dice.pick(VALUES).replace("$", "max(ts)"),
                                                    moment(),
                                                    dice.pick("", "", " HAVING false")));
            case 18 ->
                    "%s::STRING LIKE '%s%s'"
                            .formatted(value, dice.pick(DAYS), dice.pick("%", " 0_:%"));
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

    private String moment() {
        var time = Instant.parse(dice.pick(DAYS) + "T00:00:00Z");
        return "TIMESTAMP '%s'".formatted(time.plusSeconds(1_800L * (dice.below(96) - 48)));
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
