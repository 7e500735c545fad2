package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// A table of many regions has the first rows of a table of one, and its regions send few others.
@ExtendWith(CaseCluster.Shared.class)
class ManyRegionsPropertyTest {
    private static final int QUERIES = 60;

    private static final String TABLE =
            """
            CREATE TABLE %s (host STRING, dc STRING, ts TIMESTAMP TIME INDEX, n BIGINT, d DOUBLE,
            amount DECIMAL(12, 3), msg STRING, ok BOOLEAN, raw BINARY, PRIMARY KEY (host, dc))
            """;

    /// The hosts report in step, but some have stopped early, and one is far ahead. Times begin
    /// before 1970.
    private static final String INSERT =
            """
            INSERT INTO %s SELECT 'h' || (i %% 60), 'dc' || (i %% 3),
            (i // 60 - 50) * CASE WHEN i %% 60 = 41 THEN 7 WHEN i %% 5 = 0 THEN 1 ELSE 2 END, i,
            nullif(i %% 11, 3) / 7.0, nullif(i %% 9, 0) / 8.0,
            [NULL, '', 'ä' || i, repeat('x', 300)][i %% 4 + 1], nullif(i %% 3, 2) = 1,
            encode(nullif((i %% 7)::STRING, '0'))
            FROM range(%d, %d) AS r(i)
            """;

    private static final List<String> CONDITIONS =
            List.of(
                    "",
                    "",
                    "WHERE dc = 'dc1'",
                    "WHERE d > 1.4",
                    "WHERE n >= 11990",
                    "WHERE n < 0",
                    "WHERE ts < '1970-01-01 00:00:00.020'",
                    "WHERE ts > '1970-01-01 00:00:00.299'");

    private final Dice dice = new Dice();

    private static void fill(CaseSession session) throws Exception {
        session.execute(TABLE.formatted("one"));
        session.execute(TABLE.formatted("many") + "PARTITION BY HASH (host) PARTITIONS 24");
        for (var table : List.of("one", "many")) {
            session.execute(INSERT.formatted(table, 0, 9_000));
            session.execute("ADMIN flush_table('%s')".formatted(table));
            session.execute(INSERT.formatted(table, 9_000, 12_000));
            session.execute("DELETE FROM %s WHERE n %% 97 = 0".formatted(table));
        }
    }

    private static List<String> rows(CaseSession session, String query, String table)
            throws Exception {
        var answer = session.runOnce(query.replace("FROM t", "FROM " + table));
        assertThat(answer.error()).as(query).isEmpty();
        return answer.rows();
    }

    @Test
    void limitsGiveTheRowsOfOneRegion(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("many_regions")) {
            fill(session);
            for (int i = 0; i < Dice.rounds(QUERIES); i++) {
                checkRandomLimit(session);
            }

            // Too many bytes to lend them to DuckDB, in small parts.
            for (var query :
                    List.of(
                            "SELECT * FROM t ORDER BY d DESC, n LIMIT 400",
                            "SET direct_scan = false; SELECT * FROM t ORDER BY n",
                            "SET datanode_query = false; SET direct_scan = false;"
                                    + " SELECT * FROM t ORDER BY n")) {
                assertThat(rows(session, query, "many")).isEqualTo(rows(session, query, "one"));
            }
            checkPagesFitTogether(session, "one");
            checkPagesFitTogether(session, "many");
        }
    }

    private void checkRandomLimit(CaseSession session) throws Exception {
        String from = " FROM t " + CONDITIONS.get(dice.below(CONDITIONS.size()));
        String order = dice.pick("", " ORDER BY ts", " ORDER BY ts DESC", " ORDER BY ts DESC");
        String limit =
                " LIMIT %s OFFSET %s"
                        .formatted(
                                dice.pick("0", "1", "7", "100", "1500", "4000"),
                                dice.pick("0", "0", "3", "96"));
        String query = "SELECT *" + from + order + limit;
        var found = rows(session, query, "many");
        assertThat(found)
                .as("%s: %s", dice, query)
                .hasSameSizeAs(rows(session, query, "one"))
                .doesNotHaveDuplicates();
        assertThat(new HashSet<>(rows(session, "SELECT *" + from, "one")).containsAll(found))
                .as("%s: %s", dice, query)
                .isTrue();
        if (!order.isEmpty()) {
            String times = "SELECT ts" + from + order + limit;
            assertThat(rows(session, times, "many"))
                    .as("%s: %s", dice, times)
                    .isEqualTo(rows(session, times, "one"));
        }
    }

    /// In a memtable, the order of rows with one time also depends on the files that are read.
    private static void checkPagesFitTogether(CaseSession session, String table) throws Exception {
        session.execute("ADMIN flush_table('%s')".formatted(table));
        for (var order : List.of("ts", "ts DESC")) {
            String query = "SELECT n FROM t ORDER BY " + order + " LIMIT %d OFFSET %d";
            var pages = new ArrayList<String>();
            while (pages.size() < 330) {
                pages.addAll(rows(session, query.formatted(11, pages.size()), table));
            }
            assertThat(pages)
                    .as(table + " by " + order)
                    .isEqualTo(rows(session, query.formatted(330, 0), table));
        }
    }

    @Test
    void regionsSendOnlyRowsThatCanBeAmongTheFirst(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("many_regions_sent")) {
            session.execute(TABLE.formatted("t") + "PARTITION BY HASH (host) PARTITIONS 24");
            session.execute(
                    "INSERT INTO t (host, ts) SELECT 'h' || (i % 600), i // 600 FROM range(1800)"
                            + " r(i)");
            for (var order : List.of("", "ORDER BY ts", "ORDER BY ts DESC")) {
                var plan = session.runOnce("EXPLAIN ANALYZE SELECT * FROM t " + order + " LIMIT 9");
                int sent = plan.columns().indexOf("rows_sent");
                assertThat(plan.rows().getFirst()).contains("| ROWS |");
                assertThat(plan.rows().stream().skip(1))
                        .filteredOn(row -> row.split(" \\| ", -1)[sent].matches("[1-9].*"))
                        .hasSizeBetween(1, 2);
            }
        }
    }

    @Test
    void rowsThatAreTooLargeToHoldTakeAnotherWay(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("many_regions_large")) {
            session.execute(TABLE.formatted("t") + "PARTITION BY HASH (host) PARTITIONS 6");
            session.execute(
                    "INSERT INTO t (host, ts, msg) SELECT 'h' || i, i, i || repeat('x', 100000)"
                            + " FROM range(200) r(i)");
            var found = rows(session, "SELECT ts, msg FROM t ORDER BY ts DESC LIMIT 190", "t");
            assertThat(found).hasSize(190);
            assertThat(found.getLast()).contains("| 10x");
        }
    }
}
