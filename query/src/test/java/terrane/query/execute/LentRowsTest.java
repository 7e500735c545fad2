package terrane.query.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.LentRows;
import terrane.query.plan.TableLookup;
import terrane.query.sql.SelectPlanner;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LentRowsTest {
    private DuckDatabase database;

    @BeforeAll
    void open(@TempDir Path folder) {
        database =
                DuckDatabase.open(new DuckDatabase.Limits(folder, 64L << 20, 2), new SystemClock());
    }

    @AfterAll
    void close() {
        database.close();
    }

    @Test
    void timesKeepEveryDigit() throws Exception {
        assertThat(texts(wholes(ColumnType.TIMESTAMP_SECOND, -62_135_596_800L, -1, 1)))
                .containsExactly(
                        "0001-01-01 00:00:00", "1969-12-31 23:59:59", "1970-01-01 00:00:01");
        assertThat(texts(wholes(ColumnType.TIMESTAMP_MILLISECOND, -1_001, 253_402_300_799_999L)))
                .containsExactly("1969-12-31 23:59:58.999", "9999-12-31 23:59:59.999");
        assertThat(texts(wholes(ColumnType.TIMESTAMP_MICROSECOND, -1, 253_402_300_799_999_999L)))
                .containsExactly("1969-12-31 23:59:59.999999", "9999-12-31 23:59:59.999999");
        assertThat(texts(wholes(ColumnType.TIMESTAMP_NANOSECOND, -1, Long.MAX_VALUE - 1)))
                .containsExactly("1969-12-31 23:59:59.999999999", "2262-04-11 23:47:16.854775806");
        assertThat(texts(wholes(ColumnType.DATE, -719_162, 0)))
                .containsExactly("0001-01-01", "1970-01-01");
    }

    @Test
    void numbersKeepTheirExtremes() throws Exception {
        assertThat(texts(wholes(ColumnType.BOOLEAN, 1, 0))).containsExactly("true", "false");
        assertThat(texts(wholes(ColumnType.INT8, -128, 127))).containsExactly("-128", "127");
        assertThat(texts(wholes(ColumnType.INT64, Long.MIN_VALUE, 0)))
                .containsExactly("-9223372036854775808", "0");
        double[] reals = {Double.NaN, -0.0, Double.NEGATIVE_INFINITY, 0.1f};
        assertThat(texts(one(new ColumnValues.Doubles(0, ColumnType.FLOAT32, nulls(0), reals), 4)))
                .containsExactly("nan", "-0.0", "-inf", "0.1");
    }

    @Test
    void textsKeepEveryByte() throws Exception {
        byte[][] words = {{}, "a\0b".getBytes(UTF_8), "größer als zwölf Bytes 😀".getBytes(UTF_8)};
        var column =
                new ColumnValues.Bytes(
                        0, ColumnType.STRING, nulls(0b10), words, new int[] {0, 0, 1, 2});
        assertThat(texts(one(column, 4)))
                .containsExactly("", "NULL", "a\0b", "größer als zwölf Bytes 😀");
    }

    @Test
    void aStatementReadsLongBatchesSeveralTimes() throws Exception {
        var numbers = Optional.of(longs(ColumnType.INT64, LongStream.range(0, 5_000).toArray()));
        var rows =
                new LentRows(
                        List.of("unknown", "n"),
                        List.of(ColumnType.STRING, ColumnType.INT64),
                        List.of(
                                new LentRows.Batch(5_000, List.of(Optional.empty(), numbers)),
                                new LentRows.Batch(0, List.of(Optional.empty(), numbers)),
                                new LentRows.Batch(3, List.of(Optional.empty(), numbers))));
        String sql =
                """
                WITH r AS NOT MATERIALIZED (FROM $r)
                SELECT concat_ws(' ', (SELECT count(*) FROM r), sum(n), count(unknown)) FROM r
                """;
        assertThat(run(sql, rows)).containsExactly("5003 12497503 0");
    }

    @Test
    void noQueryOfAClientReadsThem() {
        var planner = new SelectPlanner(database);
        assertThatThrownBy(() ->
                        planner.plan("FROM __lent_rows(1)", "public", TableLookup.of(List.of())))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("__lent_rows");
    }

    @Test
    void textsAndNamesThatLookLikeAPieceStay() {
        var lent = new HashMap<>(Map.of("__piece_1", "f(1)"));
        String items =
                "SELECT 'it''s \"temp\".main.__piece_1 $1 \\' AS \"temp.main.__piece_1\"\"\"";
        assertThat(
                        FetchedRelations.replaceLent(
                                items + " FROM \"temp\".main.__piece_1, temp.main.__piece_10",
                                lent))
                .isEqualTo(items + " FROM f(1), temp.main.__piece_10");
    }

    private static Optional<long[]> nulls(long bits) {
        return Optional.of(new long[] {~bits});
    }

    private static ColumnValues longs(ColumnType type, long... values) {
        return new ColumnValues.Longs(0, type, Optional.empty(), values);
    }

    private static LentRows wholes(ColumnType type, long... values) {
        return one(longs(type, values), values.length);
    }

    private static LentRows one(ColumnValues column, int rows) {
        return new LentRows(
                List.of("v"),
                List.of(column.type()),
                List.of(new LentRows.Batch(rows, List.of(Optional.of(column)))));
    }

    private List<String> texts(LentRows rows) throws InterruptedException {
        return run("SELECT coalesce(v::VARCHAR, 'NULL') FROM $r", rows);
    }

    private List<String> run(String sql, LentRows rows) throws InterruptedException {
        try (var session = database.session()) {
            String text = sql.replace("$r", session.lend(rows));
            return session.run(() -> {
                try (var statement = session.statement();
                        var result = statement.executeQuery(text)) {
                    var found = new ArrayList<String>();
                    while (result.next()) {
                        found.add(result.getString(1));
                    }
                    return found;
                }
            });
        }
    }
}
