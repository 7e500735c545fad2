package terrane.query.sql.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.table.Column;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.sql.Cluster;
import terrane.query.sql.SelectPlanner;

import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FlowPlannerTest {
    private final Cluster cluster = new Cluster();
    private DuckDatabase database;
    private SelectPlanner planner;

    @BeforeAll
    void start(@TempDir Path folder) {
        var limits = new DuckDatabase.Limits(folder, 256L << 20, 2);
        database = DuckDatabase.open(limits, new SystemClock());
        planner = new SelectPlanner(database);
        cluster.create("create table s (k string primary key, ts timestamp time index, v int)");
        cluster.create(
                "create table log (k string primary key, ts timestamp time index) with"
                        + " (append_mode = 'true')");
    }

    @AfterAll
    void stop() {
        database.close();
    }

    /// @param key the tags, and the time index behind an `@`
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    k @ts | true | true | FROM s
                    k @ts | false | true | FROM log
                    @ts | false | true | SELECT ts, v FROM s
                    @ts | true | true | SELECT ts, v FROM s WHERE k = 'a'
                    @ts | false | true | SELECT ts, v FROM s WHERE k = 'a' OR k = 'b'
                    k @ts | true | false | SELECT k, ts FROM s WHERE ts > now()
                    k @ts | true | false | SELECT k, ts, lag(v) OVER (ORDER BY ts) FROM s
                    k @ts | true | false | FROM s ORDER BY v LIMIT 3
                    k @ts | false | true | SELECT k, ts, unnest([1, 1]) FROM s
                    "" | true | false | SELECT max(ts), count(*) FROM s
                    k | true | false | SELECT k, max(ts) t FROM s GROUP BY k
                    k | true | false | SELECT DISTINCT ON (k) k, v FROM s
                    p | true | false | SELECT v % 2 p, sum(v) FROM s GROUP BY s.v % 2
                    k ts | false | false | SELECT k, ts, sum(v) FROM s GROUP BY ROLLUP (k, ts)
                    @ts | true | true | SELECT ts, now() n, sum(v) FROM s GROUP BY ALL
                    @t | true | false | SELECT max(ts) t FROM s GROUP BY date_trunc('day', ts)
                    @w | true | true | FROM (SELECT ts::TIMESTAMP, sum(v) FROM s GROUP BY 1) q(w)
                    k @ts | true | false | SELECT k, ts, b.v FROM s JOIN s b USING (k, ts)
                    k @ts | true | false | SELECT k, ts, b.v FROM s LEFT JOIN s b USING (k, ts)
                    k @ts | false | false | SELECT k, ts FROM s LEFT JOIN log USING (k, ts)
                    k @ts | true | false | SELECT k, ts FROM s SEMI JOIN log USING (k)
                    k @ts v | true | false | FROM s UNION FROM s
                    k @ts | false | false | FROM s UNION ALL FROM s
                    n k @ts | true | false | SELECT 1 n, * FROM s UNION ALL SELECT 2, * FROM s
                    """)
    void onlyWhatIsProvenCountsAsKeyOrWindow(
            String key, boolean isProven, boolean hasWindows, String sql) throws Exception {
        var query =
                planner.flow(
                        new FlowPlanner.Input(
                                sql, TableName.SCHEMA, ZoneOffset.UTC, cluster.tables()));

        var columns = query.columns();
        var keys =
                IntStream.range(0, columns.size())
                        .filter(i -> columns.get(i).semantic() != Column.Semantic.FIELD)
                        .boxed()
                        .toList();
        assertThat(
                        keys.stream()
                                .map(columns::get)
                                .map(FlowPlannerTest::name)
                                .collect(Collectors.joining(" ")))
                .isEqualTo(key);
        assertThat(query.isKey().test(keys)).isEqualTo(isProven);
        assertThat(!query.windows().isEmpty()).isEqualTo(hasWindows);
    }

    private static String name(Column column) {
        return (column.semantic() == Column.Semantic.TIMESTAMP ? "@" : "") + column.name();
    }
}
