package terrane.query.sql.cut.join;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A table of which each row of a partner needs only the rows that are nearest to a time.
///
/// @param relation that has the table's rows. This and the next follow the cuts of the tree
/// @param conditions all that a row must meet with the partner
/// @param count of the rows
/// @param isEarlier whether they are the last ones; empty if the comparison of times decides that
record NearestRows(
        Supplier<RelationNode> relation,
        Supplier<List<Expr>> conditions,
        int count,
        Optional<Boolean> isEarlier) {
    /// The scan holds so many for each period.
    private static final int COUNT_MAX = 100;

    /// For the right side of an ASOF join.
    static Optional<NearestRows> of(RelationNode join) {
        Supplier<List<Expr>> conditions =
                () -> {
                    var all = new ArrayList<Expr>();
                    join.conditions().stream().flatMap(Trees::conjuncts).forEach(all::add);
                    for (String name : join.usingColumns()) {
                        all.add(Expr.column(List.of(name)));
                    }
                    return all;
                };
        long inequalities =
                conditions.get().stream()
                        .filter(each ->
                                Comparison.within(each).stream().anyMatch(c -> !c.isEquality()))
                        .count();
        return Optional.of(new NearestRows(join::right, conditions, 1, Optional.empty()))
                .filter(_ -> inequalities == (join.usingColumns().isEmpty() ? 1 : 0));
    }

    /// For a subquery that has the first rows by time, or only the greatest or the least time.
    ///
    /// @param table its one relation
    static Optional<NearestRows> of(QueryNode select, FlatRelation table, FunctionKinds functions) {
        // An alias would hide the columns that a condition reads.
        if (select.hasGroups()
                || Trees.conjuncts(select).stream().anyMatch(each -> Trees.hasAlias(each, select))
                || Stream.of("qualify", "having").anyMatch(select.node()::has)
                || Trees.modifier(select, "DISTINCT_MODIFIER").isPresent()) {
            return Optional.empty();
        }
        var item = select.items().getFirst();
        if (select.items().size() == 1
                && select.modifiers().isEmpty()
                && item.is(Kind.FUNCTION)
                && item.function().matches("min|max")
                && item.operands().size() == 1
                && isTime(item.operands().getFirst(), table)) {
            return Optional.of(of(select, 1, item.function().equals("max")));
        }
        var orders =
                Trees.modifier(select, "ORDER_MODIFIER").stream()
                        .flatMap(each -> each.path("orders").valueStream())
                        .toList();
        boolean keepsRows =
                select.items().stream()
                        .filter(each -> !each.isPlainStar())
                        .flatMap(Trees::parts)
                        .allMatch(part -> Trees.isPure(part, functions));
        if (orders.size() != 1 || !keepsRows) {
            return Optional.empty();
        }
        var key = Expr.of(orders.getFirst().path("expression"));
        return Trees.rowLimit(select)
                .filter(count -> count > 0 && count <= COUNT_MAX && sortsByTime(key, select, table))
                .map(count -> of(select, count.intValue(), Trees.isDescending(orders.getFirst())));
    }

    private static NearestRows of(QueryNode select, int count, boolean isEarlier) {
        return new NearestRows(
                select::from, () -> Trees.conjuncts(select), count, Optional.of(isEarlier));
    }

    /// A bare name means an item before it means a column.
    private static boolean sortsByTime(Expr key, QueryNode select, FlatRelation table) {
        var name =
                Optional.of(key)
                        .filter(each -> each.is(Kind.COLUMN_REF) && each.path().size() == 1);
        var items =
                select.items().stream()
                        .filter(item -> name.isPresent() && isCalled(item, key.path().getFirst()))
                        .toList();
        return (items.isEmpty() ? List.of(key) : items)
                .stream().allMatch(each -> isTime(each, table));
    }

    private static boolean isCalled(Expr item, String name) {
        return item.alias()
                .or(() ->
                        item.is(Kind.COLUMN_REF)
                                ? Optional.of(item.path().getLast())
                                : Optional.empty())
                .filter(name::equalsIgnoreCase)
                .isPresent();
    }

    private static boolean isTime(Expr written, FlatRelation table) {
        return table.storedAt(written)
                .equals(Optional.of(table.scan().table().schema().timeIndex()));
    }

    /// By the columns on which it depends, besides the time, whether a row is a partner. Call this
    /// when the conditions that the scan computes are gone, and the table is still mentioned.
    ///
    /// @return empty if rows that agree in some tags and fields may differ in that
    Optional<Meaning.Nearest.Groups> groups(
            Function<RelationNode, Optional<FlatRelation>> tables, FunctionKinds functions) {
        var found = tables.apply(relation.get());
        if (found.isEmpty()) {
            return Optional.empty();
        }
        var table = found.get();
        var deciding = new ArrayList<Optional<Expr>>();
        conditions.get().forEach(each -> deciding.add(table.resolveColumns(each)));
        table.conditions().forEach(each -> deciding.add(Optional.of(each.resolved())));
        var known =
                deciding.stream()
                        .flatMap(Optional::stream)
                        .filter(each ->
                                Trees.parts(each).allMatch(part -> Trees.isPure(part, functions)))
                        .toList();
        var columns =
                known.stream()
                        .flatMap(Trees::parts)
                        .flatMap(part -> table.stored(part).stream())
                        .toList();
        var others = columns.stream().filter(NearestRows::mayHaveFewValues).toList();
        long conditionCount =
                known.stream()
                        .filter(each -> table.storedIn(each).stream().anyMatch(others::contains))
                        .count();
        var ids = others.stream().map(Column::id).distinct().toList();
        // The one that is missing is the time, in the comparison with the partner.
        return Optional.of(new Meaning.Nearest.Groups(ids, (int) conditionCount))
                .filter(_ ->
                        known.size() == deciding.size() && others.size() == columns.size() - 1);
    }

    private static boolean mayHaveFewValues(Column column) {
        return switch (column.semantic()) {
            case TAG -> true;
            case FIELD ->
                    column.type() == ColumnType.STRING || SqlType.of(column.type()).isInteger();
            case TIMESTAMP -> false;
        };
    }
}
