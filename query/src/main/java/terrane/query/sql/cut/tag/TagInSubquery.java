package terrane.query.sql.cut.tag;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Optional;

/// A condition that a tag has one of the texts of a subquery: `IN (SELECT …)` or `= (SELECT …)`.
///
/// @param texts stands alone, and has a row for each
public record TagInSubquery(Column tag, QueryNode texts) {
    /// @param condition resolved
    /// @return empty if it has another form
    public static Optional<TagInSubquery> of(
            Expr condition, FlatRelation relation, CutScope scope) {
        if (Trees.isInSubquery(condition)) {
            return of(relation.stored(condition.child()), condition.subquery().copy(), scope);
        }
        if (!condition.isForm("COMPARE_EQUAL")) {
            return Optional.empty();
        }
        var sides = condition.operands();
        var ordered = sides.getFirst().is(Kind.SUBQUERY) ? sides.reversed() : sides;
        return ordered.getLast().is(Kind.SUBQUERY) && ordered.getLast().isScalarSubquery()
                ? of(
                        relation.stored(ordered.getFirst()),
                        QueryNode.select(
                                List.of(Trees.copy(ordered.getLast())), RelationNode.none()),
                        scope)
                : Optional.empty();
    }

    private static Optional<TagInSubquery> of(
            Optional<Column> column, QueryNode query, CutScope scope) {
        return column.filter(tag ->
                        tag.semantic() == Column.Semantic.TAG && tag.type() == ColumnType.STRING)
                .filter(_ -> scope.typeAlone(query).filter(SqlType.TEXT::equals).isPresent())
                .filter(_ -> scope.canShare(query))
                .map(tag -> new TagInSubquery(tag, query));
    }
}
