package terrane.query.sql.cut.relation;

import terrane.query.sql.tree.QueryNode;

import tools.jackson.databind.JsonNode;

/// Visits the queries of a tree, each with the common table expressions that it sees.
public final class ScopedQueries {
    private ScopedQueries() {}

    public interface Visitor {
        /// @param query may be changed
        /// @param inner has the query's own common table expressions too
        void visit(QueryNode query, CutScope outer, CutScope inner);
    }

    /// A query comes after all that are within it.
    public static void visit(JsonNode part, CutScope outer, Visitor visitor) {
        if (!part.has("cte_map")) {
            part.forEach(child -> visit(child, outer, visitor));
            return;
        }
        var query = QueryNode.of(part);
        var scope = outer;
        for (var entry : CommonTables.of(query)) {
            visit(CommonTables.query(entry).node(), scope, visitor);
            scope = scope.with(entry);
        }
        for (var field : part.properties()) {
            if (!field.getKey().equals("cte_map")) {
                visit(field.getValue(), scope, visitor);
            }
        }
        visitor.visit(query, outer, scope);
    }
}
