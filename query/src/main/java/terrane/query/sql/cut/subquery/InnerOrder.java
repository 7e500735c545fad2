package terrane.query.sql.cut.subquery;

import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Set;

/// Adjusts ORDER BY and LIMIT of the one subquery or view that a SELECT reads to what the SELECT
/// needs. Tools for reports wrap their users' queries in this way.
public final class InnerOrder {
    /// Aggregates whose result does not depend on the order of their rows.
    private static final Set<String> UNORDERED =
            Set.of(
                    "count",
                    "count_star",
                    "count_if",
                    "sum",
                    "avg",
                    "min",
                    "max",
                    "stddev",
                    "stddev_samp",
                    "stddev_pop",
                    "variance",
                    "var_samp",
                    "var_pop",
                    "median",
                    "quantile_cont");

    private final QueryNode select;
    private final CutScope scope;

    public InnerOrder(QueryNode select, CutScope scope) {
        this.select = select;
        this.scope = scope;
    }

    /// Removes an order that aggregates ignore, or that another one replaces.
    public void removeUnused() {
        boolean isIgnored =
                readsSubquery()
                        && (Trees.isAggregating(select, scope.functions()) || sortsLastRows())
                        && resultParts().stream().allMatch(this::ignoresOrder);
        if (isIgnored && modifiers(select.from().query()).equals(List.of("ORDER_MODIFIER"))) {
            select.from().query().node().remove("modifiers");
        }
    }

    /// `DISTINCT ON` leaves an order behind that nobody has asked for.
    private boolean sortsLastRows() {
        return scope.ability().isSecondCut() && select.isOrdered() && !select.hasGroups();
    }

    private boolean ignoresOrder(Expr part) {
        return (part.is(Kind.FUNCTION) && UNORDERED.contains(part.function()))
                || part.isPlainStar()
                || Trees.isPure(part, scope.functions());
    }

    /// Gives the subquery the LIMIT of a SELECT that takes its first rows as they come. Call this
    /// after the conditions have moved.
    public void passLimit() {
        boolean takesFirstRows =
                readsSubquery()
                        && !Trees.isGrouping(select, scope.functions())
                        && !select.node().has("qualify")
                        && Trees.conjuncts(select).stream()
                                .allMatch(scope.binder().parse("true")::equals)
                        && resultParts().stream()
                                .allMatch(part ->
                                        part.isPlainStar()
                                                || Trees.isPure(part, scope.functions()));
        var count = Trees.rowLimit(select).filter(_ -> takesFirstRows);
        if (count.isEmpty()) {
            return;
        }
        var query = select.from().query();
        if (!select.isOrdered() && modifiers(query).equals(List.of("ORDER_MODIFIER"))) {
            Trees.limit(query, count.get());
        }
    }

    public static boolean isUnionOfAll(QueryNode query) {
        return query.kind() == QueryNode.Kind.SET_OPERATION_NODE
                && query.node().path("setop_type").asString("").equals("UNION")
                && query.node().path("setop_all").asBoolean(true)
                && query.branches().stream()
                        .allMatch(each ->
                                each.kind() == QueryNode.Kind.SELECT_NODE || isUnionOfAll(each));
    }

    private boolean readsSubquery() {
        return select.from().kind() == RelationNode.Kind.SUBQUERY
                && !select.from().node().has("sample")
                && !select.node().has("sample");
    }

    private List<Expr> resultParts() {
        return Trees.results(select).stream().flatMap(Trees::parts).toList();
    }

    private static List<String> modifiers(QueryNode query) {
        return query.node()
                .path("modifiers")
                .valueStream()
                .map(modifier -> modifier.path("type").asString(""))
                .toList();
    }
}
