package terrane.query.sql.guard;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;

import java.util.Optional;

/// DuckDB turns `-x < NaN` into `x > NaN`, although NaN is the greatest value in both. The NaN may
/// come from a subquery or a parameter, so each negation of a float becomes a product.
public final class FloatNegation {
    private FloatNegation() {}

    public static Optional<Expr> apply(Expr call, Site site) {
        var value = call.argument(0);
        boolean isFloat =
                !value.is(Expr.Kind.CONSTANT)
                        && site.binds(value)
                        && site.type(value).name().matches("FLOAT|DOUBLE");
        return isFloat
                ? Optional.of(Expr.operator(value, "*", Expr.ofInteger(-1)))
                : Optional.empty();
    }
}
