package terrane.datanode.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.wire.message.DatanodeRequest.UnreadableRecord;

/// Shows that a datanode remembers one unreadable record for each region, until a replica gets past
/// it, and never more than a heartbeat can carry.
class UnreadableRecordTrackerTest {
    private static final RegionId REGION = new RegionId(1);

    private final UnreadableRecordTracker unreadableRecordTracker = new UnreadableRecordTracker();

    private static UnreadableRecord at(RegionId region, long offset) {
        var wal = new WalPartition("wal", 0);
        return new UnreadableRecord(region, wal, new WalOffset(offset), true, "too new");
    }

    @Test
    void aRecordIsForgottenOnceAReplicaIsPastIt() {
        unreadableRecordTracker.add(at(REGION, 7));
        unreadableRecordTracker.forgetBelow(REGION, new WalOffset(7));
        unreadableRecordTracker.forgetBelow(new RegionId(2), new WalOffset(8));
        assertThat(unreadableRecordTracker.all()).containsExactly(at(REGION, 7));
        unreadableRecordTracker.forgetBelow(REGION, new WalOffset(8));
        assertThat(unreadableRecordTracker.all()).isEmpty();
        unreadableRecordTracker.forgetBelow(REGION, new WalOffset(9));
    }

    @Test
    void aRecordThatIsFoundAgainIsCountedOnce() {
        unreadableRecordTracker.add(at(REGION, 7));
        unreadableRecordTracker.add(at(REGION, 7));
        assertThat(unreadableRecordTracker.foundCount()).isOne();
        unreadableRecordTracker.add(at(REGION, 9));
        assertThat(unreadableRecordTracker.foundCount()).isEqualTo(2);
        assertThat(unreadableRecordTracker.all()).containsExactly(at(REGION, 9));
    }

    @Test
    void theOldestOfTooManyRecordsIsForgotten() {
        for (int i = 0; i <= UnreadableRecordTracker.RECORDS_MAX; i++) {
            unreadableRecordTracker.add(at(new RegionId(i), 7));
        }
        assertThat(unreadableRecordTracker.all())
                .hasSize(UnreadableRecordTracker.RECORDS_MAX)
                .doesNotContain(at(new RegionId(0), 7));
    }
}
