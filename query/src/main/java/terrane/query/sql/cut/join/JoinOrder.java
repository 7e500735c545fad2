package terrane.query.sql.cut.join;

import terrane.core.TableId;
import terrane.core.scan.TimeRange;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.SizeGuess;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Decides which relations of a FROM clause narrow which. Only speed depends on it.
///
/// @param leaves as they are written
record JoinOrder(QueryNode select, List<JoinLeaf> leaves, FunctionKinds functions) {
    /// In the order of their likely sizes.
    private enum Rank {
        FIRST_ROWS,
        OTHER_QUERY,
        GROUPS,
        TABLE
    }

    /// A relation narrows those behind it. Queries tend to name their large table first.
    List<JoinLeaf> sorted() {
        return leaves.reversed().stream().sorted(this::compare).toList();
    }

    /// Whether a relation is likely to spare a later one rows. Two results of groups mostly have
    /// the same series, as have two metrics under the same conditions.
    boolean mayNarrow(JoinLeaf partner, JoinLeaf target) {
        boolean areAlike =
                rank(target) == Rank.GROUPS
                        ? rank(partner) == Rank.GROUPS
                        : compare(partner, target) == 0 && tableId(partner).equals(tableId(target));
        return target.table().isPresent() && !areAlike;
    }

    /// Whether only a count can tell which of two tables should narrow the other, if their times
    /// are compared. Two that choose their series for the same times need neither.
    boolean mayGoEitherWay(JoinLeaf one, JoinLeaf other) {
        if (!one.isFlat() || !other.isFlat()) {
            return false;
        }
        var tables = List.of(one.table().orElseThrow(), other.table().orElseThrow());
        return !tables.stream().allMatch(SizeGuess::choosesSeries)
                || !times(tables.getFirst()).equals(times(tables.getLast()));
    }

    private static TimeRange times(FlatRelation table) {
        return table.scan().spec().times();
    }

    private static Optional<TableId> tableId(JoinLeaf leaf) {
        return leaf.table().map(table -> table.scan().table().id());
    }

    private int compare(JoinLeaf one, JoinLeaf other) {
        Comparator<JoinLeaf> bySize =
                Comparator.comparing(
                        leaf -> leaf.table().orElseThrow(), SizeGuess.smallFirst(select));
        var byRank = Comparator.comparing(this::rank);
        return (rank(one) == Rank.TABLE ? byRank.thenComparing(bySize) : byRank)
                .thenComparing(leaf -> !JoinTree.isKept(leaf.node(), select.from()))
                .compare(one, other);
    }

    /// Groups of measurements count as their table beside a table that describes their series.
    private Rank rank(JoinLeaf leaf) {
        if (hasFirstRows(leaf)) {
            return Rank.FIRST_ROWS;
        }
        if (leaf.table().isEmpty()) {
            return Rank.OTHER_QUERY;
        }
        long tagCount = SizeGuess.tagCount(leaf.table().get());
        boolean isDescribed =
                leaves.stream()
                        .filter(JoinLeaf::isFlat)
                        .anyMatch(
                                each -> SizeGuess.tagCount(each.table().orElseThrow()) < tagCount);
        return leaf.isFlat() || isDescribed ? Rank.TABLE : Rank.GROUPS;
    }

    /// Whether a LIMIT will probably leave few rows of a relation, whatever it is joined with.
    private boolean hasFirstRows(JoinLeaf leaf) {
        var kept = JoinTree.kept(select.from());
        return kept.size() == 1
                && kept.getFirst().isAt(leaf.node())
                && JoinTree.above(leaf.node(), select.from()).stream()
                        .noneMatch(RelationNode::isFilteringJoin)
                && Trees.modifier(select, "LIMIT_MODIFIER").isPresent()
                && !Trees.isGrouping(select, functions);
    }
}
