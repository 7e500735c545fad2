package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.PieceRequest.SortKey;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.ConstantEvaluator;
import terrane.query.sql.analyze.PredicatePushdown;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Cuts below a SELECT that needs rows as they are: the scan filters them, and leaves out those
/// that a LIMIT would.
final class RowsCut {
    /// Each thread of each region keeps so many rows.
    private static final int LIMIT_MAX = 1 << 14;

    private final SelectSource source;
    private final QueryNode select;
    private final CutScope scope;
    private final RowExprBuilder builder;

    RowsCut(SelectSource source, CutScope scope) {
        this.source = source;
        this.select = source.select();
        this.scope = scope;
        this.builder = new RowExprBuilder(source.relation(), scope);
    }

    /// @param noGroups why the scan makes none, if the SELECT does
    Cut cut(Optional<String> noGroups) {
        var relation = source.relation();
        var filter = new ScanFilter(relation, source.conditions(), scope, builder);
        var reasons = new ArrayList<>(noGroups.or(filter::reason).stream().toList());
        var top =
                reasons.isEmpty()
                        ? builder.attempt(this::top, reasons::add)
                        : Optional.<Shape>empty();
        return new Cut(
                relation.scan(),
                relation.mention(),
                filter.request(columnIds(relation.scan()), top.orElseGet(Shape.Filtered::new)),
                List.of(),
                builder.lateConstants(),
                filter.changes(),
                top.isPresent() ? "DuckDB takes the first of these rows" : reasons.getFirst());
    }

    /// For a mention that stands in no [SelectSource].
    static Cut whole(TableScan scan, RelationNode mention) {
        var spec = scan.spec();
        var rows = new ScanRequest(columnIds(scan), spec.times(), spec.predicates(), spec.limit());
        var request = new PieceRequest(rows, List.of(), new Shape.Filtered());
        return new Cut(
                scan,
                mention,
                request,
                List.of(),
                List.of(),
                List.of(),
                "a join or a sample needs its rows");
    }

    private static List<Integer> columnIds(TableScan scan) {
        return atLeastOne(scan.spec().columnIds(), scan);
    }

    /// DuckDB takes no rows without columns.
    static List<Integer> atLeastOne(List<Integer> columnIds, TableScan scan) {
        return columnIds.isEmpty() ? List.of(scan.table().schema().timeIndex().id()) : columnIds;
    }

    private Shape top() {
        unless(!source.isJoined(), "a join needs its rows");
        unless(!select.node().has("qualify"), "QUALIFY needs all rows");
        Trees.results(select).stream()
                .filter(each -> !each.isPlainStar())
                .flatMap(Trees::parts)
                .filter(part -> !part.is(Kind.SUBQUERY))
                .forEach(scope::checkPart);
        var limit = Trees.modifier(select, "LIMIT_MODIFIER").filter(PredicatePushdown::isLimit);
        var count =
                limit.flatMap(each ->
                        ConstantEvaluator.count(each.path("limit"))
                                .flatMap(rows ->
                                        (each.has("offset")
                                                        ? ConstantEvaluator.count(
                                                                each.path("offset"))
                                                        : Optional.of(0L))
                                                .map(offset -> offset + rows)));
        unless(count.isPresent(), "it needs all of its rows");
        unless(count.orElseThrow() <= LIMIT_MAX, "its LIMIT is above " + LIMIT_MAX);
        var orders =
                Trees.modifier(select, "ORDER_MODIFIER").stream()
                        .flatMap(each -> each.path("orders").valueStream());
        return new Shape.Top(orders.map(this::key).toList(), count.orElseThrow().intValue());
    }

    /// As in PostgreSQL, a null is greater than every value.
    private SortKey key(JsonNode order) {
        var written = Expr.of(order.path("expression"));
        var item = Trees.itemAt(select, written).or(() -> Trees.itemCalled(select, written));
        unless(
                item.isPresent() || Trees.parts(written).noneMatch(this::hasTwoMeanings),
                "it sorts by a name that means two things");
        var value = source.resolve(item.orElse(written));
        unless(!source.relation().storedIn(value).isEmpty(), "it sorts by no column");
        var text = source.relation().stored(value).filter(column -> column.type().isText());
        boolean isDescending = Trees.isDescending(order);
        String nulls = order.path("null_order").asString("");
        return new SortKey(
                text.<RowExpr>map(column -> new RowExpr.Stored(column.id()))
                        .orElseGet(() -> builder.build(value)),
                isDescending,
                nulls.endsWith("FIRST") || (isDescending && !nulls.endsWith("LAST")));
    }

    private boolean hasTwoMeanings(Expr name) {
        return Trees.itemCalled(select, name).isPresent()
                && source.relation().column(name).isPresent();
    }
}
