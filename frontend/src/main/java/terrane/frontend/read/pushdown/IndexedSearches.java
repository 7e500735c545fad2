package terrane.frontend.read.pushdown;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.Windows;
import terrane.core.scan.Words;
import terrane.core.table.Column;
import terrane.core.table.Literal;
import terrane.core.table.TableSchema;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Repeats the filters of a piece that an index of words can serve as predicates, by which a region
/// skips rows. It sees the filters last, so also those from views, joins and subqueries.
final class IndexedSearches {
    private IndexedSearches() {}

    /// Filters above a window do not count: it needs the rows around those that they leave.
    static PieceRequest add(PieceRequest request, TableSchema schema) {
        var rows = request.rows();
        var searches =
                request.windows().map(Windows::filters).orElse(request.filters()).stream()
                        .flatMap(filter -> implied(filter).stream())
                        .filter(test -> test.texts().size() <= Words.SEARCHED_TEXTS_MAX)
                        .filter(test ->
                                schema.column(test.columnId())
                                        .filter(Column::hasWordIndex)
                                        .isPresent())
                        .map(IndexedSearches::predicate)
                        .toList();
        if (searches.isEmpty()) {
            return request;
        }
        var all = Stream.concat(rows.predicates().stream(), searches.stream()).distinct().toList();
        return request.withRows(new ScanRequest(rows.columnIds(), rows.times(), all, rows.limit()));
    }

    /// Tests for values or terms, each of which is true if the filter is.
    private static List<RowExpr.TextTest> implied(RowExpr filter) {
        if (filter instanceof RowExpr.TextTest test) {
            boolean isSearch =
                    test.relation() == RowExpr.TextRelation.EQUAL
                            || test.relation() == RowExpr.TextRelation.HAS_TERM;
            return isSearch && !test.texts().isEmpty() ? List.of(test) : List.of();
        }
        if (!(filter instanceof RowExpr.Call(var operation, var operands))
                || (operation != RowExpr.Operation.AND && operation != RowExpr.Operation.OR)) {
            return List.of();
        }
        var left = implied(operands.getFirst());
        var right = implied(operands.getLast());
        return operation == RowExpr.Operation.AND
                ? Stream.concat(left.stream(), right.stream()).toList()
                : left.stream().flatMap(test -> union(test, right).stream()).toList();
    }

    /// With the first of the others that differs only in its texts.
    private static Optional<RowExpr.TextTest> union(
            RowExpr.TextTest test, List<RowExpr.TextTest> others) {
        return others.stream()
                .filter(other ->
                        other.columnId() == test.columnId() && other.relation() == test.relation())
                .findFirst()
                .map(other -> Stream.concat(test.texts().stream(), other.texts().stream()).toList())
                .map(texts -> new RowExpr.TextTest(test.columnId(), test.relation(), texts));
    }

    private static Predicate predicate(RowExpr.TextTest test) {
        return test.relation() == RowExpr.TextRelation.HAS_TERM
                ? new Predicate.HasTerm(test.columnId(), test.texts())
                : new Predicate.In(
                        test.columnId(),
                        test.texts().stream().<Literal>map(Literal.Text::new).toList());
    }
}
