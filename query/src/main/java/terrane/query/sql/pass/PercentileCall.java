package terrane.query.sql.pass;

import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Optional;

/// A call of an aggregate that needs only a few of its values, once these are sorted.
///
/// @param values reads [PassPlan#PASS], and gives them as the column [#VALUE], nulls too
/// @param fraction a constant, or a list of them
/// @param isDescending whether it is a fraction of the values in descending order
public record PercentileCall(Kind kind, QueryNode values, Expr fraction, boolean isDescending) {
    public static final String VALUE = "__value";

    /// Takes the list of all pairs of a value and its weight.
    public static final String WEIGHTED = "__weighted_quantile";

    public enum Kind {
        MEDIAN,
        MAD,
        CONTINUOUS,
        DISCRETE,
        WEIGHTED
    }

    /// @return empty if it is another aggregate
    public static Optional<PercentileCall> of(Expr call) {
        return call.hasNamedArgument() || call.arguments().isEmpty()
                ? Optional.empty()
                : kind(call).flatMap(kind -> of(kind, call));
    }

    private static Optional<PercentileCall> of(Kind kind, Expr call) {
        var first = call.arguments().getFirst();
        var last = call.arguments().getLast();
        if (kind == Kind.WEIGHTED) {
            return first.function().equals("list")
                    ? Optional.of(
                            new PercentileCall(kind, values(first, first.argument(0)), last, false))
                    : Optional.empty();
        }
        if (kind == Kind.MEDIAN || kind == Kind.MAD) {
            return Optional.of(
                    new PercentileCall(kind, values(call, first), Expr.ofNumber("0.5"), false));
        }
        var orders = call.node().path("order_bys").path("orders");
        if (call.arguments().size() == 2 && orders.isEmpty()) {
            return Optional.of(new PercentileCall(kind, values(call, first), last, false));
        }
        if (call.arguments().size() == 1 && orders.size() == 1) { // WITHIN GROUP
            var values = values(call, Expr.of(orders.path(0).path("expression")));
            boolean isDescending = orders.path(0).path("type").asString("").equals("DESCENDING");
            return Optional.of(new PercentileCall(kind, values, first, isDescending));
        }
        return Optional.empty();
    }

    private static Optional<Kind> kind(Expr call) {
        return switch (call.function()) {
            case "median" -> Optional.of(Kind.MEDIAN);
            case "mad" -> Optional.of(Kind.MAD);
            case "quantile_cont" -> Optional.of(Kind.CONTINUOUS);
            case "quantile", "quantile_disc" -> Optional.of(Kind.DISCRETE);
            case WEIGHTED -> Optional.of(Kind.WEIGHTED);
            default -> Optional.empty();
        };
    }

    private static QueryNode values(Expr call, Expr value) {
        var item = Trees.copy(value);
        item.nameAs(VALUE);
        var filter = call.node().optional("filter").map(Expr::of).stream().toList();
        var values = Trees.select(List.of(item), RelationNode.temporary(PassPlan.PASS), filter);
        return call.isDistinct() ? Trees.distinct(values) : values;
    }
}
