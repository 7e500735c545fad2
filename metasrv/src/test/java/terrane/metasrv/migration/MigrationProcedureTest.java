package terrane.metasrv.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;
import static terrane.metasrv.procedure.MetasrvFixture.REGION;
import static terrane.metasrv.procedure.MetasrvFixture.SECOND;
import static terrane.metasrv.procedure.MetasrvFixture.THIRD;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.catalog.Change;
import terrane.core.catalog.Stage;
import terrane.core.catalog.WriteGapHistory;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationPlan.Limits;
import terrane.core.migration.MigrationState;
import terrane.core.migration.MigrationState.Completed;
import terrane.core.migration.MigrationState.Ending;
import terrane.core.migration.MigrationState.Finished;
import terrane.core.migration.MigrationState.RolledBack;
import terrane.metasrv.procedure.MetasrvFixture;
import terrane.metasrv.procedure.ProcedureReporter;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Runs one migration at a time with fake datanodes: without faults, and with each fault that can
/// occur.
class MigrationProcedureTest {
    private static final Limits DRY_RUN = new Limits(Duration.ofMinutes(1), Optional.empty(), true);

    private MetasrvFixture fixture;

    @BeforeEach
    void createFixture() throws InterruptedException {
        fixture = MetasrvFixture.create();
    }

    private Finished run(ProcedureId id) throws InterruptedException {
        return fixture.procedures().migrations().run(id);
    }

    private Finished migrate(Limits limits) throws InterruptedException {
        return run(fixture.submit(FIRST, SECOND, limits));
    }

    private void assertLeads(Node node) {
        assertThat(fixture.led().leader()).isEqualTo(node);
        assertThat(fixture.isSettled()).as("violations %s", fixture.nodes.violations()).isTrue();
    }

    @Test
    void targetLeadsUnderTheNextEpoch() throws InterruptedException {
        var before = fixture.epoch();
        assertThat(migrate(Limits.DEFAULT)).isEqualTo(new Completed());
        assertLeads(SECOND);
        assertThat(fixture.epoch()).isEqualTo(before.next());
    }

    @Test
    void migrationReportsStagesGapAndCertificate() throws InterruptedException {
        var id = fixture.submit(FIRST, SECOND, Limits.DEFAULT);
        run(id);
        var migrating = fixture.migrating(id);
        assertThat(migrating.stages())
                .extracting(Stage::name)
                .containsExactly("Opening", "CatchingUp", "HandingOver", "Completed");
        assertThat(migrating.measured().predictedGap()).contains(Duration.ofMillis(3));
        var certificate = migrating.measured().certificate().orElseThrow();
        assertThat(certificate.agreed()).contains(true);
        assertThat(certificate.source()).contains(certificate.target());
        assertThat(ProcedureReporter.of(migrating).status()).isEqualTo("Done");
    }

    @Test
    void finishedMigrationIsCleanedUp() throws InterruptedException {
        var id = fixture.submit(FIRST, SECOND, Limits.DEFAULT);
        run(id);
        assertThat(fixture.nodes.wasSent(SECOND, Instruction.Thaw.class)).isTrue();
        assertThat(fixture.nodes.wasSent(FIRST, Instruction.Close.class)).isTrue();
        assertThat(fixture.nodes.wasSent(SECOND, Instruction.Close.class)).isFalse();
        assertThat(fixture.store.<Boolean>read(catalog -> catalog.pinned(id))).isFalse();
    }

    @Test
    void regionCanMoveBackAndForth() throws InterruptedException {
        for (int i = 0; i < 10; i++) {
            run(fixture.submit(FIRST, SECOND, Limits.DEFAULT));
            run(fixture.submit(SECOND, FIRST, Limits.DEFAULT));
        }
        assertLeads(FIRST);
        assertThat(fixture.epoch().value()).isEqualTo(21);
    }

    @Test
    void dryRunLeavesTheSourceLeading() throws InterruptedException {
        var before = fixture.epoch();
        assertThat(migrate(DRY_RUN)).isEqualTo(new RolledBack("dry run", Ending.DRY_RUN));
        assertLeads(FIRST);
        assertThat(fixture.epoch()).isEqualTo(before);
        assertThat(fixture.nodes.wasSent(SECOND, Instruction.Close.class)).isTrue();
        assertThat(fixture.nodes.wasSent(FIRST, Instruction.HandOver.class)).isFalse();
    }

    @Test
    void targetLearnsWhichFilesQueriesReadLast() throws InterruptedException {
        assertThat(migrate(Limits.DEFAULT)).isEqualTo(new Completed());
        // The migration does not wait for this.
        await().untilAsserted(() ->
                assertThat(fixture.nodes.wasSent(SECOND, Instruction.PrefetchFiles.class))
                        .isTrue());
    }

    @Test
    void targetRunsRecentQueriesAndCatchesUpAgainBeforeItLeads() throws InterruptedException {
        fixture.nodes.answerQuery();
        assertThat(migrate(Limits.DEFAULT)).isEqualTo(new Completed());
        assertThat(fixture.nodes.sent())
                .<Class<?>>extracting(sent -> sent.instruction().getClass())
                .containsSubsequence(
                        Instruction.Freeze.class,
                        Instruction.WarmCaches.class,
                        Instruction.AwaitApplied.class,
                        Instruction.PrepareToLead.class);
    }

    @Test
    void regionMovesIfTheTargetCannotRunRecentQueries() throws InterruptedException {
        fixture.nodes.answerQuery();
        fixture.nodes.refuse(Instruction.WarmCaches.class, SECOND);
        assertThat(migrate(Limits.DEFAULT)).isEqualTo(new Completed());
        assertLeads(SECOND);
    }

    @Test
    void predictionLearnsFromTheLastHandovers() throws InterruptedException {
        var first = fixture.submit(FIRST, SECOND, Limits.DEFAULT);
        run(first);
        var region = fixture.migrating(first).plan().region();
        var gap = Duration.ofMillis(40);
        fixture.store.commit(new Change.RecordWriteGap(region, fixture.epoch(), gap));
        var second = fixture.submit(SECOND, FIRST, Limits.DEFAULT);
        run(second);
        assertThat(fixture.migrating(second).measured().predictedGap()).contains(gap);
        var history =
                new WriteGapHistory(List.of(fixture.migrating(first), fixture.migrating(second)));
        var ended = fixture.migrating(first).stages().getLast().began();
        assertThat(history.typicalGap(ended.plus(Duration.ofHours(1)))).isEmpty();
        // An epoch that a procedure allocated before its last one.
        assertThat(history.lastEpochOf(region, Epoch.NONE))
                .isEqualTo(fixture.migrating(first).given());
        assertThat(history.lastEpochOf(region, fixture.epoch())).contains(fixture.epoch());
    }

    @Test
    void predictedGapAboveTheLimitRollsBack() throws InterruptedException {
        fixture.nodes.appendLatency(Duration.ofMillis(40));
        var limits = new Limits(Duration.ofMinutes(1), Optional.of(Duration.ofMillis(50)), false);
        var ended = (RolledBack) migrate(limits);
        assertThat(ended.reason()).contains("predicted=81ms max_pause=50ms");
        assertLeads(FIRST);
        assertThat(fixture.nodes.wasSent(FIRST, Instruction.Thaw.class)).isTrue();
    }

    @Test
    void targetThatNeverCatchesUpTimesOut() throws InterruptedException {
        fixture.nodes.lag(1_000_000);
        var limits = new Limits(Duration.ofMillis(300), Optional.empty(), false);
        var ended = (RolledBack) migrate(limits);
        assertThat(ended.reason()).contains("replay_timeout=300ms");
        assertLeads(FIRST);
    }

    /// The migration was submitted to another metasrv, whose wall clock differs.
    @Test
    void replayTimeoutDoesNotCountFromTheSubmittedTime() throws InterruptedException {
        var source = Optional.of(FIRST.peer());
        var plan =
                new MigrationPlan(
                        MetasrvFixture.REGION,
                        MigrationPlan.Cause.REQUESTED,
                        source,
                        SECOND.peer(),
                        Limits.DEFAULT,
                        Instant.EPOCH);
        var id = fixture.id();
        fixture.store.commit(
                new Change.SubmitMigration(
                        id, plan, new MigrationState.Opening(), Optional.empty()));
        assertThat(run(id)).isEqualTo(new Completed());
        assertLeads(SECOND);
    }

    @Test
    void targetThatCannotOpenTheRegionRollsBack() throws InterruptedException {
        fixture.nodes.refuse(Instruction.OpenFollower.class, SECOND);
        assertThat(((RolledBack) migrate(Limits.DEFAULT)).reason()).contains("cannot open");
        assertLeads(FIRST);
    }

    @Test
    void targetThatDiesWhileOpeningRollsBack() throws InterruptedException {
        var id = fixture.submit(FIRST, SECOND, Limits.DEFAULT);
        fixture.nodes.kill(SECOND);
        assertThat(run(id)).isInstanceOf(RolledBack.class);
        assertLeads(FIRST);
    }

    @Test
    void sourceThatDiesIsReclaimedByTheTarget() throws InterruptedException {
        var id = fixture.submit(FIRST, SECOND, Limits.DEFAULT);
        fixture.nodes.kill(FIRST);
        assertThat(run(id)).isEqualTo(new Completed());
        assertLeads(SECOND);
        assertThat(fixture.migrating(id).stages())
                .extracting(Stage::name)
                .endsWith("Reclaiming", "Completed");
    }

    @Test
    void sourceThatRefusesToHandOverIsReclaimed() throws InterruptedException {
        fixture.nodes.refuse(Instruction.HandOver.class, FIRST);
        assertThat(migrate(Limits.DEFAULT)).isEqualTo(new Completed());
        assertLeads(SECOND);
        assertThat(fixture.epoch().value()).isEqualTo(3);
    }

    @Test
    void lostReplyOfTheSourceDoesNotMatterOnceTheTargetLeads() throws InterruptedException {
        fixture.nodes.loseReply(Instruction.HandOver.class, FIRST);
        assertThat(migrate(Limits.DEFAULT)).isEqualTo(new Completed());
        assertLeads(SECOND);
        assertThat(fixture.epoch().value()).isEqualTo(2);
    }

    @Test
    void targetWithoutALeaseIsNotHandedTheRegion() throws InterruptedException {
        fixture.nodes.refuse(Instruction.PrepareToLead.class, SECOND);
        migrate(Limits.DEFAULT);
        assertThat(fixture.nodes.wasSent(FIRST, Instruction.HandOver.class)).isFalse();
        assertThat(fixture.isSettled()).isTrue();
    }

    @Test
    void targetThatCannotClaimIsReplaced() throws InterruptedException {
        fixture.nodes.refuse(Instruction.Claim.class, SECOND);
        var id = fixture.submit(FIRST, SECOND, Limits.DEFAULT);
        fixture.nodes.kill(FIRST);
        assertThat(run(id)).isInstanceOf(RolledBack.class);
        assertLeads(THIRD);
        assertThat(fixture.migrating(id).measured().certificate().orElseThrow().agreed()).isEmpty();
    }

    @Test
    void restartedSourceIsNoLongerTheLeader() throws InterruptedException {
        var id = fixture.submit(FIRST, SECOND, Limits.DEFAULT);
        var again = new Node(FIRST.peer(), new Incarnation(9, 9));
        fixture.nodes.kill(FIRST);
        fixture.register(again, Optional.of(FIRST));
        run(id);
        assertThat(fixture.led().leader()).isNotEqualTo(FIRST);
        assertThat(fixture.isSettled()).isTrue();
    }

    @Test
    void metasrvThatIsNoLongerTheLeaderStopsAtOnce() throws InterruptedException {
        var id = fixture.submit(FIRST, SECOND, Limits.DEFAULT);
        fixture.store.leads(false);
        assertThatThrownBy(() -> run(id))
                .isInstanceOf(terrane.core.TerraneException.NotLeader.class);
        fixture.store.leads(true);
        assertThat(run(id)).isEqualTo(new Completed());
    }

    @Test
    void finishedMigrationReturnsTheSameResultAgain() throws InterruptedException {
        var id = fixture.submit(FIRST, SECOND, Limits.DEFAULT);
        assertThat(run(id)).isEqualTo(run(id));
        assertThat(fixture.nodes.leader(REGION)).isPresent();
    }
}
