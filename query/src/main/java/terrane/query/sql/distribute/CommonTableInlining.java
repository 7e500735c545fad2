package terrane.query.sql.distribute;

import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.function.Function;

/// Puts common table expressions in the places of their readers, so that these can run alone.
public final class CommonTableInlining {
    private CommonTableInlining() {}

    /// Takes those with one reader that use nothing of a query around them.
    ///
    /// @param statement is changed
    /// @param columns of a query; none if it cannot stand alone
    public static void apply(
            QueryNode statement,
            FunctionKinds functions,
            Function<QueryNode, List<ResultColumn>> columns) {
        if (statement.node().findValue("cte_name") != null) {
            return;
        }
        var readOnce = CommonTables.readOnce(statement);
        for (var owner : QueryNode.within(statement.node()).reversed()) {
            for (var entry : CommonTables.of(owner)) {
                var query = CommonTables.query(entry);
                if (readOnce.contains(CommonTables.name(entry))
                        && !entry.path("value").has("aliases")
                        && !Trees.isVolatile(query.node(), functions)
                        && readsNone(query)
                        && !columns.apply(query).isEmpty()) {
                    inline(entry, owner);
                }
            }
        }
    }

    private static void inline(JsonNode entry, QueryNode owner) {
        var definitions = owner.node().withObject("cte_map");
        if (definitions.withArray("map").removeIf(entry::equals).isEmpty()) {
            definitions.remove("map");
        }
        RelationNode.tablesWithin(owner.node()).stream()
                .filter(table -> CommonTables.isRead(entry, table.node()))
                .forEach(reader -> reader.become(CommonTables.query(entry)));
    }

    /// Whether a query reads no common table expression. Other tables have three names.
    public static boolean readsNone(QueryNode query) {
        return RelationNode.tablesWithin(query.node()).stream()
                .allMatch(table -> table.path().size() == 3);
    }
}
