package terrane.query.sql.cut;

import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.ConstantEvaluator;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds out that a statement keeps only the rows with a small `row_number()` or rank. Then rows
/// behind the first ones of each partition may be missing: that changes no number of those before
/// them.
final class RowNumbers {
    /// On the call: the greatest number that the SELECT around its own keeps.
    private static final String BOUND = "terrane_bound";

    private RowNumbers() {}

    /// The call, if it is the one window of a SELECT.
    static Optional<Expr> onlyWindow(QueryNode select) {
        var windows =
                Trees.results(select).stream()
                        .flatMap(Trees::parts)
                        .filter(part -> part.is(Kind.WINDOW))
                        .toList();
        return windows.stream()
                .findFirst()
                .filter(first ->
                        windows.size() == 1
                                && first.function().matches("row_number|rank|dense_rank")
                                && !first.node().has("arg_orders"));
    }

    /// Whether the statement may keep only the first rows of a SELECT's one window.
    static boolean mayBeBound(QueryNode select) {
        return onlyWindow(select)
                .filter(window ->
                        window.node().has(BOUND)
                                || bound(Trees.qualifiers(select), _ -> true).isPresent())
                .isPresent();
    }

    /// Tells the subquery of a SELECT what its WHERE keeps.
    static void noteBound(QueryNode outer) {
        var from = outer.from();
        if (from.kind() != RelationNode.Kind.SUBQUERY
                || !from.columnNames().isEmpty()
                || from.node().has("sample")) {
            return;
        }
        var inner = from.query();
        if (inner.node().has("modifiers")) {
            return;
        }
        onlyWindow(inner)
                .ifPresent(window ->
                        bound(
                                        Trees.conjuncts(outer),
                                        name -> isNameOf(name, window, inner, from.name()))
                                .ifPresent(bound -> window.node().put(BOUND, bound)));
    }

    private static boolean isNameOf(Expr name, Expr window, QueryNode select, String relation) {
        var path = name.path();
        return name.is(Kind.COLUMN_REF)
                && (path.size() == 1
                        || (path.size() == 2 && path.getFirst().equalsIgnoreCase(relation)))
                && select.items().stream()
                        .filter(item ->
                                item.alias()
                                        .or(() -> item.path().reversed().stream().findFirst())
                                        .filter(path.getLast()::equalsIgnoreCase)
                                        .isPresent())
                        .findFirst()
                        .filter(window::isAt)
                        .isPresent();
    }

    /// The greatest number that the statement keeps of a SELECT's one window.
    static Optional<Long> bound(Expr window, SelectSource source) {
        // A column of that name would be meant instead.
        if (window.alias()
                .filter(alias -> source.relation().column(Expr.column(List.of(alias))).isPresent())
                .isPresent()) {
            return Optional.empty();
        }
        var select = source.select();
        return bound(
                        Trees.qualifiers(select),
                        each ->
                                each.isAt(window)
                                        || Trees.itemCalled(select, each)
                                                .filter(window::isAt)
                                                .isPresent())
                .or(() ->
                        Optional.of(window.node().path(BOUND))
                                .filter(JsonNode::isNumber)
                                .map(JsonNode::asLong));
    }

    private static Optional<Long> bound(
            List<Expr> conditions, java.util.function.Predicate<Expr> isNumber) {
        return conditions.stream()
                .filter(each ->
                        Stream.of("COMPARE_EQUAL", "COMPARE_LESSTHAN", "COMPARE_LESSTHANOREQUALTO")
                                .anyMatch(each::isForm))
                .filter(each ->
                        each.is(Kind.COMPARISON)
                                && isNumber.test(Expr.of(each.node().path("left"))))
                .flatMap(each -> ConstantEvaluator.count(each.node().path("right")).stream())
                .min(Comparator.naturalOrder());
    }
}
