package terrane.metasrv.frontend;

import terrane.core.PeerId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.balance.Verdict;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.WriteGapHistory;
import terrane.core.time.Clock;
import terrane.metasrv.heartbeat.DatanodeRegistry;
import terrane.metasrv.heartbeat.RegionLoads;
import terrane.metasrv.heartbeat.RegionStats;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.placement.BalanceDriver;
import terrane.metasrv.placement.DrainManager;
import terrane.metasrv.placement.MaintenanceManager;
import terrane.metasrv.procedure.ProcedureReporter;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.repartition.RepartitionManager;
import terrane.wire.Reply;
import terrane.wire.message.DatanodeRequest.FlushedRegion;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.stream.Stream;

/// Answers the requests of frontends and of the command line. Lives for one leadership.
public final class FrontendService {
    private final CatalogStore store;
    private final RegionStats regionStats;
    private final RegionMigrationManager migrations;
    private final RepartitionManager repartitions;
    private final BalanceDriver balanceDriver;
    private final DdlManager ddlManager;
    private final RegionMaintenance maintenance;
    private final SnapshotService snapshots;
    private final DroppedTables droppedTables;
    private final MaintenanceManager maintenanceModes;
    private final CatalogWatch catalogWatch;
    private final ClusterInfo clusterInfo;
    private final QuarantineReporter quarantineReporter;
    private final RefusedRowsLog refusedRows = new RefusedRowsLog();

    /// @param dropKeep how long a dropped table can come back
    /// @param logicalBytesMax of memory for logical tables
    public FrontendService(
            CatalogStore store,
            DatanodeRegistry registry,
            RegionStats regionStats,
            RegionMigrationManager migrations,
            RepartitionManager repartitions,
            Duration dropKeep,
            long logicalBytesMax,
            DrainManager drains,
            MaintenanceManager maintenanceModes,
            BalanceDriver balanceDriver,
            ClusterInfo.ThisMetasrv thisMetasrv,
            Clock clock,
            Randomness randomness) {
        this.store = store;
        this.regionStats = regionStats;
        this.migrations = migrations;
        this.repartitions = repartitions;
        this.maintenanceModes = maintenanceModes;
        this.balanceDriver = balanceDriver;
        this.quarantineReporter = new QuarantineReporter(store, regionStats, migrations);
        var lostLogs = new LostLogCheck(store, quarantineReporter::quarantined);
        this.maintenance = new RegionMaintenance(store, registry, lostLogs, clock);
        this.snapshots = new SnapshotService(store, lostLogs, clock);
        this.ddlManager =
                new DdlManager(
                        store,
                        registry,
                        snapshots,
                        lostLogs,
                        dropKeep,
                        logicalBytesMax,
                        clock,
                        randomness);
        this.droppedTables = new DroppedTables(store, maintenance, clock, randomness);
        this.catalogWatch = new CatalogWatch(store, quarantineReporter::quarantined, clock);
        this.clusterInfo =
                new ClusterInfo(store, registry, regionStats, drains, thisMetasrv, clock);
    }

    public ClusterInfo clusterInfo() {
        return clusterInfo;
    }

    public SnapshotService snapshots() {
        return snapshots;
    }

    public DroppedTables droppedTables() {
        return droppedTables;
    }

    public QuarantineReporter quarantineReporter() {
        return quarantineReporter;
    }

    public Reply answer(FrontendRequest<?> request) throws InterruptedException {
        return switch (request) {
            case FrontendRequest.Heartbeat r -> heartbeat(r);
            case FrontendRequest.CreateTable r -> ddlManager.create(r);
            case FrontendRequest.CreateTables r -> ddlManager.createAll(r.tables());
            case FrontendRequest.DropTable r -> ddlManager.drop(r);
            case FrontendRequest.CloneTable r -> ddlManager.clone(r);
            case FrontendRequest.UndropTable r -> ddlManager.undrop(r);
            case FrontendRequest.AlterTable r -> ddlManager.alter(r);
            case FrontendRequest.RenameTable r -> ddlManager.rename(r);
            case FrontendRequest.ReplaceObjects r -> ddlManager.replace(r.replacements());
            case FrontendRequest.AlterUsers r -> alterUsers(r);
            case FrontendRequest.WatchCatalog r -> catalogWatch.watch(r);
            case FrontendRequest.WatchCatalogPage r -> catalogWatch.watch(r);
            case FrontendRequest.FlushTable r -> maintenance.flush(r);
            case FrontendRequest.FlushRegion r -> maintenance.flush(r);
            case FrontendRequest.CompactTable r -> maintenance.compact(r);
            case FrontendRequest.CompactRegion r -> maintenance.compact(r);
            case FrontendRequest.CreateSnapshot r -> snapshots.create(r);
            case FrontendRequest.DropSnapshot r -> snapshots.drop(r);
            case FrontendRequest.ListSnapshots _ -> snapshots.list();
            case FrontendRequest.GetSnapshot r -> snapshots.get(r);
            case FrontendRequest.GetCluster _ ->
                    store.read(catalog ->
                            new FrontendRequest.ClusterIdentity(
                                    catalog.cluster().orElseThrow(),
                                    catalog.formatLevel().number()));
            case FrontendRequest.RestoreTable r -> ddlManager.restore(r);
            case FrontendRequest.MigrateRegion r -> migrate(r);
            case FrontendRequest.Repartition r -> {
                repartitions.submit(r.procedure(), r.order(), r.limits());
                yield new Reply.Ack();
            }
            case FrontendRequest.CancelProcedure r -> cancel(r);
            case FrontendRequest.ListProcedures r -> procedures(r);
            case FrontendRequest.ListNodes _ -> nodes();
            case FrontendRequest.ListRegions _ -> regions();
            case FrontendRequest.PlanBalance _ -> plan();
            case FrontendRequest.RunBalance _ -> runBalance();
            case FrontendRequest.ListFollowers _ -> followers();
            case FrontendRequest.ListUnreadableRecords _ ->
                    new FrontendRequest.UnreadableRecords(quarantineReporter.all());
            case FrontendRequest.ReportWriteGap r -> recordWriteGap(r);
            case FrontendRequest.ReportRefusedRows r -> refusedRows.add(r);
            case FrontendRequest.ListRefusedRows _ -> refusedRows.list();
        };
    }

    private Reply nodes() {
        var maintenance =
                maintenanceModes.modes().stream()
                        .map(mode ->
                                new FrontendRequest.MaintenanceReport(
                                        mode.id(),
                                        mode.owner(),
                                        mode.reason(),
                                        mode.failover(),
                                        mode.began(),
                                        mode.left()))
                        .toList();
        return new FrontendRequest.Nodes(clusterInfo.nodes(), maintenance);
    }

    private Reply alterUsers(FrontendRequest.AlterUsers r) throws InterruptedException {
        if (store.commit(new Change.AlterUsers(r.change()))
                instanceof ChangeResult.Refused(var code, var text)) {
            throw new TerraneException.Rejected(code, text, null);
        }
        return new Reply.Ack();
    }

    private Reply regions() {
        return new FrontendRequest.Regions(
                regionStats.loads().all().stream()
                        .map(RegionLoads.RegionLoad::latest)
                        .map(work ->
                                new FrontendRequest.RegionReport(
                                        work,
                                        regionStats
                                                .flushed(work.region())
                                                .map(FlushedRegion::manifestBytes)
                                                .orElse(0L)))
                        .toList());
    }

    private Reply plan() {
        var plan = balanceDriver.plan();
        var moves =
                plan.moves().stream()
                        .map(move ->
                                planned(
                                        move.region(),
                                        move.source(),
                                        move.target(),
                                        move.reason()));
        var blocked =
                plan.blocked().stream()
                        .map(move ->
                                planned(
                                        move.region(),
                                        move.source(),
                                        move.target(),
                                        move.reason()));
        var resizes =
                plan.resizes().stream()
                        .map(resize ->
                                new FrontendRequest.PlannedMove(
                                        resize.regions().getFirst(),
                                        resize.leader(),
                                        resize.leader(),
                                        false,
                                        resize.label(),
                                        resize.text()));
        return new FrontendRequest.PlannedMoves(
                plan.id(), Stream.concat(Stream.concat(moves, blocked), resizes).toList());
    }

    private static FrontendRequest.PlannedMove planned(
            RegionId region, PeerId source, PeerId target, Verdict verdict) {
        return new FrontendRequest.PlannedMove(
                region, source, target, verdict.isMove(), verdict.label(), verdict.text());
    }

    private Reply runBalance() throws InterruptedException {
        return new FrontendRequest.Started(balanceDriver.run(balanceDriver.plan().id()));
    }

    private Reply followers() {
        return new FrontendRequest.Followers(
                migrations.followers().all().stream()
                        .map(follower ->
                                new FrontendRequest.Follower(
                                        follower.region(),
                                        follower.node().peer(),
                                        follower.caughtUp()))
                        .toList());
    }

    private Reply heartbeat(FrontendRequest.Heartbeat hello) {
        clusterInfo.heartbeat(hello);
        return new Reply.Ack();
    }

    private Reply migrate(FrontendRequest.MigrateRegion r) throws InterruptedException {
        var migration =
                new RegionMigrationManager.Move(
                        r.region(), r.source(), r.target(), r.limits(), r.requestId());
        return new FrontendRequest.Submitted(migrations.submit(migration));
    }

    private Reply cancel(FrontendRequest.CancelProcedure r) throws InterruptedException {
        if (!repartitions.cancel(r.procedure())) {
            migrations.cancel(r.procedure());
        }
        return new Reply.Ack();
    }

    private Reply procedures(FrontendRequest.ListProcedures r) {
        var newestFirst =
                store.read(catalog ->
                        catalog.procedures().stream()
                                .filter(p -> r.procedure().map(p.id()::equals).orElse(true))
                                .map(ProcedureReporter::of)
                                .toList()
                                .reversed());
        return new FrontendRequest.Procedures(newestFirst);
    }

    /// The catalog ignores a report about an epoch that belongs to no procedure that it still has.
    private Reply recordWriteGap(FrontendRequest.ReportWriteGap r) throws InterruptedException {
        var epoch =
                store.read(catalog ->
                        new WriteGapHistory(catalog.procedures())
                                .lastEpochOf(r.region(), r.epoch()));
        store.commit(new Change.RecordWriteGap(r.region(), epoch.orElse(r.epoch()), r.gap()));
        return new Reply.Ack();
    }
}
