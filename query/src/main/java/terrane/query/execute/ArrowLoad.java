package terrane.query.execute;

import org.apache.arrow.c.ArrowArrayStream;
import org.apache.arrow.c.Data;
import org.apache.arrow.vector.ipc.ArrowStreamReader;

import terrane.core.Quoting;
import terrane.core.table.Column;
import terrane.duckdb.DuckSession;
import terrane.query.plan.TableScan;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/// Copies the rows of a scan to a temporary table of DuckDB, one chunk at a time, in steps of a
/// [DuckSession].
public final class ArrowLoad {
    private final DuckSession session;
    private final TableScan scan;
    private final List<Column> columns;
    private long counted;
    private int streams;

    ArrowLoad(DuckSession session, TableScan scan) {
        this.session = session;
        this.scan = scan;
        this.columns =
                scan.spec().columnIds().stream()
                        .map(id -> scan.table().schema().column(id).orElseThrow())
                        .toList();
    }

    boolean begin() throws SQLException {
        if (!columns.isEmpty()) {
            session.execute(
                    columns.stream()
                            .map(column ->
                                    Quoting.name(column.name()) + " " + column.type().duckType())
                            .collect(
                                    Collectors.joining(
                                            ", ",
                                            "CREATE TEMP TABLE " + scan.relation() + " (",
                                            ")")));
        }
        return true;
    }

    boolean add(Chunk chunk) throws SQLException, IOException {
        counted += chunk.rowCount();
        if (columns.isEmpty() || chunk.rowCount() == 0) {
            return true;
        }
        insert(session, scan.relation(), scan.relation() + "_" + streams++, chunk.arrow());
        return true;
    }

    /// Within a step: adds rows to a relation by the positions of their columns, because names may
    /// differ from one region to another after a change of schema.
    ///
    /// @param view a name that this query has not used
    static void insert(DuckSession session, String relation, String view, byte[] arrow)
            throws SQLException, IOException {
        read(session, view, arrow, "INSERT INTO temp.main." + relation + " SELECT * FROM " + view);
        session.execute("DROP VIEW IF EXISTS " + view);
    }

    /// Within a step: runs a statement that reads some rows once, as a temporary view. Nothing may
    /// read that view afterwards.
    static void read(DuckSession session, String view, byte[] arrow, String sql)
            throws SQLException, IOException {
        try (var reader =
                        new ArrowStreamReader(
                                new ByteArrayInputStream(arrow), session.allocator());
                var stream = ArrowArrayStream.allocateNew(session.allocator())) {
            Data.exportArrayStream(session.allocator(), reader, stream);
            session.connection().registerArrowStream(view, stream);
            session.execute(sql);
        }
    }

    /// Of a scan without columns only the number of rows matters.
    boolean end() throws SQLException {
        if (columns.isEmpty()) {
            session.execute(
                    "CREATE TEMP TABLE %s AS SELECT NULL::BOOLEAN AS \"\u00a0\" FROM range(%d)"
                            .formatted(scan.relation(), counted));
        }
        return true;
    }
}
