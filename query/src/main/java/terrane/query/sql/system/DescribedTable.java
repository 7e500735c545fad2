package terrane.query.sql.system;

import terrane.core.TableId;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.query.plan.TableLookup;
import terrane.query.sql.system.choice.TableChoice;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A table or a view, as the catalogs of clients list it.
///
/// @param table empty for a view. For a logical table, it may be another one that differs only in
///   its name and its rows
public record DescribedTable(
        TableName name, long oid, List<Column> columns, Optional<Table> table) {
    private static final int SHAPES_MAX = 1_024;

    private record LogicalShape(TableId physical, List<String> labels) {}

    /// Tables with regions, logical ones, and then views; none that were dropped. Logical tables
    /// are made only when they are read, because there may be a million.
    public static Stream<DescribedTable> find(TableLookup tables, TableChoice choice) {
        if (choice.equals(TableChoice.none())) {
            return Stream.empty();
        }
        var stored =
                tables.all().stream()
                        .map(each -> of(each.name(), VirtualRow.unsigned(each.id()), each))
                        .filter(each -> choice.has(each.name, each.oid));
        var directory = tables.directory();
        var shapes = new HashMap<LogicalShape, Table>();
        var logical =
                directory
                        .logicalTables(choice)
                        .flatMap(each ->
                                alike(each.name(), tables, shapes)
                                        .map(table -> of(each.name(), each.oid(), table))
                                        .stream());
        var views =
                directory
                        .views(choice)
                        .flatMap(each ->
                                tables
                                        .view(each.name())
                                        .map(view ->
                                                new DescribedTable(
                                                        each.name(),
                                                        each.oid(),
                                                        view.columns(),
                                                        Optional.empty()))
                                        .stream());
        return Stream.concat(Stream.concat(stored, logical), views)
                .filter(each -> !each.name.isDropped());
    }

    private static DescribedTable of(TableName name, long oid, Table table) {
        return new DescribedTable(name, oid, table.schema().columns(), Optional.of(table));
    }

    /// Most metrics have the labels of many others, and to make a schema takes far longer than to
    /// find it.
    private static Optional<Table> alike(
            TableName name, TableLookup tables, Map<LogicalShape, Table> shapes) {
        var key = ObjectKey.table(name);
        var object = tables.object(key);
        if (!(object.orElse(null) instanceof CatalogObject.LogicalTable logical)) {
            return Optional.empty();
        }
        var shape = new LogicalShape(logical.physical(), logical.labels());
        if (shapes.containsKey(shape)) {
            return Optional.of(shapes.get(shape));
        }
        if (shapes.size() == SHAPES_MAX) {
            shapes.clear();
        }
        var table = tables.table(name);
        // It may have got a label meanwhile.
        table.filter(_ -> tables.object(key).equals(object))
                .ifPresent(made -> shapes.put(shape, made));
        return table;
    }
}
