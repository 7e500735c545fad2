package terrane.query.sql.cut.relation;

import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Optional;

/// The aggregate by which a branch of a union counts the values of a percentile in buckets. It is
/// written as a `string_agg`, so that DuckDB can tell its type, but only a scan can compute it.
///
/// @param onlyFinite whether it leaves out NaN and the infinities
public record BranchRanks(Expr value, boolean onlyFinite) {
    /// Why a cut has failed that has left such a call to DuckDB.
    public static final String UNCOUNTED = "no scan counts the percentiles of a branch";

    private static final String MARK = "__ranks_of_";
    private static final String ALL = MARK + "all";
    private static final String FINITE = MARK + "finite";

    /// @return empty for any other call
    public static Optional<BranchRanks> of(Expr call) {
        return Optional.of(call)
                .filter(_ -> call.function().equals("string_agg") && call.arguments().size() == 2)
                .flatMap(_ -> call.argument(1).text())
                .filter(mark -> mark.equals(ALL) || mark.equals(FINITE))
                .map(mark -> new BranchRanks(call.argument(0), mark.equals(FINITE)));
    }

    public static boolean isLeftIn(String sql) {
        return sql.contains(MARK);
    }

    /// @param percentile the call whose FILTER it gets
    public Expr insteadOf(Expr percentile) {
        var mark = Expr.ofText(onlyFinite ? FINITE : ALL);
        var call = percentile.withCall("string_agg", List.of(value, mark));
        call.node().withObject("order_bys").remove("orders");
        return call;
    }
}
