package terrane.query.sql.cut.join;

import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.relation.WindowedScan;
import terrane.query.sql.cut.subquery.InnerConditions;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// A relation of a FROM clause that is no join, as a [JoinFilter] sees it.
///
/// @param table present if the scan of one can be narrowed for it
/// @param isFlat whether it is that table, and not groups or windows over it
/// @param resolve makes an expression of the SELECT a resolved one of the table, if the table's
///   rows can be chosen by it
record JoinLeaf(
        RelationNode node,
        Optional<FlatRelation> table,
        boolean isFlat,
        Function<Expr, Optional<Expr>> resolve) {

    /// Call this before the SELECT is cut.
    static JoinLeaf of(
            RelationNode node, QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        var flat = FlatRelation.within(select, node, scans, scope.binder());
        if (flat.isPresent()) {
            // Such groups must still come before the table that looks them up.
            boolean hadGroups =
                    scope.ability().hasLookups()
                            && scope.windowed(flat.get().scan())
                                    .filter(WindowedScan::replacesGroups)
                                    .isPresent();
            return new JoinLeaf(node, flat, !hadGroups, flat.get()::resolveColumns);
        }
        var inner = new InnerConditions(select, scans, scope);
        var branches = inner.branches(node);
        var table =
                Optional.of(branches)
                        .filter(all -> all.size() == 1)
                        .map(List::getFirst)
                        .filter(only -> Trees.modifier(only.select(), "LIMIT_MODIFIER").isEmpty())
                        .flatMap(only ->
                                FlatRelation.of(only.select().from(), scans, scope.binder()));
        return new JoinLeaf(
                node,
                table,
                false,
                written ->
                        table.flatMap(found ->
                                inner.below(written, node, branches.getFirst(), branches)
                                        .flatMap(found::resolveColumns)));
    }
}
