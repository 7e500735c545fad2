package terrane.query.sql.cut.relation;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.List;

/// What a condition says of one of its operands. A null meets no such condition.
///
/// @param isLower whether the subject is at least the value
/// @param isUpper whether it is at most the value
public record Comparison(Expr subject, Expr value, boolean isLower, boolean isUpper) {
    /// One for each way to read the condition.
    public static List<Comparison> within(Expr condition) {
        if (condition.isForm("COMPARE_BETWEEN")) {
            var input = Expr.of(condition.node().path("input"));
            var lower = new Comparison(input, Expr.of(condition.node().path("lower")), true, false);
            var upper = new Comparison(input, Expr.of(condition.node().path("upper")), false, true);
            return List.of(lower, lower.flipped(), upper, upper.flipped());
        }
        String form = condition.node().path("type").asString("");
        boolean isLower = form.matches("COMPARE_(EQUAL|GREATERTHAN(OREQUALTO)?)");
        boolean isUpper = form.matches("COMPARE_(EQUAL|LESSTHAN(OREQUALTO)?)");
        if (!condition.is(Kind.COMPARISON) || !(isLower || isUpper)) {
            return List.of();
        }
        var left = Expr.of(condition.node().path("left"));
        var one = new Comparison(left, Expr.of(condition.node().path("right")), isLower, isUpper);
        return List.of(one, one.flipped());
    }

    public boolean isEquality() {
        return isLower && isUpper;
    }

    private Comparison flipped() {
        return new Comparison(value, subject, isUpper, isLower);
    }
}
