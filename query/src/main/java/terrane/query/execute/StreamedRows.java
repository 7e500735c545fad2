package terrane.query.execute;

import org.apache.arrow.c.ArrowArrayStream;
import org.apache.arrow.c.Data;
import org.apache.arrow.vector.ipc.ArrowReader;

import terrane.core.Quoting;
import terrane.duckdb.DuckSession;
import terrane.duckdb.StreamEstimate;
import terrane.query.execute.FetchedRows.Item;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Streams of Arrow as a relation that DuckDB can read once. Its methods run within steps.
///
/// @param readers DuckDB gives each only one thread
record StreamedRows(
        DuckSession session, String relation, List<Item> items, List<ArrowReader> readers) {

    /// Makes the relation a view.
    ///
    /// @param needsEstimate whether its reader may have a join
    void createView(long rowCount, boolean needsEstimate) throws SQLException {
        String estimate = " UNION ALL " + StreamEstimate.branch(items(false), rowCount);
        session.execute(
                "CREATE TEMP VIEW %s AS %s%s"
                        .formatted(relation, selectItems(), needsEstimate ? estimate : ""));
    }

    String selectItems() throws SQLException {
        return select(items(true));
    }

    String select(String columns) throws SQLException {
        var selects = new ArrayList<String>();
        for (var reader : readers) {
            var stream = session.keep(ArrowArrayStream.allocateNew(session.allocator()));
            Data.exportArrayStream(session.allocator(), reader, stream);
            session.<AutoCloseable>keep(stream::release); // unless DuckDB has taken it
            String view = relation + "_" + selects.size();
            session.connection().registerArrowStream(view, stream);
            selects.add("SELECT %s FROM %s".formatted(columns, view));
        }
        return selects.isEmpty()
                ? "(SELECT %s LIMIT 0)".formatted(items(false))
                : String.join(" UNION ALL ", selects);
    }

    private String items(boolean hasRows) {
        return items.stream()
                .map(item ->
                        "%s::%s AS %s"
                                .formatted(
                                        hasRows && item.place() >= 0
                                                ? "#" + (item.place() + 1)
                                                : "NULL",
                                        item.duckType(),
                                        Quoting.name(item.name())))
                .collect(Collectors.joining(", "));
    }
}
