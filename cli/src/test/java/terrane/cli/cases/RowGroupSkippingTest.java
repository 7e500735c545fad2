package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.List;

@ExtendWith(CaseCluster.Shared.class)
class RowGroupSkippingTest {
    private static final int ROWS = 400_000;

    @Test
    void aScanReadsOnlyTheRowGroupsWhoseBoundsAllowARow(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("row_group_skipping")) {
            session.execute(
                    "CREATE TABLE t (ts TIMESTAMP TIME INDEX, v DOUBLE, w DOUBLE, s STRING)");
            session.execute(
                    "INSERT INTO t SELECT i, i * 1.5, -i, 's' || (i / 1000) FROM range(%d) r(i)"
                            .formatted(ROWS));
            session.execute("ADMIN flush_table('t')");

            for (var condition : List.of("v < 10", "v < 10 OR w > -5", "s = 's0'")) {
                assertThat(rowsRead(session, "SELECT count(*) FROM t WHERE " + condition))
                        .as(condition)
                        .isBetween(1L, ROWS / 2L);
            }
        }
    }

    /// `tag` has a value for each row, so scans read it as they do a field. The last row group has
    /// the nulls, and the first one a text that is too long for its bounds.
    @Test
    void boundsOfTextsChangeNoResult(CaseCluster cluster) throws Exception {
        var dice = new Dice();
        try (var session = cluster.open("text_bounds")) {
            session.execute(
                    """
                    CREATE TABLE t (tag STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, s STRING);
                    INSERT INTO t SELECT 'device-ö-' || (100000 + i), i,
                      CASE WHEN i = 7 THEN repeat('z', 5000) WHEN i <> %1$d - 9
                      THEN 'device-ö-' || (100000 + i - i %% 1000) END FROM range(%1$d) r(i);
                    ADMIN flush_table('t');
                    INSERT INTO t VALUES (NULL, 0, 'device-ö-3'), ('device-ö-3', 1, NULL)
                    """
                            .formatted(ROWS));
            for (int round = 0; round < Dice.rounds(24); round++) {
                String condition =
                        dice.pick(
                                "true",
                                "$c > $v",
                                "$c <= $v",
                                "NOT $c < $v",
                                "($c, ts) > ($v, TIMESTAMP '1970-01-01')",
                                "starts_with($c, $v) OR $c IS NULL");
                String query =
                        "SELECT tag, ts FROM t WHERE %s ORDER BY $c %s NULLS %s, ts LIMIT 5"
                                .formatted(
                                        condition,
                                        dice.pick("ASC", "DESC"),
                                        dice.pick("FIRST", "LAST"))
                                .replace("$c", dice.pick("tag", "s"))
                                .replace("$v", "'device-ö-%d'".formatted(90 + dice.below(420)));
                var expected = session.runOnce("SET direct_scan = false; " + query);

                assertThat(expected.error()).as(query).isEmpty();
                assertThat(session.runOnce(query))
                        .as("%s, with %s", query, dice)
                        .isEqualTo(expected);
            }
            long groupForEachThread = 140_000L * Runtime.getRuntime().availableProcessors();
            for (var rest : List.of("ORDER BY tag", "WHERE tag < 'device-ö-4' ORDER BY tag DESC")) {
                assertThat(rowsRead(session, "FROM t " + rest + " LIMIT 5"))
                        .as(rest)
                        .isBetween(1L, groupForEachThread);
            }
        }
    }

    private static long rowsRead(CaseSession session, String query)
            throws IOException, InterruptedException {
        var analysis = session.runOnce("EXPLAIN ANALYZE " + query);
        var region = Answer.cells(analysis.rows().getLast());
        return Long.parseLong(region.get(1 + analysis.columns().indexOf("rows_read")));
    }
}
