package terrane.query.sql.analyze;

import terrane.query.sql.tree.SqlAst;

import java.util.Set;

/// Checks again, on a datanode, a query that a frontend has planned. So a datanode depends on no
/// frontend for what its DuckDB may do: read the relations of the request and compute.
public final class QueryCheck {
    private QueryCheck() {}

    /// @param tree of `sql`, as DuckDB's `json_serialize_sql` returns it
    /// @param relations the names in `temp.main` that the query may read
    /// @throws terrane.core.TerraneException.Rejected if it is not one SELECT, reads anything else,
    ///   or calls a function that queries may not use
    public static void check(String sql, String tree, Set<String> relations) {
        QueryAnalyzer.check(SqlAst.read(sql, tree), relations);
    }
}
