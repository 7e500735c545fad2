package terrane.engine.backup;

import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.catalog.CatalogContent;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.Database;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.CatalogObject.FlowProgress;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.catalog.CatalogObject.SourceOffset;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.DroppedMetric;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.engine.backup.Backup.TableBackup;
import terrane.engine.manifest.Manifest;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Compares what is to be restored with what a cluster has, and says what is left to do. It reads
/// nothing itself. A restore that was interrupted makes a new plan, so resuming is the same as
/// starting.
public final class RestorePlan {
    /// A table of the backup, and the name that it gets.
    public record Target(TableBackup part, TableName name) {}

    private final Backup backup;
    private final Map<TableName, Table> knownTables = new HashMap<>();
    private final Map<ObjectKey, CatalogObject> knownObjects = new HashMap<>();

    /// The ids of the tables that are restored, by their ids in the backup.
    private final Map<TableId, TableId> restored = new HashMap<>();

    /// The physical tables of the cluster, by their id and the data id of each dropped logical
    /// table.
    private final Map<String, Table> droppedMetrics = new HashMap<>();

    private final List<Target> tables = new ArrayList<>();
    private final List<CatalogObject> objects = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();

    public RestorePlan(
            Backup backup,
            RestoreSelection wanted,
            CatalogContent cluster,
            RestoreJournal.Entries done) {
        this.backup = backup;
        cluster.tables().forEach(table -> knownTables.put(table.name(), table));
        for (var table : cluster.tables()) {
            DroppedMetric.of(table.id(), table.schema())
                    .keySet()
                    .forEach(dataId -> droppedMetrics.put(table.id() + "/" + dataId, table));
        }
        cluster.objects().forEach(object -> knownObjects.put(object.key(), object));
        wanted.tables().forEach(target -> compare(target, done));
        wanted.objects().forEach(this::compare);
    }

    /// Tables, logical tables and views share their names.
    private boolean isTaken(TableName name) {
        return knownTables.containsKey(name)
                || knownObjects.containsKey(ObjectKey.table(name))
                || knownObjects.containsKey(ObjectKey.view(name));
    }

    private void compare(Target target, RestoreJournal.Entries done) {
        var id = target.part().table().id();
        var known = knownTables.get(target.name());
        if (known != null && done.hasTable(id, known.id())) {
            restored.put(id, known.id());
        } else if (isTaken(target.name())) {
            conflicts.add(describe(ObjectKey.table(target.name())));
        } else {
            tables.add(target);
        }
    }

    private void compare(CatalogObject wanted) {
        var key = wanted.key();
        var known = knownObjects.get(key);
        if (known != null && isRestored(wanted, known)) {
            return;
        }
        var spoiled =
                wanted instanceof LogicalTable table ? droppedFrom(table) : Optional.<Table>empty();
        if (spoiled.isPresent()) {
            conflicts.add(
                    "%s (a restored %s was dropped from it)"
                            .formatted(describe(ObjectKey.table(spoiled.get().name())), key));
            return;
        }
        boolean isFree =
                switch (key.kind()) {
                    case TABLE, VIEW -> !isTaken(key.name());
                    case DATABASE -> known == null || isUnusedPublic(known);
                    case FLOW, PIPELINE, RULES, LEASE -> known == null;
                };
        if (isFree) {
            objects.add(wanted);
        } else {
            conflicts.add(
                    describe(key) + (wanted instanceof Database ? " with other options" : ""));
        }
    }

    /// The physical table into which a logical one was restored before and dropped since.
    /// Compactions remove its rows there.
    private Optional<Table> droppedFrom(LogicalTable table) {
        return Optional.ofNullable(restored.get(table.physical()))
                .map(id -> droppedMetrics.get(id + "/" + table.dataId()));
    }

    /// Another `ttl` would make the rows of other tables expire.
    private boolean isUnusedPublic(CatalogObject database) {
        return database.equals(CatalogObject.PUBLIC)
                && knownTables.values().stream()
                        .filter(table -> table.name().schema().equals(TableName.SCHEMA))
                        .allMatch(table -> restored.containsValue(table.id()));
    }

    /// Labels and the progress of a flow change as soon as clients write.
    private boolean isRestored(CatalogObject wanted, CatalogObject known) {
        if (wanted instanceof LogicalTable table && known instanceof LogicalTable other) {
            return table.dataId().equals(other.dataId())
                    && other.physical().equals(restored.get(table.physical()));
        }
        if (wanted instanceof Flow flow && known instanceof Flow other) {
            return flow.with(other.progress()).equals(other);
        }
        return wanted.equals(known);
    }

    private static String describe(ObjectKey key) {
        var schema = key.name().schema();
        return key.kind() == ObjectKey.Kind.DATABASE || schema.equals(TableName.SCHEMA)
                ? key.toString()
                : "%s in database '%s'".formatted(key, schema);
    }

    /// What the cluster has under a name that the restore needs. Restore nothing if there is any.
    public List<String> conflicts() {
        return List.copyOf(conflicts);
    }

    /// The tables that are missing.
    public List<Target> tables() {
        return List.copyOf(tables);
    }

    /// The objects that are missing, as the backup has them.
    public List<CatalogObject> objects() {
        return List.copyOf(objects);
    }

    /// The databases to create before the tables.
    public List<CatalogObject> databases() {
        return objects.stream().filter(Database.class::isInstance).toList();
    }

    /// The other objects to create, with the ids of this cluster. Call this when no table is
    /// missing. Flows and rules come last, because they begin to run at once.
    public List<CatalogObject> translatedObjects() {
        return objects.stream()
                .filter(object -> !(object instanceof Database))
                .sorted(Comparator.comparing(RestorePlan::runs))
                .map(this::translate)
                .toList();
    }

    private static boolean runs(CatalogObject object) {
        var kind = object.key().kind();
        return kind == ObjectKey.Kind.FLOW || kind == ObjectKey.Kind.RULES;
    }

    private CatalogObject translate(CatalogObject object) {
        if (object instanceof LogicalTable table) {
            var physical = Optional.ofNullable(restored.get(table.physical())).orElseThrow();
            return new LogicalTable(table.name(), physical, table.dataId(), table.labels());
        }
        if (object instanceof Flow flow) {
            var before = flow.progress();
            List<SourceOffset> offsets =
                    before.offsets().stream().anyMatch(this::isBeforeDelete)
                            ? List.of()
                            : before.offsets().stream().flatMap(this::translate).toList();
            return flow.with(
                    new FlowProgress(
                            Optional.empty(), offsets, before.lastRun(), before.rowCount(), ""));
        }
        return object;
    }

    /// A restored region does not say what was deleted, so such a flow computes its whole sink.
    private boolean isBeforeDelete(SourceOffset source) {
        return manifestOf(source.region())
                .flatMap(manifest -> manifest.deletions().stream())
                .anyMatch(deletion -> !deletion.offset().isBelow(source.offset()));
    }

    private Stream<Manifest> manifestOf(RegionId region) {
        return backup.tables().stream()
                .flatMap(part -> part.regions().stream())
                .filter(manifest -> manifest.region().equals(region));
    }

    /// Without an offset for a region, a flow computes all that the region has.
    private Stream<SourceOffset> translate(SourceOffset source) {
        var region = source.region();
        var table = restored.get(region.table());
        if (table == null) {
            return Stream.empty();
        }
        return manifestOf(region)
                .map(manifest -> new FileVersions(manifest.files(), backup.flowOffsets(region)))
                .map(versions ->
                        new SourceOffset(
                                table.region(region.number()),
                                versions.translate(source.offset())));
    }
}
