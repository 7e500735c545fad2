package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;

import java.util.Optional;

/// Turns one form of expression into DuckDB's SQL. The operands are in DuckDB's SQL already.
interface Rule {
    /// @return the replacement; empty if DuckDB computes the right value as it is
    Optional<Expr> apply(Expr expression, Site site);
}
