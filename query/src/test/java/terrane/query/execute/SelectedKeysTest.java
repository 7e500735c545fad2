package terrane.query.execute;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.sql.Cluster;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.SelectTest;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

class SelectedKeysTest {
    @TempDir private Path folder;
    private DuckDatabase database;
    private final Cluster cluster = new Cluster();

    @BeforeEach
    void start() {
        var limits = new DuckDatabase.Limits(folder, 256L << 20, 2);
        database = DuckDatabase.open(limits, new SystemClock());
    }

    @AfterEach
    void stop() {
        database.close();
    }

    private List<RowBatch> select(Table table, String condition) throws InterruptedException {
        var sql = SelectedKeys.query(table, condition);
        var plan = new SelectPlanner(database).plan(sql, TableName.SCHEMA, cluster.tables());
        var found = new ArrayList<RowBatch>();
        var executor = new SelectExecutor(database);
        try (var keys =
                executor.newKeys(table, database.clock().nanosAfter(SelectExecutor.TIMEOUT))) {
            for (int attempt = 0; attempt < 2; attempt++) { // the second replaces the first
                executor.execute(
                        plan,
                        cluster.tables(),
                        cluster,
                        new SelectTest.Peers(),
                        SelectExecutor.TIMEOUT,
                        keys);
            }
            for (var batch = keys.next(); batch.isPresent(); batch = keys.next()) {
                found.add(batch.get());
            }
        }
        return found;
    }

    @Test
    void keysKeepTheirExactValues() throws Exception {
        var table =
                cluster.create(
                        "create table t (s string, n bigint, f double, ts timestamp(9) time index,"
                                + " v double, primary key (s, n, f))");
        Object none = Optional.empty();
        cluster.insert("t", "ä", Long.MIN_VALUE, -0.0, 1_700_000_000_123_456_789L, 1.0);
        cluster.insert("t", none, 3L, Double.NaN, 5L, 2.0);
        cluster.insert("t", "x", 3L, 1.0, 5L, 3.0);

        var batch = select(table, "v < 3 -- not the last").getFirst();
        assertThat(batch.rowCount()).isEqualTo(2);
        assertThat(batch.columns()).extracting(ColumnValues::columnId).containsExactly(1, 2, 3, 4);
        var texts = (ColumnValues.Bytes) batch.columns().get(0);
        var numbers = (ColumnValues.Longs) batch.columns().get(1);
        var doubles = (ColumnValues.Doubles) batch.columns().get(2);
        var times = (ColumnValues.Longs) batch.columns().get(3);
        int first = numbers.values()[0] == 3 ? 1 : 0;
        assertThat(texts.isNull(1 - first)).isTrue();
        assertThat(texts.dictionary()[texts.codes()[first]])
                .isEqualTo("ä".getBytes(StandardCharsets.UTF_8));
        assertThat(numbers.values()[first]).isEqualTo(Long.MIN_VALUE);
        assertThat(Double.doubleToRawLongBits(doubles.values()[first]))
                .isEqualTo(Double.doubleToRawLongBits(-0.0));
        assertThat(doubles.values()[1 - first]).isNaN();
        assertThat(times.values()[first]).isEqualTo(1_700_000_000_123_456_789L);
    }

    @Test
    void everyTypeOfNumberMayBeInTheKey() throws Exception {
        var table =
                cluster.create(
                        "create table t (d decimal(10, 2), a tinyint, b tinyint unsigned, c int"
                                + " unsigned, e bigint unsigned, ts timestamp time index,"
                                + " primary key (d, a, b, c, e))");
        cluster.insert("t", 3L, -3L, 200L, 4_000_000_000L, 5L, 6L);
        assertThat(select(table, "true").getFirst().columns())
                .extracting(column -> ((ColumnValues.Longs) column).values()[0])
                .containsExactly(300L, -3L, 200L, 4_000_000_000L, 5L, 6L);
    }

    @Test
    void manyKeysComeInBatches() throws Exception {
        var table = cluster.create("create table t (ts timestamp time index, v double)");
        int rows = 2 * RowBatch.ROWS_MAX + 10;
        for (long i = 0; i < rows; i++) {
            cluster.insert("t", i, 1.0);
        }
        var batches = select(table, "true");
        assertThat(batches)
                .extracting(RowBatch::rowCount)
                .containsExactly(RowBatch.ROWS_MAX, RowBatch.ROWS_MAX, 10);
        var times =
                batches.stream()
                        .flatMapToLong(batch ->
                                Arrays.stream(
                                        ((ColumnValues.Longs) batch.columns().getFirst()).values(),
                                        0,
                                        batch.rowCount()));
        assertThat(times.distinct().count()).isEqualTo(rows);
        assertThat(select(table, "false")).isEmpty();
    }
}
