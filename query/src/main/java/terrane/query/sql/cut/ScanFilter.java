package terrane.query.sql.cut;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.query.sql.narrow.TimeBounds;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The conditions of a SELECT and of the subqueries below it: those that the scan computes, and the
/// others.
final class ScanFilter {
    private final FlatRelation relation;
    private final List<RowExpr> filters = new ArrayList<>();
    private final List<Runnable> changes = new ArrayList<>();
    private final List<Expr> others = new ArrayList<>();

    /// The planner's range lacks the conditions on the columns of views and subqueries.
    private final List<TimeRange> ranges = new ArrayList<>();

    private final List<String> reasons = new ArrayList<>();

    /// @param own the conditions of the SELECT
    /// @param isForRows if not, a [TagInSubquery] stays with DuckDB, which tests it once for a
    ///   group
    ScanFilter(
            FlatRelation relation,
            List<FlatRelation.Condition> own,
            CutScope scope,
            RowExprBuilder builder,
            boolean isForRows) {
        this.relation = relation;
        var time = relation.scan().table().schema().timeIndex();
        var bounds =
                new TimeBounds(
                        time,
                        node ->
                                node.isObject()
                                        && relation.stored(Expr.of(node)).equals(Optional.of(time)),
                        scope.now());
        ranges.add(relation.scan().spec().times());
        for (var condition : Stream.concat(relation.conditions().stream(), own.stream()).toList()) {
            var resolved = condition.resolved();
            ranges.add(bounds.of(resolved.node()));
            var filter =
                    (isForRows ? builder.tagInSubquery(resolved) : Optional.<RowExpr>empty())
                            .or(() ->
                                    builder.attempt(
                                            () -> builder.build(resolved, ScanType.BOOLEAN),
                                            reasons::add));
            if (filter.isPresent()) {
                filters.add(filter.get());
                changes.add(() -> condition.written().become(scope.binder().parse("true")));
            } else {
                others.add(resolved);
            }
        }
    }

    /// They remove what the scan computes.
    List<Runnable> changes() {
        return changes;
    }

    /// Resolved.
    List<Expr> others() {
        return others;
    }

    /// Why the first of the others stays with DuckDB.
    Optional<String> reason() {
        return reasons.stream().findFirst();
    }

    /// Of the planner's conditions on fields only those stay that can use an index, because the
    /// filters imply the others.
    PieceRequest request(List<Integer> columnIds, PieceRequest.Shape shape) {
        var spec = relation.scan().spec();
        var schema = relation.scan().table().schema();
        var conditions =
                spec.predicates().stream()
                        .filter(each ->
                                each instanceof Predicate.HasTerm
                                        || (shape instanceof PieceRequest.Shape.Filtered
                                                && (filters.isEmpty() || !others.isEmpty()))
                                        || schema.column(each.columnId()).orElseThrow().semantic()
                                                == Column.Semantic.TAG)
                        .toList();
        return new PieceRequest(
                new ScanRequest(
                        columnIds, TimeBounds.common(ranges.stream()), conditions, spec.limit()),
                filters,
                shape);
    }
}
