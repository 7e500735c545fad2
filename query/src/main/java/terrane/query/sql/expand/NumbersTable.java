package terrane.query.sql.expand;

import terrane.query.plan.TableLookup;
import terrane.query.sql.analyze.PredicatePushdown;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.narrow.ConstantEvaluator;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;

/// GreptimeDB's table `numbers`, with the numbers from 0 to 99, or as many as a simple query asks
/// for with LIMIT. A table or a common table expression of that name comes first.
public final class NumbersTable {
    private static final String NAME = "numbers";
    private static final long COUNT = 100;

    private NumbersTable() {}

    /// @return whether the tree has changed
    public static boolean expand(JsonNode tree, String schema, TableLookup tables) {
        var mentions =
                RelationNode.tablesWithin(tree).stream()
                        .filter(table -> table.path().getLast().equalsIgnoreCase(NAME))
                        .filter(table ->
                                tables.table(TableReference.tableName(table.path(), schema))
                                        .isEmpty())
                        .toList();
        if (mentions.isEmpty()) {
            return false;
        }
        var queries = QueryNode.within(tree);
        if (queries.stream()
                .flatMap(query -> query.commonTables().stream())
                .anyMatch(table -> table.name().equalsIgnoreCase(NAME))) {
            return false;
        }
        for (var mention : mentions) {
            long count =
                    queries.stream()
                            .filter(query -> query.kind() == QueryNode.Kind.SELECT_NODE)
                            .filter(query -> query.from().isAt(mention))
                            .findFirst()
                            .flatMap(NumbersTable::limit)
                            .orElse(COUNT);
            var number = Expr.column(List.of("range")).cast("UINTEGER");
            number.nameAs("number");
            var range = SqlNodes.tableFunction(Expr.call("range", Expr.ofInteger(count)).node());
            mention.become(QueryNode.select(List.of(number), RelationNode.of(range)));
        }
        return true;
    }

    private static Optional<Long> limit(QueryNode select) {
        var limit = select.node().path("modifiers").path(0);
        boolean isSimple =
                select.node().path("modifiers").size() == 1
                        && PredicatePushdown.isLimit(limit)
                        && !limit.has("offset")
                        && select.conditions().isEmpty()
                        && !select.hasGroups()
                        && select.items().stream().noneMatch(NumbersTable::hasCall);
        return isSimple ? ConstantEvaluator.count(limit.path("limit")) : Optional.empty();
    }

    /// Whether there is a function, which may be an aggregate, besides operators.
    private static boolean hasCall(Expr item) {
        return (item.is(Kind.FUNCTION) && item.function().matches("\\w+"))
                || item.operands().stream().anyMatch(NumbersTable::hasCall);
    }
}
