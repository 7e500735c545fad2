package terrane.query.sql.limit;

import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.Map;
import java.util.stream.Stream;

/// Removes the `DISTINCT` of `SELECT DISTINCT *` where the table has one row for each series and
/// time anyway.
final class DistinctRows {
    private DistinctRows() {}

    static boolean mayBeIn(QueryNode query) {
        return query.kind() == QueryNode.Kind.SELECT_NODE
                && Trees.modifier(query, "DISTINCT_MODIFIER")
                        .filter(each -> !each.has("distinct_on_targets"))
                        .isPresent()
                && query.items().stream().anyMatch(Expr::isPlainStar);
    }

    /// @return whether it has changed
    static boolean remove(QueryNode query, Map<String, TableScan> scans, Binder binder) {
        if (!mayBeIn(query)) {
            return false;
        }
        var rows = query.copy();
        rows.node().remove("modifiers");
        boolean isNeedless =
                FlatRelation.of(RelationNode.subquery(rows, "__rows"), scans, binder)
                        .filter(DistinctRows::hasWholeKey)
                        .isPresent();
        if (isNeedless) {
            Trees.removeDistinct(query);
        }
        return isNeedless;
    }

    /// Two tags of floats may be equal and differ in their bits.
    private static boolean hasWholeKey(FlatRelation rows) {
        var schema = rows.scan().table().schema();
        var selected = rows.columns().values().stream().flatMap(each -> rows.stored(each).stream());
        var key = Stream.concat(schema.tags().stream(), Stream.of(schema.timeIndex())).toList();
        return schema.mergeMode() != MergeMode.APPEND
                && selected.toList().containsAll(key)
                && key.stream()
                        .map(Column::type)
                        .noneMatch(type -> SqlType.of(type).isFractional());
    }
}
