package terrane.core.recovery;

import terrane.core.Epoch;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.table.TableSchema;

import java.util.SortedMap;

/// What a region's manifest and log say, which may be newer than any copy of the catalog.
///
/// @param epoch of the manifest's writer
/// @param schema the latest that replay meets
/// @param holds the snapshots that the manifest keeps, with the schemas of their rows
/// @param rowCount in its files
public record RegionEvidence(
        RegionId id,
        Epoch epoch,
        WalPartition wal,
        WalOffset flushed,
        TableSchema schema,
        SortedMap<ProcedureId, TableSchema> holds,
        long rowCount) {

    public RegionEvidence withSchema(TableSchema newer) {
        return new RegionEvidence(id, epoch, wal, flushed, newer, holds, rowCount);
    }
}
