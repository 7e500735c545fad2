package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// A statement that is sent again and again with other times has DuckDB's answer each time.
@ExtendWith(CaseCluster.Shared.class)
class TimeTemplatePropertyTest {
    /// `$t` is a table, and `ts@` a range of that column. These share a plan.
    private static final List<String> SHARED =
            """
            k, sum(v + 1) FROM $t WHERE ts@ GROUP BY k HAVING count(*) > 1
            count(*), max(v * 2) FROM $t WHERE (v > 9 OR k = 'a') AND ts@ AND v <> 40
            DISTINCT upper(k) FROM $t WHERE ts@
            ts, v - lag(v) OVER (PARTITION BY k ORDER BY ts) FROM $t WHERE ts@
            ts, v FROM $t WHERE ts@ ORDER BY v DESC LIMIT 3
            DISTINCT ON (k) k, ts, v + 1 FROM $t WHERE ts@ ORDER BY k, ts DESC
            k, median(v) FROM $t WHERE ts@ GROUP BY k
            ts, k, max(v) RANGE '2d' FROM $t WHERE ts@ ALIGN '1d' BY (k)
            max(w) FROM (SELECT ts AS at_time, v + 1 AS w FROM $t WHERE v > 3) s WHERE s.at_time@
            date_bin('1 day', ts) AS ts, sum(v + 1) FROM $t WHERE ts@ GROUP BY 1
            ts + INTERVAL 1 DAY AS ts, v FROM $t WHERE ts@
            owner, sum(v) FROM $t JOIN owners USING (k) WHERE ts@ GROUP BY 1
            o.owner, max(v) FROM $t a LEFT JOIN owners o ON a.k = o.k WHERE a.ts@ GROUP BY 1
            count(*) FROM $t WHERE ts@ AND k IN (SELECT k FROM owners)
            sum(v) FROM $t a ASOF JOIN owners o ON a.k = o.k AND ts >= since WHERE ts@
            k, sum(w) FROM shown WHERE moment@ GROUP BY k
            count(*) FROM $t WHERE ts@ AND v > (SELECT avg(v) FROM $t WHERE ts@)
            sum(v) FROM (SELECT v FROM $t WHERE ts@ UNION ALL SELECT v FROM t0 WHERE ts@)
            a.k, b.m, sum(a.v) FROM $t a LEFT JOIN (SELECT k, max(v) AS m FROM $t WHERE ts@ \
            GROUP BY k) b ON a.k = b.k WHERE a.ts@ GROUP BY 1, 2
            """
                    .lines()
                    .toList();

    /// Their conditions say something else than that all tables have only such rows.
    private static final List<String> OTHERS =
            """
            count(*) FROM $t WHERE ts@ AND v > (SELECT avg(v) FROM $t)
            count(*), sum(v + 1) FROM $t WHERE ts@ OR v < 9
            count(*), sum(v + 1) FROM $t WHERE NOT (ts@)
            count(*) FILTER (ts@), sum(v + 1) FROM $t
            sum(p) FROM (SELECT ts, lag(v) OVER (PARTITION BY k ORDER BY ts) AS p FROM $t) WHERE ts@
            sum(v) FROM (SELECT * FROM $t ORDER BY v LIMIT 60) WHERE ts@
            sum(v) FROM (SELECT k, max(ts) AS ts, sum(v) AS v FROM $t GROUP BY k) WHERE ts@
            sum(v) FROM (SELECT * REPLACE (ts + INTERVAL 1 DAY AS ts) FROM $t) WHERE ts@
            sum(v) FROM (SELECT ts + INTERVAL 1 DAY AS ts, v FROM $t) WHERE ts@
            count(*) FROM (VALUES ('a'), ('b')) x(k) LEFT JOIN $t b ON x.k = b.k WHERE b.ts@
            count(*), count(v) FROM owners LEFT JOIN $t USING (k) WHERE ts@
            count(*) FROM $t JOIN owners USING (k) WHERE since@
            sum(b.v) FROM (SELECT ts + INTERVAL 1 DAY AS ts FROM $t WHERE ts@) a \
            ASOF JOIN $t b ON a.ts >= b.ts WHERE b.ts@
            """
                    .lines()
                    .toList();

    private static CaseSession session;
    private final Dice dice = new Dice();

    @BeforeAll
    static void fill(CaseCluster cluster) throws Exception {
        session = cluster.open("time_templates");
        var _ = EdgeTable.createAll(session, new Dice());
        session.execute(
                """
                CREATE TABLE owners (k STRING, since TIMESTAMP TIME INDEX, owner STRING);
                INSERT INTO owners VALUES ('a', '1960-01-01', 'x'), ('q', '2025-03-09', 'y');
                CREATE VIEW shown AS SELECT k, ts AS moment, v * 2 AS w FROM t6 WHERE v % 5 > 0;
                CREATE TABLE phy (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric
                  WITH (physical_metric_table = '');
                CREATE TABLE metric (ts TIMESTAMP TIME INDEX, v DOUBLE, k STRING PRIMARY KEY)
                  ENGINE = metric WITH (on_physical_table = 'phy');
                INSERT INTO metric (ts, v, k) SELECT ts, v, k FROM t3
                """);
    }

    @AfterAll
    static void close() throws Exception {
        session.close();
    }

    @Test
    void sharedPlansReadTheTimesOfEachStatement() throws Exception {
        for (String shape : SHARED) {
            String last = check(shape);
            assertThat(session.rowsSent(last)).as(last).isNotNegative();
        }
    }

    @Test
    void otherConditionsOnTimesKeepTheirMeaning() throws Exception {
        for (String shape : OTHERS) {
            var _ = check(shape);
        }
    }

    /// @return one of the statements
    private String check(String shape) throws Exception {
        String sql = "";
        for (int round = 0; round < Dice.rounds(2); round++) {
            var zone = dice.pick(Dice.ZONES);
            String table = dice.pick("t0", "t3", "t6", "t9", "metric");
            String range =
                    dice.pick(
                            "$1 >= %s AND $1 < %s",
                            "$1 BETWEEN %s AND %s", "($1 > %s AND $1 <= %s)");
            for (int again = 0; again < 2; again++) {
                int first = dice.below(EdgeTable.EDGES.size() - 12);
                String condition =
                        range.formatted(time(first, zone), time(first + 1 + dice.below(11), zone));
                sql = "SELECT " + shape.replace("$t", table).replaceAll("([\\w.]+)@", condition);
                var _ =
                        session.checkAgainstDuckDb(
                                "SET time_zone = '%s'; %s".formatted(zone, sql), dice);
            }
        }
        return sql;
    }

    private String time(int edge, ZoneId zone) {
        var time = EdgeTable.EDGES.get(edge).plusNanos(dice.pick(List.of(0, 0, 1, -1, 1_000_000)));
        String local = DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time.atZone(zone));
        return dice.pick(
                "'%s'".formatted(time),
                "'%s'".formatted(local),
                "TIMESTAMP '%s'".formatted(local),
                "'%s'::timestamptz".formatted(time),
                "('%s'::timestamp)".formatted(local),
                "CAST('%s' AS TIMESTAMP)".formatted(local),
                "from_unixtime(%d)".formatted(Math.abs(time.getEpochSecond())),
                "to_timestamp(%d)%s".formatted(Math.abs(time.getEpochSecond()), shift()),
                "to_timestamp(%s)".formatted((double) Math.abs(time.getEpochSecond())),
                "TIMESTAMP '%s'%s".formatted(local, shift()),
                "'%s'::timestamptz%s".formatted(time, shift()),
                Long.toString(ChronoUnit.MILLIS.between(Instant.EPOCH, time)));
    }

    private String shift() {
        return dice.pick("", " - INTERVAL '1 hour'", " + INTERVAL 1 DAY", " - '1d'::interval");
    }
}
