package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.List;
import java.util.Optional;

/// Replaces a call by an expression in DuckDB's SQL, in which `$1`, `$2`, … stand for its
/// arguments. Each aggregate in it gets the DISTINCT, ORDER BY, FILTER and OVER of the call, which
/// a macro could not pass on.
record Template(String sql) implements Rule {
    @Override
    public Optional<Expr> apply(Expr call, Site site) {
        var result = site.binder().parse(sql);
        fill(result, call.arguments(), Optional.of(call), site);
        return Optional.of(result);
    }

    static Expr fill(String sql, List<Expr> values, Site site) {
        var result = site.binder().parse(sql);
        fill(result, values, Optional.empty(), site);
        return result;
    }

    private static void fill(Expr part, List<Expr> values, Optional<Expr> call, Site site) {
        if (part.is(Kind.PARAMETER)) {
            part.become(values.get(part.parameterNumber() - 1));
            return;
        }
        part.operands().forEach(operand -> fill(operand, values, call, site));
        if (site.binder().functions().aggregates().contains(part.function())) {
            call.ifPresent(outer -> part.become(outer.withCall(part.function(), part.arguments())));
        }
    }
}
