package terrane.query.sql.cut.join;

import terrane.query.plan.CutSelect.Meaning;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.stream.Stream;

/// Keeps a scan from rows that can have no partner in another relation, which is computed first.
/// The condition that asks for the partner stays in the statement. All nodes are those of the tree,
/// so they follow its cuts.
///
/// @param mention of the table that is scanned
/// @param value of the partner, with which a column is compared
/// @param conditions that the partner must meet too
/// @param visible for the partner
public record JoinFilter(
        RelationNode mention,
        Meaning meaning,
        RelationNode partner,
        Expr value,
        List<Expr> conditions,
        CommonTables visible) {

    /// What the scan needs to know of the partner, in the form that [#meaning] asks for.
    public QueryNode query() {
        var from = RelationNode.of(partner.node().deepCopy());
        if (meaning instanceof Meaning.Times) {
            var items =
                    List.of(
                            Expr.call("count", Trees.copy(value)),
                            Expr.call("epoch_us", Expr.call("min", Trees.copy(value))),
                            Expr.call("epoch_us", Expr.call("max", Trees.copy(value))));
            return Trees.select(items, from, conditions);
        }
        if (meaning instanceof Meaning.Numbers) {
            var items =
                    Stream.of("min", "max")
                            .map(name ->
                                    Expr.call(name, Trees.copy(value))
                                            .cast("DOUBLE")
                                            .cast("VARCHAR"));
            return Trees.select(items.toList(), from, conditions);
        }
        return Trees.distinct(Trees.select(List.of(Trees.copy(value)), from, conditions));
    }
}
