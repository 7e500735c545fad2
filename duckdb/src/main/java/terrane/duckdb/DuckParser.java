package terrane.duckdb;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;

/// Asks DuckDB for the syntax tree of a SELECT.
public final class DuckParser {
    private static final String SYNTAX_TREE =
            "SELECT json_serialize_sql(%s::VARCHAR, skip_null := true, skip_empty := true,"
                    + " skip_default := true) AS tree";

    /// DuckDB plans a statement with a parameter twice, but copies a constant several times.
    static final int CONSTANT_CHARS_MAX = 1 << 13;

    /// DuckDB reports this as it does a mistake in the text.
    private static final String NO_MEMORY = "{\"error\":true,\"error_type\":\"out of memory\"";

    private DuckParser() {}

    /// @return the tree or the mistake, as JSON. It depends on the text alone, and may be kept
    public static String parse(Connection connection, String sql) throws SQLException {
        if (sql.length() <= CONSTANT_CHARS_MAX && sql.indexOf('\0') < 0) {
            try (var statement = connection.createStatement()) {
                String constant = "'" + sql.replace("'", "''") + "'";
                return tree(statement.executeQuery(SYNTAX_TREE.formatted(constant)));
            }
        }
        try (var statement = connection.prepareStatement(SYNTAX_TREE.formatted("?"))) {
            statement.setString(1, sql);
            return tree(statement.executeQuery());
        }
    }

    private static String tree(ResultSet result) throws SQLException {
        try (result) {
            result.next();
            String json = result.getString(1);
            if (json.startsWith(NO_MEMORY)) {
                throw new SQLException("Out of Memory Error: " + json);
            }
            return json;
        }
    }
}
