package terrane.metasrv.failover;

import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.recovery.LostLog;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The regions that no datanode can lead because of an unreadable record, and the records that
/// operators have asked to skip.
///
/// Only one metasrv leader knows them; the next one learns of the unreadable records when datanodes
/// claim the regions again. The request to skip a record is durable once a claim has written it to
/// the manifest of the region. Until then the operator's command waits, and can be repeated.
public final class Quarantine {
    /// At most one for each region.
    private final Map<RegionId, UnreadableRecord> records = new ConcurrentHashMap<>();

    private final Map<RegionId, UnreadableRecord> unconfirmed = new ConcurrentHashMap<>();
    private final Map<RegionId, WalOffset> requestedSkips = new ConcurrentHashMap<>();

    /// @param canSkip false for a fence or a schema, which later records need
    /// @param node which could not read it last
    public record UnreadableRecord(
            RegionId region,
            WalPartition wal,
            WalOffset offset,
            boolean canSkip,
            Node node,
            String reason) {}

    public void add(UnreadableRecord record) {
        records.put(record.region(), record);
        // If a skip of an earlier record was requested, that record has been skipped.
        requestedSkips.computeIfPresent(
                record.region(), (_, skip) -> skip.equals(record.offset()) ? skip : null);
    }

    /// A claimant has found the region's log lost. Clients are not told until [LostLogWatcher] has
    /// looked for a replacement: at a start after a recovery, the claim may simply come first.
    public void addLostLog(RegionId region, WalPartition wal, Node node) {
        unconfirmed.put(region, lostLog(region, wal, node));
    }

    /// A lost log counts as a record at its start that cannot be read.
    static UnreadableRecord lostLog(RegionId region, WalPartition wal, Node node) {
        var reason = LostLog.text(region, wal);
        return new UnreadableRecord(region, wal, WalOffset.ZERO, false, node, reason);
    }

    List<UnreadableRecord> unconfirmed() {
        return List.copyOf(unconfirmed.values());
    }

    /// Does nothing if the region has got a leader since.
    void confirm(UnreadableRecord lostLog) {
        if (unconfirmed.remove(lostLog.region(), lostLog)) {
            add(lostLog);
        }
    }

    void removeLostLog(RegionId region) {
        records.computeIfPresent(
                region, (_, record) -> LostLog.isReason(record.reason()) ? null : record);
    }

    /// Removes a region that has a leader again, or whose table was dropped.
    public void remove(RegionId region) {
        unconfirmed.remove(region);
        requestedSkips.remove(region);
        records.remove(region);
    }

    /// Returns the record that the next claim of the region is to skip.
    public Optional<WalOffset> requestedSkip(RegionId region) {
        return Optional.ofNullable(requestedSkips.get(region));
    }

    public Optional<UnreadableRecord> of(RegionId region) {
        return Optional.ofNullable(records.get(region));
    }

    /// Returns all unreadable records, ordered by region.
    public List<UnreadableRecord> all() {
        return records.values().stream()
                .sorted(Comparator.comparing(UnreadableRecord::region))
                .toList();
    }

    /// Has the next claim of the region skip the record.
    ///
    /// @throws TerraneException.Rejected unless the region waits at exactly this record, and it
    ///   contains rows
    public void requestSkip(RegionId region, WalOffset offset) {
        var record = records.get(region);
        if (record == null) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the region waits at no record: region_id=%s; nothing is skipped",
                    region);
        }
        if (LostLog.isReason(record.reason())) {
            throw TerraneException.rejected(ErrorCode.WAL_LOST, "%s", record.reason());
        }
        if (!record.offset().equals(offset)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the region waits at another record: region_id=%s offset=%s; nothing is"
                            + " skipped",
                    region,
                    record.offset());
        }
        if (!record.canSkip()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the record is a fence or a schema, which later records need, so it cannot be"
                            + " skipped: region_id=%s offset=%s; start datanodes of a version that"
                            + " can read it",
                    region,
                    offset);
        }
        requestedSkips.put(region, offset);
    }
}
