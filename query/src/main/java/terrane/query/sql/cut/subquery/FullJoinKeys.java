package terrane.query.sql.cut.subquery;

import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Gives each side of `FULL JOIN … USING` the conditions of WHERE that read only its keys. Rows
/// that are joined have the same keys, so they meet such a condition together or not at all.
public final class FullJoinKeys {
    private FullJoinKeys() {}

    public static void apply(QueryNode select, CutScope scope) {
        var from = select.from();
        if (select.node().has("sample")
                || from.withParts()
                        .noneMatch(part -> isJoin(part) && part.joinType().equals("FULL"))
                || !from.withParts().allMatch(FullJoinKeys::isPlain)) {
            return;
        }
        var leaves = from.withParts().filter(part -> !isJoin(part)).toList();
        var conditions =
                Trees.conjuncts(select).stream()
                        .filter(each -> names(each).findAny().isPresent() && isPure(each, scope))
                        .filter(each -> names(each).allMatch(name -> isKey(name, from)))
                        .filter(each ->
                                names(each).allMatch(name -> hasOneType(name, leaves, scope)))
                        .toList();
        for (var leaf : conditions.isEmpty() ? List.<RelationNode>of() : leaves) {
            var rows = QueryNode.allOf(RelationNode.of(leaf.node().deepCopy()));
            conditions.forEach(each -> Trees.addCondition(rows, Trees.copy(each)));
            String name = leaf.name();
            leaf.node().removeAll().setAll(RelationNode.subquery(rows, name).node());
        }
    }

    private static boolean isJoin(RelationNode part) {
        return part.kind() == RelationNode.Kind.JOIN;
    }

    /// A subquery without a name gets one by its place.
    private static boolean isPlain(RelationNode part) {
        return isJoin(part) ? !JoinTree.plainType(part).isEmpty() : !part.name().isEmpty();
    }

    private static Stream<Expr> names(Expr condition) {
        return Trees.parts(condition).filter(Trees::isName);
    }

    private static boolean isPure(Expr condition, CutScope scope) {
        return !condition.has(Kind.LAMBDA)
                && Trees.parts(condition).allMatch(part -> Trees.isPure(part, scope.functions()));
    }

    /// Of all joins.
    private static boolean isKey(Expr name, RelationNode from) {
        return name.path().size() == 1
                && from.withParts()
                        .filter(FullJoinKeys::isJoin)
                        .allMatch(join ->
                                JoinTree.equalColumns(join).stream()
                                        .anyMatch(name.path().getFirst()::equalsIgnoreCase));
    }

    /// Whether that is one whose equal values are the same.
    private static boolean hasOneType(Expr name, List<RelationNode> leaves, CutScope scope) {
        var types =
                leaves.stream()
                        .map(leaf -> QueryNode.select(List.of(Trees.copy(name)), leaf))
                        .map(query ->
                                Optional.of(query)
                                        .filter(scope::canShare)
                                        .flatMap(scope::typeAlone))
                        .distinct()
                        .toList();
        return types.size() == 1
                && types.getFirst()
                        .filter(type ->
                                type.equals(SqlType.TEXT)
                                        || type.equals(SqlType.DATE)
                                        || type.isInteger()
                                        || type.isTimestamp())
                        .isPresent();
    }
}
