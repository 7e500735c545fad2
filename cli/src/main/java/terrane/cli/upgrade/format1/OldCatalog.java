package terrane.cli.upgrade.format1;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalPartition;
import terrane.core.catalog.NodeRecord;
import terrane.core.table.Table;
import terrane.core.table.TableSchema;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The catalog of format 1, as far as it decides which tables there are and which epochs were used.
/// [OldSnapshot] fills it, [OldChanges] applies the Raft log to it.
final class OldCatalog {
    Optional<ClusterId> cluster = Optional.empty();
    TableId nextTable = TableId.FIRST;
    Duration longestLease = Duration.ZERO;
    List<WalPartition> walPartitions = List.of();
    int nextWal;
    final TreeMap<TableId, Table> tables = new TreeMap<>();
    final TreeMap<RegionId, Region> regions = new TreeMap<>();
    final TreeMap<PeerId, NodeRecord> nodes = new TreeMap<>();

    /// Of all procedures, also of finished ones.
    final Set<ProcedureId> procedures = new HashSet<>();

    final Map<ProcedureId, Migrating> migrations = new HashMap<>();

    /// The unfinished ones.
    final Map<ProcedureId, Altering> alterations = new HashMap<>();

    final Set<String> requests = new HashSet<>();

    enum Lead {
        LED,
        HANDING_OVER,
        RECLAIMING
    }

    /// @param holder the leader, the target of the handover, or the claimant
    record Region(
            RegionId id,
            WalPartition wal,
            Lead lead,
            Node holder,
            Epoch lastEpoch,
            Optional<ProcedureId> procedure) {
        /// Whether a datanode has certainly created a manifest.
        boolean wasOpened() {
            return lead != Lead.RECLAIMING;
        }
    }

    record Migrating(RegionId region, long version, OldMigration state) {}

    record Altering(TableId table, TableSchema schema) {}

    /// The tables, with the columns of an unfinished ALTER TABLE: some regions may have them.
    List<Table> alteredTables() {
        var altered = new TreeMap<>(tables);
        for (var each : alterations.values()) {
            altered.computeIfPresent(each.table(), (_, table) -> withSchema(table, each.schema()));
        }
        return List.copyOf(altered.values());
    }

    static Table withSchema(Table table, TableSchema schema) {
        return new Table(table.id(), table.name(), schema, table.partitions(), table.options());
    }

    boolean isFit(Node node) {
        var known = nodes.get(node.peer());
        return known != null && known.node().equals(node) && known.storageProven() && !known.left();
    }
}
