package terrane.core.catalog;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationState;
import terrane.core.table.Table;
import terrane.core.table.TableName;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/// Applies changes that create, alter and drop tables.
final class TableChanges {
    private static final Epoch FIRST = Epoch.NONE.next();

    private TableChanges() {}

    static ChangeResult create(Catalog catalog, Change.CreateTable change) {
        var obstacle = createObstacle(catalog, change);
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        var id = catalog.nextTable;
        catalog.nextTable = id.next();
        var schema = change.schema().withOptions(change.options());
        // The regions of a copy begin with the schema of their origin.
        if (change.placements().stream().allMatch(each -> each.origin().isEmpty())) {
            schema = catalog.database(change.name().schema()).orElseThrow().inherit(schema);
        }
        var table = new Table(id, change.name(), schema, change.partitions());
        var chosen = new HashMap<Node, List<WalPartition>>();
        for (int i = 0; i < change.placements().size(); i++) {
            var placement = change.placements().get(i);
            var ofNode = chosen.computeIfAbsent(placement.claimant(), _ -> new ArrayList<>());
            var wal =
                    placement
                            .origin()
                            .flatMap(RegionOrigin::wal)
                            .orElseGet(() -> chooseWal(catalog, ofNode));
            place(catalog, table.regionAt(i), wal, placement, change.submitted());
        }
        if (table.partitions().version() > 0) {
            RepartitionChanges.sortRegions(catalog);
        }
        catalog.names.put(change.name(), id);
        catalog.touch(table, true);
        return new ChangeResult.Created(id, catalog.version);
    }

    private static Optional<ChangeResult> createObstacle(
            Catalog catalog, Change.CreateTable change) {
        var obstacle = ObjectChanges.nameObstacle(catalog, change.name());
        if (obstacle.isPresent()) {
            return obstacle;
        }

        if (change.placements().size() != change.partitions().regionCount()) {
            return refused(ErrorCode.INTERNAL, "not one placement for each region");
        }
        if (change.partitions().needsRepartitionLevel()
                && !catalog.formatLevel.isAtLeast(FormatLevel.REPARTITION)) {
            return refused(
                    ErrorCode.UNSUPPORTED,
                    "partitions by hash, and tables that were split, need format level 7; run"
                            + " 'terrane upgrade'");
        }
        if (change.partitions().isByBatch()
                && !catalog.formatLevel.isAtLeast(FormatLevel.BATCHES)) {
            return refused(
                    ErrorCode.UNSUPPORTED,
                    "partitions by batch need format level 9; run 'terrane upgrade'");
        }
        if (catalog.walPartitions.isEmpty()) {
            return refused(ErrorCode.WAL_UNFIT, "no wal partition is configured");
        }
        for (var placement : change.placements()) {
            if (!catalog.fit(placement.claimant())) {
                return stale("cannot lead: node=" + placement.claimant());
            }
            var snapshot = placement.origin().flatMap(RegionOrigin::snapshot);
            if (snapshot.isPresent() && !SnapshotChanges.isTaken(catalog, snapshot.get())) {
                return refused(
                        ErrorCode.SNAPSHOT_NOT_FOUND,
                        "the snapshot was dropped: " + snapshot.get());
            }
            if (catalog.procedures.containsKey(placement.procedure())) {
                return stale("the procedure exists: " + placement.procedure());
            }
        }
        long distinct =
                change.placements().stream().map(Change.Placement::procedure).distinct().count();
        return distinct == change.placements().size()
                ? Optional.empty()
                : refused(ErrorCode.INTERNAL, "two placements of one procedure");
    }

    static void place(
            Catalog catalog,
            RegionId id,
            WalPartition wal,
            Change.Placement placement,
            Instant submitted) {
        placement.origin().ifPresent(origin -> catalog.origins.put(id, origin));
        var claimant = placement.claimant();
        catalog.regions.put(
                id,
                new RegionRecord(
                        id,
                        wal,
                        new Leadership.Reclaiming(claimant, FIRST),
                        FIRST,
                        Optional.of(placement.procedure()),
                        WalOffset.ZERO));
        var plan =
                new MigrationPlan(
                        id,
                        MigrationPlan.Cause.CREATED,
                        Optional.empty(),
                        claimant.peer(),
                        MigrationPlan.Limits.DEFAULT,
                        submitted);
        MigrationChanges.add(
                catalog,
                placement.procedure(),
                plan,
                new MigrationState.Reclaiming(claimant, FIRST));
    }

    /// The regions of a table that begin on one datanode share a partition, so that the records of
    /// a write share a request to Kafka and its fsync. Metasrvs of earlier levels choose otherwise.
    ///
    /// @param ofNode the partitions of the table's other regions on that datanode; gets this one
    private static WalPartition chooseWal(Catalog catalog, List<WalPartition> ofNode) {
        boolean isShared =
                catalog.formatLevel.isAtLeast(FormatLevel.BATCHES)
                        && ofNode.size() % Catalog.REGIONS_PER_WAL_MAX != 0;
        ofNode.add(isShared ? ofNode.getLast() : nextWal(catalog));
        return ofNode.getLast();
    }

    /// Round robin over the configured partitions. A region never changes its partition later.
    private static WalPartition nextWal(Catalog catalog) {
        var wal = catalog.walPartitions.get(catalog.nextWal % catalog.walPartitions.size());
        catalog.nextWal = (catalog.nextWal + 1) % catalog.walPartitions.size();
        return wal;
    }

    static ChangeResult submitAlter(Catalog catalog, Change.SubmitAlter change) {
        if (catalog.procedures.containsKey(change.procedure())) {
            return new ChangeResult.Repeated(change.procedure());
        }
        var record = catalog.tables.get(change.table());
        if (record == null) {
            return noTable(change.table());
        }
        if (record.table().schema().version() + 1 != change.schema().version()) {
            return new ChangeResult.Stale("the schema has changed: table=" + record.table().name());
        }
        if (altering(catalog, change.table()).isPresent()) {
            return new ChangeResult.Stale(
                    "another change is underway: table=" + record.table().name());
        }
        if (SnapshotChanges.isTaking(catalog, change.table())) {
            return new ChangeResult.Stale(
                    "a snapshot is being taken: table=" + record.table().name());
        }
        var repartition = RepartitionChanges.obstacle(catalog, change.table());
        if (repartition.isPresent()) {
            return repartition.get();
        }
        var state = new DdlState.Underway();
        ProcedureChanges.add(
                catalog,
                new Procedure.Altering(
                        change.procedure(),
                        1,
                        change.table(),
                        change.schema(),
                        state,
                        Stage.first(Procedure.label(state), change.submitted(), false)));
        return catalog.changed();
    }

    static Optional<Procedure.Altering> altering(Catalog catalog, TableId table) {
        return catalog.procedures.values().stream()
                .filter(procedure -> !procedure.finished())
                .filter(Procedure.Altering.class::isInstance)
                .map(Procedure.Altering.class::cast)
                .filter(altering -> altering.table().equals(table))
                .findFirst();
    }

    static ChangeResult alterDone(Catalog catalog, Change.AlterDone change) {
        if (!(catalog.procedures.get(change.procedure()) instanceof Procedure.Altering altering)) {
            return noProcedure(change.procedure());
        }
        if (altering.finished()) {
            return new ChangeResult.Stale("the procedure has ended: " + change.procedure());
        }
        var table = catalog.table(altering.table()).orElseThrow().table();
        end(catalog, altering, new DdlState.Finished(), change.at());
        catalog.touch(
                new Table(table.id(), table.name(), altering.schema(), table.partitions()), false);
        return catalog.done();
    }

    private static void end(
            Catalog catalog, Procedure.Altering altering, DdlState state, Instant at) {
        catalog.procedures.put(
                altering.id(),
                new Procedure.Altering(
                        altering.id(),
                        altering.version() + 1,
                        altering.table(),
                        altering.schema(),
                        state,
                        Stage.then(altering.stages(), Procedure.label(state), at, true)));
    }

    static ChangeResult rename(Catalog catalog, Change.RenameTable change) {
        var record = catalog.tables.get(change.table());
        if (record == null) {
            return noTable(change.table());
        }
        var obstacle = ObjectChanges.nameObstacle(catalog, change.name());
        if (obstacle.isPresent()) {
            return obstacle.get();
        }

        return rename(catalog, record.table(), change.name());
    }

    private static ChangeResult rename(Catalog catalog, Table table, TableName name) {
        catalog.names.remove(table.name());
        catalog.names.put(name, table.id());
        catalog.touch(new Table(table.id(), name, table.schema(), table.partitions()), false);
        return catalog.done();
    }

    static ChangeResult keepDropped(Catalog catalog, Change.KeepDropped change) {
        var record = catalog.tables.get(change.table());
        if (record == null) {
            return noTable(change.table());
        }
        var obstacle = ObjectChanges.dropObstacle(catalog, change.table());
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        if (catalog.keptTables.containsKey(change.table())) {
            return new ChangeResult.Stale("the table was dropped: " + record.table().name());
        }
        var name = record.table().name();
        catalog.keptTables.put(
                change.table(), new KeptTable(name, change.dropped(), change.keep()));
        return rename(catalog, record.table(), name.whileDropped(change.table()));
    }

    static ChangeResult undrop(Catalog catalog, Change.Undrop change) {
        var record = catalog.tables.get(change.table());
        if (record == null || !catalog.keptTables.containsKey(change.table())) {
            return noTable(change.table());
        }
        if (catalog.names.containsKey(change.name())) {
            return new ChangeResult.Refused(
                    ErrorCode.TABLE_EXISTS,
                    "there is a table of this name; choose another one, as in UNDROP TABLE cpu AS"
                            + " cpu_old: "
                            + change.name());
        }
        var obstacle = ObjectChanges.nameObstacle(catalog, change.name());
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        catalog.keptTables.remove(change.table());
        return rename(catalog, record.table(), change.name());
    }

    static ChangeResult age(Catalog catalog, Change.AgeKeptTables change) {
        catalog.keptTables.replaceAll((_, kept) -> kept.after(change.elapsed()));
        return catalog.changed();
    }

    static ChangeResult drop(Catalog catalog, Change.DropTable change) {
        if (catalog.procedures.containsKey(change.procedure())) {
            return new ChangeResult.Repeated(change.procedure());
        }
        var record = catalog.tables.get(change.table());
        if (record == null) {
            return noTable(change.table());
        }
        var table = record.table();
        var obstacle = ObjectChanges.dropObstacle(catalog, change.table());
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        var snapshots = catalog.snapshotsOf(table.id());
        if (!snapshots.isEmpty()) {
            return new ChangeResult.Refused(
                    ErrorCode.HAS_SNAPSHOTS,
                    "the table has snapshots, which need its files; drop them first: " + snapshots);
        }
        var repartition = RepartitionChanges.obstacle(catalog, table.id());
        if (repartition.isPresent()) {
            return repartition.get();
        }
        var regions = new ArrayList<>(catalog.regions(table.id()));
        for (var region : regions) {
            if (region.leadership() instanceof Leadership.HandingOver) {
                return new ChangeResult.Stale("the region is handed over: region=" + region.id());
            }
        }
        for (var region : regions) {
            MigrationChanges.cancel(catalog, region, "the table was dropped", change.submitted());
        }
        var abandoned = new DdlState.Abandoned("the table was dropped");
        altering(catalog, table.id())
                .ifPresent(altering -> end(catalog, altering, abandoned, change.submitted()));
        RepartitionChanges.abandon(
                catalog, table.id(), "the table was dropped", change.submitted());
        regions.addAll(RepartitionChanges.takeRetired(catalog, table.id()));
        catalog.forgetTable(table);
        ProcedureChanges.add(catalog, dropping(change, table, List.copyOf(regions)));
        return catalog.done();
    }

    private static Procedure.Dropping dropping(
            Change.DropTable change, Table table, List<RegionRecord> regions) {
        var state = new DdlState.Underway();
        return new Procedure.Dropping(
                change.procedure(),
                1,
                table,
                regions,
                state,
                Stage.first(Procedure.label(state), change.submitted(), false));
    }

    static ChangeResult gone(Catalog catalog, Change.TableGone change) {
        if (!(catalog.procedures.get(change.procedure()) instanceof Procedure.Dropping dropping)) {
            return noProcedure(change.procedure());
        }
        if (dropping.finished()) {
            return new ChangeResult.Stale("the procedure has ended: " + change.procedure());
        }
        var state = new DdlState.Finished();
        catalog.procedures.put(
                dropping.id(),
                new Procedure.Dropping(
                        dropping.id(),
                        dropping.version() + 1,
                        dropping.table(),
                        dropping.regions(),
                        state,
                        Stage.then(dropping.stages(), Procedure.label(state), change.at(), true)));
        return catalog.changed();
    }

    private static Optional<ChangeResult> refused(ErrorCode code, String text) {
        return Optional.of(new ChangeResult.Refused(code, text));
    }

    private static Optional<ChangeResult> stale(String text) {
        return Optional.of(new ChangeResult.Stale(text));
    }

    private static ChangeResult noTable(TableId id) {
        return new ChangeResult.Refused(ErrorCode.TABLE_NOT_FOUND, "no such table: id=" + id);
    }

    private static ChangeResult noProcedure(ProcedureId id) {
        return new ChangeResult.Refused(ErrorCode.PROCEDURE_NOT_FOUND, "no such procedure: " + id);
    }
}
