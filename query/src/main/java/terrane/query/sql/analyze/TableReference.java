package terrane.query.sql.analyze;

import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.query.plan.TqlRelation;
import terrane.query.sql.system.InformationSchemaTable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// A place in a query that refers to a table.
public final class TableReference {
    /// In the query's tree.
    public final ObjectNode node;

    /// As written: one to three parts.
    public final List<String> path;

    /// By which the rest of the query may speak of it.
    public final String alias;

    public final Source source;
    final List<Predicate> predicates = new ArrayList<>();
    TimeRange times = TimeRange.ALL;
    long limit = ScanRequest.NO_LIMIT;
    public boolean allColumns;

    /// What stands there.
    public sealed interface Source {
        record Stored(Table table) implements Source {}

        record Virtual(InformationSchemaTable table) implements Source {}

        record Tql(TqlRelation relation) implements Source {}
    }

    TableReference(ObjectNode node, List<String> path, Source source) {
        this.node = node;
        this.path = path;
        this.source = source;
        String given = node.path("alias").asString("");
        this.alias = given.isEmpty() ? path.getLast() : given;
        // Renamed columns are not traced.
        this.allColumns = node.has("column_name_alias");
    }

    /// @return the stored column of that name, in any case, unless columns were renamed here
    Optional<Column> column(String name) {
        return switch (source) {
            case Source.Stored(var table) when !node.has("column_name_alias") ->
                    table.schema().columns().stream()
                            .filter(column -> column.name().equalsIgnoreCase(name))
                            .findFirst();
            case Source.Stored _, Source.Virtual _, Source.Tql _ -> Optional.empty();
        };
    }

    /// The columns that are timestamps, by their names in lower case.
    Map<String, ColumnType> timeColumns() {
        var columns =
                switch (source) {
                    case Source.Stored(var table) ->
                            table.schema().columns().stream()
                                    .map(c -> Map.entry(lower(c.name()), c.type()));
                    case Source.Tql(var tql) ->
                            tql.columns().stream().map(c -> Map.entry(lower(c.name()), c.type()));
                    case Source.Virtual(var table) ->
                            table.columns().stream().map(c -> Map.entry(lower(c.name()), c.type()));
                };
        return columns.filter(column -> column.getValue().isTimestamp())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /// Whether the parts before the name of a column are this table's name with its schema.
    public boolean isQualifiedBy(List<String> parts) {
        return parts.size() > 1
                && (parts.equals(path)
                        || (parts.size() <= 3
                                && alias.equals(path.getLast())
                                && source instanceof Source.Stored(var table)
                                && tableName(parts, "").equals(table.name())));
    }

    /// Whether this is the mention at that very place; an equal one may stand at another.
    @SuppressWarnings("ReferenceEquality") // two equal nodes are two mentions
    public boolean standsAt(JsonNode place) {
        return node == place;
    }

    public boolean hasColumn(String name) {
        return switch (source) {
            case Source.Stored _ -> node.has("column_name_alias") || column(name).isPresent();
            case Source.Tql(var tql) ->
                    node.has("column_name_alias")
                            || tql.columns().stream()
                                    .anyMatch(c -> c.name().equalsIgnoreCase(name));
            case Source.Virtual(var table) ->
                    table.columns().stream().anyMatch(c -> c.name().equalsIgnoreCase(name));
        };
    }

    void narrow(TimeRange range) {
        times =
                new TimeRange(
                        Math.max(times.from(), range.from()), Math.min(times.to(), range.to()));
    }

    /// @param names every name of a column anywhere in the query, in lower case
    public ScanRequest spec(Table table, Set<String> names) {
        var ids =
                table.schema().columns().stream()
                        .filter(column -> allColumns || names.contains(lower(column.name())))
                        .map(Column::id)
                        .toList();
        return new ScanRequest(ids, times, predicates, limit);
    }

    public static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    public static TableName tableName(List<String> path, String schema) {
        return switch (path.size()) {
            case 1 -> new TableName(TableName.CATALOG, schema, path.get(0));
            case 2 -> new TableName(TableName.CATALOG, path.get(0), path.get(1));
            default ->
                    new TableName(
                            path.get(path.size() - 3),
                            path.get(path.size() - 2),
                            path.get(path.size() - 1));
        };
    }
}
