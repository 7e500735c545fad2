package terrane.query.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.execute.pass.GroupPasses;
import terrane.query.result.CollectedRows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FetchedRelationsTest {
    private static final int PART_ROWS = 100_000;

    /// Of eight bytes each, more than stay on the heap.
    private static final int MANY = 11 * PART_ROWS;

    private static final String KIND =
            "SELECT table_type FROM information_schema.tables WHERE table_name = 'r'";

    private DuckDatabase database;
    private Path folder;

    @BeforeAll
    void open(@TempDir Path spill) {
        folder = spill;
        database =
                DuckDatabase.open(new DuckDatabase.Limits(spill, 256L << 20, 2), new SystemClock());
    }

    @AfterAll
    void close() {
        database.close();
    }

    @Test
    void groupsThatRunOutOfMemoryAreComputedAgainInPasses() throws Exception {
        int tooFewForPasses = 900_000;
        try (var query = new Query(tooFewForPasses)) {
            var tried = new ArrayList<String>();
            String answer =
                    query.relations.run(
                            "SELECT sum(m) AS s FROM (SELECT median(n) AS m FROM temp.main.r GROUP"
                                    + " BY n % 2)",
                            sql -> {
                                tried.add(query.cell(sql, 1));
                                if (sql.contains("median")) {
                                    throw new TerraneException.Rejected(
                                            ErrorCode.TOO_LARGE,
                                            "",
                                            new SQLException("Out of Memory Error"));
                                }
                                return tried.getLast();
                            });
            assertThat(tried).containsExactly("899999.0", answer).containsOnly(answer);
        }
    }

    @Test
    void eachQueryThatReadsManyRowsOnceGetsAStream() throws Exception {
        try (var query = new Query(MANY)) {
            for (String sql :
                    List.of(
                            "SELECT count(DISTINCT n) FROM temp.main.r",
                            "WITH a AS (FROM temp.main.r) SELECT max(n) + 1 FROM a",
                            "SELECT count(*) FROM temp.main.r USING SAMPLE 100% (bernoulli)",
                            "SELECT count(*) FROM temp.main.r LEFT JOIN range(9) s(n) USING (n)")) {
                assertThat(query.value(sql)).as(sql).isEqualTo("" + MANY);
                assertThat(query.value(KIND)).as(sql).isEqualTo("VIEW");
            }
            assertThat(query.value("SELECT n FROM temp.main.r LIMIT 1 OFFSET 1000007"))
                    .isEqualTo("1000007");
            assertThat(folder).isEmptyDirectory();
        }
    }

    @Test
    void aFailureAtTheEndOfAStreamHasItsReason() throws Exception {
        String sql = "SELECT sum(if(n = 1099999, 'x', '1')::INT) FROM temp.main.r";
        try (var query = new Query(MANY)) {
            var results =
                    new Results(
                            query.session,
                            () -> query.relations.prepare(sql),
                            () -> true,
                            new CollectedRows());

            assertThatThrownBy(() -> query.relations.run(sql, results::read))
                    .hasMessageStartingWith("Could not convert string 'x'");
        }
    }

    @Test
    void aQueryThatMayReadThemAgainGetsATable() throws Exception {
        for (String sql :
                List.of(
                        "SELECT count(*) FROM temp.main.r JOIN temp.main.r s USING (n)",
                        "WITH a AS NOT MATERIALIZED (FROM temp.main.r)"
                                + " SELECT count(*) // 2 FROM (FROM a UNION ALL FROM a)",
                        "SELECT CASE (SELECT count(*) FROM temp.main.r) WHEN 0 THEN 0"
                                + " WHEN 1100000 THEN 1100000 END",
                        "WITH RECURSIVE a(i, c) AS (SELECT 0, 0::BIGINT UNION ALL SELECT i + 1, s.c"
                                + " FROM a, (SELECT count(*) AS c FROM temp.main.r) s WHERE i < 3)"
                                + " SELECT c FROM a WHERE i = 3")) {
            try (var query = new Query(MANY)) {
                assertThat(query.value("SELECT min(n) FROM temp.main.r")).isEqualTo("0");
                assertThat(query.value(sql)).as(sql).isEqualTo("" + MANY);
                assertThat(query.value(KIND)).as(sql).isEqualTo("LOCAL TEMPORARY");
            }
        }
    }

    @Test
    void aJoinKnowsTheLengthOfAStream() throws Exception {
        try (var query = new Query(MANY)) {
            String sql = query.relations.prepare("FROM temp.main.r JOIN range(9) s(n) USING (n)");
            assertThat(query.cell("EXPLAIN " + sql, 2)).contains("1,100,000");
        }
    }

    @Test
    void partsOfOtherTypesAndLaterRowsFitIn() throws Exception {
        try (var query = new Query(0)) {
            assertThat(query.value("SELECT count(other) + count(*) FROM temp.main.r"))
                    .isEqualTo("0");
            for (int count : new int[] {MANY, PART_ROWS, MANY}) {
                var rows = query.rows(count);
                rows.add(query.part(count, PART_ROWS, Integer.SIZE));
                query.relations.add(rows);
                assertThat(query.value("SELECT count(DISTINCT n) FROM temp.main.r"))
                        .isEqualTo("" + (count + PART_ROWS));
            }
        }
    }

    @Test
    void smallPartsKeepTheirRowsAndOrder() throws Exception {
        try (var query = new Query(0)) {
            // In a table, and in a stream; each is more than one joined batch.
            for (int count : new int[] {300_000, MANY}) {
                var rows = query.rows(0);
                for (int first = 0; first < count; first += 1_000) {
                    rows.add(query.part(first, 1_000, Long.SIZE));
                }
                query.relations.add(rows);
                assertThat(
                                query.value(
                                        "SELECT count_if(n = place - 1) FROM (SELECT n,"
                                            + " row_number() OVER () AS place FROM temp.main.r)"))
                        .isEqualTo("" + count);
            }
        }
    }

    @Test
    void aFailureOnALateRowIsTheQuerys() throws Exception {
        try (var query = new Query(MANY)) {
            assertThatThrownBy(
                            () -> query.value("SELECT max((n // 1000)::TINYINT) FROM temp.main.r"))
                    .hasMessageContaining("out of range");
        }
    }

    /// Has the relation `r` with the numbers from 0 on.
    private final class Query implements AutoCloseable {
        private final DuckSession session =
                database.serialSession(database.clock().nanosAfter(Duration.ofSeconds(60)));
        private final FetchedRelations relations = new FetchedRelations(session, new GroupPasses());

        Query(int count) throws IOException, InterruptedException {
            relations.add(rows(count));
        }

        FetchedRows rows(int count) throws IOException, InterruptedException {
            var items =
                    List.of(
                            new FetchedRows.Item("other", "VARCHAR", -1),
                            new FetchedRows.Item("n", "BIGINT", 0));
            var rows = new FetchedRows(session, "r", items);
            for (int first = 0; first < count; first += PART_ROWS) {
                rows.add(part(first, PART_ROWS, Long.SIZE));
            }
            return rows;
        }

        Chunk part(int first, int count, int bits) throws IOException {
            var schema = new Schema(List.of(Field.nullable("x", new ArrowType.Int(bits, true))));
            var out = new ByteArrayOutputStream();
            try (var root = VectorSchemaRoot.create(schema, database.allocator());
                    var writer = new ArrowStreamWriter(root, null, out)) {
                for (int row = 0; row < count; row++) {
                    ((BaseIntVector) root.getVector(0))
                            .setWithPossibleTruncate(row, (long) first + row);
                }
                root.setRowCount(count);
                writer.writeBatch();
            }
            return new Chunk(count, out.toByteArray());
        }

        String value(String sql) throws InterruptedException {
            return cell(relations.prepare(sql), 1);
        }

        String cell(String sql, int column) throws InterruptedException {
            return session.run(() -> {
                try (var statement = session.statement();
                        var rows = statement.executeQuery(sql)) {
                    return rows.next() ? rows.getString(column) : "";
                }
            });
        }

        @Override
        public void close() {
            session.close();
        }
    }
}
