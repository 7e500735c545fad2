package terrane.datanode.replica;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.wire.message.DatanodeRequest.UnreadableRecord;

import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/// Remembers where replicas on this datanode have stopped because a record cannot be read or the
/// log is damaged. Every heartbeat reports it, so the metasrv knows about a follower that has
/// stopped before the region needs one. The entry stays when the replica is closed, and goes when a
/// replica here gets past the record.
public final class UnreadableRecordTracker {
    private static final System.Logger LOG =
            System.getLogger(UnreadableRecordTracker.class.getName());

    /// Every heartbeat carries all entries: 100 of some 300 bytes are 30 KB. If there are more, the
    /// oldest is forgotten until its region is opened here again.
    static final int RECORDS_MAX = 100;

    /// Guarded by this.
    private final LinkedHashMap<RegionId, UnreadableRecord> found = new LinkedHashMap<>();

    /// Lets [#forgetBelow], which every poll of the log calls, return without the lock.
    private volatile boolean isEmpty = true;

    private final LongAdder foundCount = new LongAdder();
    private final LongAdder skippedCount = new LongAdder();

    /// A replica on this datanode has stopped at an unreadable record.
    synchronized void add(UnreadableRecord record) {
        if (remember(record)) {
            foundCount.increment();
            LOG.log(
                    Level.ERROR,
                    "a region replica has stopped at a record that cannot be read:"
                            + " region={0} partition={1} offset={2};"
                            + " see /admin/quarantine of the metasrv leader",
                    record.region(),
                    record.wal(),
                    record.offset());
        }
    }

    /// The log is damaged, and a replica on this datanode cannot read on. No record is to blame.
    synchronized void addDamage(UnreadableRecord at) {
        remember(at);
    }

    /// @return whether it was unknown
    private boolean remember(UnreadableRecord record) {
        var before = found.remove(record.region());
        found.putLast(record.region(), record);
        isEmpty = false;
        if (found.size() > RECORDS_MAX) {
            found.pollFirstEntry();
        }
        return before == null || !before.offset().equals(record.offset());
    }

    /// A replica of the region on this datanode has read everything below `offset`.
    void forgetBelow(RegionId region, WalOffset offset) {
        if (!isEmpty) {
            forget(region, offset);
        }
    }

    private synchronized void forget(RegionId region, WalOffset below) {
        var at = found.get(region);
        if (at != null && at.offset().isBelow(below)) {
            found.remove(region);
            isEmpty = found.isEmpty();
        }
    }

    /// A replica has skipped a record that an operator gave up.
    void countSkipped() {
        skippedCount.increment();
    }

    public synchronized List<UnreadableRecord> all() {
        return List.copyOf(found.values());
    }

    /// How many records were found to be unreadable. A record counts once until a replica gets past
    /// it.
    public long foundCount() {
        return foundCount.sum();
    }

    /// How often a replica has skipped a record that was given up.
    public long skippedCount() {
        return skippedCount.sum();
    }
}
