package terrane.query.sql.limit;

import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.PredicatePushdown;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.subquery.ColumnLists;
import terrane.query.sql.cut.subquery.InnerOrder;
import terrane.query.sql.narrow.ConstantEvaluator;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Brings the many ways to write a statement into those that the planner knows. Above all, a page
/// of rows becomes one SELECT with ORDER BY, and with plain numbers for LIMIT and OFFSET.
public final class Normalization {
    private Normalization() {}

    /// Says quickly of most other statements that they need no change.
    public static boolean isPossible(JsonNode part) {
        if (part.has("cte_map")) {
            var query = QueryNode.of(part);
            if (!computedCounts(query).isEmpty()
                    || mayLimitSorted(query)
                    || isLimitedUnion(query)
                    || !positionsBehindStar(query).isEmpty()
                    || DistinctRows.mayBeIn(query)
                    || ColumnLists.areIn(query)) {
                return true;
            }
        }
        return (part.path("class").asString("").equals("WINDOW")
                        && PageWindows.mayRewrite(Expr.of(part)))
                || part.valueStream().anyMatch(Normalization::isPossible);
    }

    /// @param statement is not changed
    /// @param scans by their relations; may get more
    /// @return empty if it needs no change
    public static Optional<QueryNode> rewrite(
            QueryNode statement, Map<String, TableScan> scans, Binder binder) {
        var root = statement.copy();
        QueryNode.within(root.node())
                .forEach(each -> Trees.keepHeadings(each, Expr.Kind.SUBQUERY, binder));
        boolean isChanged = false;
        for (var query : QueryNode.within(root.node()).reversed()) {
            isChanged |= ColumnLists.remove(query, scans, binder);
        }
        var inlined = LimitedSelects.withoutCommonTables(root);
        if (!Trees.isVolatile(root.node(), binder.functions())
                && RelationNode.tablesWithin(inlined.node()).stream()
                        .allMatch(table -> FlatRelation.scanOf(table, scans).isPresent())) {
            root = inlined;
        }
        var queries = QueryNode.within(root.node());
        for (var query : queries) {
            for (var count : computedCounts(query)) {
                var number = number(count, binder);
                number.ifPresent(count::become);
                isChanged |= number.isPresent();
            }
            isChanged |= DistinctRows.remove(query, scans, binder);
            isChanged |= wrapUnion(query, scans, binder);
            isChanged |= namePositions(query, scans, binder);
            isChanged |= moveLimit(query, binder.functions());
        }
        var selects =
                queries.stream().filter(each -> each.kind() == QueryNode.Kind.SELECT_NODE).toList();
        isChanged |= PageWindows.rewrite(selects, scans, binder);
        return isChanged ? Optional.of(root) : Optional.empty();
    }

    /// Those of LIMIT and OFFSET that are no plain numbers.
    private static List<Expr> computedCounts(QueryNode query) {
        return Trees.modifier(query, "LIMIT_MODIFIER").filter(PredicatePushdown::isLimit).stream()
                .flatMap(JsonNode::valueStream)
                .filter(each -> each.isObject() && ConstantEvaluator.count(each).isEmpty())
                .map(Expr::of)
                .toList();
    }

    /// The value of a constant expression, if that is a natural number.
    static Optional<Expr> number(Expr constant, Binder binder) {
        return constant.digits()
                .or(() -> binder.value(constant))
                .filter(text -> text.matches("[0-9]{1,15}"))
                .map(text -> Expr.ofInteger(Long.parseLong(text)));
    }

    private static boolean isLimitedUnion(QueryNode query) {
        return InnerOrder.isUnionOfAll(query) && Trees.rowLimit(query).isPresent();
    }

    /// Moves ORDER BY and LIMIT of UNION ALL into a SELECT around it, from where the cut passes
    /// them to the branches.
    private static boolean wrapUnion(QueryNode union, Map<String, TableScan> scans, Binder binder) {
        if (!isLimitedUnion(union)) {
            return false;
        }
        ObjectNode bare = union.node().objectNode().setAll(union.node());
        var modifiers = bare.remove("modifiers");
        var rows = RelationNode.subquery(QueryNode.of(bare), "__union");
        var names = Projection.names(rows, scans, binder).orElse(List.of());
        // A union may also be sorted by what a later branch selects.
        boolean sortsByResult =
                sortKeys(union)
                        .allMatch(key ->
                                key.digits().isPresent()
                                        || (key.is(Expr.Kind.COLUMN_REF)
                                                && key.path().size() == 1
                                                && names.contains(key.path().getFirst())));
        if (names.isEmpty() || !sortsByResult) {
            return false;
        }
        union.node().removeAll().setAll(QueryNode.allOf(rows).node()).set("modifiers", modifiers);
        return true;
    }

    private static Stream<Expr> sortKeys(QueryNode query) {
        return LimitedSelects.orders(query).stream()
                .map(order -> Expr.of(order.path("expression")));
    }

    private static List<Expr> positionsBehindStar(QueryNode query) {
        return query.items().stream().anyMatch(Expr::isPlainStar)
                        && !query.hasGroups()
                        && Trees.rowLimit(query).isPresent()
                ? sortKeys(query)
                        .filter(key -> ConstantEvaluator.count(key.node()).isPresent())
                        .toList()
                : List.of();
    }

    /// Makes `SELECT * … ORDER BY 3` name its column.
    private static boolean namePositions(
            QueryNode select, Map<String, TableScan> scans, Binder binder) {
        boolean isChanged = false;
        for (var position : positionsBehindStar(select)) {
            long place = ConstantEvaluator.count(position.node()).orElseThrow() - 1;
            var name =
                    Projection.of(select, scans, binder)
                            .filter(all -> place >= 0 && place < all.values().size())
                            .map(all -> all.values().get((int) place))
                            .map(value ->
                                    value.alias()
                                            .map(alias -> Expr.column(List.of(alias)))
                                            .orElse(value))
                            .filter(Trees::isName)
                            .map(Trees::copy);
            name.ifPresent(position::become);
            isChanged |= name.isPresent();
        }
        return isChanged;
    }

    /// Whether it has only a LIMIT, and reads a query that may have only an ORDER BY.
    private static boolean mayLimitSorted(QueryNode query) {
        return query.kind() == QueryNode.Kind.SELECT_NODE
                && query.node().path("modifiers").size() == 1
                && Trees.rowLimit(query).isPresent()
                && (query.from().kind() == RelationNode.Kind.SUBQUERY
                        ? isOnlySorted(query.from().query())
                        : query.commonTables().stream()
                                .anyMatch(each -> isOnlySorted(each.query())));
    }

    private static boolean isOnlySorted(QueryNode query) {
        return query.kind() == QueryNode.Kind.SELECT_NODE
                && query.isOrdered()
                && query.node().path("modifiers").size() == 1;
    }

    /// Gives a sorted subquery or view the LIMIT of a SELECT that only chooses its columns.
    private static boolean moveLimit(QueryNode select, FunctionKinds functions) {
        if (!mayLimitSorted(select)
                || !Wrapping.readsAllRows(select)
                || !Wrapping.keepsRows(select, functions)) {
            return false;
        }
        select.from()
                .query()
                .node()
                .withArray("modifiers")
                .add(select.node().remove("modifiers").path(0));
        return true;
    }
}
