package terrane.duckdb;

import java.sql.Connection;
import java.sql.SQLException;

/// Asks DuckDB for the syntax tree of a SELECT.
public final class DuckParser {
    private static final String SYNTAX_TREE =
            "SELECT json_serialize_sql(?::VARCHAR, skip_null := true, skip_empty := true,"
                    + " skip_default := true)";

    /// DuckDB reports this as it does a mistake in the text.
    private static final String NO_MEMORY = "{\"error\":true,\"error_type\":\"out of memory\"";

    private DuckParser() {}

    /// @return the tree or the mistake, as JSON. It depends on the text alone, and may be kept
    public static String parse(Connection connection, String sql) throws SQLException {
        try (var statement = connection.prepareStatement(SYNTAX_TREE)) {
            statement.setString(1, sql);
            try (var result = statement.executeQuery()) {
                result.next();
                String json = result.getString(1);
                if (json.startsWith(NO_MEMORY)) {
                    throw new SQLException("Out of Memory Error: " + json);
                }
                return json;
            }
        }
    }
}
