package terrane.query.sql.cut.join;

import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A correlated or lateral subquery over one table. Its rows have no effect unless they meet its
/// conditions for some row of the SELECT around it.
///
/// @param comparisons of the table with names that it lacks
/// @param partners the relations that these may be of, and of which each row of that SELECT has one
record DependentSelect(
        QueryNode query,
        FlatRelation table,
        List<Comparison> comparisons,
        List<RelationNode> partners) {

    /// Those in the items, in WHERE and in the FROM clause of a SELECT.
    static List<DependentSelect> within(
            QueryNode select, Map<String, TableScan> scans, Binder binder) {
        var found = new ArrayList<DependentSelect>();
        var kept = JoinTree.kept(select.from());
        // Grouping sets fill the keys with nulls.
        boolean hasOwnRows = !select.hasGroups() || Trees.hasPlainGroups(select);
        Stream.concat(
                        select.items().stream().filter(_ -> hasOwnRows),
                        Trees.conjuncts(select).stream())
                .filter(each -> !each.has(Kind.LAMBDA))
                .flatMap(Trees::parts)
                .filter(part -> part.is(Kind.SUBQUERY))
                .forEach(part ->
                        of(part.subquery(), select, kept, scans, binder).ifPresent(found::add));
        var earlier = new ArrayList<RelationNode>();
        for (var leaf : select.from().withParts().toList()) {
            if (leaf.kind() == RelationNode.Kind.SUBQUERY) {
                of(leaf.query(), select, earlier, scans, binder).ifPresent(found::add);
            }
            if (kept.stream().anyMatch(leaf::isAt)) {
                earlier.add(leaf);
            }
        }
        return found;
    }

    private static Optional<DependentSelect> of(
            QueryNode query,
            QueryNode outer,
            List<RelationNode> partners,
            Map<String, TableScan> scans,
            Binder binder) {
        if (partners.isEmpty()
                || query.kind() != QueryNode.Kind.SELECT_NODE
                || query.node().has("sample")
                || Trees.conjuncts(query).isEmpty()) {
            return Optional.empty();
        }
        return FlatRelation.of(query.from(), scans, binder)
                .map(table -> {
                    var comparisons =
                            Trees.conjuncts(query).stream()
                                    .flatMap(each -> Comparison.within(each).stream())
                                    .filter(each -> isForeign(each.value(), table))
                                    .filter(each ->
                                            !Trees.hasAlias(each.value(), query)
                                                    && !Trees.hasAlias(each.value(), outer));
                    return new DependentSelect(
                            query, table, comparisons.toList(), List.copyOf(partners));
                })
                .filter(found -> !found.comparisons().isEmpty());
    }

    private static boolean isForeign(Expr written, FlatRelation table) {
        return written.has(Kind.COLUMN_REF)
                && table.resolveColumns(written).filter(Trees.copy(written)::equals).isPresent();
    }

    JoinLeaf leaf() {
        return new JoinLeaf(query.from(), Optional.of(table), true, table::resolveColumns);
    }
}
