package terrane.frontend.job.flow;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.query.sql.flow.FlowQuery;
import terrane.wire.message.FrontendRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Decides which columns a new sink has, and how a sink follows a source that has changed.
final class SinkSchema {
    // As GreptimeDB calls them.
    static final String UPDATED = "update_at";
    static final String NO_TIME = "__ts_placeholder";

    /// A tag that counts the rows which agree in the rest of the sink's key.
    static final String ROW_NUMBER = "__row_number";

    /// The columns that a flow fills, unless its query does.
    static final Set<String> ADDED = Set.of(UPDATED, NO_TIME, ROW_NUMBER);

    private static final String COMMENT = "Auto created table by flow engine";

    private SinkSchema() {}

    /// Whether a flow has created the table.
    static boolean isAutomatic(Table sink) {
        return COMMENT.equals(sink.options().get(Column.COMMENT));
    }

    /// @param inherited the options of the database
    static FrontendRequest.CreateTable create(
            TableName name, FlowQuery query, Map<String, String> inherited) {
        var names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (var column : query.columns()) {
            if (!names.add(column.name())) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_QUERY,
                        "two columns of the query have the same name; rename one with AS: %s",
                        column.name());
            }
        }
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
        var keys =
                IntStream.range(0, query.columns().size())
                        .filter(i -> columns.get(i).semantic() != Column.Semantic.FIELD);
        if (!query.isKey().test(keys.boxed().toList())
                && columns.stream().noneMatch(column -> column.name().equals(ROW_NUMBER))) {
            columns.add(rowNumber(columns.size() + 1));
        }
        var options = new TreeMap<>(Map.of(Column.COMMENT, COMMENT));
        if (inherited.containsKey("append_mode")) {
            options.put("append_mode", "false");
        }
        if (inherited.containsKey("merge_mode")) {
            options.put("merge_mode", "last_row");
        }
        return new FrontendRequest.CreateTable(
                name,
                new TableSchema(1, columns, MergeMode.LAST_ROW),
                PartitionRule.SINGLE,
                options,
                true);
    }

    private static Column rowNumber(int id) {
        return new Column(id, ROW_NUMBER, ColumnType.INT64, Column.Semantic.TAG, true);
    }

    /// Whether the sink takes its columns by name from a `*`, so that it can gain and lose some.
    static boolean followsStar(Table sink, FlowQuery query) {
        var names = query.columns().stream().map(Column::name).toList();
        return query.is(FlowQuery.Trait.STAR)
                && sink.schema().columns().stream()
                        .filter(column -> !ADDED.contains(column.name()))
                        .filter(column ->
                                !isAutomatic(sink) || column.semantic() != Column.Semantic.FIELD)
                        .allMatch(column -> names.contains(column.name()));
    }

    /// Adds the columns that a `*` has gained.
    static List<TableAlteration> additions(Table sink, FlowQuery query) {
        if (!followsStar(sink, query)) {
            return List.of();
        }
        return query.columns().stream()
                .filter(column -> sink.schema().column(column.name()).isEmpty())
                .map(column -> {
                    boolean isField = column.semantic() == Column.Semantic.FIELD;
                    var semantic = isField ? Column.Semantic.FIELD : Column.Semantic.TAG;
                    return add(new Column(0, column.name(), column.type(), semantic, true));
                })
                .toList();
    }

    private static TableAlteration add(Column column) {
        return new TableAlteration.AddColumn(column, Optional.empty(), true);
    }

    /// Widens the fields of a sink that a flow has created, and numbers its rows if its key no
    /// longer tells them apart.
    ///
    /// @param isOwner whether the flow will delete the rows that have no number
    /// @throws TerraneException.Rejected if a column would round the values of the query
    static List<TableAlteration> widenings(FlowSink sink, FlowQuery query, boolean isOwner) {
        var changes = new ArrayList<TableAlteration>();
        if (!isAutomatic(sink.table())) {
            return changes;
        }
        for (int i = 0; i < query.columns().size(); i++) {
            var column = sink.columns().get(i);
            var type = query.columns().get(i).type();
            if (column.semantic() == Column.Semantic.FIELD
                    && !column.type().equals(type)
                    && column.type().widensTo(type)) {
                changes.add(new TableAlteration.ModifyType(column.name(), type));
            } else if (isOwner && isRounded(type, column.type())) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_QUERY,
                        "a column of the sink would round the values of the query; cast them, or"
                                + " drop the sink and create the flow again: column=%s sink=%s"
                                + " query=%s",
                        column.name(),
                        column.type().label(),
                        type.label());
            }
        }
        if (isOwner && !sink.isKeyProven()) {
            changes.add(add(rowNumber(0)));
        }
        return changes;
    }

    private static boolean isRounded(ColumnType from, ColumnType to) {
        boolean hasFraction = from.widensTo(ColumnType.FLOAT64) || from.scale() > 0;
        return hasFraction
                && (to.widensTo(ColumnType.INT64)
                        || (to.equals(ColumnType.FLOAT32) && !from.equals(to)));
    }
}
