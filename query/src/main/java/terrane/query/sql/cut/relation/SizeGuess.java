package terrane.query.sql.cut.relation;

import terrane.core.table.Column;
import terrane.query.sql.tree.QueryNode;

import java.util.Comparator;

/// Guesses which of the tables of a join has fewer rows that count. Only speed depends on it.
public final class SizeGuess {
    private SizeGuess() {}

    /// A table of measurements has more tags than one that describes its series.
    public static Comparator<FlatRelation> smallFirst(QueryNode select) {
        return Comparator.<FlatRelation, Boolean>comparing(flat -> !choosesSeries(flat))
                .thenComparingLong(SizeGuess::tagCount)
                .thenComparing(flat -> !hasCondition(flat, select));
    }

    /// Whether it has a condition on tags, beside the one that names a logical table.
    public static boolean choosesSeries(FlatRelation flat) {
        var table = flat.scan().table();
        long count =
                flat.scan().spec().predicates().stream()
                        .map(each -> table.schema().column(each.columnId()).orElseThrow())
                        .filter(SizeGuess::isTag)
                        .count();
        return count > (table.isPhysical() ? 1 : 0);
    }

    /// One tag of a physical table holds all labels.
    public static long tagCount(FlatRelation flat) {
        var table = flat.scan().table();
        return table.isPhysical()
                ? Long.MAX_VALUE
                : table.schema().columns().stream().filter(SizeGuess::isTag).count();
    }

    private static boolean isTag(Column column) {
        return column.semantic() == Column.Semantic.TAG;
    }

    private static boolean hasCondition(FlatRelation flat, QueryNode select) {
        return !flat.conditions().isEmpty()
                || Trees.conjuncts(select).stream()
                        .flatMap(each -> flat.resolveColumns(each).stream())
                        .anyMatch(each -> !flat.hasForeignName(each));
    }
}
