package terrane.query.sql.cut;

import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The common table expressions that a part of a statement sees, as they were before any cut.
///
/// @param entries of `cte_map`, the innermost last
record CommonTables(List<JsonNode> entries) {
    static final CommonTables NONE = new CommonTables(List.of());

    /// Those that a query defines itself.
    static List<JsonNode> of(QueryNode query) {
        return query.node().path("cte_map").path("map").valueStream().toList();
    }

    static QueryNode query(JsonNode entry) {
        return QueryNode.of(entry.path("value").path("query_node"));
    }

    CommonTables with(JsonNode entry) {
        return new CommonTables(
                Stream.concat(entries.stream(), Stream.of(entry.deepCopy())).toList());
    }

    /// The entry that a table's name means.
    Optional<JsonNode> find(RelationNode table) {
        return entries.reversed().stream().filter(entry -> means(table, entry)).findFirst();
    }

    /// Whether something in a part of a tree may read an entry.
    static boolean isRead(JsonNode entry, JsonNode part) {
        return RelationNode.tablesWithin(part).stream().anyMatch(table -> means(table, entry));
    }

    private static boolean means(RelationNode table, JsonNode entry) {
        return table.path().size() == 1
                && table.path().getFirst().equalsIgnoreCase(entry.path("key").asString(""));
    }

    /// Makes a query of its own of one that sees these.
    QueryNode around(QueryNode query) {
        var whole = query;
        for (var entry : entries.reversed()) {
            if (isRead(entry, whole.node())) {
                whole = QueryNode.allOf(RelationNode.subquery(whole, "__query"));
                whole.node().withObject("cte_map").putArray("map").add(entry.deepCopy());
            }
        }
        return whole;
    }
}
