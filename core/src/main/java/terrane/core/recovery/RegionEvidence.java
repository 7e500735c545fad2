package terrane.core.recovery;

import terrane.core.Epoch;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.repartition.Ancestry;
import terrane.core.table.TableSchema;

import java.util.Optional;
import java.util.SortedMap;

/// What a region's manifest and log say, which may be newer than any copy of the catalog.
///
/// @param epoch of the manifest's writer
/// @param schema the latest that replay meets
/// @param holds the snapshots that the manifest keeps, with the schemas of their rows
/// @param rowCount in its files
/// @param ancestry the repartition that has made it
/// @param isPending whether it still lacks the files of its parents
/// @param hasEnded whether a repartition is replacing it, or has
/// @param hasUnflushedRows whether its log has rows above `flushed`
public record RegionEvidence(
        RegionId id,
        Epoch epoch,
        WalPartition wal,
        WalOffset flushed,
        TableSchema schema,
        SortedMap<ProcedureId, TableSchema> holds,
        long rowCount,
        Optional<Ancestry> ancestry,
        boolean isPending,
        boolean hasEnded,
        boolean hasUnflushedRows) {
    /// Of a region that no repartition has touched.
    public RegionEvidence(
            RegionId id,
            Epoch epoch,
            WalPartition wal,
            WalOffset flushed,
            TableSchema schema,
            SortedMap<ProcedureId, TableSchema> holds,
            long rowCount) {
        this(
                id,
                epoch,
                wal,
                flushed,
                schema,
                holds,
                rowCount,
                Optional.empty(),
                false,
                false,
                false);
    }

    /// With what its log says.
    public RegionEvidence with(TableSchema newer, boolean hasRows) {
        return new RegionEvidence(
                id, epoch, wal, flushed, newer, holds, rowCount, ancestry, isPending, hasEnded,
                hasRows);
    }
}
