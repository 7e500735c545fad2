package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.Optional;

/// `/` of two integers is an integer. `//` and MySQL's `DIV` drop the fraction of any numbers.
final class Division {
    private Division() {}

    static Optional<Expr> divide(Expr call, Site site) {
        return areIntegers(call, site)
                ? Optional.of(Expr.operator(call.argument(0), "//", call.argument(1)))
                : Optional.empty();
    }

    /// DuckDB keeps the fraction unless both are integers.
    static Optional<Expr> divideWhole(Expr call, Site site) {
        return areIntegers(call, site) ? Optional.empty() : Optional.of(Expr.call("trunc", call));
    }

    private static boolean areIntegers(Expr call, Site site) {
        site.refuseMixedNumbers(call);
        var types = call.arguments().stream().map(site::type).toList();
        return types.stream().allMatch(SqlType::isInteger);
    }
}
