package terrane.query.sql.system;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.access.AuditEvent;
import terrane.core.table.TableName;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// One row of an [InformationSchemaTable].
public sealed interface VirtualRow {
    /// In the order of [InformationSchemaTable#columns]: strings, longs, doubles, booleans, or
    /// nulls.
    List<@Nullable Object> cells();

    /// A row of [InformationSchemaTable#REGION_PEERS].
    ///
    /// @param leader whether this datanode leads the region now
    /// @param status `ALIVE`, `DOWNGRADED` during a handover, or `DOWN`; for a follower `FOLLOWER`
    ///   or `CATCHING_UP`; `QUARANTINED` if the region has no leader because of an unreadable
    ///   record, which this datanode found last; `STALLED` if only its replica waits at the record
    /// @param down how long the datanode has been down; empty if it is up
    record RegionPeer(
            TableName table,
            RegionId region,
            PeerId peer,
            Optional<Address> address,
            boolean leader,
            String status,
            Optional<Duration> down)
            implements VirtualRow {
        @Override
        public List<@Nullable Object> cells() {
            return row(
                    table.catalog(),
                    table.schema(),
                    table.table(),
                    region.value(),
                    peer.value(),
                    address.map(Address::toString).orElse(null),
                    yesOrNo(leader),
                    status,
                    down.map(Duration::toSeconds).orElse(null));
        }
    }

    /// A row of [InformationSchemaTable#REGION_STATISTICS], about a region's leader.
    ///
    /// @param rowCount rows in files and in memory
    /// @param memoryBytes size of the rows that are not in files yet
    record RegionStatistic(
            RegionId region,
            long rowCount,
            long writtenBytes,
            long memoryBytes,
            long fileBytes,
            long fileCount)
            implements VirtualRow {
        @Override
        public List<@Nullable Object> cells() {
            return row(
                    region.value(),
                    unsigned(region.table()),
                    Integer.toUnsignedLong(region.number()),
                    rowCount,
                    writtenBytes,
                    fileBytes, // what is on shared storage; manifests are not counted
                    memoryBytes,
                    null,
                    fileBytes,
                    fileCount,
                    0L, // Terrane has no files for indexes
                    "mito",
                    "Leader");
        }
    }

    /// A row of [InformationSchemaTable#BALANCE_PLAN].
    ///
    /// @param isMove false if the region would have to move and cannot
    record PlannedMove(
            String planId,
            RegionId region,
            PeerId source,
            PeerId target,
            boolean isMove,
            String verdict,
            String reason)
            implements VirtualRow {
        @Override
        public List<@Nullable Object> cells() {
            return row(
                    planId,
                    region.value(),
                    source.value(),
                    target.value(),
                    yesOrNo(isMove),
                    verdict,
                    reason);
        }
    }

    /// A row of [InformationSchemaTable#CLUSTER_INFO].
    ///
    /// @param id a datanode's peer id, a metasrv's member id, -1 for a frontend
    /// @param kind `METASRV`, `DATANODE` or `FRONTEND`
    /// @param regions how many regions it leads
    record Member(
            long id,
            String kind,
            Addresses addresses,
            Optional<String> version,
            Lifetime lifetime,
            boolean leader,
            long regions)
            implements VirtualRow {
        /// Where it is reached, by the other nodes and over HTTP.
        public record Addresses(Address rpc, Address http) {}

        /// When it started and when it was last heard of, if that is known.
        ///
        /// @param status `ALIVE` or `DOWN`; of a live datanode that is drained `DRAINING`,
        ///   `DRAINED` or `STALLED`
        public record Lifetime(
                Optional<Instant> started, Optional<Instant> lastSeen, String status) {}

        @Override
        public List<@Nullable Object> cells() {
            return row(
                    id,
                    kind,
                    addresses.rpc().toString(),
                    addresses.http().toString(),
                    version.orElse(null),
                    lifetime.started().map(Instant::toEpochMilli).orElse(null),
                    lifetime.lastSeen().map(Instant::toEpochMilli).orElse(null),
                    lifetime.status(),
                    yesOrNo(leader),
                    regions);
        }
    }

    /// A row of [InformationSchemaTable#MAINTENANCE].
    ///
    /// @param failover whether regions of lost datanodes still get another leader
    record MaintenanceMode(
            String id, String owner, String reason, boolean failover, Instant began, Duration left)
            implements VirtualRow {
        @Override
        public List<@Nullable Object> cells() {
            return row(
                    id, owner, reason, yesOrNo(failover), began.toEpochMilli(), left.toSeconds());
        }
    }

    /// What every procedure has.
    ///
    /// @param kind for example `region_migration`
    /// @param status `Running`, `Done`, `Failed` or `Cancelled`
    /// @param stage the state's name, for example `CatchingUp`
    /// @param ended empty while it runs
    record ProcedureSummary(
            ProcedureId id,
            String kind,
            Instant started,
            Optional<Instant> ended,
            String status,
            Optional<String> error,
            String stage) {}

    /// A row of [InformationSchemaTable#PROCEDURE_INFO].
    ///
    /// @param lagRecords how far a target is behind, while it catches up
    record Procedure(ProcedureSummary summary, Optional<RegionId> region, Optional<Long> lagRecords)
            implements VirtualRow {
        @Override
        public List<@Nullable Object> cells() {
            return row(
                    summary.id().toString(),
                    summary.kind(),
                    summary.started().toEpochMilli(),
                    summary.ended().map(Instant::toEpochMilli).orElse(null),
                    summary.status(),
                    summary.error().orElse(null),
                    summary.stage(),
                    region.map(RegionId::value).orElse(null),
                    lagRecords.orElse(null));
        }
    }

    /// A row of [InformationSchemaTable#REGION_MIGRATIONS].
    ///
    /// @param stages a JSON array of the stages with the times at which each began and ended
    record RegionMigration(
            ProcedureSummary summary,
            RegionId region,
            Optional<PeerId> source,
            Optional<PeerId> target,
            String stages,
            Optional<Long> lagRecords,
            Outcome outcome)
            implements VirtualRow {
        /// @param certificate as a JSON object
        /// @param agreed whether both ends' sums are equal; empty where there is one side
        public record Outcome(
                Optional<Duration> predictedGap,
                Optional<Duration> writeGap,
                Optional<String> certificate,
                Optional<Boolean> agreed) {}

        @Override
        public List<@Nullable Object> cells() {
            return row(
                    summary.id().toString(),
                    summary.kind(),
                    region.value(),
                    source.map(PeerId::value).orElse(null),
                    target.map(PeerId::value).orElse(null),
                    summary.started().toEpochMilli(),
                    summary.ended().map(Instant::toEpochMilli).orElse(null),
                    summary.status(),
                    summary.error().orElse(null),
                    summary.stage(),
                    stages,
                    lagRecords.orElse(null),
                    outcome.predictedGap().map(VirtualRow::millis).orElse(null),
                    outcome.writeGap().map(VirtualRow::millis).orElse(null),
                    outcome.certificate().orElse(null),
                    outcome.agreed().orElse(null));
        }
    }

    /// A row of [InformationSchemaTable#PROCESS_LIST].
    ///
    /// @param id what KILL takes
    /// @param client its protocol and address
    record RunningQuery(
            String id,
            String schema,
            String query,
            String client,
            Address frontend,
            Instant started,
            Duration elapsed,
            Optional<String> user)
            implements VirtualRow {
        @Override
        public List<@Nullable Object> cells() {
            return row(
                    id,
                    TableName.CATALOG,
                    schema,
                    query,
                    client,
                    frontend.toString(),
                    started.toEpochMilli(),
                    elapsed.toMillis(),
                    user.orElse(null));
        }
    }

    /// A row of [InformationSchemaTable#SLOW_QUERIES].
    ///
    /// @param ended the time at which it was recorded
    record SlowQuery(Duration cost, Duration threshold, String query, Instant ended)
            implements VirtualRow {
        @Override
        public List<@Nullable Object> cells() {
            long nanos = ended.getEpochSecond() * 1_000_000_000L + ended.getNano();
            return row(cost.toMillis(), threshold.toMillis(), query, false, nanos, 0L, 0L, 0L, 0L);
        }
    }

    /// A change that a client ordered, or a login that failed.
    record Event(AuditEvent event) implements VirtualRow {
        @Override
        public List<@Nullable Object> cells() {
            return row(
                    event.at().toEpochMilli(),
                    event.user().orElse(null),
                    event.client(),
                    event.action(),
                    event.result());
        }
    }

    /// A row of [InformationSchemaTable#REFUSED_ROWS].
    ///
    /// @param at when the last of the rows was refused
    /// @param excerpt the beginning of that row
    record RefusedRow(
            Instant at,
            String protocol,
            TableName table,
            String reason,
            String excerpt,
            long count,
            Origin origin)
            implements VirtualRow {
        /// Who sent the last of the rows, and to which frontend.
        public record Origin(String client, Optional<String> user, Address frontend) {}

        @Override
        public List<@Nullable Object> cells() {
            return row(
                    at.toEpochMilli(),
                    protocol,
                    table.schema(),
                    table.table().isEmpty() ? null : table.table(),
                    reason,
                    excerpt,
                    count,
                    origin.user().orElse(null),
                    origin.client(),
                    origin.frontend().toString());
        }
    }

    /// A row of a table that follows from the catalog alone.
    record OfCatalog(List<@Nullable Object> cells) implements VirtualRow {}

    /// A row with counts of series.
    record OfCounts(List<@Nullable Object> cells) implements VirtualRow {}

    /// Cells in order; nulls are allowed.
    static List<@Nullable Object> row(@Nullable Object... cells) {
        return Collections.unmodifiableList(Arrays.asList(cells));
    }

    /// As GreptimeDB writes truth in these tables.
    static String yesOrNo(boolean value) {
        return value ? "Yes" : "No";
    }

    private static double millis(Duration duration) {
        return duration.toNanos() / 1e6;
    }

    /// The id as the unsigned number that users see.
    static long unsigned(TableId id) {
        return Integer.toUnsignedLong(id.value());
    }
}
