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
                var analysis =
                        session.runOnce(
                                "EXPLAIN ANALYZE SELECT count(*) FROM t WHERE " + condition);
                var region = Answer.cells(analysis.rows().getLast());
                assertThat(Long.parseLong(region.get(1 + analysis.columns().indexOf("rows_read"))))
                        .as(condition)
                        .isBetween(1L, ROWS / 2L);
            }
        }
    }
}
