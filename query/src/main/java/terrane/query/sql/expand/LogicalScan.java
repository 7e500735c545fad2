package terrane.query.sql.expand;

import terrane.core.partition.PartitionExpr;
import terrane.core.scan.LabelTerms;
import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Column;
import terrane.core.table.Literal;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads a logical table from its physical one.
///
/// @param wanted what a query needs of the logical table
public record LogicalScan(Table table, ScanRequest wanted) {
    public Table physical() {
        return table.storage().orElseThrow().physical();
    }

    /// What the physical table must return. The query itself tests the conditions on labels; those
    /// that list values also choose the series.
    public ScanRequest spec() {
        var conditions = new ArrayList<Predicate>();
        conditions.add(
                new Predicate.Compare(
                        MetricTables.DATA_ID_COLUMN,
                        PartitionExpr.Operator.EQ,
                        new Literal.Text(table.storage().orElseThrow().dataId())));
        var onValues =
                wanted.predicates().stream().filter(each -> !isLabel(each.columnId())).toList();
        conditions.addAll(onValues);
        wanted.predicates().forEach(each -> onLabels(each).ifPresent(conditions::add));
        var columns =
                wanted.columnIds().stream()
                        .map(id -> isLabel(id) ? MetricTables.LABELS_COLUMN : id)
                        .distinct()
                        .sorted()
                        .toList();
        return new ScanRequest(
                columns,
                wanted.times(),
                conditions,
                onValues.equals(wanted.predicates()) ? wanted.limit() : ScanRequest.NO_LIMIT);
    }

    private Optional<Predicate> onLabels(Predicate predicate) {
        var column = table.schema().column(predicate.columnId()).orElseThrow();
        List<Literal> values =
                switch (predicate) {
                    case Predicate.In in -> in.values();
                    case Predicate.Compare(int _, var operator, var value) ->
                            operator == PartitionExpr.Operator.EQ ? List.of(value) : List.of();
                    case Predicate.IsNull _, Predicate.HasTerm _, Predicate.InShare _ -> List.of();
                };
        if (column.semantic() != Column.Semantic.TAG
                || !values.stream().allMatch(Literal.Text.class::isInstance)) {
            return Optional.empty();
        }
        return LabelTerms.predicate(
                column.name(), values.stream().map(text -> ((Literal.Text) text).value()).toList());
    }

    private static boolean isLabel(int columnId) {
        return columnId > MetricTables.HISTOGRAM_COLUMN;
    }

    /// Replaces a reference to the rows of [#spec] by a subquery with the logical columns.
    public void wrap(ObjectNode reference, String alias) {
        var rows = reference.deepCopy();
        rows.remove(List.of("column_name_alias", "sample"));
        var items =
                table.schema().columns().stream()
                        .map(column -> value(column).put("alias", column.name()))
                        .toList();
        reference
                .retain("column_name_alias", "sample")
                .setAll(SqlNodes.subquery(SqlNodes.select(items, rows), alias));
    }

    private ObjectNode value(Column column) {
        if (!wanted.columnIds().contains(column.id())) {
            return SqlNodes.integer(0); // only its name counts, which an error may suggest
        }
        if (column.semantic() != Column.Semantic.TAG) {
            return SqlNodes.column(column.name());
        }
        var pointer = "/" + column.name().replace("~", "~0").replace("/", "~1");
        return SqlNodes.call(
                "json_extract_string",
                SqlNodes.column(MetricTables.LABELS),
                SqlNodes.text(pointer));
    }
}
