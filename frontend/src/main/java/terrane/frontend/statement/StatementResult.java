package terrane.frontend.statement;

import org.jspecify.annotations.Nullable;

import terrane.query.result.QueryResult;

import java.util.List;
import java.util.stream.Stream;

/// The result of one statement.
public sealed interface StatementResult {
    /// How many rows a statement changed.
    record AffectedRows(long count) implements StatementResult {}

    /// Rows.
    record Records(QueryResult result) implements StatementResult {}

    /// Rows of columns that are all strings.
    static Records strings(List<String> columns, List<List<@Nullable Object>> rows) {
        return new Records(QueryResult.ofStrings(columns, rows));
    }

    /// One column of strings.
    static Records column(String name, Stream<String> values) {
        return strings(
                List.of(name), values.map(value -> List.<@Nullable Object>of(value)).toList());
    }
}
