package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType.Physical;
import terrane.core.table.TableSchema;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.RowQuery;
import terrane.query.sql.simple.SimpleSelect.Item;
import terrane.query.sql.simple.SimpleSelect.SortKey;

import java.util.HashSet;
import java.util.List;

/// Makes a [RowQuery] of a [SimpleSelect] without aggregates.
final class RowQueryBuilder {
    private static final String LAST =
            "its DISTINCT ON does not ask for the last row of each value of some tags";

    private final SimpleSelect select;
    private final TableSchema schema;

    RowQueryBuilder(SimpleSelect select) {
        this.select = select;
        this.schema = select.table().schema();
    }

    RowQuery build() {
        unless(select.groups().isEmpty(), "it has GROUP BY without aggregates");
        unless(
                select.items().stream().allMatch(item -> item.alias().isEmpty()),
                "it renames a column");
        var columns =
                select.items().isEmpty()
                        ? schema.columns()
                        : columns(select.items().stream().map(Item::expression).toList());
        long offset = select.offset().orElse(0);
        var rows =
                new ScanRequest(
                        columns.stream().map(Column::id).toList(),
                        select.conditions().times(),
                        select.conditions().predicates(),
                        select.limit().isEmpty()
                                ? ScanRequest.NO_LIMIT
                                : select.limit().getAsLong() + offset);
        var selection = select.distinct().isEmpty() ? order() : last(rows);
        return new RowQuery(select.table(), new RowRequest(rows, selection), offset);
    }

    private Column column(SimpleExpression expression) {
        if (!(expression instanceof SimpleExpression.Name name) || name.mayBeFunction()) {
            throw new OtherQueryException("it has an expression where only a column can be");
        }
        return schema.column(name.identifier())
                .orElseThrow(() ->
                        new OtherQueryException("it names a column that the table does not have"));
    }

    /// DuckDB would rename a column that is selected twice.
    private List<Column> columns(List<SimpleExpression> expressions) {
        var columns = expressions.stream().map(this::column).toList();
        unless(new HashSet<>(columns).size() == columns.size(), "it names a column twice");
        return columns;
    }

    private boolean isTime(SortKey key) {
        return column(key.expression()).equals(schema.timeIndex());
    }

    private Selection order() {
        var orders = select.orders();
        if (orders.isEmpty()) {
            return new Selection.All();
        }
        unless(
                orders.size() == 1 && isTime(orders.getFirst()),
                "it is sorted by another column than the time index");
        return new Selection.ByTime(orders.getFirst().isDescending());
    }

    private Selection last(ScanRequest rows) {
        var distinct = columns(select.distinct());
        var orders = select.orders();
        unless(orders.size() == distinct.size() + 1, LAST);
        unless(isTime(orders.getLast()) && orders.getLast().isDescending(), LAST);
        var first = orders.subList(0, distinct.size());
        var tags = columns(first.stream().map(SortKey::expression).toList());
        unless(tags.containsAll(distinct) && first.stream().noneMatch(SortKey::isDescending), LAST);
        for (var tag : tags) {
            unless(
                    tag.semantic() == Semantic.TAG && tag.type().physical() != Physical.DOUBLE,
                    LAST);
        }
        for (var predicate : rows.predicates()) {
            unless(
                    schema.column(predicate.columnId()).orElseThrow().semantic() == Semantic.TAG,
                    "it has a condition on a field and wants the last rows");
        }
        return new Selection.Last(tags.stream().map(Column::id).toList());
    }
}
