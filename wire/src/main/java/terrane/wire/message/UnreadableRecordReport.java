package terrane.wire.message;

import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.recovery.LostLog;

/// A record of the log that a datanode cannot read, as the metasrv leader knows it.
///
/// @param canSkip whether the record holds only rows, so that replay can go on without it
/// @param peer the last datanode that tried to read the record
/// @param isBlocking whether the region has no leader because of the record; if not, a replica on
///   `peer` has stopped there, and another datanode leads the region
/// @param reason for error messages
public record UnreadableRecordReport(
        RegionId region,
        WalPartition wal,
        WalOffset offset,
        boolean canSkip,
        PeerId peer,
        boolean isBlocking,
        String reason) {
    /// Whether Kafka has lost the whole log. The region may still have a leader then, for reads.
    public boolean isLogLost() {
        return LostLog.isReason(reason);
    }

    /// The error for clients of a region that has no leader because of this record.
    public String refusal() {
        if (isLogLost()) {
            return reason;
        }
        var remedy =
                canSkip
                        ? "start a version that reads it, or lose that record: terrane region skip"
                                + " %s %s".formatted(region, offset)
                        : "start a version that reads it; it may not be skipped";
        return "region %s waits at a record that cannot be read: partition=%s offset=%s, %s; see"
                        .formatted(region, wal, offset, remedy)
                + " /admin/quarantine";
    }
}
