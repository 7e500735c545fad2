package terrane.query.execute;

import org.apache.arrow.vector.ipc.ArrowStreamWriter;

import terrane.duckdb.DuckSession;
import terrane.query.plan.SelectPlan;
import terrane.query.result.QueryResult;
import terrane.query.result.ResultVectors;
import terrane.query.sql.system.VirtualRow;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.stream.Stream;

/// Fills the empty relation of a table of `information_schema`. It goes through Arrow, because an
/// INSERT for each row would take seconds for some thousand tables.
final class VirtualLoad {
    /// Some megabytes. A query can be stopped between two chunks.
    static final int CHUNK_ROWS = 10_000;

    private VirtualLoad() {}

    static void fill(
            DuckSession session, SelectPlan.VirtualScan scan, Stream<? extends VirtualRow> rows)
            throws InterruptedException {
        var columns =
                scan.table().columns().stream()
                        .map(each -> new QueryResult.ResultColumn(each.name(), each.type().label()))
                        .toList();
        var left = rows.iterator();
        for (int number = 0; left.hasNext(); number++) {
            var part = new ArrayList<VirtualRow>();
            while (left.hasNext() && part.size() < CHUNK_ROWS) {
                part.add(left.next());
            }
            var chunk = new QueryResult(columns, part.stream().map(VirtualRow::cells).toList());
            var view = scan.relation() + "_" + number;
            session.run(() -> {
                ArrowLoad.insert(session, scan.relation(), view, arrow(session, chunk));
                return true;
            });
        }
    }

    private static byte[] arrow(DuckSession session, QueryResult chunk) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var vectors = ResultVectors.of(chunk, session.allocator());
                var writer = new ArrowStreamWriter(vectors, null, bytes)) {
            writer.writeBatch();
        }
        return bytes.toByteArray();
    }
}
