package terrane.query.sql.cut.join;

import terrane.core.TableId;
import terrane.core.scan.TimeRange;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.SizeGuess;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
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

    /// What the conditions on a table choose, from the narrowest.
    private enum Choice {
        /// Values of what it is joined by.
        KEYS,
        /// By tags, or by any column of a table that describes the series of another.
        SERIES,
        NOTHING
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
        var bySize =
                Comparator.comparing(this::choice)
                        .thenComparingLong(leaf -> SizeGuess.tagCount(leaf.table().orElseThrow()))
                        .thenComparing(
                                leaf -> leaf.table().orElseThrow(), SizeGuess.smallFirst(select));
        var byRank = Comparator.comparing(this::rank);
        return (rank(one) == Rank.TABLE ? byRank.thenComparing(bySize) : byRank)
                .thenComparing(leaf -> !JoinTree.isKept(leaf.node(), select.from()))
                .compare(one, other);
    }

    private Choice choice(JoinLeaf leaf) {
        var table = leaf.table().orElseThrow();
        boolean isFiltered = leaf.isFlat() && JoinTree.isKept(leaf.node(), select.from());
        var listed = isFiltered ? SizeGuess.listed(table, select) : List.<Expr>of();
        if (SizeGuess.keys(table, select).stream().anyMatch(listed::contains)) {
            return Choice.KEYS;
        }
        boolean describes =
                leaves.stream()
                        .flatMap(each -> each.table().stream())
                        .anyMatch(each -> SizeGuess.tagCount(each) > SizeGuess.tagCount(table));
        return SizeGuess.choosesSeries(table)
                        || (describes && !listed.isEmpty())
                        || (isFiltered
                                && !table.scan().table().isPhysical()
                                && SizeGuess.searchesTags(table, select))
                ? Choice.SERIES
                : Choice.NOTHING;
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
