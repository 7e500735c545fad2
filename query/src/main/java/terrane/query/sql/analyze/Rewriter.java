package terrane.query.sql.analyze;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;

/// What the [Analyzer] calls for each part of a query, after the parts within it. When a call
/// returns, that part is in DuckDB's own SQL, and is not passed again.
public interface Rewriter {
    void expression(Expr expression, Site site);

    /// @param values of one column of VALUES
    void column(List<Expr> values, Site site);

    void tableFunction(RelationNode relation, Site site);

    void pivot(RelationNode relation, Site site);

    void setOperation(QueryNode query, Site site);

    void range(QueryNode select, Site site);
}
