package terrane.engine.backup;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogContent;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.Database;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.catalog.CatalogObject.View;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Table;
import terrane.core.table.TableName;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Decides which tables and objects a backup has, and in which order the tables are copied. It
/// reads nothing itself.
public final class BackupScope {
    private final CatalogContent before;
    private final Optional<List<TableName>> named;

    /// For each table, also a logical one, the table that has its rows.
    private final Map<TableName, Table> stored = new HashMap<>();

    private final List<Table> tables;

    /// @param before the catalog before the first snapshot
    /// @param named empty for the whole cluster
    /// @throws TerraneException.Rejected if a named table does not exist
    public BackupScope(CatalogContent before, Optional<List<TableName>> named) {
        this.before = before;
        this.named = named;
        var byId = before.tables().stream().collect(Collectors.toMap(Table::id, table -> table));
        before.tables().forEach(table -> stored.put(table.name(), table));
        for (var object : before.objects()) {
            if (object instanceof LogicalTable table && byId.containsKey(table.physical())) {
                stored.put(table.name(), byId.get(table.physical()));
            }
        }
        tables =
                named.map(names -> names.stream().map(this::find).distinct().toList())
                        .orElse(before.tables());
    }

    private Table find(TableName name) {
        var table = stored.get(name);
        if (table == null) {
            throw TerraneException.rejected(
                    ErrorCode.TABLE_NOT_FOUND, "no such table; check --table and --db: %s", name);
        }
        return table;
    }

    private TableName storedName(TableName name) {
        return stored.containsKey(name) ? find(name).name() : name;
    }

    public List<Table> tables() {
        return tables;
    }

    /// The named tables that are logical ones, with the names of their physical tables.
    public Map<TableName, TableName> logicalNames() {
        var names = new TreeMap<TableName, TableName>();
        named.orElse(List.of()).stream()
                .filter(name -> !storedName(name).equals(name))
                .forEach(name -> names.put(name, storedName(name)));
        return names;
    }

    /// Returns the tables in groups, to be copied one group after the other: the sinks of flows
    /// before their sources. A sink in the backup then has no result of rows that its source lacks,
    /// and the restored flow computes what the sink lacks.
    public List<List<Table>> groups() {
        var groups = new ArrayList<List<Table>>();
        var left = tables;
        while (!left.isEmpty()) {
            var waiting = sourcesOf(left.stream().map(Table::name).collect(Collectors.toSet()));
            var next = left.stream().filter(table -> !waiting.contains(table.name())).toList();
            if (next.isEmpty()) {
                groups.add(left); // flows that feed each other have no order
                break;
            }
            groups.add(next);
            left = left.stream().filter(table -> waiting.contains(table.name())).toList();
        }
        return groups;
    }

    private Set<TableName> sourcesOf(Set<TableName> sinks) {
        return before.objects().stream()
                .filter(Flow.class::isInstance)
                .map(Flow.class::cast)
                .filter(flow -> sinks.contains(storedName(flow.options().sink())))
                .flatMap(flow -> flow.sources().stream())
                .map(this::storedName)
                .collect(Collectors.toSet());
    }

    /// Returns the objects of the backup. Flows are as they were before the snapshots, so that
    /// their sinks have all that their offsets claim. Logical tables are as they were after them,
    /// so that every metric and label in the files is known.
    ///
    /// @param copied the tables as their snapshots have them
    /// @param after the catalog after the last snapshot
    public List<CatalogObject> objects(List<Table> copied, CatalogContent after) {
        var ids = copied.stream().map(Table::id).collect(Collectors.toSet());
        var names = copied.stream().map(Table::name).collect(Collectors.toSet());
        var objects = new TreeMap<ObjectKey, CatalogObject>();
        if (named.isEmpty()) {
            before.objects().stream()
                    .filter(object -> !(object instanceof LogicalTable))
                    .forEach(object -> objects.put(object.key(), object));
        }
        for (var object : after.objects()) {
            if (object instanceof LogicalTable table && ids.contains(table.physical())) {
                objects.put(table.key(), table);
                objects.remove(ObjectKey.view(table.name()));
            }
        }
        // A name may have passed from one kind to another meanwhile.
        objects.values()
                .removeIf(object ->
                        (object instanceof LogicalTable || object instanceof View)
                                && names.contains(object.key().name()));
        var schemas = new ArrayList<>(names.stream().map(TableName::schema).toList());
        objects.keySet().forEach(key -> schemas.add(key.name().schema()));
        schemas.forEach(schema ->
                objects.computeIfAbsent(ObjectKey.database(schema), key -> database(key, after)));
        return List.copyOf(objects.values());
    }

    private static CatalogObject database(ObjectKey key, CatalogContent catalog) {
        return catalog.objects().stream()
                .filter(object -> object.key().equals(key))
                .findFirst()
                .orElseGet(() -> new Database(key.shortName(), new TreeMap<>()));
    }
}
