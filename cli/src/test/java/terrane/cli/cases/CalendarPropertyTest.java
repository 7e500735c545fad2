package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Buckets and the arithmetic of the calendar agree with `java.time`.
@ExtendWith(CaseCluster.Shared.class)
class CalendarPropertyTest {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSSSSS");

    private final Dice dice = new Dice();
    private final List<String> failures = new ArrayList<>();

    /// @param value what the expression gives for a value of `ts`
    private record Formula(String sql, Function<Instant, Object> value) {}

    @Test
    void bucketsAndCalendarAgreeWithJavaTime(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("calendar_property")) {
            var tables = EdgeTable.createAll(session, dice);
            for (int round = 0; round < Dice.rounds(2 * Dice.ZONES.size()); round++) {
                var zone = Dice.ZONES.get(round % Dice.ZONES.size());
                var table = tables.get(round % tables.size());
                session.execute("SET time_zone = '%s'".formatted(zone));
                check(session, zone, table, parts(zone));
                check(session, zone, table, sums(zone));
                check(session, zone, table, buckets(zone));
                checkRange(session, zone, table);
            }
        }
        assertThat(failures).as("with %s", dice).isEmpty();
    }

    private static List<Formula> parts(ZoneId zone) {
        return List.of(
                new Formula("hour(ts)", ts -> local(ts, zone).getHour()),
                new Formula("extract(minute FROM ts)", ts -> local(ts, zone).getMinute()),
                new Formula("date_part('day', ts)", ts -> local(ts, zone).getDayOfMonth()),
                new Formula("year(ts)", ts -> local(ts, zone).getYear()),
                new Formula("isodow(ts)", ts -> local(ts, zone).getDayOfWeek().getValue()),
                new Formula("ts::DATE", ts -> local(ts, zone).toLocalDate()),
                new Formula("ts::TIMESTAMP(0)", ts -> ts.truncatedTo(ChronoUnit.SECONDS)),
                new Formula("to_unixtime(ts)", Instant::getEpochSecond),
                new Formula("date_format(ts, '%F %T%.9f')", ts -> FORMAT.format(local(ts, zone))));
    }

    private List<Formula> sums(ZoneId zone) {
        int days = dice.pick(List.of(1, 1, 2, 30, 365));
        int months = 1 + dice.below(13);
        int hours = 1 + dice.below(48);
        return List.of(
                new Formula(
                        "ts + INTERVAL '%d days'".formatted(days),
                        ts -> ts.atZone(zone).plusDays(days).toInstant()),
                new Formula(
                        "date_sub(ts, INTERVAL %d DAY)".formatted(days),
                        ts -> ts.atZone(zone).minusDays(days).toInstant()),
                new Formula(
                        "date_add(ts, '%d months')".formatted(months),
                        ts -> ts.atZone(zone).plusMonths(months).toInstant()),
                new Formula(
                        "ts - INTERVAL '%d months'".formatted(months),
                        ts -> ts.atZone(zone).minusMonths(months).toInstant()),
                new Formula(
                        "ts + INTERVAL '%d hours'".formatted(hours),
                        ts -> ts.plus(Duration.ofHours(hours))));
    }

    private List<Formula> buckets(ZoneId session) {
        var width = Duration.ofMinutes(dice.pick(List.of(1, 7, 15, 60, 1_440, 10_080)));
        var bin = "date_bin('%d minutes', ts".formatted(width.toMinutes());
        var origin = LocalDateTime.of(2001, 2, 3, dice.below(24), dice.below(60), 5);
        var zone = dice.pick(Dice.ZONES);
        var utc = ZoneOffset.UTC;
        return List.of(
                new Formula(bin + ")", ts -> EdgeTable.bucket(ts, width, Instant.EPOCH)),
                new Formula(
                        bin + ", '%s')".formatted(origin),
                        ts -> EdgeTable.bucket(ts, width, instant(origin, session))),
                new Formula("date_bin('1 month', ts)", ts -> start(month(ts, utc), utc)),
                new Formula("date_trunc('hour', ts)", ts -> ts.truncatedTo(ChronoUnit.HOURS)),
                new Formula("date_trunc('day', ts)", ts -> ts.truncatedTo(ChronoUnit.DAYS)),
                new Formula("date_trunc('month', ts)", ts -> start(month(ts, utc), utc)),
                new Formula(
                        "date_trunc('day', ts, '%s')".formatted(zone),
                        ts -> start(day(ts, zone), zone)),
                new Formula(
                        "date_trunc('week', ts, '%s')".formatted(zone),
                        ts -> start(day(ts, zone).with(DayOfWeek.MONDAY), zone)),
                new Formula(
                        "date_trunc('month', ts, '%s')".formatted(zone),
                        ts -> start(month(ts, zone), zone)),
                new Formula(
                        "date_bin('1 day', ts, '%s', '%s')"
                                .formatted(start(LocalDate.of(2001, 1, 1), zone), zone),
                        ts -> start(day(ts, zone), zone)));
    }

    private void check(CaseSession session, ZoneId zone, EdgeTable table, List<Formula> formulas)
            throws IOException, InterruptedException {
        if (formulas.size() == 1) {
            compare(session, zone, select(table, formulas), rows(table, formulas));
        } else if (!session.run(select(table, formulas)).hasRows(rows(table, formulas), false)) {
            int known = failures.size();
            for (var formula : formulas) {
                check(session, zone, table, List.of(formula));
            }
            if (failures.size() == known) {
                compare(session, zone, select(table, formulas), rows(table, formulas));
            }
        }
    }

    private static String select(EdgeTable table, List<Formula> formulas) {
        return formulas.stream()
                .map(Formula::sql)
                .collect(Collectors.joining(", ", "SELECT ts, ", " FROM " + table.name()));
    }

    private static List<String> rows(EdgeTable table, List<Formula> formulas) {
        var rows = new ArrayList<String>();
        for (var row : table.rows()) {
            var cells = new ArrayList<>(List.of(row.ts().toString()));
            formulas.forEach(formula -> cells.add(formula.value().apply(row.ts()).toString()));
            rows.add(Answer.row(cells));
        }
        return rows;
    }

    /// Days of RANGE begin at the session's midnight.
    private void checkRange(CaseSession session, ZoneId zone, EdgeTable table)
            throws IOException, InterruptedException {
        var counts = new TreeMap<Instant, Integer>();
        table.rows()
                .forEach(row -> counts.merge(start(day(row.ts(), zone), zone), 1, Integer::sum));
        compare(
                session,
                zone,
                "SELECT ts, count(v) RANGE '1d' FROM %s ALIGN '1d' BY ()".formatted(table.name()),
                counts.entrySet().stream()
                        .map(day -> "| %s | %d |".formatted(day.getKey(), day.getValue()))
                        .toList());
    }

    private void compare(CaseSession session, ZoneId zone, String sql, List<String> expected)
            throws IOException, InterruptedException {
        var answer = session.run(sql);
        if (!answer.hasRows(expected, false)) {
            failures.add(
                    "SET time_zone = '%s'; %s;\n%s"
                            .formatted(zone, sql, answer.difference(expected)));
        }
    }

    private static LocalDateTime local(Instant time, ZoneId zone) {
        return time.atZone(zone).toLocalDateTime();
    }

    private static Instant instant(LocalDateTime local, ZoneId zone) {
        return local.atZone(zone).toInstant();
    }

    private static LocalDate day(Instant time, ZoneId zone) {
        return local(time, zone).toLocalDate();
    }

    private static LocalDate month(Instant time, ZoneId zone) {
        return day(time, zone).withDayOfMonth(1);
    }

    private static Instant start(LocalDate day, ZoneId zone) {
        return day.atStartOfDay(zone).toInstant();
    }
}
