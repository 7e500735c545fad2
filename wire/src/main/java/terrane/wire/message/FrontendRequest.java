package terrane.wire.message;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.access.User;
import terrane.core.access.UserChange;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.logical.LogicalTablePage;
import terrane.core.migration.MigrationPlan;
import terrane.core.partition.PartitionRule;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.table.TableRoute;
import terrane.core.table.TableSchema;
import terrane.wire.Reply;
import terrane.wire.Request;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// A request from a frontend or the command line to the metasrv leader.
public sealed interface FrontendRequest<R extends Reply> extends Request<R> {
    /// Shows that the frontend is alive, so that `cluster_info` lists it.
    record Heartbeat(Incarnation incarnation, Address http, String version)
            implements FrontendRequest<Reply.Ack> {}

    /// The metasrv replies when all regions of the new table have leaders.
    record CreateTable(
            TableName name,
            TableSchema schema,
            PartitionRule partitions,
            SortedMap<String, String> options,
            boolean ifNotExists)
            implements FrontendRequest<TableDescription> {}

    /// Creates those of the tables that it can, and replies when their regions have leaders. A
    /// [CreateTable] tells why one was left out. From format level 12 on.
    record CreateTables(List<CreateTable> tables) implements FrontendRequest<Reply.Ack> {}

    /// @param isFinal whether to delete the table now, so that it cannot come back
    record DropTable(TableName name, boolean ifExists, boolean isFinal)
            implements FrontendRequest<Reply.Ack> {}

    /// Creates a table with the rows of another one. The metasrv replies as to [CreateTable].
    ///
    /// @param id the same for all attempts
    /// @param snapshot empty for the rows that the other table has now
    record CloneTable(
            ProcedureId id,
            TableName name,
            TableName source,
            Optional<String> snapshot,
            boolean ifNotExists)
            implements FrontendRequest<TableDescription> {}

    /// Brings back the table of this name that was dropped last.
    ///
    /// @param to the name that it gets
    /// @param repeated an earlier attempt may have brought it back
    record UndropTable(TableName name, TableName to, boolean repeated)
            implements FrontendRequest<Reply.Ack> {}

    /// Changes columns and options. The metasrv replies when every region has the change.
    ///
    /// @param alterations made in this order, all or none
    record AlterTable(TableName name, List<TableAlteration> alterations)
            implements FrontendRequest<TableDescription> {
        /// The same request, for another attempt after one whose outcome is unknown.
        public AlterTable repeat() {
            return new AlterTable(
                    name, alterations.stream().map(TableAlteration::repeated).toList());
        }
    }

    /// @param repeated an earlier attempt may have renamed it
    record RenameTable(TableName name, TableName to, boolean repeated)
            implements FrontendRequest<Reply.Ack> {}

    /// Creates, changes or drops a user or a role. Repeating it does no harm.
    record AlterUsers(UserChange change) implements FrontendRequest<Reply.Ack> {}

    /// Asks for all changes of the catalog after `version`, or for the whole catalog if `version`
    /// is 0. The metasrv waits up to `timeout` for a change.
    record WatchCatalog(long version, Duration timeout)
            implements FrontendRequest<CatalogChanges> {}

    /// Takes the place of [WatchCatalog], which the metasrv refuses with `FORMAT_TOO_OLD` if the
    /// logical tables do not fit into one message. That can happen only from format level 4 on.
    ///
    /// @param logicalSince the version after which changes of logical tables are wanted; 0 for all
    /// @param after the last name of the page before
    record WatchCatalogPage(
            long version, long logicalSince, Optional<TableName> after, Duration timeout)
            implements FrontendRequest<CatalogPage> {}

    /// @param version of the catalog from which the page was read
    /// @param others all other changes up to that version; only beside a first page that is also
    ///   the last
    record CatalogPage(
            long version, LogicalTablePage logicalTables, Optional<CatalogChanges> others)
            implements Reply {}

    /// How long a frontend waits until rows are in files.
    Duration FLUSH_TIMEOUT = Duration.ofSeconds(30);

    /// How long a frontend waits until files are merged.
    Duration COMPACTION_TIMEOUT = Duration.ofMinutes(10);

    /// Writes all applied rows of a table to files.
    record FlushTable(TableName name) implements FrontendRequest<Reply.Ack> {}

    /// Writes all applied rows of a region to files.
    record FlushRegion(RegionId region) implements FrontendRequest<Reply.Ack> {}

    /// Merges the files of a table as far as possible.
    record CompactTable(TableName name) implements FrontendRequest<Reply.Ack> {}

    /// Merges the files of a region as far as possible.
    record CompactRegion(RegionId region) implements FrontendRequest<Reply.Ack> {}

    /// Starts a migration. The metasrv checks the parameters in the documented order and replies
    /// without waiting for the migration.
    ///
    /// @param requestId requests with the same id start only one migration
    record MigrateRegion(
            RegionId region,
            PeerId source,
            PeerId target,
            MigrationPlan.Limits limits,
            Optional<String> requestId)
            implements FrontendRequest<Submitted> {}

    /// Begins a split or a merge. From format level 7 on. Repeated, it begins no second one.
    ///
    /// @param procedure the id that it gets
    record Repartition(ProcedureId procedure, RepartitionOrder order, MigrationPlan.Limits limits)
            implements FrontendRequest<Reply.Ack> {}

    /// Cancels a procedure. The metasrv refuses to cancel a migration after the handover.
    record CancelProcedure(ProcedureId procedure) implements FrontendRequest<Reply.Ack> {}

    /// Asks for one procedure, or without an id for all that the metasrv remembers, newest first.
    record ListProcedures(Optional<ProcedureId> procedure) implements FrontendRequest<Procedures> {}

    record ListNodes() implements FrontendRequest<Nodes> {}

    /// Asks what the leaders have reported about their regions.
    record ListRegions() implements FrontendRequest<Regions> {}

    /// Asks which regions the balancer would move now.
    record PlanBalance() implements FrontendRequest<PlannedMoves> {}

    /// Plans and starts the moves.
    record RunBalance() implements FrontendRequest<Started> {}

    /// Asks which datanodes follow which regions.
    record ListFollowers() implements FrontendRequest<Followers> {}

    /// Asks for the unreadable records at which replicas have stopped.
    record ListUnreadableRecords() implements FrontendRequest<UnreadableRecords> {}

    /// Takes a snapshot of a table. The metasrv replies when every region keeps its rows.
    ///
    /// @param id the same for all attempts
    /// @param isTemporary whether it ends by itself: when a clone has its rows, or a while after
    ///   the last [GetSnapshot]
    record CreateSnapshot(ProcedureId id, String name, TableName table, boolean isTemporary)
            implements FrontendRequest<Snapshots> {}

    /// The metasrv replies at once; the regions release their files later.
    record DropSnapshot(String name, boolean ifExists) implements FrontendRequest<Reply.Ack> {}

    record ListSnapshots() implements FrontendRequest<Snapshots> {}

    /// Asks which manifest versions a snapshot keeps, for a backup.
    record GetSnapshot(String name) implements FrontendRequest<SnapshotContent> {}

    /// Asks which cluster this is, for a command that is about to use shared storage. A metasrv of
    /// format level 2 replies with a failure.
    record GetCluster() implements FrontendRequest<ClusterIdentity> {}

    record ClusterIdentity(ClusterId cluster, int formatLevel) implements Reply {}

    /// Creates a table with rows from a backup, which are in a folder of shared storage. The
    /// metasrv replies as to [CreateTable].
    ///
    /// @param table its columns, options and partitions
    /// @param folder has one for each region, named after its number, with manifest version 1
    record RestoreTable(TableName name, Table table, String folder, boolean ifNotExists)
            implements FrontendRequest<TableDescription> {}

    /// Reports the write gap of one handover: the longest time that a client waited for a write
    /// that it sent before the handover and that was acknowledged after it.
    record ReportWriteGap(RegionId region, Epoch epoch, Duration gap, long writes)
            implements FrontendRequest<Reply.Ack> {}

    /// Reports entries that are new or have changed. The metasrv keeps them in memory only. An
    /// older one replies with a failure.
    record ReportRefusedRows(List<RefusedRowsReport> entries)
            implements FrontendRequest<Reply.Ack> {}

    /// Asks what all frontends have reported. An older metasrv replies with a failure.
    record ListRefusedRows() implements FrontendRequest<RefusedRowsList> {}

    record RefusedRowsList(List<RefusedRowsReport> entries) implements Reply {}

    record ReplaceObjects(List<CatalogObject.Replacement> replacements)
            implements FrontendRequest<ObjectReplaced> {}

    /// @param isDone false if another client has changed the object
    record ObjectReplaced(boolean isDone) implements Reply {}

    record TableDescription(Table table, TableRoute route) implements Reply {}

    /// @param version the version to send in the next request
    /// @param complete whether `changed` is the whole catalog, so that the frontend must forget all
    ///   other tables
    /// @param unreadableRecords all records because of which regions have no leader
    /// @param users all users; empty if they have not changed
    record CatalogChanges(
            long version,
            boolean complete,
            List<TableDescription> changed,
            List<TableId> dropped,
            List<UnreadableRecordReport> unreadableRecords,
            Optional<List<User>> users,
            CatalogObject.Delta objects)
            implements Reply {}

    /// @param procedure empty if the target already leads the region
    record Submitted(Optional<ProcedureId> procedure) implements Reply {}

    record Procedures(List<ProcedureReport> procedures) implements Reply {}

    record Nodes(List<NodeReport> nodes, List<MaintenanceReport> maintenance) implements Reply {}

    /// A maintenance mode that is on.
    ///
    /// @param failover whether regions of lost datanodes still get another leader
    record MaintenanceReport(
            String id,
            String owner,
            String reason,
            boolean failover,
            Instant began,
            Duration left) {}

    record Regions(List<RegionReport> regions) implements Reply {}

    record PlannedMoves(String planId, List<PlannedMove> moves) implements Reply {}

    record Started(List<ProcedureId> procedures) implements Reply {}

    record Followers(List<Follower> followers) implements Reply {}

    record UnreadableRecords(List<UnreadableRecordReport> records) implements Reply {}

    record Snapshots(List<SnapshotReport> snapshots) implements Reply {}

    /// @param snapshot as [terrane.core.catalog.Snapshot] encodes it
    record SnapshotContent(byte[] snapshot) implements Reply {}

    /// @param status TAKING, TAKEN or RELEASING
    /// @param regions how many the table has
    /// @param confirmed how many of them have done what the status says
    /// @param rowCount in files; rows that were written twice may count twice
    /// @param ended when the snapshot was taken
    record SnapshotReport(
            String name,
            TableName table,
            String status,
            int regions,
            int confirmed,
            long rowCount,
            long sizeBytes,
            Instant began,
            Optional<Instant> ended) {}

    /// What a region holds, as its leader has reported it.
    ///
    /// @param fileBytes size of the files that its manifest lists
    record RegionReport(DatanodeRequest.RegionWork work, long fileBytes) {}

    /// @param isMove false if the region would have to move and cannot
    /// @param verdict a word for programs, for example `GOOD`
    /// @param reason the same for people
    record PlannedMove(
            RegionId region,
            PeerId source,
            PeerId target,
            boolean isMove,
            String verdict,
            String reason) {}

    /// @param caughtUp whether the follower had applied all records that it knew of when it last
    ///   reported its progress
    record Follower(RegionId region, PeerId peer, boolean caughtUp) {}
}
