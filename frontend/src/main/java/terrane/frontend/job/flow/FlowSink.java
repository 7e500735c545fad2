package terrane.frontend.job.flow;

import static terrane.query.sql.parse.CreateTablePrinter.quoted;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.frontend.session.Session;
import terrane.query.execute.SelectedKeys;
import terrane.query.sql.dialect.SqlParameters;
import terrane.query.sql.flow.FlowQuery;
import terrane.query.sql.parse.CreateTablePrinter;
import terrane.query.sql.parse.Statement;
import terrane.query.value.SqlValue;
import terrane.wire.message.FrontendRequest;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Says which column of a flow's query goes to which column of its sink, and writes the statements
/// that bring the sink up to date.
public final class FlowSink {
    // As GreptimeDB calls them.
    private static final String UPDATED = "update_at";
    private static final String NO_TIME = "__ts_placeholder";

    private final Table table;
    private final FlowQuery query;

    /// The sink's column for each of the query.
    private final List<String> columns;

    /// Expressions for further columns of the sink.
    private final Map<String, String> added = new TreeMap<>();

    /// Matches the columns by their names if the sink has all of them, otherwise by position.
    ///
    /// @throws TerraneException.Rejected if the table cannot take the rows
    public FlowSink(Table table, FlowQuery query) {
        this.table = table;
        this.query = query;
        var names = query.columns().stream().map(Column::name).toList();
        var all = table.schema().columns().stream().map(Column::name).toList();
        var own =
                all.stream()
                        .filter(name ->
                                names.contains(name)
                                        || !(name.equals(UPDATED) || name.equals(NO_TIME)))
                        .toList();
        columns = all.containsAll(names) ? names : own;
        if (all.contains(UPDATED) && !columns.contains(UPDATED)) {
            added.put(UPDATED, "now()");
        }
        if (all.contains(NO_TIME) && !columns.contains(NO_TIME)) {
            added.put(NO_TIME, "0");
        }
        var mode = table.schema().mergeMode();
        boolean isComplete =
                table.schema().columns().stream()
                        .filter(column ->
                                own.contains(column.name()) && !columns.contains(column.name()))
                        .allMatch(column ->
                                column.defaultValue().isPresent()
                                        || (column.nullable() && mode == MergeMode.LAST_NON_NULL));
        if (columns.size() != names.size() || !isComplete) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_QUERY,
                    "the columns of the query do not match those of the sink; change one of them:"
                            + " query=%s sink=%s",
                    names,
                    all);
        }
        if (mode == MergeMode.APPEND) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "a flow writes its rows again and again; choose a sink that is not in append"
                            + " mode: %s",
                    table.name());
        }
    }

    /// A flow reads its sink to find groups that no longer exist.
    public static void checkPrivileges(TableName sink, Session.Client client) {
        client.check(Privilege.WRITE, new AccessScope.OneTable(sink));
        client.check(Privilege.READ, new AccessScope.OneTable(sink));
    }

    /// @param wouldAppend whether the table would inherit `append_mode` from its database
    public static FrontendRequest.CreateTable create(
            TableName name, FlowQuery query, boolean wouldAppend) {
        var columns = new ArrayList<>(query.columns());
        var time = ColumnType.TIMESTAMP_MILLISECOND;
        if (columns.stream().noneMatch(column -> column.name().equals(UPDATED))) {
            columns.add(new Column(columns.size() + 1, UPDATED, time, Column.Semantic.FIELD, true));
        }
        if (columns.stream().noneMatch(column -> column.semantic() == Column.Semantic.TIMESTAMP)) {
            columns.add(
                    new Column(
                            columns.size() + 1, NO_TIME, time, Column.Semantic.TIMESTAMP, false));
        }
        var options = new TreeMap<>(Map.of(Column.COMMENT, "Auto created table by flow engine"));
        if (wouldAppend) {
            options.put("append_mode", "false");
        }
        return new FrontendRequest.CreateTable(
                name,
                new TableSchema(1, columns, MergeMode.LAST_ROW),
                PartitionRule.SINGLE,
                options,
                true);
    }

    /// The query's window, if it goes to the sink's time index.
    public Optional<FlowQuery.Window> window() {
        return query.window()
                .filter(window ->
                        columns.get(window.column()).equals(table.schema().timeIndex().name()));
    }

    /// The whole result, with the sink's names.
    String rows(String sql) {
        return "SELECT * FROM (%s\n) AS computed(%s)"
                .formatted(
                        sql,
                        columns.stream()
                                .map(CreateTablePrinter::quoted)
                                .collect(Collectors.joining(", ")));
    }

    /// The result for some windows. It reads a second more on each side, because casts round times.
    String rows(Instant from, Instant before) {
        var sql =
                SqlParameters.bind(
                        window().orElseThrow().partSql(),
                        List.of(
                                new SqlValue.Text(from.minusSeconds(1).toString()),
                                new SqlValue.Text(before.plusSeconds(1).toString())));
        return rows(sql) + " WHERE " + within(from, before);
    }

    private String within(Instant from, Instant before) {
        var time = quoted(table.schema().timeIndex().name());
        return "%s >= '%s' AND %s < '%s'".formatted(time, from, time, before);
    }

    Statement.InsertQuery insert(String rows, String schema) {
        var more = added.values().stream().map(value -> ", " + value).collect(Collectors.joining());
        return new Statement.InsertQuery(
                table.name(),
                Stream.concat(columns.stream(), added.keySet().stream()).toList(),
                new Statement.Select("SELECT *%s FROM (%s)".formatted(more, rows), schema));
    }

    String count(Instant from, Instant before) {
        return SelectedKeys.countQuery(table) + " WHERE " + within(from, before);
    }

    /// Deletes the rows of some windows that the query no longer returns.
    Statement.Delete deleteOthers(Instant from, Instant before, String schema) {
        var isSame =
                table.schema().columns().stream()
                        .filter(column ->
                                column.semantic() != Column.Semantic.FIELD
                                        && columns.contains(column.name()))
                        .map(key ->
                                "CAST(__fresh.%s AS %s) IS NOT DISTINCT FROM %s.%s"
                                        .formatted(
                                                quoted(key.name()),
                                                key.type().duckType(),
                                                quoted(table.name().table()),
                                                quoted(key.name())))
                        .collect(Collectors.joining(" AND "));
        return new Statement.Delete(
                table.name(),
                "%s AND NOT EXISTS (SELECT 1 FROM (%s) AS __fresh WHERE %s)"
                        .formatted(within(from, before), rows(from, before), isSame),
                schema);
    }
}
