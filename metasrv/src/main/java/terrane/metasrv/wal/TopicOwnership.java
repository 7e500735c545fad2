package terrane.metasrv.wal;

import org.apache.kafka.clients.admin.OffsetSpec;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.wal.WalErrors;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;

import java.util.List;
import java.util.Optional;

/// Tells whose a topic is if its name does not. Every record carries its cluster's id, and the
/// oldest record of a topic decides.
///
/// A cluster takes only a topic to which nothing was ever appended. It appends a record that replay
/// ignores, and reads offset 0: of several clusters that do so at once, exactly one finds its own.
final class TopicOwnership {
    private final TopicAdmin admin;
    private final TopicRecords records;

    TopicOwnership(TopicAdmin admin, TopicRecords records) {
        this.admin = admin;
        this.records = records;
    }

    /// Takes a topic that is not in the catalog yet. Can be repeated.
    ///
    /// @throws TerraneException.Rejected if the topic is or was in use
    void take(ClusterId cluster, WalPartition wal) throws InterruptedException {
        if (offset(wal, OffsetSpec.latest()).equals(WalOffset.ZERO)) {
            var header = new WalRecord.Header(new RegionId(0), Epoch.NONE, 0);
            records.append(
                    wal, WalRecordCodec.encode(cluster, new WalRecord.WarmUp(header, new byte[0])));
        }
        var user = "another cluster or program, which has deleted its first records";
        if (offset(wal, OffsetSpec.earliest()).equals(WalOffset.ZERO)) {
            var first = records.read(wal, WalOffset.ZERO).getFirst();
            if (WalRecordCodec.ownerOf(first, cluster).isPresent()) {
                return;
            }
            user = writer(first).map(id -> "the Terrane cluster " + id).orElse("another program");
        }
        throw TerraneException.rejected(
                ErrorCode.WAL_UNFIT,
                "a topic for the log is used by %s; give each cluster a wal.topic.prefix of its"
                        + " own, with topics that were never written to: topic=%s",
                user,
                wal.topic());
    }

    /// Checks a topic that the catalog names. Another Kafka may have one of the same name.
    ///
    /// @return false if it has no record that tells
    /// @throws TerraneException.Unavailable with code WAL_LOST if it is not the one that was taken
    boolean isOwn(ClusterId cluster, WalPartition wal) throws InterruptedException {
        var start = offset(wal, OffsetSpec.earliest());
        var end = offset(wal, OffsetSpec.latest());
        if (end.equals(WalOffset.ZERO)) {
            throw WalErrors.lost(wal.topic(), "it was created again, and is empty");
        }
        for (var record : start.isBelow(end) ? records.read(wal, start) : List.<byte[]>of()) {
            if (WalRecordCodec.ownerOf(record, cluster).isPresent()) {
                return true;
            }
            var other = writer(record);
            if (other.isPresent()) {
                throw WalErrors.lost(
                        wal.topic(),
                        "the one of this name is used by the Terrane cluster %s, and is not pruned"
                                .formatted(other.get()));
            }
        }
        return false;
    }

    /// Empty if the record is not Terrane's.
    private static Optional<ClusterId> writer(byte[] record) {
        try {
            return Optional.of(WalRecordCodec.decode(record).cluster());
        } catch (TerraneException e) {
            return Optional.empty();
        }
    }

    private WalOffset offset(WalPartition wal, OffsetSpec spec) throws InterruptedException {
        return admin.offsets(List.of(wal), spec).firstEntry().getValue();
    }
}
