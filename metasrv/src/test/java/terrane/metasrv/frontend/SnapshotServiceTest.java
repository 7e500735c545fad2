package terrane.metasrv.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.metasrv.procedure.MetasrvFixture.REGION;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.table.TableName;
import terrane.core.time.Threads;
import terrane.metasrv.heartbeat.ManualClock;
import terrane.metasrv.procedure.FakeDatanodes;
import terrane.metasrv.procedure.MetasrvFixture;
import terrane.metasrv.procedure.RetryLoop;
import terrane.metasrv.procedure.SnapshotManager;
import terrane.wire.message.FrontendRequest.CreateSnapshot;
import terrane.wire.message.FrontendRequest.DropSnapshot;
import terrane.wire.message.FrontendRequest.GetSnapshot;

import java.time.Duration;
import java.util.List;

class SnapshotServiceTest {
    private static final TableName CPU = TableName.of("cpu");

    private MetasrvFixture metasrv;
    private RetryLoop retryLoop;
    private SnapshotService service;
    private Thread manager;

    @BeforeEach
    void start() throws InterruptedException {
        metasrv = MetasrvFixture.create();
        service = new SnapshotService(metasrv.store, noLostLogs(), metasrv.clock);
        retryLoop = new RetryLoop(metasrv.clock);
        manager = startManager();
    }

    private Thread startManager() {
        var snapshots = new SnapshotManager(metasrv.store, metasrv.nodes, metasrv.clock);
        return Threads.virtual("snapshots", () -> retryLoop.run(snapshots::run));
    }

    @AfterEach
    void stop() throws InterruptedException {
        retryLoop.stop();
        manager.interrupt();
        manager.join();
    }

    private CreateSnapshot monday() {
        return new CreateSnapshot(metasrv.id(), "monday", CPU, false);
    }

    private void awaitNoSnapshots() throws InterruptedException {
        while (!metasrv.store.read(Catalog::snapshots).isEmpty()) {
            metasrv.store.awaitChange(metasrv.store.read(Catalog::version), Duration.ofSeconds(1));
        }
    }

    @Test
    void snapshotIsTakenWhenEveryRegionHoldsItAndGoneWhenEveryRegionHasReleasedIt()
            throws Exception {
        var request = monday();
        var taken = service.create(request).snapshots().getFirst();
        assertThat(taken.status()).isEqualTo("TAKEN");
        assertThat(taken.rowCount()).isEqualTo(20);
        assertThat(metasrv.nodes.holds())
                .containsExactly(new FakeDatanodes.Hold(request.id(), REGION));
        assertThat(service.create(request).snapshots()).as("repeated").containsExactly(taken);
        assertThat(service.list().snapshots()).containsExactly(taken);
        service.drop(new DropSnapshot("monday", false));
        awaitNoSnapshots();
        assertThat(metasrv.nodes.holds()).isEmpty();
    }

    @Test
    void newMetasrvLeaderContinuesASnapshot() throws Exception {
        stop();
        var request = monday();
        var table = metasrv.store.read(catalog -> catalog.table(CPU)).orElseThrow().table();
        metasrv.store.commit(
                new Change.CreateSnapshot(
                        request.id(), "monday", table.id(), false, metasrv.clock.now()));
        retryLoop = new RetryLoop(metasrv.clock);
        manager = startManager();
        assertThat(service.create(request).snapshots().getFirst().status()).isEqualTo("TAKEN");
    }

    @Test
    void nameOfASnapshotIsUniqueAndMustBeKnown() throws Exception {
        service.create(monday());
        assertCode(ErrorCode.SNAPSHOT_EXISTS, () -> service.create(monday()));
        assertCode(
                ErrorCode.SNAPSHOT_NOT_FOUND,
                () -> service.drop(new DropSnapshot("friday", false)));
        service.drop(new DropSnapshot("friday", true));
        assertCode(
                ErrorCode.TABLE_NOT_FOUND,
                () ->
                        service.create(
                                new CreateSnapshot(
                                        metasrv.id(), "friday", TableName.of("mem"), false)));
    }

    /// The process that took it has ended without dropping it.
    @Test
    void temporarySnapshotEndsAWhileAfterTheLastRequestForIt() throws Exception {
        var clock = new ManualClock();
        var service = new SnapshotService(metasrv.store, noLostLogs(), clock);
        service.create(monday());
        service.create(new CreateSnapshot(metasrv.id(), "backup", CPU, true));
        service.dropAbandoned();
        for (int i = 0; i < 3; i++) {
            clock.pass(Duration.ofMinutes(10));
            service.get(new GetSnapshot("backup"));
            service.dropAbandoned();
            assertThat(service.list().snapshots()).hasSize(2);
        }
        clock.pass(Duration.ofMinutes(15));
        service.dropAbandoned();
        while (service.list().snapshots().size() > 1) {
            metasrv.store.awaitChange(metasrv.store.read(Catalog::version), Duration.ofSeconds(1));
        }
        assertThat(service.list().snapshots().getFirst().name()).isEqualTo("monday");
    }

    private interface Request {
        void run() throws InterruptedException;
    }

    private static void assertCode(ErrorCode code, Request request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        TerraneException.Rejected.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void tableWithASnapshotIsNotDropped() throws Exception {
        service.create(monday());
        var table = metasrv.store.read(catalog -> catalog.table(CPU)).orElseThrow().table();
        var drop = new Change.DropTable(metasrv.id(), table.id(), metasrv.clock.now());
        assertThat(metasrv.store.commit(drop))
                .isInstanceOfSatisfying(
                        ChangeResult.Refused.class,
                        refused -> assertThat(refused.text()).contains("monday"));
        service.drop(new DropSnapshot("monday", false));
        awaitNoSnapshots();
        assertThat(metasrv.store.commit(drop)).isInstanceOf(ChangeResult.Done.class);
    }

    private LostLogCheck noLostLogs() {
        return new LostLogCheck(metasrv.store, List::of);
    }
}
