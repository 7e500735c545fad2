package terrane.query.load;

import terrane.core.table.Column;
import terrane.query.value.SqlValue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The rows that a client sends for one table, in any format.
public interface ClientRows {
    /// @param place for errors, such as `line 7`
    /// @param sizeBytes about what the client has sent for it
    record Row(List<SqlValue> values, String place, int sizeBytes) {}

    /// The column of each value.
    List<Column> columns();

    /// Blocks until the client has sent the row.
    ///
    /// @return empty at the end
    /// @throws terrane.core.TerraneException.Rejected if the row is malformed, or the client has
    ///   given up
    Optional<Row> next() throws IOException;
}
