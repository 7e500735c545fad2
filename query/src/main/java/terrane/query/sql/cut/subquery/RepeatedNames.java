package terrane.query.sql.cut.subquery;

import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Map;

/// Where a subquery has two columns of one name, as `SELECT *` over a join does, the later one gets
/// the name as its alias that DuckDB gives it. The subquery is then a [Projection].
public final class RepeatedNames {
    private RepeatedNames() {}

    /// For the subqueries in the FROM clause of a SELECT.
    public static void rename(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        for (var leaf : FullNames.leaves(select.from())) {
            if (leaf.kind() != RelationNode.Kind.SUBQUERY
                    || leaf.query().kind() != QueryNode.Kind.SELECT_NODE
                    || !leaf.query().commonTables().isEmpty()) {
                continue;
            }
            var query = leaf.query();
            rename(query, scans, scope);
            if (query.node().has("modifiers") || !leaf.columnNames().isEmpty()) {
                continue;
            }
            Projection.withRepeats(query, scans, scope.binder())
                    .filter(all -> !all.hasDistinctNames())
                    .ifPresent(all ->
                            scope.namesAlone(leaf)
                                    .filter(names -> names.size() == all.names().size())
                                    .ifPresent(names -> rename(all, names)));
        }
    }

    /// Another item could use an alias that it has.
    private static void rename(Projection all, List<String> names) {
        var items = all.values().stream().map(value -> Expr.of(value.node().deepCopy())).toList();
        for (int i = 0; i < items.size(); i++) {
            var item = items.get(i);
            if (!names.get(i).equalsIgnoreCase(all.names().get(i))) {
                if (!item.is(Kind.COLUMN_REF)
                        || item.alias().isPresent()
                        || all.from().has(names.get(i))
                        || Trees.hasAlias(Expr.column(List.of(names.get(i))), all.select())) {
                    return;
                }
                item.nameAs(names.get(i));
            }
        }
        all.select().replaceItems(items);
    }
}
