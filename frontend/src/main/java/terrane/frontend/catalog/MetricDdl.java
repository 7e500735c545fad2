package terrane.frontend.catalog;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.partition.PartitionOptions;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.KeptOption;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableSchema;
import terrane.query.promql.Labels;
import terrane.wire.message.FrontendRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Decides what CREATE and ALTER mean for physical and logical tables.
final class MetricDdl {
    private MetricDdl() {}

    /// Tags and a partition rule by tags are GreptimeDB's way; of these only the number of regions
    /// counts.
    static FrontendRequest.CreateTable physical(FrontendRequest.CreateTable request) {
        var schema = request.schema();
        var fields = schema.fields().stream().filter(field -> !isHistogram(field)).toList();
        if (fields.size() != 1 || fields.getFirst().type() != ColumnType.FLOAT64) {
            throw invalid("a physical table has one field, of type DOUBLE");
        }
        var plain =
                MetricTables.physicalSchema(
                        schema.timeIndex(), fields.getFirst(), schema.mergeMode());
        var columns = new ArrayList<>(plain.columns());
        if (hasHistograms(schema)) {
            columns.add(MetricTables.HISTOGRAM_FIELD);
        }
        return new FrontendRequest.CreateTable(
                request.name(),
                new TableSchema(plain.version(), columns, plain.mergeMode()),
                request.partitions().hash().isPresent()
                        ? PartitionRule.hashed(
                                MetricTables.HASH, request.partitions().regionCount())
                        : MetricTables.partitions(request.partitions().regionCount()),
                request.options(),
                request.ifNotExists());
    }

    static boolean hasHistograms(TableSchema wanted) {
        return wanted.fields().stream().anyMatch(MetricDdl::isHistogram);
    }

    static boolean addsHistograms(List<TableAlteration> alterations) {
        return alterations.stream()
                .anyMatch(each ->
                        each instanceof TableAlteration.AddColumn add && isHistogram(add.column()));
    }

    private static boolean isHistogram(Column column) {
        return column.name().equals(MetricTables.HISTOGRAM)
                && column.type().equals(ColumnType.BINARY)
                && column.semantic() == Column.Semantic.FIELD
                && column.defaultValue().isEmpty();
    }

    static CatalogObject.LogicalTable logical(
            FrontendRequest.CreateTable request, Table physical, Randomness randomness) {
        if (!physical.isPhysical()) {
            throw invalid(
                    "table '%s' was not created with physical_metric_table"
                            .formatted(physical.name().table()));
        }
        if (!timeAndFields(request.schema()).equals(timeAndFields(physical.schema()))) {
            throw invalid(
                    "a logical table has the time index and the field of its physical one: "
                            + timeAndFields(physical.schema()));
        }
        request.options()
                .forEach((name, value) -> {
                    if (name.startsWith(KeptOption.SEMANTIC)) {
                        throw invalid("a logical table keeps no options; leave out " + name);
                    }
                    if ((name.matches("ttl|append_mode|merge_mode|followers")
                                    || PartitionOptions.isOne(name))
                            && !value.equals(physical.options().get(name))) {
                        throw invalid(
                                "set '%s' on the physical table; it holds for all logical ones"
                                        .formatted(name));
                    }
                });
        var labels =
                request.schema().columns().stream()
                        .filter(each -> each.semantic() == Column.Semantic.TAG || isHistogram(each))
                        .map(MetricDdl::label)
                        .sorted()
                        .toList();
        return new CatalogObject.LogicalTable(
                request.name(),
                physical.id(),
                MetricTables.newDataId(request.name().table(), randomness),
                labels);
    }

    private static List<String> timeAndFields(TableSchema schema) {
        return Stream.concat(Stream.of(schema.timeIndex()), schema.fields().stream())
                .filter(column -> !isHistogram(column))
                .map(column -> column.name() + " " + column.typeLabel())
                .toList();
    }

    private static String label(Column column) {
        if (isHistogram(column)) {
            return column.name();
        }
        if (column.semantic() != Column.Semantic.TAG
                || column.type() != ColumnType.STRING
                || column.defaultValue().isPresent()
                || column.name().equals(Labels.NAME)) {
            throw invalid(
                    ("a logical table takes only labels: STRING PRIMARY KEY without a default;"
                                    + " column '%s' is none")
                            .formatted(column.name()));
        }
        return column.name();
    }

    /// The labels that an ALTER adds to a logical table.
    static List<String> addedLabels(Table table, List<TableAlteration> alterations) {
        var labels = new ArrayList<String>();
        for (var alteration : alterations) {
            if (!(alteration instanceof TableAlteration.AddColumn add)) {
                throw invalid(
                        "a logical table can only get more labels or another name; set options on"
                                + " its physical table");
            }
            var name = label(add.column());
            if (!add.ifNotExists() && table.schema().column(name).isPresent()) {
                throw TerraneException.rejected(
                        ErrorCode.COLUMN_EXISTS, "column '%s' exists", name);
            }
            labels.add(name);
        }
        return labels;
    }

    /// Refuses what would change the columns of a physical table, or the engine of any.
    static void check(Table table, TableAlteration alteration) {
        if (alteration instanceof TableAlteration.SetOption(var name, _)) {
            if (name.equals(MetricTables.PHYSICAL) || name.equals(MetricTables.LOGICAL)) {
                throw invalid("'%s' cannot be changed; create another table".formatted(name));
            }
        } else if (table.isPhysical()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "the columns of a physical table never change; add labels to its logical"
                            + " tables");
        }
    }

    private static TerraneException invalid(String text) {
        return new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, text, null);
    }
}
