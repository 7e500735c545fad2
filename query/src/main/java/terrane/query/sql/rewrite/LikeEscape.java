package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.Optional;

/// In the pattern of LIKE a backslash escapes the next character. DuckDB has no such default.
///
/// @param function DuckDB's for LIKE with ESCAPE
record LikeEscape(String function) implements Rule {
    @Override
    public Optional<Expr> apply(Expr call, Site site) {
        var pattern = call.argument(1);
        boolean isPlain = pattern.text().filter(text -> !text.contains("\\")).isPresent();
        return isPlain || call.argument(0).is(Kind.STAR)
                ? Optional.empty()
                : Optional.of(Expr.call(function, call.argument(0), pattern, Expr.ofText("\\")));
    }
}
