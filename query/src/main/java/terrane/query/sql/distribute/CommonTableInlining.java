package terrane.query.sql.distribute;

import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;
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
        apply(statement, functions, columns, _ -> Optional.empty());
    }

    /// @param stored for a query with several readers or with volatile functions, one that reads
    ///   its result
    public static void apply(
            QueryNode statement,
            FunctionKinds functions,
            Function<QueryNode, List<ResultColumn>> columns,
            Function<QueryNode, Optional<QueryNode>> stored) {
        if (statement.node().findValue("cte_name") != null
                || !CommonTables.haveOwnNames(CommonTables.within(statement))) {
            return;
        }
        var readOnce = CommonTables.readOnce(statement);
        for (var owner : QueryNode.within(statement.node()).reversed()) {
            for (var entry : CommonTables.of(owner)) {
                var query = CommonTables.query(entry);
                if (entry.path("value").has("aliases")
                        || !readsNone(query)
                        || !CommonTables.isRead(entry, owner.node())) {
                    continue;
                }
                var result =
                        readOnce.contains(CommonTables.name(entry))
                                        && !Trees.isVolatile(query.node(), functions)
                                ? Optional.of(query).filter(_ -> !columns.apply(query).isEmpty())
                                : stored.apply(query);
                result.ifPresent(each -> inline(entry, each, owner));
            }
        }
    }

    private static void inline(JsonNode entry, QueryNode query, QueryNode owner) {
        var definitions = owner.node().withObject("cte_map");
        if (definitions.withArray("map").removeIf(entry::equals).isEmpty()) {
            definitions.remove("map");
        }
        RelationNode.tablesWithin(owner.node()).stream()
                .filter(table -> CommonTables.isRead(entry, table.node()))
                .forEach(reader -> reader.become(query.copy()));
    }

    /// Whether a query reads no common table expression. Other tables have three names.
    public static boolean readsNone(QueryNode query) {
        return RelationNode.tablesWithin(query.node()).stream()
                .allMatch(table -> table.path().size() == 3);
    }
}
