package terrane.query.sql.cut.union;

import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.ScopedQueries;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;

/// Gives unions the form that the other rewrites know: the branches list their columns in one
/// order, and none has two with one name. `UNION BY NAME` becomes a union by positions.
public final class UnionColumns {
    private static final String BRANCH = "__branch";

    private UnionColumns() {}

    /// For all that use no column of a query around them.
    public static void rewriteAll(QueryNode statement, CutScope scope) {
        ScopedQueries.visit(statement.node(), scope, UnionColumns::visit);
    }

    private static void visit(QueryNode query, CutScope outer, CutScope scope) {
        if (query.isUnionByName()) {
            rewrite(query, outer, scope);
        } else if (query.kind() == QueryNode.Kind.SET_OPERATION_NODE) {
            query.branches().stream().skip(1).forEach(UnionColumns::nameRepeats);
        }
    }

    /// Only the first branch gives the columns their names.
    private static void nameRepeats(QueryNode branch) {
        var items = branch.items();
        for (int i = items.size() - 1; i > 0; i--) {
            var item = items.get(i);
            if (item.alias().isEmpty() && !item.has(Kind.STAR) && items.indexOf(item) < i) {
                item.nameAs("__repeat_" + i);
            }
        }
    }

    /// @param inner has the union's own common table expressions too
    private static void rewrite(QueryNode union, CutScope outer, CutScope inner) {
        var columns = outer.columnsAlone(union);
        if (columns.isEmpty() || outer.hasCollation(union)) {
            return;
        }
        var copy = union.copy();
        copy.node().put("setop_type", "UNION");
        for (var branch : copy.branches()) {
            var own = inner.columnsAlone(branch);
            // The fields of structures are matched by their names too.
            if (own.isEmpty() || !own.stream().allMatch(each -> fits(each, columns))) {
                return;
            }
            if (!names(own).equals(names(columns))) {
                var items = columns.stream().map(each -> item(each, own, inner)).toList();
                branch.become(
                        QueryNode.select(items, RelationNode.subquery(branch.copy(), BRANCH)));
            }
        }
        var whole = copy.node().has("modifiers") ? withModifiersAround(copy) : copy;
        if (outer.columnsAlone(whole).equals(columns)) {
            union.become(whole);
        }
    }

    /// From there they can be passed to the branches.
    private static QueryNode withModifiersAround(QueryNode union) {
        var select = QueryNode.allOf(RelationNode.subquery(union, "__union"));
        select.node().set("modifiers", union.node().remove("modifiers"));
        return select;
    }

    private static boolean fits(ResultColumn own, List<ResultColumn> columns) {
        return columns.stream()
                .filter(each -> each.name().equalsIgnoreCase(own.name()))
                .anyMatch(each -> each.type().equals(own.type()) || CutScope.isPlain(each.type()));
    }

    private static List<String> names(List<ResultColumn> columns) {
        return columns.stream().map(ResultColumn::name).toList();
    }

    private static Expr item(ResultColumn column, List<ResultColumn> own, CutScope scope) {
        var item =
                names(own).stream().anyMatch(column.name()::equalsIgnoreCase)
                        ? Expr.column(List.of(BRANCH, column.name()))
                        : Trees.copy(scope.binder().parse("NULL"));
        item.nameAs(column.name());
        return item;
    }
}
