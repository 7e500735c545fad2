package terrane.cli.client;

import tools.jackson.databind.JsonNode;

import java.util.List;

/// The result of one statement.
public sealed interface SqlResult {
    /// The result of a statement that changes rows or tables.
    ///
    /// @param notices what the user should know about it, such as columns that COPY has skipped
    record Affected(long rows, List<String> notices) implements SqlResult {
        public Affected(long rows) {
            this(rows, List.of());
        }
    }

    /// The result of a query. Each row has one value per column, which may be JSON's null.
    record Rows(List<Column> columns, List<List<JsonNode>> rows) implements SqlResult {}

    /// @param type as the frontend names it, for example `Int64`
    record Column(String name, String type) {
        public boolean isNumeric() {
            return type.startsWith("Int") || type.startsWith("UInt") || type.startsWith("Float");
        }
    }
}
