package terrane.query.sql.cut.tag;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MetricTables;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.relation.WindowedScan;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A condition on tags that the scan does not compute, such as `lower(host) = 'a'`. DuckDB tests it
/// once for each value that these tags have, and the scan gets the values that pass.
///
/// @param resolved reads the tags, and nothing else
public record TagCondition(
        List<Column> tags, Expr resolved, FlatRelation relation, Optional<WindowedScan> windowed) {
    /// @return empty if it has another form
    public static Optional<TagCondition> of(Expr resolved, FlatRelation relation, CutScope scope) {
        return withSubqueries(resolved, relation, scope).filter(_ -> !resolved.has(Kind.SUBQUERY));
    }

    /// It may have subqueries, as `host NOT IN (SELECT …)` does. The rest must not test it again,
    /// because these could have other rows there.
    public static Optional<TagCondition> withSubqueries(
            Expr resolved, FlatRelation relation, CutScope scope) {
        var tags = relation.storedIn(resolved);
        boolean isOfTags =
                !tags.isEmpty()
                        && tags.stream().allMatch(tag -> tag.semantic() == Column.Semantic.TAG)
                        && !relation.hasForeignName(resolved)
                        && !resolved.has(Kind.LAMBDA) // its parameters may look like columns
                        && Trees.parts(resolved)
                                .allMatch(part ->
                                        part.is(Kind.SUBQUERY)
                                                ? scope.canShare(part.subquery())
                                                : scope.isPure(part));
        return Optional.of(
                        new TagCondition(tags, resolved, relation, scope.windowed(relation.scan())))
                .filter(_ -> isOfTags);
    }

    /// Whether the values of one tag decide it.
    public boolean isExact() {
        return tags.size() == 1 && textTags().size() == 1;
    }

    /// The tags whose values are worth listing. Those of a physical table's labels are as many as
    /// its series.
    public List<Column> textTags() {
        boolean isPhysical = relation.scan().table().isPhysical();
        return tags.stream()
                .filter(tag -> tag.type() == ColumnType.STRING)
                .filter(tag -> !isPhysical || tag.id() != MetricTables.LABELS_COLUMN)
                .toList();
    }

    /// The labels whose values are worth listing. That reads each series of the metric, and a
    /// negation mostly leaves them all.
    public List<Expr> labels() {
        boolean isNegation =
                Stream.of(
                                "COMPARE_NOTEQUAL",
                                "COMPARE_NOT_IN",
                                "OPERATOR_NOT",
                                "OPERATOR_IS_NOT_NULL")
                        .anyMatch(resolved::isForm);
        return isNegation || LabelReads.listed(resolved, relation).isPresent()
                ? List.of()
                : LabelReads.within(resolved, relation);
    }

    /// The values that one of the tags has where the condition holds.
    ///
    /// @param others resolved conditions of the same rows, which spare the scan some series
    public QueryNode passing(Column tag, List<Expr> others) {
        return passing(Expr.column(List.of(FlatRelation.OWN, tag.name())), others);
    }

    /// The same for one of the [#labels].
    public QueryNode passing(Expr value, List<Expr> others) {
        var conditions = Stream.concat(Stream.of(resolved), others.stream()).toList();
        var items = List.of(relation.written(value));
        return Trees.distinct(select(items, relation, windowed, conditions));
    }

    /// A query of the same table that stands alone.
    ///
    /// @param items see [FlatRelation#written]
    /// @param conditions resolved
    public static QueryNode select(
            List<Expr> items,
            FlatRelation relation,
            Optional<WindowedScan> windowed,
            List<Expr> conditions) {
        var table = RelationNode.of(relation.mention().node().deepCopy());
        windowed.ifPresent(scan -> table.readTemporary(scan.base()));
        table.nameAs(FlatRelation.OWN);
        return Trees.select(items, table, conditions.stream().map(relation::written).toList());
    }
}
