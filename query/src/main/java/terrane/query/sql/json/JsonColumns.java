package terrane.query.sql.json;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.query.plan.TableLookup;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The names by which a query can mean a column of JSON: those in its tables, and their aliases.
final class JsonColumns {
    private final TableLookup tables;
    private final String schema;

    /// By names in lower case. Several tables may have a column of one name.
    private final Map<String, List<Column>> columns = new HashMap<>();

    /// All that can stand before a column's name, with the table if it is a stored one.
    private final Map<String, Optional<Table>> relations = new HashMap<>();

    JsonColumns(JsonNode tree, TableLookup tables, String schema) {
        this.tables = tables;
        this.schema = schema;
        collect(tree);
    }

    /// Relations come before the items that read them.
    private void collect(JsonNode node) {
        node.forEach(this::collect);
        if (node.path("type").asString("").equals("BASE_TABLE")) {
            addTable(node);
        } else if (node.has("alias") && !node.has("class")) {
            relations.put(alias(node), Optional.empty());
        }
        node.path("select_list").forEach(this::addAlias);
    }

    private static String alias(JsonNode node) {
        return TableReference.lower(node.path("alias").asString(""));
    }

    private void addTable(JsonNode relation) {
        var path = SqlNodes.tablePath(relation);
        if (path.isEmpty() || path.size() > 3) {
            return;
        }
        var table = tables.table(TableReference.tableName(path, schema));
        relations.put(
                relation.has("alias") ? alias(relation) : TableReference.lower(path.getLast()),
                table);
        table.stream()
                .flatMap(found -> found.schema().columns().stream())
                .filter(column -> column.type().equals(ColumnType.JSON))
                .forEach(column -> add(TableReference.lower(column.name()), List.of(column)));
    }

    private void addAlias(JsonNode item) {
        var names = item.path("column_names").valueStream().map(JsonNode::asString).toList();
        if (item.has("alias") && !names.isEmpty() && position(names) == names.size() - 1) {
            add(alias(item), named(names.getLast()));
        }
    }

    private void add(String name, List<Column> more) {
        columns.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(more);
    }

    private List<Column> named(String name) {
        return List.copyOf(columns.getOrDefault(TableReference.lower(name), List.of()));
    }

    boolean isEmpty() {
        return columns.isEmpty();
    }

    /// Which part of a name such as `t.attrs.user` is a column of JSON, or -1. A relation and its
    /// column come before a column and its key.
    int position(List<String> names) {
        for (int at = 1; at < Math.min(names.size(), 4); at++) {
            if (isColumnOf(names.get(at - 1), names.get(at))) {
                return named(names.get(at)).isEmpty() ? -1 : at;
            }
            if (!named(names.getFirst()).isEmpty()) {
                return 0;
            }
        }
        return named(names.getFirst()).isEmpty() ? -1 : 0;
    }

    private boolean isColumnOf(String relation, String column) {
        var table = relations.get(TableReference.lower(relation));
        return table != null
                && (table.isEmpty()
                        || table.get().schema().columns().stream()
                                .anyMatch(each -> each.name().equalsIgnoreCase(column)));
    }

    /// The shapes of the columns of JSON2 that a name can mean; an empty one for a column of JSON.
    List<Optional<JsonShape>> shapes(List<String> name) {
        var table =
                name.size() < 2
                        ? Optional.<Table>empty()
                        : relations.getOrDefault(
                                TableReference.lower(name.get(name.size() - 2)), Optional.empty());
        return named(name.getLast()).stream()
                .filter(column ->
                        table.isEmpty() || table.get().schema().columns().contains(column))
                .map(JsonShape::of)
                .toList();
    }
}
