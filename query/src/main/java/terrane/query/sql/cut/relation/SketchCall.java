package terrane.query.sql.cut.relation;

import terrane.core.scan.RowExpr;
import terrane.duckdb.function.PartialFunctions;
import terrane.duckdb.function.QuantileSketch;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Optional;

/// A call of `hll` or `uddsketch_state`, as the table of functions has written it.
///
/// @param aggregate that of DuckDB within it
/// @param constants see [PieceRequest.Reduction#QUANTILE_SKETCH]; none for `hll`
public record SketchCall(Expr aggregate, Expr value, List<RowExpr> constants) {
    /// @return empty for any other expression, and if its constants are wrong
    public static Optional<SketchCall> of(Expr call, Binder binder) {
        if (isCall(call, "__hll_state", 1)) {
            return valueIn(call.argument(0), "list", "__hll_token", "VARCHAR")
                    .map(value -> new SketchCall(call.argument(0), value, List.of()));
        }
        if (!isCall(call, "__uddsketch_state", 3) || call.argument(2).isDistinct()) {
            return Optional.empty();
        }
        long buckets =
                call.argument(0)
                        .digits()
                        .filter(each -> each.length() < 10)
                        .map(Long::parseLong)
                        .orElse(0L);
        double error =
                binder.value(call.argument(1).cast("DOUBLE"))
                        .map(PartialFunctions::parse)
                        .orElse(0.0);
        return valueIn(call.argument(2), "histogram", "__uddsketch_key", "DOUBLE")
                .filter(_ ->
                        QuantileSketch.isPossible(buckets, error)
                                && Trees.isFixed(call.argument(1), binder.functions()))
                .map(value ->
                        new SketchCall(
                                call.argument(2),
                                value,
                                List.of(
                                        new RowExpr.WholeValue(buckets),
                                        new RowExpr.RealValue(error))));
    }

    private static boolean isCall(Expr part, String function, int arguments) {
        return part.is(Expr.Kind.FUNCTION)
                && part.function().equals(function)
                && part.arguments().size() == arguments;
    }

    /// The `x` of `aggregate(key(…, x::type))`.
    private static Optional<Expr> valueIn(Expr call, String aggregate, String key, String type) {
        return Optional.of(call)
                .filter(_ -> isCall(call, aggregate, 1) && !call.isOrdered())
                .map(_ -> call.argument(0))
                .filter(each -> each.function().equals(key) && !each.arguments().isEmpty())
                .map(each -> each.arguments().getLast())
                .filter(cast -> cast.is(Expr.Kind.CAST) && cast.typeName().equalsIgnoreCase(type))
                .map(Expr::child);
    }

    public boolean countsDistinct() {
        return constants.isEmpty();
    }

    /// The same state from a column of partial ones, in DuckDB's SQL.
    public String merged(String states) {
        return !countsDistinct()
                        && constants.getFirst() instanceof RowExpr.WholeValue(long buckets)
                        && constants.getLast() instanceof RowExpr.RealValue(double error)
                ? "__uddsketch_merged(%d, '%s'::DOUBLE, list(%s))".formatted(buckets, error, states)
                : "__hll_merged(list(%s))".formatted(states);
    }
}
