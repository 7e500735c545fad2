package terrane.metasrv.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.metasrv.heartbeat.HeartbeatFixture.ALICE;
import static terrane.metasrv.heartbeat.HeartbeatFixture.BOB;
import static terrane.metasrv.heartbeat.HeartbeatFixture.REGION;
import static terrane.metasrv.heartbeat.HeartbeatFixture.TERMS;
import static terrane.metasrv.heartbeat.HeartbeatFixture.lease;

import org.junit.jupiter.api.Test;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.TerraneException;
import terrane.core.catalog.Change;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationState.CatchingUp;
import terrane.core.migration.MigrationState.HandingOver;
import terrane.core.migration.MigrationState.Opening;
import terrane.core.migration.MigrationState.Reclaiming;
import terrane.metasrv.heartbeat.HeartbeatFixture.PendingReply;
import terrane.wire.message.DatanodeRequest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Shows which datanode gets which lease, and when. The test sends every heartbeat and moves the
/// clock.
class DatanodeServiceTest {
    private static final ProcedureId MOVE = new ProcedureId(new UUID(0, 9));
    private final HeartbeatFixture fixture;

    DatanodeServiceTest() throws InterruptedException {
        fixture = new HeartbeatFixture();
    }

    private void submit() {
        var plan =
                new MigrationPlan(
                        REGION,
                        MigrationPlan.Cause.REQUESTED,
                        Optional.of(ALICE.peer()),
                        BOB.peer(),
                        MigrationPlan.Limits.DEFAULT,
                        fixture.clock.now());
        fixture.commit(new Change.SubmitMigration(MOVE, plan, new Opening(), Optional.empty()));
        fixture.save(MOVE, 1, new CatchingUp());
    }

    @Test
    void onlyTheLeaderGetsItsLeaseRenewed() throws Exception {
        assertThat(fixture.beat(ALICE, 1, lease(1)).refused()).isEmpty();
        assertThat(fixture.beat(BOB, 1, lease(1)).refused()).containsExactly(lease(1));
        assertThat(fixture.beat(ALICE, 2, lease(2)).refused()).containsExactly(lease(2));
    }

    @Test
    void aDatanodeThatNoInstructionCanReachMustRegisterAgain() throws Exception {
        fixture.register(ALICE); // late, on a connection that the datanode has given up
        var abandoned = fixture.registry.session(ALICE).connection();
        abandoned.close();
        abandoned.awaitClosed();
        assertThatThrownBy(() -> fixture.beat(ALICE, 1, lease(1)))
                .hasMessageContaining("has to register");
        fixture.register(ALICE);
        assertThat(fixture.beat(ALICE, 2, lease(1)).refused()).isEmpty();
    }

    @Test
    void everyGrantNeedsAQuorumRoundOfItsOwn() throws Exception {
        long before = rounds();
        fixture.beat(ALICE, 1, lease(1));
        assertThat(rounds()).isEqualTo(before + 1);
        fixture.store.leads(false);
        assertThatThrownBy(() -> fixture.beat(ALICE, 2, lease(1)))
                .isInstanceOf(TerraneException.NotLeader.class);
    }

    private static HeartbeatQueue.Waiting waiting(Node node, PendingReply reply) {
        return new HeartbeatQueue.Waiting(
                HeartbeatFixture.heartbeat(node, 1, 0, 1, List.of(lease(1)), List.of()), reply);
    }

    @Test
    void heartbeatsShareARoundAndEachGetsItsOwnAnswer() throws Exception {
        var stranger = new PendingReply();
        var alice = new PendingReply();
        var bob = new PendingReply();
        long before = rounds();

        fixture.service.answerHeartbeats(
                List.of(
                        waiting(HeartbeatFixture.node(7, 7), stranger),
                        waiting(ALICE, alice),
                        waiting(BOB, bob)));

        assertThat(rounds()).isEqualTo(before + 1);
        assertThatThrownBy(stranger::get).hasMessageContaining("has not registered");
        assertThat(alice.get().refused()).isEmpty();
        assertThat(bob.get().refused()).containsExactly(lease(1));
    }

    @Test
    void endOfTheLeadershipRefusesTheHeartbeatsThatWait() {
        var reply = new PendingReply();
        var heartbeat = waiting(ALICE, reply).heartbeat();
        assertThat(fixture.service.offer(heartbeat, reply)).isTrue();

        fixture.service.close();

        assertThatThrownBy(reply::get).isInstanceOf(TerraneException.NotLeader.class);
        assertThat(fixture.service.offer(heartbeat, new PendingReply())).isFalse();
    }

    private long rounds() {
        return fixture.store.changes().stream().filter(Change.Noop.class::isInstance).count();
    }

    @Test
    void onlyTheTargetGetsALeaseOnceHandingOverIsCommitted() throws Exception {
        submit();
        fixture.beat(ALICE, 1, lease(1));
        fixture.save(MOVE, 2, new HandingOver(ALICE, BOB, new Epoch(2)));
        assertThat(fixture.beat(ALICE, 2, lease(1)).refused()).containsExactly(lease(1));
        assertThat(fixture.beat(BOB, 1, lease(2)).refused()).isEmpty();
    }

    /// Heartbeats without changes renew all leases at once.
    @Test
    void unchangedHeartbeatRenewsNothingThatAnotherDatanodeMayLead() throws Exception {
        submit();
        fixture.beat(ALICE, 1, lease(1));
        assertThat(fixture.beat(ALICE, 2, 1, 1, List.of(), List.of()).refused()).isEmpty();
        long renewed = fixture.clock.nanos();
        fixture.save(MOVE, 2, new HandingOver(ALICE, BOB, new Epoch(2)));
        fixture.clock.pass(Duration.ofSeconds(1));
        for (int number = 3; number < 5; number++) {
            assertThat(fixture.beat(ALICE, number, 1, 1, List.of(), List.of()).refused())
                    .containsExactly(lease(1));
        }
        assertThat(
                        fixture.ledger.hasExpired(
                                REGION, new Epoch(2), renewed + TERMS.honoured().toNanos()))
                .isTrue();
    }

    @Test
    void moveMakesOnlyItsOwnDatanodesLeasesBeDecidedAgain() {
        submit();
        long ofAlice = leaseLossVersion(ALICE);
        long ofBob = leaseLossVersion(BOB);

        fixture.save(MOVE, 2, new HandingOver(ALICE, BOB, new Epoch(2)));

        assertThat(leaseLossVersion(ALICE)).isGreaterThan(ofAlice);
        assertThat(leaseLossVersion(BOB)).isEqualTo(ofBob);
    }

    private long leaseLossVersion(Node node) {
        return fixture.store.read(catalog -> catalog.leaseLossVersion(node.peer()));
    }

    @Test
    void unchangedHeartbeatRenewsNothingOfAHandoverThatHasFailed() throws Exception {
        submit();
        fixture.save(MOVE, 2, new HandingOver(ALICE, BOB, new Epoch(2)));
        assertThat(fixture.beat(BOB, 1, lease(2)).refused()).isEmpty();

        fixture.save(MOVE, 3, new Reclaiming(ALICE, new Epoch(3)));

        assertThat(fixture.beat(BOB, 2, 1, 1, List.of(), List.of()).refused())
                .containsExactly(lease(2));
    }

    @Test
    void unchangedHeartbeatRenewsNothingOfADroppedTable() throws Exception {
        fixture.beat(ALICE, 1, lease(1));
        assertThat(fixture.beat(ALICE, 2, 1, 1, List.of(), List.of()).refused()).isEmpty();

        fixture.commit(new Change.DropTable(MOVE, REGION.table(), fixture.clock.now()));

        assertThat(fixture.beat(ALICE, 3, 1, 1, List.of(), List.of()).refused())
                .containsExactly(lease(1));
    }

    @Test
    void knownDatanodeRegistersAgainWithoutACommit() throws Exception {
        int before = fixture.store.changes().size();

        assertThat(fixture.register(ALICE).storageProbe()).isEmpty();

        assertThat(fixture.store.changes()).hasSize(before);
    }

    @Test
    void unchangedHeartbeatRenewsNoFinalEpoch() throws Exception {
        fixture.beat(ALICE, 1, lease(1));
        fixture.beat(ALICE, 2, 1, 1, List.of(), List.of());
        fixture.registry.giveUp(
                new DatanodeRequest.GiveUpRegion(ALICE, REGION, new Epoch(1), "append"));
        assertThat(fixture.beat(ALICE, 3, 1, 1, List.of(), List.of()).refused())
                .containsExactly(lease(1));
    }

    @Test
    void newLeaderWaitsForEveryLeaseOfALowerEpochAlsoTheConditionalOne() throws Exception {
        submit();
        fixture.beat(ALICE, 1, lease(1));
        fixture.save(MOVE, 2, new HandingOver(ALICE, BOB, new Epoch(2)));
        fixture.clock.pass(Duration.ofSeconds(1));
        fixture.beat(BOB, 1, lease(2));
        fixture.save(MOVE, 3, new Reclaiming(ALICE, new Epoch(3)));
        fixture.clock.pass(TERMS.honoured().minusSeconds(1));
        assertThat(fixture.beat(ALICE, 2, lease(3)).refused())
                .as("the target's conditional lease may still be held")
                .containsExactly(lease(3));
        fixture.clock.pass(Duration.ofSeconds(1));
        assertThat(fixture.beat(ALICE, 3, lease(3)).refused()).isEmpty();
    }

    @Test
    void newLeaderDoesNotWaitForAnEpochThatIsFinal() throws Exception {
        submit();
        fixture.beat(ALICE, 1, lease(1));
        fixture.save(MOVE, 2, new Reclaiming(BOB, new Epoch(2)));
        assertThat(fixture.beat(BOB, 1, lease(2)).refused()).containsExactly(lease(2));
        fixture.beat(ALICE, 2, 0, 2, List.of(), List.of(lease(1)));
        assertThat(fixture.beat(BOB, 2, lease(2)).refused()).isEmpty();
    }

    @Test
    void noLeaseIsRenewedIfTheMetasrvDoesNotKnowTheSet() throws Exception {
        fixture.beat(ALICE, 1, lease(1));
        assertThat(fixture.beat(ALICE, 2, 1, 1, List.of(), List.of()).matched()).isTrue();
        var lost = fixture.beat(ALICE, 3, 7, 8, List.of(), List.of());
        assertThat(lost.matched()).isFalse();
        assertThat(fixture.beat(ALICE, 2, lease(1)).matched()).as("an old heartbeat").isFalse();
    }

    @Test
    void heartbeatWithAnUnknownSetExtendsNoLease() throws Exception {
        fixture.beat(ALICE, 1, lease(1));
        fixture.clock.pass(Duration.ofSeconds(2));
        fixture.beat(ALICE, 2, 7, 8, List.of(), List.of());
        fixture.clock.pass(TERMS.honoured().minusSeconds(2));
        assertThat(fixture.ledger.hasExpired(REGION, new Epoch(2), fixture.clock.nanos())).isTrue();
    }

    @Test
    void restartedDatanodeWaitsForTheOldLeasesAndTheOldProcessIsRefusedAfterwards()
            throws Exception {
        fixture.beat(ALICE, 1, lease(1));
        long asked = fixture.clock.nanos();
        var restarted = HeartbeatFixture.node(0, 50);
        fixture.register(restarted);
        assertThat(fixture.clock.nanos() - asked)
                .isGreaterThanOrEqualTo(TERMS.honoured().toNanos());
        assertThatThrownBy(() -> fixture.beat(ALICE, 2, lease(1)))
                .isInstanceOf(TerraneException.Unavailable.class);
        assertThatThrownBy(() -> fixture.register(ALICE))
                .isInstanceOf(TerraneException.Rejected.class);
        assertThat(fixture.events).contains("left " + ALICE, "registered " + restarted);
    }

    @Test
    void nodeThatLeftIsReplacedAtOnceAndItsEpochsAreFinal() throws Exception {
        fixture.beat(ALICE, 1, lease(1));
        fixture.registry.leave(new DatanodeRequest.Leave(ALICE));
        long asked = fixture.clock.nanos();
        fixture.register(HeartbeatFixture.node(0, 50));
        assertThat(fixture.clock.nanos()).isEqualTo(asked);
        assertThat(fixture.ledger.hasExpired(REGION, new Epoch(2), asked)).isTrue();
    }

    @Test
    void givenUpEpochIsFinalAndReported() throws Exception {
        fixture.beat(ALICE, 1, lease(1));
        fixture.registry.giveUp(
                new DatanodeRequest.GiveUpRegion(ALICE, REGION, new Epoch(1), "append"));
        assertThat(fixture.beat(ALICE, 2, lease(1)).refused()).containsExactly(lease(1));
        assertThat(fixture.events).contains("gave up " + ALICE + " 1");
    }

    @Test
    void silentNodeIsNotAlive() throws Exception {
        fixture.clock.pass(TERMS.duration());
        assertThat(fixture.registry.isAlive(ALICE)).isFalse();
        fixture.beat(ALICE, 1);
        assertThat(fixture.registry.isAlive(ALICE)).isTrue();
        fixture.clock.pass(TERMS.duration());
        assertThat(fixture.registry.isAlive(ALICE)).isFalse();
        assertThat(fixture.registry.isAlive(HeartbeatFixture.node(0, 50))).isFalse();
        assertThat(fixture.registry.lastHeartbeat(new PeerId(77))).isEmpty();
    }
}
