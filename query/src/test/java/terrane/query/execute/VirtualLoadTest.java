package terrane.query.execute;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.plan.SelectPlan;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.query.sql.system.VirtualRow;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

class VirtualLoadTest {
    @Test
    void rowsOfSeveralChunksArriveOnce(@TempDir Path folder) throws Exception {
        int count = 2 * VirtualLoad.CHUNK_ROWS + 1;
        var rows =
                IntStream.range(0, count)
                        .mapToObj(i -> new VirtualRow.OfCatalog(List.of("it's " + i, "")))
                        .toList();
        var scan = new SelectPlan.VirtualScan(InformationSchemaTable.SCHEMATA, "v");
        var limits = new DuckDatabase.Limits(folder, 64L << 20, 1);
        try (var database = DuckDatabase.open(limits, new SystemClock());
                var session = database.session()) {
            session.run(() -> {
                session.execute("CREATE TEMP TABLE v (name VARCHAR, options VARCHAR)");
                return true;
            });
            VirtualLoad.fill(session, scan, rows.stream());

            var counts =
                    session.run(() -> {
                        try (var statement = session.statement();
                                var result =
                                        statement.executeQuery(
                                                "SELECT count(*), count(DISTINCT name) FROM v")) {
                            result.next();
                            return List.of(result.getInt(1), result.getInt(2));
                        }
                    });
            assertThat(counts).containsExactly(count, count);
        }
    }
}
