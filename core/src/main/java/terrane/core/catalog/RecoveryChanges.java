package terrane.core.catalog;

import terrane.core.Epoch;
import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.partition.PartitionRule;
import terrane.core.recovery.Era;
import terrane.core.recovery.RegionEvidence;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Makes an old copy of the catalog agree with what the regions have stored since, and lets it
/// begin a new era. `docs/protocols/recovery.md` has the argument.
public final class RecoveryChanges {
    /// The database of tables whose names are lost.
    private static final String RECOVERED = "recovered";

    private final Catalog catalog;
    private final SortedMap<RegionId, RegionEvidence> evidence;
    private final Instant now;
    private final Randomness randomness;
    private final List<String> findings = new ArrayList<>();

    /// @param catalog is changed by [#apply]
    /// @param evidence of every region that has a manifest
    public RecoveryChanges(
            Catalog catalog,
            SortedMap<RegionId, RegionEvidence> evidence,
            Instant now,
            Randomness randomness) {
        this.catalog = catalog;
        this.evidence = evidence;
        this.now = now;
        this.randomness = randomness;
    }

    public static TableId nextTable(Catalog catalog) {
        return catalog.nextTable;
    }

    /// The schema that a region gets if its manifest has none, or names a lost log. An ALTER that
    /// is under way may have been in that log, and is not sent again.
    public static TableSchema schemaForClaim(Catalog catalog, RegionRecord region) {
        var table = catalog.table(region.id().table()).orElseThrow().table();
        if (region.wal().generation() == 0) {
            return table.schema();
        }
        return TableChanges.altering(catalog, table.id())
                .map(Procedure.Altering::schema)
                .orElse(table.schema());
    }

    /// Call this once.
    ///
    /// @param era above every era that the cluster has begun
    /// @param unused above every table id that a copy or the storage knows
    /// @param level that the cluster has reached
    /// @return for operators: where the storage differs from the copy, and what was done about it
    public List<String> apply(Era era, TableId unused, FormatLevel level) {
        catalog.formatLevel = Collections.max(List.of(catalog.formatLevel, level));
        adoptTables();
        List.copyOf(catalog.tables.values()).forEach(record -> adoptRegions(record.table()));
        RepartitionChanges.forgetFuture(catalog, "the catalog was recovered", now);
        for (var record : List.copyOf(catalog.tables.values())) {
            reconcile(record.table());
        }
        List.copyOf(catalog.snapshots.values()).forEach(this::releaseUnlessHeld);
        catalog.tables.values().forEach(record -> adoptSnapshots(record.table()));
        begin(era, unused);
        return List.copyOf(findings);
    }

    private void begin(Era era, TableId unused) {
        var next = Collections.max(List.of(catalog.nextTable, unused));
        catalog.nextTable = new TableId(next.value() + Restoration.TABLES);
        for (var region : List.copyOf(catalog.regions.values())) {
            MigrationChanges.cancel(catalog, region, "the catalog was recovered", now);
            var stored = Optional.ofNullable(evidence.get(region.id()));
            catalog.regions.put(
                    region.id(),
                    Restoration.leaderless(
                            region,
                            unusedEpoch(region, era),
                            stored.map(RegionEvidence::wal)
                                    .filter(wal -> !region.wal().succeeds(wal))
                                    .orElse(region.wal()),
                            region.flushed()));
        }
        catalog.version = era.firstVersion();
        catalog.leadershipsVersion = catalog.version;
        catalog.dropped.clear();
        catalog.droppedFloor = catalog.version; // every frontend gets the whole catalog
    }

    /// The era is enough, unless copies were deleted that knew a later one.
    private Epoch unusedEpoch(RegionRecord region, Era era) {
        var stored = evidence.get(region.id());
        long last =
                Math.max(region.lastEpoch().value(), stored == null ? 0 : stored.epoch().value());
        return new Epoch(Math.max(era.firstEpoch().value(), last + Restoration.EPOCHS));
    }

    // ------------------------------------------------------------ tables after the copy

    private void adoptTables() {
        var unknown = new TreeMap<TableId, List<RegionEvidence>>();
        evidence.values().stream()
                .filter(region -> !catalog.tables.containsKey(region.id().table()))
                .forEach(region ->
                        unknown.computeIfAbsent(region.id().table(), _ -> new ArrayList<>())
                                .add(region));
        unknown.forEach((id, regions) -> {
            boolean isNew = id.compareTo(catalog.nextTable) >= 0;
            boolean isSingle = regions.size() == 1 && regions.getFirst().id().equals(id.region(0));
            if (isNew && (isSingle || RepartitionRecovery.findLast(regions).isPresent())) {
                adopt(regions.getFirst());
            } else if (!isBeingDropped(id)) {
                leave(id, regions, isNew);
            }
        });
    }

    private boolean isBeingDropped(TableId id) {
        return catalog.procedures.values().stream()
                .anyMatch(procedure ->
                        procedure instanceof Procedure.Dropping dropping
                                && !dropping.finished()
                                && dropping.table().id().equals(id));
    }

    private void adopt(RegionEvidence region) {
        var database = new CatalogObject.Database(RECOVERED, Collections.emptySortedMap());
        catalog.objects.putIfAbsent(
                database.key(), ObjectChanges.Stored.of(database, catalog.version));
        var id = region.id().table();
        var name = TableName.of(RECOVERED, "table_" + id);
        while (ObjectChanges.nameObstacle(catalog, name).isPresent()) {
            name = TableName.of(RECOVERED, name.table() + "_");
        }
        catalog.regions.put(region.id(), RepartitionRecovery.leaderless(region));
        catalog.names.put(name, id);
        catalog.touch(new Table(id, name, region.schema(), PartitionRule.SINGLE), true);
        findings.add(
                "table %s was created after the copy, and comes back as %s; its columns: %s"
                        .formatted(id, shown(name), columns(region.schema())));
    }

    private void leave(TableId id, List<RegionEvidence> regions, boolean isNew) {
        findings.add(
                ("table %s %s, so it stays unread in regions/%s/: regions=%d rows_in_files=%d;"
                                + " its columns: %s")
                        .formatted(
                                id,
                                isNew
                                        ? "was created after the copy, and its partition rule is"
                                                + " lost"
                                        : "is not in the copy",
                                id,
                                regions.size(),
                                regions.stream().mapToLong(RegionEvidence::rowCount).sum(),
                                columns(regions.getFirst().schema())));
    }

    // ------------------------------------------------------------ tables of the copy

    private void adoptRegions(Table table) {
        var id = table.id();
        if (new RepartitionRecovery(
                        catalog, evidence.subMap(id.region(0), id.next().region(0)).values(), now)
                .apply(table)) {
            findings.add(
                    "table %s was split or merged after the copy, and keeps that: regions=%d"
                            .formatted(shown(table.name()), catalog.regions(id).size()));
        }
    }

    private List<RegionEvidence> stored(Table table) {
        return table.regions().stream()
                .flatMap(region -> Optional.ofNullable(evidence.get(region)).stream())
                .toList();
    }

    private void reconcile(Table table) {
        var stored = stored(table);
        stored.forEach(region -> SnapshotChanges.forgetOrigin(catalog, region.id()));
        boolean wasOpen =
                catalog.regions(table.id()).stream()
                        .allMatch(region -> region.leadership() instanceof Leadership.Led);
        if (stored.isEmpty() && wasOpen) {
            findings.add(
                    ("table %s has nothing on storage, so it was dropped after the copy; it comes"
                                    + " back empty")
                            .formatted(shown(table.name())));
        }
        stored.stream()
                .map(RegionEvidence::schema)
                .max(Comparator.comparingInt(TableSchema::version))
                .ifPresent(newest -> adoptSchema(table, newest));
    }

    private void adoptSchema(Table table, TableSchema newest) {
        var underway = TableChanges.altering(catalog, table.id());
        var known = underway.map(Procedure.Altering::schema).orElse(table.schema());
        if (newest.version() <= known.version()) {
            return;
        }
        underway.ifPresent(each -> catalog.apply(new Change.AlterDone(each.id(), now)));
        catalog.touch(new Table(table.id(), table.name(), newest, table.partitions()), false);
        if (stored(table).stream().anyMatch(each -> each.schema().version() < newest.version())) {
            var state = new DdlState.Underway();
            var stages = Stage.first(Procedure.label(state), now, false);
            var id = ProcedureId.random(randomness);
            ProcedureChanges.add(
                    catalog, new Procedure.Altering(id, 1, table.id(), newest, state, stages));
        }
        findings.add(
                "table %s was altered after the copy, and keeps that; its columns: %s"
                        .formatted(shown(table.name()), columns(newest)));
    }

    // ------------------------------------------------------------ snapshots

    private void releaseUnlessHeld(Snapshot snapshot) {
        boolean isHeld =
                snapshot.held().keySet().stream()
                        .map(region -> evidence.get(region))
                        .allMatch(each -> each != null && each.holds().containsKey(snapshot.id()));
        if (!isHeld && !snapshot.isReleasing()) {
            catalog.snapshots.put(snapshot.id(), snapshot.released());
            findings.add(
                    "snapshot '%s' was dropped after the copy, and stays dropped"
                            .formatted(snapshot.name()));
        }
    }

    /// All regions are pending, so that each tells the metasrv which version it holds.
    private void adoptSnapshots(Table table) {
        var unknown = new TreeMap<ProcedureId, TableSchema>();
        // A region that was split or merged since has no leader that could tell.
        evidence.subMap(table.id().region(0), table.id().next().region(0))
                .values()
                .forEach(region -> unknown.putAll(region.holds()));
        unknown.keySet().removeAll(catalog.snapshots.keySet());
        unknown.forEach((id, schema) -> {
            boolean isWhole =
                    stored(table).stream().allMatch(region -> region.holds().containsKey(id));
            var snapshot =
                    new Snapshot(
                            id,
                            RECOVERED + "_" + id.toString().replace("-", ""),
                            new Table(table.id(), table.name(), schema, table.partitions()),
                            false,
                            !isWhole,
                            table.regions(),
                            new TreeMap<>(),
                            now,
                            Optional.empty());
            catalog.snapshots.put(id, snapshot);
            findings.add(
                    "a snapshot of table %s is not in the copy, and %s"
                            .formatted(
                                    shown(table.name()),
                                    isWhole
                                            ? "comes back as " + snapshot.name()
                                            : "is dropped, because only some regions have it"));
        });
    }

    private static String shown(TableName name) {
        return name.schema() + "." + name.table();
    }

    private static String columns(TableSchema schema) {
        return String.join(", ", schema.columns().stream().map(Column::name).toList());
    }
}
