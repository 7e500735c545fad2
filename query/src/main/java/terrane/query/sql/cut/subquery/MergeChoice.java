package terrane.query.sql.cut.subquery;

import terrane.core.table.Column;
import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.SizeGuess;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Chooses the subquery of a FROM clause for a [SubqueryMerge], or the union that gets its joins.
/// In a join that is the one which seems to have the readings: the others filter its scan better as
/// they are.
public record MergeChoice(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
    /// @return its place among the relations that the joins [keep][JoinTree#kept]
    Optional<Integer> place() {
        return place(this::mayGain);
    }

    /// The same for a UNION ALL.
    public Optional<Integer> placeOfUnion() {
        return place(MergeChoice::isUnion);
    }

    private static boolean isUnion(RelationNode leaf) {
        return leaf.kind() == RelationNode.Kind.SUBQUERY
                && leaf.columnNames().isEmpty()
                && !leaf.node().has("sample")
                && InnerOrder.isUnionOfAll(leaf.query());
    }

    private Optional<Integer> place(Predicate<RelationNode> isCandidate) {
        var kept = JoinTree.kept(select.from());
        return IntStream.range(0, kept.size())
                .boxed()
                .filter(i -> !select.node().has("sample") && isCandidate.test(kept.get(i)))
                .max(Comparator.comparingLong(i -> tagCount(kept.get(i))))
                .filter(i -> seemsLargest(kept.get(i)));
    }

    /// Whether only joins, unions and subqueries keep it from being a [FlatRelation].
    private boolean mayGain(RelationNode leaf) {
        if (leaf.kind() != RelationNode.Kind.SUBQUERY
                || !leaf.columnNames().isEmpty()
                || leaf.node().has("sample")
                || !filtersAndProjects(leaf.query())) {
            return false;
        }
        var query = leaf.query();
        return query.from().kind() == RelationNode.Kind.JOIN
                || expressions(query).anyMatch(each -> each.has(Kind.SUBQUERY))
                || isUnion(query.from())
                || mayGain(query.from());
    }

    /// A subquery among the items could aggregate its rows, but not beside a plain column.
    private boolean filtersAndProjects(QueryNode query) {
        if (query.kind() != QueryNode.Kind.SELECT_NODE
                || !query.commonTables().isEmpty()
                || query.hasGroups()
                || Stream.of("modifiers", "qualify", "sample").anyMatch(query.node()::has)) {
            return false;
        }
        var items = query.items();
        return (items.stream().noneMatch(item -> item.has(Kind.SUBQUERY))
                        || (items.stream()
                                        .anyMatch(
                                                item -> item.isPlainStar() || isColumn(item, query))
                                && !Trees.isVolatile(query.node(), scope.functions())))
                && expressions(query)
                        .flatMap(Trees::parts)
                        .allMatch(part ->
                                part.is(Kind.SUBQUERY) || Trees.isPure(part, scope.functions()));
    }

    private static boolean isColumn(Expr item, QueryNode query) {
        return item.is(Kind.COLUMN_REF) && !Trees.hasAlias(item, query);
    }

    private static Stream<Expr> expressions(QueryNode query) {
        return Stream.concat(
                query.items().stream().filter(item -> !item.isPlainStar()),
                query.conditions().stream());
    }

    /// Of the table with the most tags whose rows it passes on; below zero if there is none.
    private long tagCount(RelationNode relation) {
        return flat(relation)
                .map(SizeGuess::tagCount)
                .orElseGet(() ->
                        passingSelects(relation)
                                .flatMap(each -> JoinTree.keptOrFilled(each.from()).stream())
                                .mapToLong(this::tagCount)
                                .max()
                                .orElse(-1));
    }

    /// Those of a subquery that neither group nor limit their rows.
    private Stream<QueryNode> passingSelects(RelationNode relation) {
        if (isUnion(relation)) {
            return Projection.branches(relation.query()).stream().filter(this::filtersAndProjects);
        }
        return mayGain(relation) ? Stream.of(relation.query()) : Stream.empty();
    }

    private Optional<FlatRelation> flat(RelationNode leaf) {
        return FlatRelation.of(leaf, scans, scope.binder());
    }

    private boolean seemsLargest(RelationNode leaf) {
        long tags = tagCount(leaf);
        return leaf.isAt(select.from())
                || (tags >= 0
                        && FullNames.leaves(select.from()).stream()
                                .flatMap(other -> flat(other).stream())
                                .noneMatch(other -> mayBeLarger(other, tags)));
    }

    private boolean mayBeLarger(FlatRelation other, long tags) {
        var all =
                Stream.concat(
                                FullNames.expressions(select).stream(),
                                select.from()
                                        .withParts()
                                        .flatMap(join -> join.conditions().stream()))
                        .toList();
        var keys =
                select.from()
                        .withParts()
                        .flatMap(join -> join.usingColumns().stream())
                        .map(name -> Expr.column(List.of(name)));
        var aggregates =
                all.stream()
                        .flatMap(Trees::parts)
                        .filter(part ->
                                part.is(Kind.WINDOW) || Trees.isAggregate(part, scope.functions()))
                        .flatMap(call -> call.arguments().stream());
        return SizeGuess.tagCount(other) > tags
                || reads(Stream.concat(all.stream(), keys), other, Column.Semantic.TIMESTAMP)
                || (SizeGuess.tagCount(other) == tags
                        && reads(aggregates, other, Column.Semantic.FIELD));
    }

    private static boolean reads(Stream<Expr> values, FlatRelation table, Column.Semantic kind) {
        return values.flatMap(each -> table.resolveColumns(each).stream())
                .flatMap(each -> table.storedIn(each).stream())
                .anyMatch(column -> column.semantic() == kind);
    }
}
