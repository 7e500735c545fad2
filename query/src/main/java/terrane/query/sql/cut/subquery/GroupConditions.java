package terrane.query.sql.cut.subquery;

import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

/// Copies the conditions of HAVING that read only columns of GROUP BY to WHERE, where a scan can
/// test them. They keep or drop whole groups.
public final class GroupConditions {
    private GroupConditions() {}

    public static void apply(QueryNode select, CutScope scope) {
        if (select.node().path("group_sets").size() != 1 || select.node().has("sample")) {
            return;
        }
        for (var condition : select.having().stream().flatMap(Trees::conjuncts).toList()) {
            var names = Trees.parts(condition).filter(Trees::isName).toList();
            boolean isOfKeys =
                    !names.isEmpty()
                            && !Trees.hasAlias(condition, select)
                            && Trees.isStable(condition, scope.functions())
                            && !condition.has(Expr.Kind.LAMBDA)
                            && names.stream().allMatch(name -> isKey(name, select));
            if (isOfKeys
                    && !scope.hasCollation(select)
                    && !Trees.conjuncts(select).contains(condition)) {
                Trees.addCondition(select, Trees.copy(condition));
            }
        }
    }

    private static boolean isKey(Expr name, QueryNode select) {
        return select.items().stream().noneMatch(item -> item.has(Expr.Kind.STAR))
                && select.groups().stream()
                        .map(group -> place(group, select))
                        .anyMatch(key ->
                                key.is(Expr.Kind.COLUMN_REF) && key.path().equals(name.path()));
    }

    /// The item that a number stands for, or else the key itself.
    private static Expr place(Expr group, QueryNode select) {
        return group.digits()
                .filter(digits -> digits.matches("[1-9]\\d{0,3}"))
                .map(Integer::parseInt)
                .filter(number -> number <= select.items().size())
                .map(number -> select.items().get(number - 1))
                .orElse(group);
    }
}
