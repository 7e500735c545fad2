package terrane.query.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.duckdb.ResultSlices;
import terrane.query.result.RowSink;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ResultsTest {
    private static final String FAILING =
            "SELECT (CASE WHEN i = %d THEN 'x' ELSE i::TEXT END)::BIGINT FROM range(5000000) r(i)";

    private DuckDatabase database;

    @BeforeAll
    void open(@TempDir Path spill) {
        database =
                DuckDatabase.open(new DuckDatabase.Limits(spill, 64L << 20, 2), new SystemClock());
    }

    @AfterAll
    void close() {
        database.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 8_192, 8_193, 500_000})
    void allRowsArriveInTheirOrder(int count) throws Exception {
        var sink = new Counting();
        try (var session = session()) {
            assertThat(
                            new Results(session, () -> {}, () -> true, sink)
                                    .read(
                                            "SELECT i, i::TEXT, [i, NULL] FROM range(%d) r(i)"
                                                    .formatted(count)))
                    .isTrue();
        }
        assertThat(sink.hasBegun).isTrue();
        assertThat(sink.rowCount).isEqualTo(count);
        assertThat(sink.arrowBytesMax).isLessThan(4 << 20);
    }

    @Test
    void longValuesArriveInSlices() throws Exception {
        var sink = new Counting();
        try (var session = session()) {
            var _ =
                    new Results(session, () -> {}, () -> true, sink)
                            .read("SELECT i, repeat(i::TEXT, 500) FROM range(10000) r(i)");
        }
        assertThat(sink.rowCount).isEqualTo(10_000);
        assertThat(sink.arrowBytesMax).isLessThan(8 << 20);
    }

    @Test
    void aResultThatIsGivenUpLeavesItsSessionUsable() throws Exception {
        String sql = "SELECT i, repeat('x', if(i < 1500000, 1, 8000)) FROM range(1600000) r(i)";
        // Leaves Arrow 32 MiB.
        try (var session = session();
                var _ = database.allocator().buffer(1 << 28);
                var _ = database.allocator().buffer(14 << 24)) {
            var results = new Results(session, () -> {}, () -> true, new Counting());

            assertThatThrownBy(() -> results.read(sql))
                    .hasMessageContaining("too many long values");
            assertThat(results.read("FROM range(3)")).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4_999_999})
    void aFailureHasItsReasonAndComesBeforeAnyRow(int row) {
        var sink = new Counting();
        var rewinds = new AtomicInteger();
        try (var session = session()) {
            var results = new Results(session, rewinds::incrementAndGet, () -> true, sink);

            assertThatThrownBy(() -> results.read(FAILING.formatted(row)))
                    .isInstanceOfSatisfying(
                            TerraneException.Rejected.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.QUERY_FAILED))
                    .hasMessageStartingWith("Could not convert string 'x' to INT64");
        }
        assertThat(sink.hasBegun).isFalse();
        assertThat(rewinds).hasValue(row == 0 ? 1 : 0);
    }

    @Test
    void afterAnUnwantedResultOtherQueriesTellTheirReasons() throws Exception {
        var sink = new Counting();
        try (var session = session()) {
            assertThat(new Results(session, () -> {}, () -> false, sink).read("FROM range(900000)"))
                    .isFalse();

            assertThatThrownBy(() ->
                            session.run(() ->
                                    session.keep(session.statement())
                                            .executeQuery(FAILING.formatted(0))))
                    .hasMessageStartingWith("Could not convert");
        }
        assertThat(sink.hasBegun).isFalse();
    }

    @Test
    void aSerialSessionThatLacksMemoryGoesOnWithAll() throws Exception {
        var sink = new Counting();
        try (var session = database.serialSession(deadline())) {
            var results = new Results(session, () -> {}, () -> true, sink);
            var _ =
                    session.withEnoughMemory(_ ->
                            results.read("SELECT i FROM range(2000000) r(i) ORDER BY i::DOUBLE"));
            assertThat(session.isSerial()).isFalse();
        }
        assertThat(sink.rowCount).isEqualTo(2_000_000);
    }

    private DuckSession session() {
        return database.session(deadline());
    }

    private long deadline() {
        return database.clock().nanosAfter(Duration.ofMinutes(1));
    }

    /// Expects the numbers from 0 on in the first column.
    private static final class Counting implements RowSink {
        boolean hasBegun;
        long rowCount;
        long arrowBytesMax;

        @Override
        public void begin(Schema columns) {
            hasBegun = true;
        }

        @Override
        public void add(VectorSchemaRoot rows) {
            var numbers = (BigIntVector) rows.getVector(0);
            for (int row = 0; row < rows.getRowCount(); row++) {
                assertThat(numbers.get(row)).isEqualTo(rowCount++);
            }
            arrowBytesMax = Math.max(arrowBytesMax, ResultSlices.sizeBytes(rows));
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
