package terrane.query.sql.cut;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A condition that a tag has one of the texts of a subquery: `IN (SELECT …)` or `= (SELECT …)`.
///
/// @param texts stands alone, and has a row for each
record TagInSubquery(Column tag, QueryNode texts) {
    /// @param condition resolved
    /// @return empty if it has another form
    static Optional<TagInSubquery> of(Expr condition, FlatRelation relation, CutScope scope) {
        var node = condition.node();
        if (condition.is(Kind.SUBQUERY)
                && node.path("subquery_type").asString("").equals("ANY")
                && node.path("comparison_type").asString("").equals("COMPARE_EQUAL")) {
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

    /// With a collation, other texts would be equal too. A common table expression would be
    /// computed once more, and could have other rows than for its other readers.
    private static Optional<TagInSubquery> of(
            Optional<Column> column, QueryNode query, CutScope scope) {
        return column.filter(tag ->
                        tag.semantic() == Column.Semantic.TAG && tag.type() == ColumnType.STRING)
                .filter(_ -> scope.typeAlone(query).filter(SqlType.TEXT::equals).isPresent())
                .filter(_ -> scope.commonTables().around(query).equals(query))
                .map(tag -> new TagInSubquery(tag, query))
                .filter(found ->
                        !found.texts.node().toString().toLowerCase(Locale.ROOT).contains("collat"));
    }
}
