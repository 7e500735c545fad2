package terrane.wire.message;

import terrane.core.Epoch;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.wal.UnflushedSum;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The state and the history of one procedure.
///
/// @param kind `region_migration`, `region_balancing`, `region_drain`, `region_return`,
///   `region_failover`, `region_creation`, `region_split`, `region_merge`, `region_repartition`,
///   `alter_table`, `drop_table`
/// @param status `Running`, `Done`, `Failed` or `Cancelled`
/// @param stage the state's name, for example `CatchingUp`
/// @param lagRecords how many records the target is behind the log while it catches up
/// @param predictedGap the write gap to expect, from the append latency measured before the
///   handover
/// @param writeGap the write gap that frontends measured; empty if no client wrote
public record ProcedureReport(
        ProcedureId id,
        String kind,
        String status,
        Optional<String> error,
        Optional<RegionId> region,
        Optional<PeerId> source,
        Optional<PeerId> target,
        String stage,
        List<Stage> stages,
        Optional<Long> lagRecords,
        Optional<Duration> predictedGap,
        Optional<Duration> writeGap,
        Optional<Certificate> certificate) {

    /// @param ended empty while the procedure is in this stage
    public record Stage(String name, Instant began, Optional<Instant> ended) {}

    /// What the source and the target reported about the handover. If they differ, one of them has
    /// lost or invented rows.
    ///
    /// @param sourceEpoch empty if the region had no leader that handed it over
    /// @param agreed whether both reported the same digest and the same sum; empty without a source
    /// @param skipped number of skipped records; their rows are in neither sum
    public record Certificate(
            Optional<Epoch> sourceEpoch,
            Epoch targetEpoch,
            WalOffset fence,
            long manifestVersion,
            String manifestDigest,
            Optional<UnflushedSum> source,
            UnflushedSum target,
            Optional<Boolean> agreed,
            long skipped) {}
}
