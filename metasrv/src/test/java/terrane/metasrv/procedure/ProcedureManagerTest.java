package terrane.metasrv.procedure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;
import static terrane.metasrv.procedure.MetasrvFixture.REGION;
import static terrane.metasrv.procedure.MetasrvFixture.SECOND;
import static terrane.metasrv.procedure.MetasrvFixture.THIRD;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.ErrorCode;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException.Rejected;
import terrane.core.WalOffset;
import terrane.core.catalog.Change;
import terrane.core.catalog.Procedure;
import terrane.core.migration.MigrationPlan.Limits;
import terrane.core.migration.MigrationState.Ending;
import terrane.core.migration.MigrationState.RolledBack;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;

/// Tests the procedures that the metasrv leader runs by itself: failovers, schema changes and
/// drops; and how operators start and cancel migrations, with all refusals in the documented order.
class ProcedureManagerTest {
    private MetasrvFixture fixture;
    private ProcedureManager procedures;
    private RegionMigrationManager migrations;

    @BeforeEach
    void createFixture() throws InterruptedException {
        fixture = MetasrvFixture.create();
        procedures = fixture.procedures();
        migrations = fixture.migrationManager(procedures);
    }

    @AfterEach
    void close() {
        procedures.close();
    }

    private boolean done(ProcedureId id) {
        return fixture.store.read(
                catalog -> catalog.procedure(id).map(Procedure::finished).orElse(true));
    }

    private void assertRefused(RegionMigrationManager.Move move, ErrorCode code, String... words) {
        int before = fixture.store.changes().size();
        assertThatThrownBy(() -> migrations.submit(move))
                .isInstanceOfSatisfying(Rejected.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContainingAll(words);
        assertThat(fixture.store.changes()).as("a refusal changes nothing").hasSize(before);
    }

    private static RegionMigrationManager.Move move(Node from, Node to) {
        return MetasrvFixture.move(from, to, Limits.DEFAULT);
    }

    private static RegionMigrationManager.Move move(long from, long to) {
        return new RegionMigrationManager.Move(
                REGION, new PeerId(from), new PeerId(to), Limits.DEFAULT, Optional.empty());
    }

    @Test
    void submittedMigrationRunsByItself() throws InterruptedException {
        procedures.start();
        var id = migrations.submit(move(FIRST, SECOND)).orElseThrow();
        assertThat(migrations.awaitEnd(id, Duration.ofSeconds(10))).isTrue();
        assertThat(fixture.led().leader()).isEqualTo(SECOND);
    }

    @Test
    void regionOfALostNodeGetsAnotherLeader() {
        procedures.start();
        fixture.nodes.kill(FIRST);
        await().until(() -> fixture.isSettled(led -> !led.leader().equals(FIRST)));
        assertThat(fixture.nodes.violations()).isEmpty();
    }

    @Test
    void liveNodeReclaimsTheRegionThatItGaveUp() {
        procedures.start();
        var epoch = fixture.epoch();
        fixture.ledger.markFinal(REGION, epoch);
        procedures.datanodeListener().gaveUp(FIRST, REGION, epoch, "append unknown");
        await().until(() -> fixture.isSettled(led -> led.epoch().isAbove(epoch)));
        assertThat(fixture.led().leader()).isEqualTo(FIRST);
    }

    private static final WalOffset UNREADABLE = new WalOffset(107);

    private void killTheLeaderOfARegionWithAnUnreadableRecord(boolean rows) {
        procedures.start();
        fixture.nodes.makeUnreadable(UNREADABLE, rows);
        fixture.nodes.kill(FIRST);
        await().until(() -> !migrations.unreadableRecords().isEmpty());
    }

    private void assertNotSkipped(RegionId region, WalOffset offset, String words) {
        assertThatThrownBy(() -> migrations.skip(region, offset))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining(words);
    }

    @Test
    void regionWaitsAtAnUnreadableRecordUntilItIsSkipped() throws InterruptedException {
        killTheLeaderOfARegionWithAnUnreadableRecord(true);
        assertThat(migrations.unreadableRecords())
                .singleElement()
                .satisfies(record -> {
                    assertThat(record.region()).isEqualTo(REGION);
                    assertThat(record.offset()).isEqualTo(UNREADABLE);
                    assertThat(record.reason()).isEqualTo("of a later version");
                });
        assertNotSkipped(REGION, UNREADABLE.next(), "waits at another record");
        assertNotSkipped(new RegionId(7), UNREADABLE, "waits at no record");
        assertThat(fixture.isSettled()).isFalse();
        migrations.skip(REGION, UNREADABLE);
        await().until(fixture::isSettled);
        assertThat(migrations.unreadableRecords()).isEmpty();
        assertNotSkipped(REGION, UNREADABLE, "waits at no record");
    }

    @Test
    void unreadableFenceIsNotSkipped() {
        killTheLeaderOfARegionWithAnUnreadableRecord(false);
        assertNotSkipped(REGION, UNREADABLE, "cannot be skipped");
        assertThat(migrations.unreadableRecords()).isNotEmpty();
    }

    @Test
    void restartedNodeLeadsNothingByItself() {
        procedures.start();
        var again = new Node(FIRST.peer(), new Incarnation(9, 9));
        fixture.nodes.kill(FIRST);
        fixture.register(again, Optional.of(FIRST));
        procedures.datanodeListener().registered(again);
        await().until(() -> fixture.isSettled(led -> !led.leader().equals(FIRST)));
    }

    @Test
    void failoverWaitsUntilANodeIsAlive() throws InterruptedException {
        for (var node : java.util.List.of(FIRST, SECOND, THIRD)) {
            fixture.nodes.kill(node);
        }
        fixture.clock.sleep(MetasrvFixture.LEASES.honoured());
        procedures.checkLeaders();
        assertThat(fixture.led().leader()).isEqualTo(FIRST);
        fixture.nodes.start(THIRD);
        procedures.start();
        await().until(() -> fixture.isSettled(led -> led.leader().equals(THIRD)));
    }

    @Test
    void schemaChangesReachTheLeaderAndThenTheCatalog() throws InterruptedException {
        procedures.start();
        var columns = new ArrayList<>(MetasrvFixture.SCHEMA.columns());
        columns.add(new Column(3, "load", ColumnType.FLOAT64, Column.Semantic.FIELD, true));
        var schema = new TableSchema(2, columns, MergeMode.LAST_ROW);
        var id = fixture.id();
        fixture.store.commit(new Change.SubmitAlter(id, REGION.table(), schema, Instant.EPOCH));
        await().until(() -> done(id));
        assertThat(fixture.nodes.wasSent(FIRST, Instruction.Alter.class)).isTrue();
        assertThat(fixture.store.read(c -> c.table(REGION.table())).orElseThrow().table().schema())
                .isEqualTo(schema);
    }

    @Test
    void droppedTableIsDeletedAfterItsLeases() throws InterruptedException {
        procedures.start();
        var id = fixture.id();
        fixture.store.commit(new Change.DropTable(id, REGION.table(), Instant.EPOCH));
        await().until(() -> done(id));
        assertThat(fixture.nodes.wasSent(FIRST, Instruction.Drop.class)).isTrue();
        boolean there = fixture.store.read(c -> c.table(TableName.of("cpu")).isPresent());
        assertThat(there).isFalse();
    }

    @Test
    void refusalsComeInTheDocumentedOrder() {
        assertRefused(move(1, 1), ErrorCode.SAME_PEER, "the same: 1");
        assertRefused(move(9, 9), ErrorCode.SAME_PEER, "the same: 9");
        assertRefused(move(1, 9), ErrorCode.PEER_NOT_FOUND, "peer_id=9");
        assertRefused(move(9, 2), ErrorCode.PEER_NOT_FOUND, "peer_id=9");
        assertRefused(move(3, 2), ErrorCode.NOT_THE_LEADER, "leader_peer_id=1");
        fixture.nodes.kill(SECOND);
        assertRefused(move(3, 2), ErrorCode.NOT_THE_LEADER, "leader_peer_id=1");
        assertRefused(move(1, 2), ErrorCode.PEER_UNFIT, "not alive", "to_peer_id=2");
    }

    @Test
    void unknownRegionIsRefused() {
        var unknown =
                new RegionMigrationManager.Move(
                        REGION.table().region(7),
                        FIRST.peer(),
                        SECOND.peer(),
                        Limits.DEFAULT,
                        Optional.empty());
        assertRefused(unknown, ErrorCode.REGION_NOT_FOUND, "4398046511111");
    }

    @Test
    void regionThatTheTargetAlreadyLeadsNeedsNoProcedure() throws InterruptedException {
        assertThat(migrations.submit(move(SECOND, FIRST))).isEmpty();
        assertThat(migrations.submit(move(THIRD, FIRST))).isEmpty();
    }

    @Test
    void secondMigrationOfARegionNamesTheFirst() throws InterruptedException {
        var id = migrations.submit(move(FIRST, SECOND)).orElseThrow();
        assertRefused(move(FIRST, THIRD), ErrorCode.ALREADY_MIGRATING, id.toString());
    }

    @Test
    void targetThatDoesNotShareTheStorageIsRefused() {
        var fourth = new Node(new PeerId(4), new Incarnation(4, 4));
        fixture.register(fourth, Optional.empty());
        assertRefused(move(FIRST, fourth), ErrorCode.NOT_MOVABLE, "storage is not shared");
    }

    @Test
    void sourceThatIsDownIsNoReasonToRefuse() throws InterruptedException {
        fixture.nodes.kill(FIRST);
        var id = migrations.submit(move(FIRST, SECOND)).orElseThrow();
        procedures.start();
        await().until(() -> done(id));
        assertThat(fixture.led().leader()).isEqualTo(SECOND);
        assertThat(fixture.isSettled()).isTrue();
    }

    @Test
    void repetitionUnderOneRequestIdIsHarmless() throws InterruptedException {
        var move =
                new RegionMigrationManager.Move(
                        REGION, FIRST.peer(), SECOND.peer(), Limits.DEFAULT, Optional.of("mine"));
        var id = migrations.submit(move).orElseThrow();
        procedures.start();
        await().until(() -> done(id));
        assertThat(migrations.submit(move)).contains(id);
    }

    @Test
    void cancelledMigrationLeavesTheSourceLeading() throws InterruptedException {
        fixture.nodes.lag(1_000_000);
        procedures.start();
        var id = migrations.submit(move(FIRST, SECOND)).orElseThrow();
        migrations.cancel(id);
        assertThat(fixture.migrating(id).state())
                .isEqualTo(new RolledBack("cancelled", Ending.CANCELLED));
        assertThat(fixture.led().leader()).isEqualTo(FIRST);
        assertThatThrownBy(() -> migrations.cancel(id)).hasMessageContaining("too late to cancel");
    }

    @Test
    void cancellationIsCarriedOutByTheNextMetasrvLeader() throws InterruptedException {
        fixture.nodes.lag(1_000_000);
        var id = migrations.submit(move(FIRST, SECOND)).orElseThrow();
        fixture.store.commit(new Change.Cancel(id));
        procedures.close();
        try (var next = fixture.procedures()) {
            next.start();
            await().until(() -> done(id));
        }
        assertThat(fixture.migrating(id).state())
                .isEqualTo(new RolledBack("cancelled", Ending.CANCELLED));
        assertThat(fixture.led().leader()).isEqualTo(FIRST);
    }

    @Test
    void unknownProcedureCannotBeCancelled() {
        assertThatThrownBy(() -> migrations.cancel(fixture.id()))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.PROCEDURE_NOT_FOUND));
    }

    @Test
    void finishedMigrationsAreRemembered() throws InterruptedException {
        var first = migrations.submit(move(FIRST, SECOND)).orElseThrow();
        procedures.migrations().run(first);
        for (int i = 0; i < 20; i++) {
            var back = migrations.submit(move(SECOND, FIRST)).orElseThrow();
            procedures.migrations().run(back);
            var forth = migrations.submit(move(FIRST, SECOND)).orElseThrow();
            procedures.migrations().run(forth);
        }
        boolean known = fixture.store.read(catalog -> catalog.procedure(first).isPresent());
        assertThat(known).isTrue();
    }
}
