package terrane.query.sql.cut;

import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.PieceRequest.SortKey;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;

/// A try with the first rows of a table, although a join or a condition of DuckDB may drop some. If
/// enough are left for the LIMIT, no later row matters.
///
/// @param orders those of the keys, over the table's columns behind [FlatRelation#OWN]
/// @param needed by LIMIT and OFFSET
/// @param isNarrowed whether the scan leaves out most rows that DuckDB would drop. Each further row
///   then costs a longer search
record TopGuess(
        QueryNode select,
        List<SortKey> keys,
        List<JsonNode> orders,
        int needed,
        boolean isNarrowed) {
    private static final int NARROWED_ROWS_MIN = 1 << 8;
    private static final int ROWS_MIN = 1 << 11;
    private static final int ROWS_MAX = 1 << 15;

    /// With more rows than these, a try that fails would cost too much.
    static final int NEEDED_MAX = ROWS_MAX / 2;

    Shape.Top shape() {
        return new Shape.Top(
                keys,
                isNarrowed
                        ? Math.max(2 * needed, NARROWED_ROWS_MIN)
                        : Math.clamp(8L * needed, ROWS_MIN, ROWS_MAX));
    }

    /// A query of whether the rows of the piece were enough. Beyond its count the piece has gaps,
    /// so those rows prove nothing.
    ///
    /// @param mention of the piece in the SELECT, which is cut
    /// @return empty if the statement could see other rows than that query
    Optional<QueryNode> check(RelationNode mention, Binder binder) {
        var functions = binder.functions();
        var parts = select.from().withParts().toList();
        boolean isRepeatable =
                parts.stream()
                                .filter(part -> part.kind() != RelationNode.Kind.JOIN)
                                .allMatch(leaf -> FlatRelation.isRepeatable(leaf, functions))
                        && parts.stream()
                                .flatMap(join -> join.conditions().stream())
                                .allMatch(each -> Trees.isStable(each, functions))
                        && Trees.conjuncts(select).stream()
                                .allMatch(each -> Trees.isStable(each, functions))
                        && select.items().stream().noneMatch(item -> item.has(Expr.Kind.SUBQUERY));
        if (!isRepeatable) {
            return Optional.empty();
        }
        var rows = select.copy();
        rows.node().remove("modifiers");
        rows.node().putObject("cte_map");
        Trees.limit(rows, needed);
        RelationNode.tablesWithin(rows.node()).stream()
                .filter(table -> table.path().equals(mention.path()))
                .forEach(table -> table.become(first(mention)));
        var template =
                binder.parse(
                        "(SELECT count(*) < %d FROM piece) OR (SELECT count(*) = %d FROM result)"
                                .formatted(shape().count(), needed));
        var subqueries = Trees.parts(template).filter(part -> part.is(Expr.Kind.SUBQUERY)).toList();
        subqueries.getFirst().subquery().from().become(QueryNode.allOf(own(mention)));
        subqueries.getLast().subquery().from().become(rows);
        return Optional.of(QueryNode.select(List.of(template), RelationNode.none()));
    }

    private QueryNode first(RelationNode mention) {
        var query = QueryNode.allOf(own(mention));
        if (!orders.isEmpty()) {
            var order =
                    query.node().withArray("modifiers").addObject().put("type", "ORDER_MODIFIER");
            order.putArray("orders").addAll(orders);
        }
        Trees.limit(query, shape().count());
        return query;
    }

    private static RelationNode own(RelationNode mention) {
        var table = RelationNode.of(mention.node().deepCopy());
        table.nameAs(FlatRelation.OWN);
        return table;
    }
}
