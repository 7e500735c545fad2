package terrane.query.sql.cut.lookup;

import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import java.util.List;

/// A relation of which each row of a table meets only the rows with some keys.
///
/// @param relation in the tree, so it follows its cuts
public record LookupPartner(RelationNode relation, List<Key> keys) {
    /// @param own resolved, of the table
    /// @param other of the partner
    /// @param type of that
    public record Key(Expr own, Expr other, SqlType type, boolean matchesNull) {}

    /// The distinct values of some items in the rows that a key can find.
    public QueryNode query(List<Expr> items) {
        return Trees.distinct(rows(items));
    }

    /// The same with repetitions.
    public QueryNode rows(List<Expr> items) {
        var conditions =
                keys.stream()
                        .filter(key -> !key.matchesNull())
                        .map(key -> Expr.of(SqlNodes.isNotNull(Trees.copy(key.other()).node())))
                        .toList();
        return Trees.select(items, relation, conditions);
    }
}
