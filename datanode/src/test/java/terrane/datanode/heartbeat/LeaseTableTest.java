package terrane.datanode.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;
import terrane.wire.message.DatanodeRequest.HeartbeatReply;
import terrane.wire.message.DatanodeRequest.RegionEpoch;

import java.time.Duration;
import java.util.List;

/// Shows which leases the reply to a heartbeat renews.
class LeaseTableTest {
    private static final RegionId REGION = new RegionId(7);
    private static final Epoch FIRST = new Epoch(1);
    private static final Epoch SECOND = new Epoch(2);
    private static final Duration LEASE = Duration.ofMinutes(1);

    private final SystemClock clock = new SystemClock();
    private final LeaseTable leases = new LeaseTable(clock);

    @Test
    void aLeaseCountsFromWhenItsHeartbeatWasSent() {
        leases.request(REGION, FIRST);
        var draft = leases.draft();
        long longAgo = clock.nanos() - LEASE.toNanos() - 1;
        leases.applyReply(draft, granted(draft), longAgo, LEASE);
        assertThat(leases.isHeld(REGION, FIRST)).isFalse();
        leases.applyReply(draft, granted(draft), clock.nanos(), LEASE);
        assertThat(leases.isHeld(REGION, FIRST)).isTrue();
    }

    @Test
    void theReplyToAHeartbeatBeforeTheRequestGrantsNothing() {
        var before = leases.draft();
        leases.request(REGION, FIRST);
        leases.applyReply(before, granted(before), clock.nanos(), LEASE);
        assertThat(leases.isHeld(REGION, FIRST)).isFalse();
    }

    @Test
    void renewalsLeaveOutALeaseFromWhenItIsRefused() {
        var other = new RegionId(8);
        leases.request(REGION, FIRST);
        leases.request(other, FIRST);
        long longAgo = clock.nanos() - LEASE.toNanos() - 1;
        var draft = leases.draft();
        leases.applyReply(draft, granted(draft), longAgo, LEASE);

        draft = leases.draft();
        var refused = List.of(new RegionEpoch(REGION, FIRST));
        var reply = new HeartbeatReply(2, draft.setVersion(), true, refused);
        leases.applyReply(draft, reply, clock.nanos(), LEASE);

        assertThat(leases.isHeld(REGION, FIRST)).isFalse();
        assertThat(leases.isHeld(other, FIRST)).isTrue();

        leases.applyReply(draft, granted(draft), clock.nanos(), LEASE);
        assertThat(leases.isHeld(REGION, FIRST)).as("granted again").isTrue();
    }

    @Test
    void lateReplyDoesNotShortenLeases() {
        leases.request(REGION, FIRST);
        var draft = leases.draft();
        leases.applyReply(draft, granted(draft), clock.nanos(), LEASE);

        leases.applyReply(draft, granted(draft), clock.nanos() - LEASE.toNanos() - 1, LEASE);

        assertThat(leases.isHeld(REGION, FIRST)).isTrue();
    }

    @Test
    void aRefusedLeaseIsNotHeld() {
        leases.request(REGION, FIRST);
        var draft = leases.draft();
        var refused = List.of(new RegionEpoch(REGION, FIRST));
        leases.applyReply(
                draft,
                new HeartbeatReply(1, draft.setVersion(), true, refused),
                clock.nanos(),
                LEASE);
        assertThat(leases.isHeld(REGION, FIRST)).isFalse();
    }

    @Test
    void theLeaseOfAnEarlierEpochDoesNotCountForALaterOne() {
        leases.request(REGION, FIRST);
        Granted.all(leases, clock, LEASE);
        leases.request(REGION, SECOND);
        assertThat(leases.isHeld(REGION, FIRST)).isFalse();
        assertThat(leases.isHeld(REGION, SECOND)).isFalse();
    }

    @Test
    void aFinalEpochCannotBeRequestedAgainAndIsReportedUntilTheReply() {
        leases.request(REGION, FIRST);
        Granted.all(leases, clock, LEASE);
        leases.finish(REGION, FIRST);
        assertThat(leases.isHeld(REGION, FIRST)).isFalse();
        assertThat(leases.draft().finals()).containsExactly(new RegionEpoch(REGION, FIRST));
        Granted.all(leases, clock, LEASE);
        assertThat(leases.draft().finals()).isEmpty();
        assertThatThrownBy(() -> leases.request(REGION, FIRST))
                .isInstanceOf(TerraneException.Rejected.class);
    }

    @Test
    void changesAreReportedOnceAndTheWholeSetAfterAMismatch() {
        leases.request(REGION, FIRST);
        assertThat(leases.draft().added()).containsExactly(new RegionEpoch(REGION, FIRST));
        Granted.all(leases, clock, LEASE);
        assertThat(leases.draft().added()).isEmpty();
        var draft = leases.draft();
        leases.applyReply(draft, new HeartbeatReply(2, 0, false, List.of()), clock.nanos(), LEASE);
        assertThat(leases.draft().baseVersion()).isZero();
        assertThat(leases.draft().added()).containsExactly(new RegionEpoch(REGION, FIRST));
    }

    @Test
    void aReplacedEpochIsRemovedAndAdded() {
        leases.request(REGION, FIRST);
        Granted.all(leases, clock, LEASE);
        leases.request(REGION, SECOND);
        var draft = leases.draft();
        assertThat(draft.removed()).containsExactly(new RegionEpoch(REGION, FIRST));
        assertThat(draft.added()).containsExactly(new RegionEpoch(REGION, SECOND));
    }

    @Test
    void aLateInstructionDoesNotTakeAwayTheLeaseOfALaterEpoch() {
        leases.request(REGION, SECOND);
        Granted.all(leases, clock, LEASE);
        assertThatThrownBy(() -> leases.request(REGION, FIRST))
                .isInstanceOf(TerraneException.Rejected.class);
        assertThat(leases.isHeld(REGION, SECOND)).isTrue();
    }

    @Test
    void finalEpochsAreReportedAgainToTheNextMetasrv() {
        leases.request(REGION, FIRST);
        leases.finish(REGION, FIRST);
        Granted.all(leases, clock, LEASE);
        assertThat(leases.draft().finals()).isEmpty();
        leases.newSession();
        assertThat(leases.draft().finals()).containsExactly(new RegionEpoch(REGION, FIRST));
    }

    @Test
    void finalEpochsAreRememberedForTheNewestRegionsOnly() {
        for (int region = 0; region <= LeaseTable.FINISHED_MAX; region++) {
            leases.finish(new RegionId(region), FIRST);
        }
        Granted.all(leases, clock, LEASE);
        leases.newSession();
        assertThat(leases.draft().finals())
                .hasSize(LeaseTable.FINISHED_MAX)
                .doesNotContain(new RegionEpoch(new RegionId(0), FIRST))
                .contains(new RegionEpoch(new RegionId(LeaseTable.FINISHED_MAX), FIRST));
    }

    @Test
    void aDatanodeThatLeavesHoldsNoLeaseAndGetsNone() {
        leases.request(REGION, FIRST);
        Granted.all(leases, clock, LEASE);
        var draft = leases.draft();
        leases.leave();
        leases.applyReply(draft, granted(draft), clock.nanos(), LEASE);
        assertThat(leases.isHeld(REGION, FIRST)).isFalse();
        assertThatThrownBy(() -> leases.request(REGION, SECOND))
                .isInstanceOf(TerraneException.Rejected.class);
    }

    private static HeartbeatReply granted(LeaseTable.Draft draft) {
        return new HeartbeatReply(1, draft.setVersion(), true, List.of());
    }
}
