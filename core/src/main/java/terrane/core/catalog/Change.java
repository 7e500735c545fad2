package terrane.core.catalog;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.FormatLevel;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.access.UserChange;
import terrane.core.balance.BalancePolicy;
import terrane.core.migration.MigrationMetrics;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationState;
import terrane.core.partition.PartitionRule;
import terrane.core.repartition.RepartitionMetrics;
import terrane.core.repartition.RepartitionPlan;
import terrane.core.repartition.RepartitionState;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A change of the catalog, replicated by the metasrv's Raft log. Random values and times are part
/// of the change, so that every metasrv computes the same catalog.
public sealed interface Change {
    /// Changes nothing. Committing it proves that this metasrv still has a quorum.
    record Noop() implements Change {}

    /// Sets the id of the cluster, if it has none.
    record Initialize(ClusterId cluster) implements Change {}

    /// Sets the partitions that new regions use. Existing regions keep theirs.
    record ConfigureWal(List<WalPartition> partitions) implements Change {
        public ConfigureWal {
            partitions = List.copyOf(partitions);
        }
    }

    /// Gives the peer id to this incarnation. The metasrv commits this only after all leases of the
    /// previous incarnation have expired.
    ///
    /// @param replaced the previous incarnation when the metasrv decided this; empty if the peer id
    ///   was free
    record RegisterNode(
            Node node,
            Address rpc,
            Address http,
            String version,
            Instant started,
            Optional<Node> replaced)
            implements Change {}

    /// The datanode shuts down, and all its epochs are final.
    record NodeLeft(Node node) implements Change {}

    /// The datanode has proved that it uses the shared storage of the metasrv.
    record StorageProven(Node node) implements Change {}

    /// Allows leases of this length. The metasrv commits this before it grants the first such
    /// lease.
    record RaiseLongestLease(Duration lease) implements Change {}

    /// Allows the forms of this level, and refuses older datanodes from then on. Every metasrv must
    /// know the level before this is committed, because it has to read the entry.
    record RaiseFormatLevel(FormatLevel level) implements Change {}

    /// @param placements one for each region, in order of their numbers
    record CreateTable(
            TableName name,
            TableSchema schema,
            PartitionRule partitions,
            SortedMap<String, String> options,
            List<Placement> placements,
            Instant submitted)
            implements Change {
        public CreateTable {
            placements = List.copyOf(placements);
            options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
        }
    }

    /// The first leader of a new region, and the procedure that makes it lead.
    ///
    /// @param origin empty for a region without rows
    record Placement(ProcedureId procedure, Node claimant, Optional<RegionOrigin> origin) {
        public Placement(ProcedureId procedure, Node claimant) {
            this(procedure, claimant, Optional.empty());
        }
    }

    /// Begins a migration or a failover. Refused while another procedure has the region.
    ///
    /// @param state Opening, or Reclaiming under the region's next epoch
    /// @param requestId a second request with the same id gets the procedure of the first
    record SubmitMigration(
            ProcedureId procedure,
            MigrationPlan plan,
            MigrationState state,
            Optional<String> requestId)
            implements Change {}

    /// Sets the procedure's next state, and with it the leadership of the region that follows from
    /// it.
    ///
    /// @param expected the version of the procedure from which the next state was computed
    /// @param measured new measurements; empty ones leave the old values
    record SaveMigration(
            ProcedureId procedure,
            long expected,
            MigrationState state,
            MigrationMetrics measured,
            Instant at)
            implements Change {}

    /// Begins to change the table's schema to `schema`, which has the next version.
    record SubmitAlter(ProcedureId procedure, TableId table, TableSchema schema, Instant submitted)
            implements Change {}

    /// Puts the new schema into the catalog, because all regions have it.
    record AlterDone(ProcedureId procedure, Instant at) implements Change {}

    /// Gives a table another name.
    record RenameTable(TableId table, TableName name) implements Change {}

    record ReplaceObjects(List<CatalogObject.Replacement> replacements) implements Change {}

    /// Removes the table from the catalog and ends its procedures. Stale while one of its regions
    /// is handed over.
    record DropTable(ProcedureId procedure, TableId table, Instant submitted) implements Change {}

    /// Drops a table, but keeps it for a while in the schema [TableName#DROPPED].
    record KeepDropped(TableId table, Duration keep, Instant dropped) implements Change {}

    /// Brings a table back that is kept after its drop.
    record Undrop(TableId table, TableName name) implements Change {}

    /// Shortens the time for which dropped tables are kept.
    record AgeKeptTables(Duration elapsed) implements Change {}

    /// Ends the procedure that dropped a table, because all files of its regions are deleted.
    record TableGone(ProcedureId procedure, Instant at) implements Change {}

    /// Raises the flushed offsets of regions. Lower offsets than the known ones are ignored.
    record CommitFlushed(List<FlushedTo> regions) implements Change {
        public CommitFlushed {
            regions = List.copyOf(regions);
        }
    }

    /// All records of `region` below `offset` are in files that its manifest lists.
    record FlushedTo(RegionId region, WalOffset offset) {}

    /// Replaces a lost partition, for new tables and for these regions, which lose their leaders.
    /// From format level 3 on.
    record ReplaceWal(WalPartition successor, List<RegionId> regions, Instant at)
            implements Change {
        public ReplaceWal {
            regions = List.copyOf(regions);
        }
    }

    /// Keeps the region's log from the current flushed offset on, until the [Unpin].
    record Pin(ProcedureId procedure) implements Change {}

    /// Removes a [Pin], if there is one.
    record Unpin(ProcedureId procedure) implements Change {}

    /// Requests that the migration be cancelled. Stale from the handover on.
    record Cancel(ProcedureId procedure) implements Change {}

    /// Creates, changes or drops a user or a role.
    record AlterUsers(UserChange change) implements Change {}

    /// Records a write gap of the handover to `epoch`. The catalog keeps the longest.
    record RecordWriteGap(RegionId region, Epoch epoch, Duration gap) implements Change {}

    /// Begins a snapshot. Stale while the table's columns are changed.
    ///
    /// @param isTemporary see [Snapshot]
    record CreateSnapshot(
            ProcedureId id, String name, TableId table, boolean isTemporary, Instant submitted)
            implements Change {}

    /// A region keeps a manifest version for the snapshot.
    record HoldRegion(ProcedureId snapshot, RegionId region, Snapshot.Held held, Instant at)
            implements Change {}

    /// Begins to release a snapshot.
    record DropSnapshot(ProcedureId snapshot) implements Change {}

    /// A region keeps nothing more for a snapshot that was dropped. The catalog forgets the
    /// snapshot after its last region.
    record ReleaseRegion(ProcedureId snapshot, RegionId region) implements Change {}

    /// Begins to drain a datanode. Changes nothing if that has begun already.
    ///
    /// @param leaving the process that asks for it, because it shuts down; empty for an operator
    record BeginDrain(PeerId peer, Optional<Node> leaving, String owner, String reason, Instant at)
            implements Change {}

    /// Allows a datanode to lead regions again.
    ///
    /// @param canReturn whether the regions that it led return to it
    record EndDrain(PeerId peer, boolean canReturn) implements Change {}

    /// Forgets a datanode that has ended and leads nothing.
    record RemoveNode(Node node) implements Change {}

    /// Begins a maintenance mode, or replaces the one with the same id.
    record BeginMaintenance(Maintenance maintenance) implements Change {}

    record EndMaintenance(String id) implements Change {}

    /// Saves how much time is left. What has none left ends.
    record CountDown(List<MaintenanceLeft> maintenance, List<ReturnLeft> returns)
            implements Change {
        public CountDown {
            maintenance = List.copyOf(maintenance);
            returns = List.copyOf(returns);
        }
    }

    /// @param before the time from which `left` was computed; ignored if another is saved by now
    record MaintenanceLeft(String id, Duration before, Duration left) {}

    /// @param before as in [MaintenanceLeft]
    record ReturnLeft(PeerId peer, Duration before, Duration left) {}

    /// Begins a repartition. Stale if the table's rule has changed since it was planned. From
    /// format level 7 on, as are the next two.
    record SubmitRepartition(RepartitionPlan plan) implements Change {}

    /// Sets the next state of a repartition, with all that follows from it for the table's rule and
    /// regions.
    ///
    /// @param openings for Opening: the procedure that gives each child its first leader
    /// @param wals for Opening, from format level 20 on: the WAL partition of each child. Without
    ///   them, the plan or the catalog chooses
    /// @param ending for RolledBack: why
    record SaveRepartition(
            ProcedureId procedure,
            RepartitionState state,
            List<ProcedureId> openings,
            List<WalPartition> wals,
            String ending,
            RepartitionMetrics measured,
            Instant at)
            implements Change {
        public SaveRepartition {
            openings = List.copyOf(openings);
            wals = List.copyOf(wals);
        }

        /// For a state other than Opening.
        public static SaveRepartition of(
                ProcedureId procedure,
                RepartitionState state,
                String ending,
                RepartitionMetrics measured,
                Instant at) {
            return new SaveRepartition(
                    procedure, state, List.of(), List.of(), ending, measured, at);
        }
    }

    /// Forgets a retired region, because shared storage has nothing of it any more.
    record ForgetRetired(RegionId region) implements Change {}

    /// Replaces the balancing policy. Stale if it is no longer the `expected` one.
    record SetBalancePolicy(BalancePolicy expected, BalancePolicy policy) implements Change {}
}
