package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A condition on the time opens only the files of its times, however it is written.
@ExtendWith(CaseCluster.Shared.class)
class FileSkippingTest {
    /// How many of the twelve files each reads.
    private static final String CONDITIONS =
            """
            2 epoch(ts) * 1000 > 1730419200000
            1 extract(epoch FROM ts)::INT BETWEEN 1709251200 AND 1711929600
            2 epoch(now()) - epoch(ts) < epoch(now()) - 1730419200
            2 extract(epoch FROM now() - ts) < epoch(now()) - 1730419200
            2 date_diff('day', ts, now()) < current_date - DATE '2024-11-01'
            1 ts::DATE = current_date - (current_date - DATE '2024-03-15')::INT
            1 abs(to_unixtime(ts) - 1710500000) < 86400
            1 year(ts) = 2024 AND month(ts) = 3 AND day(ts) = 15
            1 date_format(ts, '%Y-%m') = '2024-03'
            2 to_char(ts, 'YYYY-MM-DD') >= '2024-11-01'
            2 ts::DATE IN ('2024-01-15', '2024-12-15')
            2 ts < '2024-02-01' OR ts > '2024-12-01'
            2 NOT ts BETWEEN '2024-02-01' AND '2024-12-01'
            1 yearweek(ts) = 202411
            1 year(ts) = 2024 AND week(ts) = 11
            1 (ts::TIMESTAMPTZ AT TIME ZONE 'Europe/Lisbon')::DATE = '2024-03-15'
            1 ts::DATE = (SELECT DATE '2024-03-16') - 1
            2 (SELECT DATE '2024-11-01') < date_trunc('hour', ts)
            2 epoch(ts) > (SELECT 1730419200)
            1 date_trunc('month', ts) = (SELECT TIMESTAMP '2024-03-01 00:00:00Z')
            3 ts + INTERVAL 1 HOUR > (SELECT DATE '2024-11-01') OR ts < '2024-02-01'
            0 date_diff('minute', ts, now()) < 5
            12 epoch(ts) > 1730419200 OR v = 7
            """;

    @ParameterizedTest
    @CsvSource({"0,UTC", "3,Europe/Paris", "6,Asia/Kolkata", "9,America/New_York"})
    void conditionsSkipFiles(int digits, String zone, CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "file_skipping_" + digits, digits)) {
            session.execute("SET time_zone = '%s'".formatted(zone));
            var softly = new SoftAssertions();
            var lines = CONDITIONS.lines().toList();
            for (var line : lines) {
                if (!Dice.tries(lines.indexOf(line), digits / 3)) {
                    continue;
                }
                var parts = line.split(" ", 2);
                String query = "SELECT count(*), sum(v) FROM t WHERE " + parts[1];
                var _ = session.checkAgainstDuckDb(query, zone);
                softly.assertThat(filesRead(session, query)).as(query).isEqualTo(parts[0]);
            }
            softly.assertAll();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 | 1 | SELECT * FROM t WHERE ts::STRING LIKE '2024-03%'
                    2 | 2 | SELECT sum(d) FROM (SELECT v - lag(v) OVER (ORDER BY ts) AS d FROM t \
                    WHERE epoch(ts) * 2 > 3460838400)
                    3 | 2 | SELECT sum(v) FROM t JOIN (VALUES (TIMESTAMP '2024-01-15'), \
                    (TIMESTAMP '2024-12-15')) e(began) \
                    ON ts BETWEEN began AND began + INTERVAL 1 DAY
                    4 | 12 | SELECT sum(d) FROM (SELECT v - lag(v) OVER (ORDER BY ts) AS d FROM t \
                    WHERE epoch(ts) * 0 < 1)
                    5 | 1 | SELECT max(v) FROM (SELECT ts AS moment, v FROM t) \
                    WHERE strftime(moment, '%Y%m') = '202403'
                    """)
    void otherStatementsSkipThem(int number, String files, String query, CaseCluster cluster)
            throws Exception {
        try (var session = open(cluster, "file_skipping_other_" + number, 3)) {
            var _ = session.checkAgainstDuckDb(query, "");
            assertThat(filesRead(session, query)).isEqualTo(files);
        }
    }

    /// DuckDB tests the third condition, so it gets a row of each month that is read.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 | 1 | ts::DATE <= '2024-05-15'
                    2 | 1 | date_trunc('hour', ts) < now() - INTERVAL 1 DAY
                    3 | 5 | to_char(ts, 'YYYY-MM') <= '2024-05'
                    4 | 1 | dayofweek(ts) < 6
                    """)
    void theLastRowOfSomeDaysNeedsNoOthers(
            int number, long rows, String condition, CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "file_skipping_last_" + number, 9)) {
            String query =
                    "FROM t WHERE "
                            + condition
                            + " QUALIFY row_number() OVER (PARTITION BY k ORDER BY ts DESC) = 1";
            var _ = session.checkAgainstDuckDb(query, "");
            assertThat(session.rowsSent(query)).isBetween(1L, 2 * rows);
        }
    }

    @Test
    void partitionsByAComputedBucketHaveFirstRows(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "file_skipping_partitions", 3)) {
            String query =
                    "FROM t QUALIFY row_number() OVER (PARTITION BY epoch(date_trunc('hour', ts))"
                            + " ORDER BY v) = 1";
            assertThat(session.rowsSent(query)).isEqualTo(12);
        }
    }

    /// Each month of 2024 has a file with an hour of its 15th day.
    private static CaseSession open(CaseCluster cluster, String name, int digits) throws Exception {
        var session = cluster.open(name);
        session.execute(
                "CREATE TABLE t (ts TIMESTAMP(%d) TIME INDEX, v INT, k STRING PRIMARY KEY)"
                        .formatted(digits));
        for (int month = 1; month <= 12; month++) {
            session.execute(
                    """
                    INSERT INTO t SELECT make_timestamp(2024, %d, 15, 12, i, 0), i, 'a'
                    FROM range(60) r(i);
                    ADMIN flush_table('t')
                    """
                            .formatted(month));
        }
        return session;
    }

    private static String filesRead(CaseSession session, String query) throws Exception {
        var answer = session.run("EXPLAIN ANALYZE " + query);
        int column = answer.columns().indexOf("files_read");
        return Answer.cells(answer.rows().get(1)).get(column + 1);
    }
}
