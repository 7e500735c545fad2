package terrane.query.execute;

import org.apache.arrow.c.ArrowArrayStream;
import org.apache.arrow.c.Data;
import org.apache.arrow.vector.ipc.ArrowStreamReader;

import terrane.duckdb.DuckSession;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.sql.SQLException;

/// Copies a chunk of rows to a temporary table of DuckDB.
final class ArrowLoad {
    private ArrowLoad() {}

    /// Within a step: adds rows to a relation by the positions of their columns, because names may
    /// differ from one region to another after a change of schema.
    ///
    /// @param view a name that this query has not used
    static void insert(DuckSession session, String relation, String view, byte[] arrow)
            throws SQLException, IOException {
        try (var reader =
                        new ArrowStreamReader(
                                new ByteArrayInputStream(arrow), session.allocator());
                var stream = ArrowArrayStream.allocateNew(session.allocator())) {
            Data.exportArrayStream(session.allocator(), reader, stream);
            session.connection().registerArrowStream(view, stream);
            session.execute("INSERT INTO temp.main." + relation + " SELECT * FROM " + view);
        }
        session.execute("DROP VIEW IF EXISTS " + view);
    }
}
