package terrane.datanode.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.TerraneException.NotLeader;
import terrane.core.TerraneException.Rejected;
import terrane.core.TerraneException.Uncertain;
import terrane.core.WalOffset;
import terrane.datanode.region.TwoNodes;
import terrane.wire.message.RegionRequest;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Shows which writes a replica acknowledges during a handover, after its lease has expired, and
/// after an append with an unknown outcome. Two replicas share a log in memory.
class RegionReplicaTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    @TempDir private Path folder;
    private TwoNodes nodes;

    @BeforeEach
    void openNodes() throws InterruptedException {
        nodes = new TwoNodes(folder);
    }

    @AfterEach
    void closeNodes() {
        nodes.close();
    }

    @Test
    void theTargetLeadsFromTheFenceOnWithEverythingBeforeIt() throws Exception {
        var source = nodes.side(1).leads(1);
        var target = nodes.side(2).follows();
        source.write(1, 100);
        target.prepares(2);
        var handed = source.replica.handOver(new Epoch(1), target.hint(2), SOON);
        var leading = target.awaitLead(2);
        assertThat(leading.fence()).isEqualTo(handed.fence());
        assertThat(leading.agreed()).contains(true);
        assertThat(leading.unflushed()).isEqualTo(handed.unflushed());
        assertThat(target.rows(2)).isEqualTo(1);
        target.write(2, 101);
        assertThat(target.rows(2)).isEqualTo(2);
    }

    @Test
    void writesInFlightAtTheHandoverAreAcknowledgedWithTheSuccessorsName() throws Exception {
        var source = nodes.side(1).leads(1);
        var target = nodes.side(2).follows().prepares(2);
        nodes.wal.holdBack();
        long before = nodes.logSize();
        var inFlight = source.writeLater(1, 100);
        await().until(() -> nodes.logSize() > before);
        var handing =
                nodes.meanwhile(() -> source.replica.handOver(new Epoch(1), target.hint(2), SOON));
        await().until(() -> source.replica.role() instanceof RegionRole.HandingOver);
        nodes.wal.release();
        assertThat(inFlight.get().successor()).contains(target.hint(2));
        handing.get();
        assertThat(target.awaitLead(2).agreed()).contains(true);
    }

    @Test
    void aFormerLeaderNamesItsSuccessorAndServesNoReads() throws Exception {
        var source = nodes.side(1).leads(1);
        var target = nodes.side(2).follows().prepares(2);
        source.replica.handOver(new Epoch(1), target.hint(2), SOON);
        assertThatThrownBy(() -> source.write(1, 100))
                .isInstanceOfSatisfying(
                        NotLeader.class, e -> assertThat(e.hint()).contains(target.hint(2)));
        assertThatThrownBy(() -> source.rows(1)).isInstanceOf(NotLeader.class);
    }

    @Test
    void aWriteThatComesEarlyToTheTargetWaitsForTheFence() throws Exception {
        var source = nodes.side(1).leads(1);
        var target = nodes.side(2).follows().prepares(2);
        var early = target.writeLater(2, 100);
        source.replica.handOver(new Epoch(1), target.hint(2), SOON);
        var fence = target.awaitLead(2).fence();
        assertThat(fence.isBelow(early.get().offset())).isTrue();
    }

    @Test
    void stalledWritesAreAppendedTogetherAndEachKeyOnce() throws Exception {
        var source = nodes.side(1).leads(1);
        var target = nodes.side(2).follows().prepares(2);
        var known = source.write(1, 100);
        var held = new ArrayList<Future<RegionRequest.Written>>();
        for (long key : new long[] {100, 101, 102, 102}) {
            held.add(target.writeLater(2, key));
        }
        await().until(() -> target.holds.usedBytes() > 3L * TwoNodes.batchBytes());
        source.replica.handOver(new Epoch(1), target.hint(2), SOON);
        var offsets = new ArrayList<WalOffset>();
        for (var write : held) {
            offsets.add(write.get().offset());
        }
        assertThat(offsets.get(0)).isEqualTo(known.offset());
        assertThat(offsets.get(2)).isEqualTo(offsets.get(3));
        assertThat(target.rows(2)).isEqualTo(3);
        assertThat(target.holds.usedBytes()).isZero();
    }

    @Test
    void stalledWritesAreRefusedWhenTheReplicaStops() throws Exception {
        nodes.side(1).leads(1);
        var target = nodes.side(2).follows().prepares(2);
        var held = target.writeLater(2, 100);
        await().until(() -> target.holds.usedBytes() > 0);
        target.replica.stop("for this test");
        assertFails(held, NotLeader.class, ErrorCode.REGION_ELSEWHERE);
        assertThat(target.holds.usedBytes()).isZero();
    }

    @Test
    void aWriteForAnEarlierEpochDoesNotWait() throws Exception {
        nodes.side(1).leads(1);
        var target = nodes.side(2).follows().prepares(2);
        assertThatThrownBy(() -> target.write(1, 100)).isInstanceOf(NotLeader.class);
    }

    @Test
    void aRetryAtTheNextLeaderIsWrittenOnce() throws Exception {
        var source = nodes.side(1).leads(1);
        var target = nodes.side(2).follows().prepares(2);
        var first = source.write(1, 100);
        source.replica.handOver(new Epoch(1), target.hint(2), SOON);
        target.replica.awaitLead(new Epoch(2), SOON);
        assertThat(target.write(2, 100).offset()).isEqualTo(first.offset());
        assertThat(target.rows(2)).isEqualTo(1);
    }

    @Test
    void anExpiredKeyIsRefusedAndNotWritten() throws Exception {
        nodes.keyFloor = new WalOffset(1);
        var leader = nodes.side(1).leads(1);
        long before = nodes.logSize();
        assertThatThrownBy(() -> leader.write(1, 100))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.KEY_FORGOTTEN))
                .hasMessageContaining("read the rows back");
        assertThat(nodes.logSize()).isEqualTo(before);
    }

    @Test
    void twoWritesWithOneKeyAtOnceAreOneRecord() throws Exception {
        var leader = nodes.side(1).leads(1);
        nodes.wal.holdBack();
        var first = leader.writeLater(1, 100);
        var second = leader.writeLater(1, 100);
        await().until(() -> nodes.logSize() == 2);
        nodes.wal.release();
        assertThat(first.get().offset()).isEqualTo(second.get().offset());
        assertThat(leader.rows(1)).isEqualTo(1);
    }

    @Test
    void aRecordThatIsAcknowledgedAfterTheLeaseExpiredIsAppliedOnly() throws Exception {
        var leader = nodes.side(1).leads(1);
        nodes.wal.holdBack();
        var late = leader.writeLater(1, 100);
        await().until(() -> nodes.logSize() == 2);
        leader.leases.finish(TwoNodes.REGION, new Epoch(1));
        nodes.wal.release();
        assertFails(late, Uncertain.class, ErrorCode.OUTCOME_UNKNOWN);
        assertThat(leader.replica.data().unflushed().rows()).isEqualTo(1);
    }

    @Test
    void aReplicaThatReadsItsFenceWithoutALeaseNeverLeads() throws Exception {
        var target = nodes.side(2).follows().prepares(2);
        target.leases.finish(TwoNodes.REGION, new Epoch(2));
        target.fences(2);
        assertThatThrownBy(() -> target.replica.awaitLead(new Epoch(2), SOON))
                .isInstanceOf(TerraneException.Unavailable.class);
        assertThat(target.replica.role()).isInstanceOf(RegionRole.Stopped.class);
    }

    @Test
    void anUnknownAppendStopsTheLeaderAndAllWritesInFlight() throws Exception {
        var leader = nodes.side(1).leads(1);
        nodes.wal.holdBack();
        var before = leader.writeLater(1, 100);
        await().until(() -> nodes.logSize() == 2);
        nodes.wal.loseAcknowledgement(record -> true);
        var lost = leader.writeLater(1, 101);
        await().until(() -> nodes.logSize() == 3);
        var behind = leader.writeLater(1, 102);
        await().until(() -> nodes.logSize() == 4);
        nodes.wal.release();
        assertThat(before.get().offset().value()).isEqualTo(1);
        assertFails(lost, Uncertain.class, ErrorCode.OUTCOME_UNKNOWN);
        assertFails(behind, Uncertain.class, ErrorCode.OUTCOME_UNKNOWN);
        assertThat(nodes.gaveUp.take()).isEqualTo(new Epoch(1));
        assertThatThrownBy(() -> leader.write(1, 103)).isInstanceOf(NotLeader.class);
    }

    @Test
    void theNextLeaderIgnoresStaleRecordsBehindTheFence() throws Exception {
        var source = nodes.side(1).leads(1);
        var target = nodes.side(2).leads(2); // reclaimed: the source does not know
        var stale = source.writeLater(1, 100);
        stale.get(); // its own table of leases still says yes: what forbids it is the metasrv
        target.write(2, 101);
        assertThat(target.rows(2)).isEqualTo(1);
    }

    @Test
    void aLeaderThatIsAskedUnderAnotherEpochNamesItsOwn() throws Exception {
        var leader = nodes.side(1).leads(3);
        assertThatThrownBy(() -> leader.write(2, 100))
                .isInstanceOfSatisfying(
                        NotLeader.class,
                        e -> assertThat(e.hint()).isEqualTo(Optional.of(leader.hint(3))));
    }

    private static void assertFails(
            Future<?> future, Class<? extends TerraneException> type, ErrorCode code) {
        assertThatThrownBy(future::get)
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(type)
                .extracting(e -> ((TerraneException) e).code())
                .isEqualTo(code);
    }
}
