package terrane.datanode.write;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.Shares;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.ShareFilter;
import terrane.core.wal.IdempotencyKey;
import terrane.engine.region.RegionData;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds out what the ancestors of a region have applied of a write.
final class InheritedWrites {
    private InheritedWrites() {}

    /// @return the rows that none has applied; empty if there are none
    /// @throws TerraneException.Rejected if an ancestor may have applied some, and its keys are
    ///   forgotten
    static Optional<PackedBatch> findUnwritten(RegionData data, ReplicaWriter.DecodedWrite write) {
        var batch = write.batch();
        var key = write.request().key().orElse(null);
        var inherited = data.inheritedKeys();
        if (key == null || (inherited.isEmpty() && write.attempts().isEmpty())) {
            return Optional.of(batch);
        }
        var shares = inherited.sharesWith(key);
        var unwritten = shares.isEmpty() ? Optional.of(batch) : outside(shares, key, batch, data);
        for (var attempt : write.attempts()) {
            if (unwritten.isPresent() && !inherited.knows(key, attempt)) {
                throw TerraneException.rejected(
                        ErrorCode.KEY_FORGOTTEN,
                        "idempotency key expired: this request was not written, but an earlier"
                                + " attempt may have been; read the rows back before you send them"
                                + " again: region=%s replaced=%s",
                        write.request().region(),
                        attempt.region());
            }
        }
        return unwritten;
    }

    private static Optional<PackedBatch> outside(
            List<PartitionExpr> shares, IdempotencyKey key, PackedBatch batch, RegionData data) {
        if (!batch.isTruncate()) {
            return ShareFilter.outside(shares, batch, data.schema());
        }
        var manifest = data.manifest();
        var own = manifest.lineage().ancestry().orElseThrow().share(manifest.region());
        // Rows of any share of batches may have come here through a later merge.
        var merged = data.inheritedKeys().sharesAfter(key).stream().filter(Shares::isOfBatches);
        boolean isDone =
                Stream.concat(Stream.of(own), merged)
                        .allMatch(share -> Shares.cover(shares, share, data.schema()));
        return isDone ? Optional.empty() : Optional.of(batch);
    }
}
