package terrane.query.sql.cut.relation;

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
public final class RowNumbers {
    /// On the call: the greatest number that the SELECT around its own keeps.
    private static final String BOUND = "terrane_bound";

    private RowNumbers() {}

    /// The call, if it is the one window of a SELECT.
    public static Optional<Expr> onlyWindow(QueryNode select) {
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
    public static boolean mayBeBound(QueryNode select) {
        return onlyWindow(select)
                .filter(window ->
                        window.node().has(BOUND)
                                || greatest(tests(Trees.qualifiers(select), _ -> true)).isPresent())
                .isPresent();
    }

    /// Tells the subquery of a SELECT what its WHERE keeps.
    public static void noteBound(QueryNode outer) {
        if (outer.from().kind() == RelationNode.Kind.SUBQUERY) {
            onlyWindow(outer.from().query())
                    .ifPresent(window ->
                            greatest(testsAround(window, outer))
                                    .ifPresent(bound -> window.node().put(BOUND, bound)));
        }
    }

    /// What the WHERE of a SELECT says of a window in the subquery that it reads.
    public static List<Comparison> testsAround(Expr window, QueryNode outer) {
        var from = outer.from();
        var inner = from.query();
        boolean dropsRows =
                from.node().has("sample")
                        || outer.node().has("sample")
                        || inner.node().path("modifiers").size() > (inner.isOrdered() ? 1 : 0);
        return dropsRows || !from.columnNames().isEmpty()
                ? List.of()
                : tests(Trees.conjuncts(outer), name -> isNameOf(name, window, inner, from.name()));
    }

    /// What the QUALIFY of a SELECT says of its window.
    public static List<Comparison> testsWithin(Expr window, QueryNode select) {
        return tests(
                Trees.qualifiers(select),
                each ->
                        each.isAt(window)
                                || Trees.itemCalled(select, each).filter(window::isAt).isPresent());
    }

    /// Whether its alias would mean a column of the relation instead.
    public static boolean isHidden(Expr window, FlatRelation relation) {
        return window.alias()
                .filter(alias -> relation.column(Expr.column(List.of(alias))).isPresent())
                .isPresent();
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
    public static Optional<Long> bound(Expr window, QueryNode select, FlatRelation relation) {
        return bound(window, select).filter(_ -> !isHidden(window, relation));
    }

    /// The same, if no column has the window's alias as its name.
    public static Optional<Long> bound(Expr window, QueryNode select) {
        return greatest(testsWithin(window, select))
                .or(() ->
                        Optional.of(window.node().path(BOUND))
                                .filter(JsonNode::isNumber)
                                .map(JsonNode::asLong));
    }

    private static List<Comparison> tests(
            List<Expr> conditions, java.util.function.Predicate<Expr> isNumber) {
        return conditions.stream()
                .flatMap(each -> Comparison.within(each).stream())
                .filter(each -> isNumber.test(each.subject()))
                .toList();
    }

    /// No greater number passes the tests.
    public static Optional<Long> greatest(List<Comparison> tests) {
        return numbers(tests.stream().filter(Comparison::isUpper)).min(Comparator.naturalOrder());
    }

    /// No less number passes the tests.
    public static long least(List<Comparison> tests) {
        return numbers(tests.stream().filter(Comparison::isLower)).reduce(1L, Math::max);
    }

    private static Stream<Long> numbers(Stream<Comparison> tests) {
        return tests.flatMap(each -> ConstantEvaluator.count(each.value().node()).stream());
    }
}
