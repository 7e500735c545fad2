package terrane.query.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.duckdb.DuckDBResultSet;
import org.junit.jupiter.api.Test;

import terrane.core.TerraneException;
import terrane.duckdb.ResultSlices;

import java.io.IOException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.stream.IntStream;

class ResultSlicesTest {
    private static void read(String sql, long memoryBytes, ResultSlices.Receiver receiver)
            throws SQLException, IOException {
        try (var allocator = new RootAllocator(memoryBytes);
                var connection = DriverManager.getConnection("jdbc:duckdb:");
                var statement = connection.createStatement();
                var result = statement.executeQuery(sql).unwrap(DuckDBResultSet.class);
                var batches = (ArrowReader) result.arrowExportStream(allocator, 2_048)) {
            var slices = new ResultSlices(batches);
            boolean hasMore = true;
            while (hasMore) {
                hasMore = slices.next(receiver);
            }
        }
    }

    @Test
    void rowsOfUnevenLengthComeOnceAndInSmallSlices() throws Exception {
        var found = new ArrayList<String>();

        read(
                "SELECT [{'n': i}], repeat('x', if(i % 3000 < 100, 200000, 1)), NULL,"
                        + " 'a'::ENUM('a'), map([i], [i]), array_value(i) FROM range(7000) r(i)",
                Long.MAX_VALUE,
                rows -> {
                    assertThat(ResultSlices.sizeBytes(rows)).isLessThanOrEqualTo(4 << 20);
                    for (int row = 0; row < rows.getRowCount(); row++) {
                        found.add(rows.getVector(0).getObject(row).toString());
                    }
                });

        assertThat(found)
                .isEqualTo(IntStream.range(0, 7_000).mapToObj(i -> "[{\"n\":" + i + "}]").toList());
    }

    @Test
    void aBatchBeyondTheMemoryIsRefusedWithAdvice() {
        assertThatThrownBy(
                        () -> read("SELECT repeat('x', 1000) FROM range(2000)", 1 << 20, _ -> {}))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("select fewer rows");
    }
}
