package terrane.query.sql.limit;

import terrane.core.table.Column;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.ConstantEvaluator;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Questions about a SELECT with a LIMIT that is to run in several parts.
final class LimitedSelects {
    private LimitedSelects() {}

    /// What a SELECT reads, if its results over parts of these rows make its result.
    ///
    /// @param select [#withoutCommonTables]
    static Optional<FlatRelation> relation(QueryNode select, TableScan scan, Binder binder) {
        if (RelationNode.tablesWithin(select.node()).size() > 1
                || !needsNoOtherRows(select, binder.functions())) {
            return Optional.empty();
        }
        return FlatRelation.within(select, select.from(), Map.of(scan.relation(), scan), binder);
    }

    static boolean testsField(QueryNode select, FlatRelation relation) {
        return conditions(select, relation)
                .flatMap(each -> relation.storedIn(each).stream())
                .anyMatch(column -> column.semantic() == Column.Semantic.FIELD);
    }

    /// Whether an expression needs nothing but a row of the relation, so not the aliases of its
    /// SELECT.
    static boolean isOfRow(Expr written, FlatRelation relation, FunctionKinds functions) {
        return Trees.parts(written).allMatch(part -> Trees.isPure(part, functions))
                && relation.resolveColumns(written)
                        .filter(each -> !relation.hasForeignName(each))
                        .isPresent();
    }

    /// Whether it is of a row, and cannot be taken for the position of an item.
    static boolean isKey(Expr written, FlatRelation relation, FunctionKinds functions) {
        return isOfRow(written, relation, functions) && written.has(Expr.Kind.COLUMN_REF);
    }

    /// Copies of all keys of ORDER BY, as [#sortKey] gives them.
    ///
    /// @return none unless [#isKey] holds for each
    static List<Expr> sortKeys(QueryNode select, FlatRelation relation, FunctionKinds functions) {
        var keys =
                orders(select).stream()
                        .flatMap(order ->
                                sortKey(select, Expr.of(order.path("expression"))).stream())
                        .filter(key -> isKey(key, relation, functions))
                        .map(Trees::copy)
                        .toList();
        return keys.size() == orders(select).size() ? keys : List.of();
    }

    static List<JsonNode> orders(QueryNode select) {
        return Trees.modifier(select, "ORDER_MODIFIER").stream()
                .flatMap(each -> each.path("orders").valueStream())
                .toList();
    }

    /// A copy that has its common table expressions where they are read.
    static QueryNode withoutCommonTables(QueryNode statement) {
        var select = statement.copy();
        var readOnce = CommonTables.readOnce(select);
        var entries = CommonTables.of(select);
        select.node().putObject("cte_map");
        for (var entry : entries.reversed()) {
            if (readOnce.contains(CommonTables.name(entry))
                    && !entry.path("value").has("aliases")) {
                var own = CommonTables.NONE.with(entry);
                RelationNode.tablesWithin(select.node()).stream()
                        .filter(table -> own.find(table).isPresent())
                        .forEach(table -> table.become(CommonTables.query(entry)));
            }
        }
        return select;
    }

    /// Whether a row of the result depends only on its own row or group.
    private static boolean needsNoOtherRows(QueryNode select, FunctionKinds functions) {
        var distinct = Trees.modifier(select, "DISTINCT_MODIFIER");
        return !select.node().has("sample")
                && !select.isRange()
                && select.node().path("group_sets").size() <= 1
                && distinct.filter(each -> each.has("distinct_on_targets")).isEmpty()
                && Stream.of(Trees.results(select), select.conditions(), select.groups())
                        .flatMap(List::stream)
                        .filter(each -> !each.isPlainStar())
                        .flatMap(Trees::parts)
                        .allMatch(part ->
                                Trees.isPure(part, functions)
                                        || Trees.isAggregate(part, functions));
    }

    /// Resolved.
    static Stream<Expr> conditions(QueryNode select, FlatRelation relation) {
        return Stream.concat(
                relation.conditions().stream().map(FlatRelation.Condition::resolved),
                Trees.conjuncts(select).stream().map(each -> relation.resolve(each, select)));
    }

    /// A key of ORDER BY as it would stand in WHERE, where no alias hides a column. In a valid
    /// SELECT it has one value in each group, but DISTINCT ignores what is not selected.
    static Optional<Expr> sortKey(QueryNode select, Expr written) {
        boolean isSelected =
                Trees.modifier(select, "DISTINCT_MODIFIER").isEmpty()
                        || select.items().stream()
                                .map(LimitedSelects::bare)
                                .anyMatch(bare(written)::equals);
        return Trees.itemAt(select, written)
                .or(() -> Trees.itemCalled(select, written))
                .or(() ->
                        Optional.of(written)
                                .filter(_ -> isSelected && !Trees.hasAlias(written, select)));
    }

    static JsonNode bare(Expr expression) {
        var copy = Trees.copy(expression).node();
        SqlNodes.removePositions(copy);
        return copy;
    }

    private static ObjectNode limitOf(QueryNode select) {
        return (ObjectNode) Trees.modifier(select, "LIMIT_MODIFIER").orElseThrow();
    }

    /// Without the OFFSET, of a SELECT with a [Trees#rowLimit].
    static long limit(QueryNode select) {
        return ConstantEvaluator.count(limitOf(select).path("limit")).orElseThrow();
    }

    static void setLimit(QueryNode select, long limit, long offset) {
        limitOf(select).set("limit", Expr.ofInteger(limit).node());
        limitOf(select).set("offset", Expr.ofInteger(offset).node());
    }
}
