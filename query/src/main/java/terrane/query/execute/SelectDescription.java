package terrane.query.execute;

import org.apache.arrow.vector.types.pojo.Field;

import terrane.core.table.ColumnType;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.plan.SelectPlan;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.result.ResultVectors;

import java.sql.ParameterMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a SELECT returns, and which values its parameters take.
///
/// @param columns with DuckDB's names of their types; empty if they depend on the types of the
///   parameters
/// @param parameters DuckDB's names of the types of `$1`, `$2`, …; `INVALID` if several fit
public record SelectDescription(Optional<List<ResultColumn>> columns, List<String> parameters) {
    private static final String UNKNOWN = "UNKNOWN";

    /// Asks DuckDB, without running the query.
    ///
    /// @throws terrane.core.TerraneException.Rejected if the query is wrong
    public static SelectDescription of(DuckDatabase database, SelectPlan plan, Duration atMost)
            throws InterruptedException {
        try (var session = database.session(database.clock().nanosAfter(atMost))) {
            return session.run(() -> describe(session, plan));
        }
    }

    /// The columns, as a table would have them; none if they are not known.
    public List<Field> fields() {
        return columns.orElse(List.of()).stream()
                .map(column -> ResultVectors.field(column.name(), columnType(column.type())))
                .toList();
    }

    /// The type that holds the values of one of DuckDB's types.
    public static ColumnType columnType(String duckType) {
        return switch (duckType) {
            case "HUGEINT" -> ColumnType.INT64; // a sum of integers
            case "TIMESTAMP WITH TIME ZONE" -> ColumnType.TIMESTAMP_MICROSECOND;
            default ->
                    ColumnType.plain().stream()
                            .filter(type -> type.duckType().equals(duckType))
                            .findFirst()
                            .or(() ->
                                    ColumnType.ofLabel(
                                            duckType.replace("DECIMAL", "Decimal")
                                                    .replace(",", ", ")))
                            .orElse(ColumnType.STRING);
        };
    }

    private static SelectDescription describe(DuckSession session, SelectPlan plan)
            throws SQLException {
        SelectExecutor.makeEmpty(session, plan);
        try (var statement = session.connection().prepareStatement(plan.sql())) {
            var found = statement.getMetaData();
            var columns = new ArrayList<ResultColumn>();
            for (int i = 1; i <= found.getColumnCount(); i++) {
                columns.add(new ResultColumn(found.getColumnName(i), found.getColumnTypeName(i)));
            }
            boolean isKnown = columns.stream().noneMatch(column -> column.type().equals(UNKNOWN));
            return new SelectDescription(
                    isKnown ? Optional.of(columns) : Optional.empty(),
                    types(statement.getParameterMetaData()));
        }
    }

    private static List<String> types(ParameterMetaData parameters) throws SQLException {
        var types = new ArrayList<String>();
        for (int i = 1; i <= parameters.getParameterCount(); i++) {
            types.add(parameters.getParameterTypeName(i));
        }
        return types;
    }
}
