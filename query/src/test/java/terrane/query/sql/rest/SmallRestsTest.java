package terrane.query.sql.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;
import terrane.core.time.SystemClock;
import terrane.duckdb.ComputedResult;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.LentRows;
import terrane.query.result.RowSink;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/// Compares what is computed without DuckDB with what DuckDB gives: names, types and rows.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SmallRestsTest {
    private static final int STATEMENTS = Integer.getInteger("terrane.rounds", 400);

    private final SmallRests rests = new SmallRests();
    private DuckDatabase database;

    @BeforeAll
    void open(@TempDir Path folder) {
        database =
                DuckDatabase.open(
                        new DuckDatabase.Limits(folder, 512L << 20, 2), new SystemClock());
    }

    @AfterAll
    void close() {
        database.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void randomStatementsAgreeWithDuckDb(boolean hasExtremes) throws Exception {
        var random = new RandomRests(Long.getLong("terrane.seed", 145) + (hasExtremes ? 1 : 0));
        int computed = 0;
        for (int i = 0; i < STATEMENTS; i++) {
            computed += isComputed(random.statement(), random.rows(hasExtremes)) ? 1 : 0;
        }
        assertThat(computed).isGreaterThan(STATEMENTS / 2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT -v AS v FROM $r ORDER BY v",
                "SELECT -v AS v FROM $r t ORDER BY t.v",
                "SELECT v // 2 AS v, count(*) FROM $r GROUP BY v ORDER BY 1, 2",
                "SELECT -v AS v FROM $r WHERE v > 2",
                "SELECT v % 2 AS k FROM $r GROUP BY v % 2 HAVING sum(v) > 3 ORDER BY k + 1",
                "SELECT t.* FROM (SELECT V FROM $r ORDER BY v DESC LIMIT 2) t",
                "SELECT count(*), sum(v), max(v) FROM $r WHERE false",
                "SELECT 1 FROM $r HAVING count(*) > 9",
                "SELECT count(DISTINCT (v - 2) * 0e0) FROM $r",
                "SELECT 'a' AS k, count(*) FROM $r WHERE v > 9 GROUP BY 1",
                "SELECT v AS \"a JOIN b\", ' OVER (' AS t FROM $r",
                "SELECT round(v / 2e0), round(-v / 2e0), round(v * 0.49999999999999994e0) FROM $r"
            })
    void namesAndGroupsKeepTheirMeaning(String sql) throws Exception {
        assertThat(isComputed(sql, numbers(3, 1, 2, 4))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT v, count(*) FROM $r",
                "SELECT v / 2 FROM $r GROUP BY v::DOUBLE",
                "SELECT sum(max(v)) FROM $r",
                "SELECT v FROM $r WHERE sum(v) > 1",
                "SELECT v FROM $r ORDER BY 2",
                "SELECT u.v FROM $r t",
                "SELECT v + 'x' FROM $r",
                "SELECT -v AS v FROM $r ORDER BY v + 1",
                "SELECT v, v FROM $r",
                "SELECT v AS a, a + 1 FROM $r",
                "SELECT v AS \"Ä\" FROM $r ORDER BY \"ä\"",
                "SELECT DISTINCT ON (v % 2) v FROM $r",
                "SELECT v FROM $r LIMIT 50%",
                "SELECT v FROM $r USING SAMPLE 1",
                "SELECT a FROM $r t(a)",
                "SELECT * EXCLUDE (v), 1 FROM $r",
                "SELECT v, count(*) FROM $r GROUP BY ROLLUP (v)",
                "SELECT v FROM $r WINDOW w AS (ORDER BY v) QUALIFY rank() OVER w = 1",
                "SELECT v FROM $r UNION ALL SELECT 1",
                "SELECT v * 9223372036854775807 FROM $r",
                "SELECT 1 // (v - 1), 1 / (v - 1) FROM $r",
                "SELECT (v * 100)::TINYINT FROM $r"
            })
    void mistakesAndSpecialCasesAreLeftToDuckDb(String sql) throws Exception {
        assertThat(isComputed(sql, numbers(3, 1, 2, 4))).isFalse();
    }

    @Test
    void muchWorkAndLongResultsAreLeftToDuckDb() throws Exception {
        var rows = numbers(LongStream.range(0, 20_000).toArray());
        assertThat(isComputed("SELECT v + 1, 'x' FROM $r ORDER BY v DESC", rows)).isTrue();
        assertThat(isComputed("SELECT v" + " + 1".repeat(20) + " FROM $r", rows)).isFalse();
        assertThat(isComputed("SELECT '" + "x".repeat(200) + "' FROM $r", rows)).isFalse();
        String doubling = "greatest(".repeat(40) + "v" + ", 1)".repeat(40);
        assertThat(isComputed("SELECT " + doubling + " FROM $r", numbers(1))).isFalse();
    }

    @Test
    void afterManyOtherConstantsARestIsTranslatedWhenItComesAgain() throws Exception {
        var rows = numbers(3, 1, 2, 4);
        String sql = "SELECT v * 1.%d AS scaled, 'row %<d' FROM $r";
        for (int i = 0; i < SmallRests.VARIANTS_MAX; i++) {
            assertThat(isComputed(sql.formatted(i), rows)).isTrue();
        }
        assertThat(isComputed(sql.formatted(999), rows)).isFalse();
        assertThat(isComputed(sql.formatted(0), rows)).isTrue();
        assertThat(isComputed(sql.formatted(999), rows)).isTrue();
    }

    private static LentRows numbers(long... values) {
        var column = new ColumnValues.Longs(0, ColumnType.INT64, Optional.empty(), values);
        return new LentRows(
                List.of("v"),
                List.of(ColumnType.INT64),
                List.of(new LentRows.Batch(values.length, List.of(Optional.of(column)))));
    }

    /// Fails if DuckDB has another answer.
    private boolean isComputed(String sql, LentRows rows) throws InterruptedException {
        long deadline = database.clock().nanosAfter(Duration.ofMinutes(1));
        try (var session = database.serialSession(deadline)) {
            var rest = rests.find(session, sql.replace("$r", "temp.main.r"), "r", rows).query();
            var ours = new Lines();
            if (rest.isEmpty() || !rest.get().tryRun(rows, session.allocator(), ours)) {
                assertThat(ours.lines).isEmpty();
                return false;
            }
            var theirs = new Lines();
            String lent = sql.replace("$r", session.lend(rows));
            try {
                var _ =
                        session.run(() -> {
                            var result = ComputedResult.buffered(session, lent);
                            theirs.begin(result.schema());
                            while (result.hasNext()) {
                                theirs.add(result.next());
                            }
                            return true;
                        });
            } catch (TerraneException e) {
                theirs.lines.add(e.text());
            }
            assertThat(ours.lines).as(sql).isEqualTo(theirs.lines);
            return true;
        }
    }

    /// The schema, and then the rows. Which zero stands for both is open.
    private static final class Lines implements RowSink {
        final List<String> lines = new ArrayList<>();

        @Override
        public void begin(Schema columns) {
            lines.add(columns.toString());
        }

        @Override
        public void add(VectorSchemaRoot rows) {
            rows.contentToTSVString()
                    .lines()
                    .skip(1)
                    .forEach(line -> lines.add(line.replaceAll("-0\\.0\\b", "0.0")));
        }

        @Override
        public void flush() {}

        @Override
        public void end() {}

        @Override
        public boolean hasSent() {
            return false;
        }
    }
}
