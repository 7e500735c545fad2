package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// What scans read from clocks and calendars is what DuckDB reads, as a condition, a key, a
/// partition and an operand.
@ExtendWith(CaseCluster.Shared.class)
class CalendarPropertyTest {
    /// St. John's has put its clocks back across midnight, São Paulo has skipped midnight, and Apia
    /// a day. Of Vancouver's future, Java and DuckDB may have different rules.
    private static final List<String> ZONES =
            List.of(
                    "UTC",
                    "Europe/Berlin",
                    "America/Havana",
                    "America/St_Johns",
                    "America/Sao_Paulo",
                    "America/Vancouver",
                    "Australia/Lord_Howe",
                    "Pacific/Apia",
                    "Asia/Kathmandu",
                    "-09:30");

    /// Around changes in these zones, and the ends of years and weeks of ISO 8601.
    private static final List<String> DAYS =
            List.of(
                    "1969-12-31",
                    "2006-10-29",
                    "2011-12-30",
                    "2017-10-15",
                    "2021-01-03",
                    "2024-02-29",
                    "2024-03-31",
                    "2024-10-06",
                    "2024-10-27",
                    "2024-11-03",
                    "2024-12-30");

    /// Of a time `$`. Scans compute these.
    private static final List<String> COMPUTED =
            List.of(
                    "second($)",
                    "minute($)",
                    "hour($)",
                    "extract(hour FROM $) * 4 + minute($) // 15",
                    "day($)",
                    "dayofmonth($)",
                    "dayofweek($)",
                    "weekday($)",
                    "extract(dow FROM $)",
                    "isodow($)",
                    "date_part('doy', $)",
                    "week($)",
                    "weekofyear($)",
                    "yearweek($)",
                    "isoyear($)",
                    "month($)",
                    "quarter($)",
                    "year($)",
                    "$::DATE",
                    "$::TIME",
                    "hour($::DATE)",
                    "week($::DATE + 3)",
                    "DATE '2024-03-30' - $::DATE",
                    "date_trunc('day', $)",
                    "date_trunc('week', $)",
                    "date_trunc('month', $)",
                    "date_trunc('quarter', $)",
                    "date_trunc('year', $)",
                    "hour($ - INTERVAL '390 minutes')",
                    "hour($ + INTERVAL '1500 minutes')",
                    "$ - INTERVAL '90 seconds'",
                    "date_bin('15 minutes', ts)::TIME",
                    "$::TIME BETWEEN '02:15' AND '17:00:00.5'",
                    "dayname($) IN ('Sunday', 'Monday', 'monday')",
                    "monthname($) <> 'October'",
                    "hour($::TIMESTAMPTZ AT TIME ZONE 'America/New_York')",
                    "($::TIMESTAMPTZ AT TIME ZONE 'America/Havana')::DATE");

    /// Scans find keys for these, or nothing. `#` is a zone.
    private static final List<String> OTHERS =
            List.of(
                    "dayname($)",
                    "monthname($)",
                    "dayname($) < 'S'",
                    "last_day($)",
                    "century($)",
                    "strftime($, '%H:%M')",
                    "strftime($, '%a %-I %p')",
                    "strftime($, '%Y-%m')",
                    "strftime($, '%d.%m.')",
                    "strftime($, '%y%m%d')",
                    "strftime($, '%G-%V')",
                    "strftime($, '%W %j')",
                    "strftime($, '%S %g')",
                    "strftime($, '%H %z')",
                    "to_char($, 'HH24:MI')",
                    "to_char($, 'HH12 am')",
                    "to_char($, 'FMDay')",
                    "to_char($, 'YYYY-MM')",
                    "to_char($, 'YYYY Q')",
                    "to_char($, 'Mon DD')",
                    "to_char($, 'IYYY-IW ID')",
                    "to_char($, 'YYYYMMDD')",
                    "to_char($, 'WW DDD')",
                    "to_char($, 'SSSS')",
                    "left($::STRING, 4)",
                    "left($::STRING, 7)",
                    "left($::STRING, 9)",
                    "left($::STRING, 12)",
                    "left($::STRING, -9)",
                    "substr($::STRING, 6, 5)",
                    "substr($::STRING, 12, 4)",
                    "substring($::TIMESTAMPTZ::STRING, 1, 13)",
                    "left($::STRING, 21)",
                    "($ + INTERVAL '1 day')::DATE",
                    "($ - INTERVAL '1 month')::DATE",
                    "date_trunc('day', $, '#')",
                    "date_trunc('month', $, '#')",
                    "date_trunc('hour', $, '#')",
                    "date_bin('2 days', $, '#')",
                    "date_bin('1 day', $, TIMESTAMP '2001-02-03 04:05:06', '#')",
                    "date_bin('1 month', $, '#')",
                    "date_diff('day', $, TIMESTAMP '2024-10-27 01:00:00')",
                    "date_diff('month', $, TIMESTAMP '2024-10-27 01:00:00')",
                    "age(TIMESTAMP '2024-11-30 12:00:00', $) < INTERVAL '1 month 3 days'",
                    "hour($::TIMESTAMPTZ AT TIME ZONE 'America/Vancouver')",
                    "hour($ AT TIME ZONE 'Europe/Berlin')");

    /// The days and their kin, by which windows are partitioned.
    private static final List<String> SPANS =
            List.of(
                    "ts::DATE",
                    "date_trunc('week', ts)",
                    "date_trunc('month', ts)",
                    "date_trunc('quarter', ts, '#')",
                    "date_trunc('day', ts, '#')",
                    "year(ts)",
                    "year(ts), month(ts)",
                    "isoyear(ts), week(ts)",
                    "year(ts), week(ts)",
                    "month(ts)",
                    "strftime(ts, '%Y-%m')",
                    "strftime(ts, '%Y%m%d')",
                    "strftime(ts, '%y-%m')",
                    "to_char(ts, 'YYYY')",
                    "to_char(ts, 'YYYY-MM-DD')",
                    "ts::DATE, date_trunc('month', ts)",
                    "(ts::TIMESTAMPTZ AT TIME ZONE 'America/Sao_Paulo')::DATE");

    private static final String NUMBERED = "QUALIFY row_number() OVER (PARTITION BY %s) <= 2";

    private final Dice dice = new Dice();

    @Test
    void eachRowHasTheValueOfDuckDb(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("calendar_values")) {
            fill(session);
            for (String value : COMPUTED) {
                for (int round = 0; round < Dice.rounds(2); round++) {
                    String table = (round + COMPUTED.indexOf(value)) % 2 == 0 ? "t0" : "t9";
                    String zone = zone();
                    String query =
                            "SELECT n, max((%s))::STRING FROM %s GROUP BY n"
                                    .formatted(value.replace("$", dice.pick("ts", "due")), table);
                    assertThat(session.runOnce(zone + "EXPLAIN " + query).rows())
                            .as(zone + query)
                            .anyMatch(row -> row.contains(" with max("));
                    assertThat(session.checkAgainstDuckDb(zone + query, dice).rows())
                            .hasSizeGreaterThan(2_000);
                }
            }
        }
    }

    @Test
    void statementsHaveTheRowsOfDuckDb(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("calendar_statements")) {
            fill(session);
            int rounds = Dice.rounds(120);
            int answered = 0;
            for (int round = 0; round < rounds; round++) {
                String query =
                        statement()
                                .replace("#", dice.pick(ZONES))
                                .replace("@", dice.pick("t0", "t3", "t9", "dense", "dense"));
                answered +=
                        session.checkAgainstDuckDb(zone() + query, dice).rows().isEmpty() ? 0 : 1;
            }
            assertThat(answered).isGreaterThan(rounds * 3 / 5);
        }
    }

    /// A month of minutes of two series has 86,400 rows, 1,440 hours and 62 local days.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    1 | 2 | SELECT DISTINCT ON (k) * FROM t WHERE hour(ts) < 9 ORDER BY k, ts DESC
                    2 | 2 | SELECT k, avg(v) FROM t WHERE ts::TIME < '08:30' GROUP BY k
                    3 | 48 | SELECT k, hour(ts), avg(v) FROM t GROUP BY ALL
                    4 | 14 | SELECT k, to_char(ts, 'Day'), avg(v) FROM t GROUP BY ALL
                    5 | 62 | SELECT k, date_bin('1 day', ts, 'CET'), avg(v) FROM t GROUP BY ALL
                    6 | 62 | SELECT DISTINCT ON (k, ts::DATE) * FROM t ORDER BY k, ts::DATE, v
                    7 | 1 | SELECT max(s) FROM (SELECT sum(v) OVER (PARTITION BY k, ts::DATE \
                    ORDER BY ts) AS s FROM t)
                    8 | 1 | SELECT max(d) FROM (SELECT v - lag(v) OVER (PARTITION BY k \
                    ORDER BY ts) AS d FROM t WHERE isodow(ts) < 6)
                    9 | 4 | SELECT k, left(ts::STRING, 7), avg(v) FROM t GROUP BY ALL
                    10 | 62 | SELECT k, substr(ts::STRING, 1, 10), avg(v) FROM t GROUP BY ALL
                    11 | 1 | SELECT max(s) FROM (SELECT sum(v) OVER (PARTITION BY k, \
                    to_char(ts, 'YYYY-MM') ORDER BY ts) AS s FROM t)
                    12 | 1 | SELECT avg(v) FROM t \
                    WHERE hour(ts::TIMESTAMPTZ AT TIME ZONE 'Asia/Tokyo') > 8
                    """)
    void regionsSendFewRows(int number, int groupCount, String query, CaseCluster cluster)
            throws Exception {
        try (var session = cluster.open("calendar_rows_" + number)) {
            session.execute(
                    """
                    CREATE TABLE t (ts TIMESTAMP TIME INDEX, k INT PRIMARY KEY, v INT);
                    INSERT INTO t SELECT TIMESTAMP '2024-10-10' + to_minutes(i // 2), i % 2, i
                    FROM range(86400) r(i);
                    ADMIN flush_table('t')
                    """);
            session.execute("SET time_zone = 'Europe/Berlin'");

            assertThat(session.checkAgainstDuckDb(query, "").rows()).hasSize(groupCount);
            // Each thread may have each group, and a condition may halve these.
            assertThat(session.rowsSent(query)).isBetween(1L, 4L * groupCount);
        }
    }

    @Test
    void clockOfAnotherZoneMayShowWhatThatOfTheSessionSkips(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("calendar_gap")) {
            session.execute("SET time_zone = 'Europe/Berlin'");

            assertThat(
                            session.run(
                                            "SELECT hour(TIMESTAMPTZ '2024-03-31 06:30:00Z'"
                                                    + " AT TIME ZONE 'America/New_York')")
                                    .rows())
                    .containsExactly("| 2 |");
        }
    }

    private String zone() {
        return "SET time_zone = '%s'; ".formatted(dice.pick(ZONES));
    }

    private String value() {
        return "(%s)"
                .formatted(dice.pick(dice.below(2) == 0 ? COMPUTED : OTHERS))
                .replace("$", dice.below(5) == 0 ? "due" : "ts");
    }

    /// Compares a value with its own at a constant.
    private String condition() {
        String value = value();
        var time = Instant.parse(dice.pick(DAYS) + "T00:00:00Z").plusSeconds(dice.below(86_400));
        return "%s %s %s"
                .formatted(
                        value,
                        dice.pick("=", "<", "<=", ">", ">=", "<>"),
                        value.replaceAll("\\b(ts|due)\\b", "TIMESTAMP '%s'".formatted(time)));
    }

    private String statement() {
        String where =
                switch (dice.below(5)) {
                    case 0 -> dice.pick("true", "k % 3 <> 1 AND " + condition());
                    case 1 -> condition() + dice.pick(" AND ", " OR ") + condition();
                    case 2 -> "ts::DATE NOT IN (SELECT due::DATE FROM t0 WHERE n % 50 = 1)";
                    default -> condition();
                };
        String since = "ts > '%s %02d:00:00'".formatted(dice.pick(DAYS), dice.below(24));
        return switch (dice.below(9)) {
            case 0 -> "SELECT k, %s, sum(n) FROM @ WHERE %s GROUP BY ALL".formatted(value(), where);
            case 1 -> "SELECT %s, %s, count(*) FROM @ GROUP BY ALL".formatted(value(), value());
            case 2 -> "SELECT k, sum(n) FILTER (%s) FROM @ GROUP BY k".formatted(where);
            case 3 ->
                    "SELECT n FROM @ WHERE %s %s"
                            .formatted(where, NUMBERED.formatted("k ORDER BY ts DESC"));
            case 4 ->
                    "SELECT n FROM @ WHERE %s %s"
                            .formatted(
                                    where,
                                    NUMBERED.formatted(
                                            "k, %s ORDER BY n %% 7, n".formatted(value())));
            case 5 -> "SELECT n, lag(n) OVER (PARTITION BY k ORDER BY ts) FROM @ WHERE " + where;
            case 6 ->
                    """
                    SELECT k, sum(n * rate) FROM @
                    JOIN (SELECT %1$s AS part, max(n) AS rate FROM t3 GROUP BY 1) ON part = %1$s
                    GROUP BY k
                    """
                            .formatted(value());
            default ->
                    "FROM (SELECT n, ts, sum(n) OVER (PARTITION BY k, %s%s) FROM @ WHERE %s)%s"
                            .formatted(
                                    dice.pick(SPANS),
                                    dice.pick("", " ORDER BY ts"),
                                    dice.pick("true", where),
                                    dice.pick("", " WHERE " + since, " WHERE NOT " + since));
        };
    }

    /// Times around the days, some of them a nanosecond before a half hour, and some of all others.
    /// `due` has them in no order, with nulls and the ends of the calendar.
    private void fill(CaseSession session) throws IOException, InterruptedException {
        var times = new ArrayList<Instant>();
        for (var day : DAYS) {
            var midnight = Instant.parse(day + "T00:00:00Z");
            IntStream.range(-60, 110)
                    .forEach(i ->
                            times.add(midnight.plusSeconds(1_800L * i).minusNanos(dice.below(2))));
        }
        IntStream.range(0, 600)
                .forEach(i ->
                        times.add(
                                Instant.parse("1850-01-01T00:00:07Z")
                                        .plusSeconds(13_000_003L * i)));
        times.sort(null);
        var rows =
                IntStream.range(0, times.size())
                        .mapToObj(i ->
                                "('%s', %d, %d, %s)"
                                        .formatted(times.get(i), dice.below(2), i, due(times)))
                        .toList();
        for (int digits : List.of(0, 3, 9)) {
            session.execute(
                    """
                    CREATE TABLE t%d (ts TIMESTAMP(%1$d) TIME INDEX, k INT PRIMARY KEY, n INT,
                      due TIMESTAMP(6))
                    """
                            .formatted(digits));
            for (var some : rows.stream().gather(Gatherers.windowFixed(900)).toList()) {
                session.execute("ADMIN flush_table('t%d')".formatted(digits));
                session.execute(
                        "INSERT INTO t%d VALUES %s".formatted(digits, String.join(", ", some)));
            }
        }
        // Short series share a block, in which each hour is a run of rows.
        session.execute(
                """
                CREATE TABLE dense (ts TIMESTAMP(3) TIME INDEX, k INT PRIMARY KEY, n INT,
                  due TIMESTAMP(6)) PARTITION ON COLUMNS (k) (k < 25, k >= 25);
                INSERT INTO dense SELECT ts, k, n, ts - to_days(k::INT) FROM (SELECT i % 40 AS k,
                  i AS n, TIMESTAMP '2024-10-26 21:00' + to_seconds(i * 3) AS ts
                  FROM range(6000) r(i));
                ADMIN flush_table('dense');
                DELETE FROM dense WHERE n % 997 = 0
                """);
    }

    private String due(List<Instant> times) {
        return dice.below(10) == 0
                ? dice.pick("NULL", "NULL", "'0001-02-03 04:05:06'", "'9999-12-31 23:59:59'")
                : "'%s'".formatted(dice.pick(times));
    }
}
