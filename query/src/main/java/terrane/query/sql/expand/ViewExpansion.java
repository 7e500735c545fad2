package terrane.query.sql.expand;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.table.TableName;
import terrane.duckdb.DuckSession;
import terrane.query.plan.TableLookup;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashSet;
import java.util.Set;

/// Puts the queries of views in the places of their names. The result is checked like any other
/// query, so a client must be allowed to read the tables too.
public final class ViewExpansion {
    /// Also ends views that read each other.
    private static final int DEPTH_MAX = 16;

    /// Each text has a limit on its joins, but DuckDB gets those of all views together.
    private static final int JOINS_MAX = 64;

    private final DuckSession session;
    private final TableLookup tables;
    private final Set<TableName> expanded = new HashSet<>();
    private int joins;

    /// @param hidden names of common table expressions, in lower case
    /// @param depth in how many views the node stands
    private record Scope(String schema, Set<String> hidden, int depth) {}

    private ViewExpansion(DuckSession session, TableLookup tables) {
        this.session = session;
        this.tables = tables;
    }

    /// @return whether the tree has changed
    public static boolean expand(
            DuckSession session, JsonNode tree, String schema, TableLookup tables)
            throws InterruptedException {
        var expansion = new ViewExpansion(session, tables);
        expansion.visit(tree, new Scope(schema, Set.of(), 0));
        if (expansion.expanded.isEmpty()) {
            return false;
        }
        tree.findParents("column_names").forEach(column -> expansion.shorten((ObjectNode) column));
        return true;
    }

    /// `schema.view.column` no longer resolves once the view is a subquery.
    private void shorten(ObjectNode column) {
        var parts =
                column.path("column_names").valueStream().map(part -> part.asString("")).toList();
        if (parts.size() > 2
                && expanded.contains(
                        TableReference.tableName(parts.subList(0, parts.size() - 1), ""))) {
            column.putArray("column_names").add(parts.get(parts.size() - 2)).add(parts.getLast());
        }
    }

    private void visit(JsonNode node, Scope scope) throws InterruptedException {
        if (node.has("cte_map")) {
            query(node, scope);
        } else if (node.path("type").asString("").equals("BASE_TABLE")) {
            table((ObjectNode) node, scope);
        } else {
            for (var child : node) {
                visit(child, scope);
            }
        }
    }

    private void query(JsonNode query, Scope outer) throws InterruptedException {
        var scope = new Scope(outer.schema(), new HashSet<>(outer.hidden()), outer.depth());
        scope.hidden().add(TableReference.lower(query.path("cte_name").asString("")));
        for (var common : query.path("cte_map").path("map")) {
            visit(common.path("value"), scope);
            scope.hidden().add(TableReference.lower(common.path("key").asString("")));
        }
        for (var field : query.properties()) {
            if (!field.getKey().equals("cte_map")) {
                visit(field.getValue(), scope);
            }
        }
    }

    private void table(ObjectNode reference, Scope scope) throws InterruptedException {
        var path = SqlNodes.tablePath(reference);
        if (path.size() == 1 && scope.hidden().contains(TableReference.lower(path.getFirst()))) {
            return;
        }
        var name = TableReference.tableName(path, scope.schema());
        var view = tables.view(name);
        if (view.isPresent()) {
            replace(reference, view.get(), scope.depth() + 1);
        } else if (scope.depth() > 0
                && path.size() == 1
                && (!name.table().startsWith("pg_") || tables.table(name).isPresent())) {
            // Neither the reader's database nor its common table expressions change what it means.
            reference
                    .putObject("qualified_name")
                    .putArray("path")
                    .add(name.schema())
                    .add(name.table());
        }
    }

    private void replace(ObjectNode reference, CatalogObject.View view, int depth)
            throws InterruptedException {
        var query = SqlAst.query(session, QuerySyntax.toDuck(view.query().sql()));
        view.query().zone().ifPresent(QueryNode.of(query)::keepZone);
        expanded.add(view.name());
        joins += 1 + query.findValues("join_type").size() + query.findValues("setop_type").size();
        if (depth > DEPTH_MAX || joins > JOINS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_QUERY,
                    "views read each other, or too many others; simplify %s: depth_max=%d"
                            + " joins_max=%d",
                    view.key(),
                    DEPTH_MAX,
                    JOINS_MAX);
        }
        visit(query, new Scope(view.query().schema(), Set.of(), depth));
        var alias = reference.path("alias").asString(view.name().table());
        reference.retain("column_name_alias", "sample").setAll(SqlNodes.subquery(query, alias));
    }
}
