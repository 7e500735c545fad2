package terrane.frontend.catalog;

import org.jspecify.annotations.Nullable;

import terrane.core.LeaderHint;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.access.Access;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.catalog.logical.LogicalEntry;
import terrane.core.catalog.logical.LogicalTableMap;
import terrane.core.catalog.logical.LogicalTablePage;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.wire.message.FrontendRequest.CatalogChanges;
import terrane.wire.message.FrontendRequest.TableDescription;
import terrane.wire.message.UnreadableRecordReport;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The tables and leaders that a frontend knows, merged from replies of the metasrv and hints of
/// datanodes in any order. Not thread-safe.
final class CatalogView {
    private final Map<TableId, Table> tables = new HashMap<>();
    private final TreeMap<TableName, Table> names = new TreeMap<>();
    private final Map<RegionId, RegionLeader> leaders = new HashMap<>();
    private final Map<RegionId, UnreadableRecordReport> waiting = new HashMap<>();
    private final LogicalTableMap logicalTables = new LogicalTableMap();

    /// All but the logical tables.
    private final TreeMap<ObjectKey, CatalogObject> objects = new TreeMap<>();

    private @Nullable LazyDirectory directory;
    private Access access = Access.OPEN;
    private long version;
    private boolean loaded;

    /// The metasrv's catalog version that this view contains; 0 before the first reply.
    long version() {
        return version;
    }

    long metricsRevision() {
        return logicalTables.revision();
    }

    boolean loaded() {
        return loaded;
    }

    /// Who may do what.
    Access access() {
        return access;
    }

    Optional<Table> table(TableName name) {
        var stored = names.get(name);
        return stored == null ? logicalTables.get(name).flatMap(this::table) : Optional.of(stored);
    }

    private Optional<Table> table(CatalogObject.LogicalTable logical) {
        return table(logical.physical())
                .map(physical ->
                        MetricTables.logical(
                                logical.name(),
                                logical.labels(),
                                new Table.Storage(physical, logical.dataId())));
    }

    Optional<Table> table(TableId id) {
        return Optional.ofNullable(tables.get(id));
    }

    Optional<CatalogObject> object(ObjectKey key) {
        return key.kind() == ObjectKey.Kind.TABLE
                ? logicalTables.get(key.name()).map(CatalogObject.class::cast)
                : Optional.ofNullable(objects.get(key));
    }

    /// Those of a class, in order of their keys. Later changes do not affect the stream, and it
    /// makes each logical table only when it is read.
    <T extends CatalogObject> Stream<T> objects(Class<T> kind) {
        var logical =
                kind.isAssignableFrom(CatalogObject.LogicalTable.class)
                        ? logicalTables.entries().<CatalogObject>map(LogicalEntry::toTable)
                        : Stream.<CatalogObject>empty();
        var border = ObjectKey.table(new TableName("", "", ""));
        var before = List.copyOf(objects.headMap(border).values());
        var behind = List.copyOf(objects.tailMap(border).values());
        return Stream.concat(Stream.concat(before.stream(), logical), behind.stream())
                .filter(kind::isInstance)
                .map(kind::cast);
    }

    Stream<CatalogObject> objectsIn(String schema) {
        var others =
                objects.values().stream().filter(each -> each.key().name().schema().equals(schema));
        return Stream.concat(others.toList().stream(), logicalIn(schema, List.of("")));
    }

    Stream<CatalogObject.LogicalTable> logicalIn(String schema, List<String> prefixes) {
        return logicalTables.startingWith(schema, prefixes).map(LogicalEntry::toTable);
    }

    /// The same one until a logical table or the name of a view changes.
    LazyDirectory directory() {
        var views = objects(ObjectKey.Kind.VIEW).stream().map(each -> each.key().name()).toList();
        if (directory == null || !directory.isOf(views, logicalTables)) {
            directory = new LazyDirectory(views, logicalTables);
        }
        return directory;
    }

    /// @param kind not that of logical tables
    List<CatalogObject> objects(ObjectKey.Kind kind) {
        var first = new ObjectKey(kind, new TableName("", "", ""));
        return objects.tailMap(first).values().stream()
                .takeWhile(object -> object.key().kind() == kind)
                .toList();
    }

    List<Table> tables() {
        return List.copyOf(names.values());
    }

    Optional<RegionLeader> leader(RegionId region) {
        return Optional.ofNullable(leaders.get(region));
    }

    /// The unreadable log record because of which the region has no leader.
    Optional<UnreadableRecordReport> unreadableRecord(RegionId region) {
        return Optional.ofNullable(waiting.get(region));
    }

    /// @return whether anything may have changed. A reply older than this view is ignored, because
    ///   the newer one contained all of it
    boolean merge(CatalogChanges changes) {
        return merge(changes, List.of());
    }

    /// @param pages the changes of logical tables; empty if `changes` has them
    boolean merge(CatalogChanges changes, List<LogicalTablePage> pages) {
        if (loaded && changes.version() <= version) {
            return false;
        }
        if (changes.complete()) {
            var ids = changes.changed().stream().map(changed -> changed.table().id()).toList();
            List.copyOf(tables.keySet()).stream()
                    .filter(id -> !ids.contains(id))
                    .forEach(this::forget);
        }
        changes.dropped().forEach(this::forget);
        changes.changed().forEach(this::put);
        changes.users().ifPresent(users -> access = new Access(users));
        merge(changes.objects(), pages);
        waiting.clear();
        changes.unreadableRecords()
                .forEach(unreadableRecord ->
                        waiting.put(unreadableRecord.region(), unreadableRecord));
        version = changes.version();
        loaded = true;
        return true;
    }

    private void merge(CatalogObject.Delta delta, List<LogicalTablePage> pages) {
        if (delta.isComplete()) {
            objects.clear();
        }
        if (delta.isComplete() && pages.isEmpty()) {
            logicalTables.clear();
        }
        pages.forEach(page -> page.applyTo(logicalTables));
        for (var object : delta.changed()) {
            if (object instanceof CatalogObject.LogicalTable table) {
                logicalTables.put(LogicalEntry.of(table, 0));
            } else {
                objects.put(object.key(), object);
            }
        }
    }

    private void put(TableDescription description) {
        var table = description.table();
        var before = tables.put(table.id(), table);
        if (before != null) {
            names.remove(before.name(), before);
            if (before.partitions().version() != table.partitions().version()) {
                before.regions().stream()
                        .filter(region -> table.share(region).isEmpty())
                        .forEach(leaders::remove);
            }
        }
        names.put(table.name(), table);
        for (var route : description.route().regions()) {
            leaders.merge(route.region(), RegionLeader.of(route), RegionLeader::merge);
        }
    }

    private void forget(TableId id) {
        var table = tables.remove(id);
        if (table != null) {
            // Its name may belong to a newer table by now.
            names.remove(table.name(), table);
            table.regions().forEach(leaders::remove);
        }
    }

    /// @return whether the hint was news; a hint for a region of an unknown table is ignored
    boolean merge(LeaderHint hint) {
        var before = leaders.get(hint.region());
        if (before == null) {
            return false;
        }
        var after = before.merge(RegionLeader.of(hint));
        leaders.put(hint.region(), after);
        return !after.equals(before);
    }

    int regionCount() {
        return leaders.size();
    }
}
