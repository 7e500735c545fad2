package terrane.metasrv.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.partition.PartitionRule;
import terrane.core.table.TableName;
import terrane.core.time.Threads;
import terrane.metasrv.procedure.MetasrvFixture;
import terrane.metasrv.procedure.ProcedureManager;
import terrane.metasrv.procedure.RetryLoop;
import terrane.metasrv.procedure.SnapshotManager;
import terrane.wire.message.FrontendRequest.CloneTable;
import terrane.wire.message.FrontendRequest.CreateSnapshot;
import terrane.wire.message.FrontendRequest.CreateTable;
import terrane.wire.message.FrontendRequest.DropSnapshot;
import terrane.wire.message.FrontendRequest.DropTable;
import terrane.wire.message.FrontendRequest.RenameTable;
import terrane.wire.message.FrontendRequest.UndropTable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Drops tables, brings them back, and clones them.
class DdlManagerTest {
    private static final TableName CPU = TableName.of("cpu");
    private static final TableName OLD = TableName.of("cpu_old");
    private static final Duration KEEP = Duration.ofHours(1);

    private MetasrvFixture metasrv;
    private RetryLoop retryLoop;
    private ProcedureManager procedures;
    private SnapshotService snapshots;
    private DdlManager ddl;
    private DroppedTables droppedTables;
    private Thread manager;
    private TableId cpu;

    @BeforeEach
    void start() throws InterruptedException {
        metasrv = MetasrvFixture.create();
        cpu = id(CPU).orElseThrow();
        retryLoop = new RetryLoop(metasrv.clock);
        procedures = metasrv.procedures();
        procedures.start();
        var tasks = new SnapshotManager(metasrv.store, metasrv.nodes, metasrv.clock);
        manager = Threads.virtual("snapshots", () -> retryLoop.run(tasks::run));
        snapshots = new SnapshotService(metasrv.store, noLostLogs(), metasrv.clock);
        ddl =
                new DdlManager(
                        metasrv.store,
                        metasrv.nodes,
                        snapshots,
                        noLostLogs(),
                        KEEP,
                        Long.MAX_VALUE,
                        metasrv.clock,
                        metasrv::nextLong);
        var maintenance =
                new RegionMaintenance(metasrv.store, metasrv.nodes, noLostLogs(), metasrv.clock);
        droppedTables =
                new DroppedTables(metasrv.store, maintenance, metasrv.clock, metasrv::nextLong);
    }

    @AfterEach
    void stop() throws InterruptedException {
        retryLoop.stop();
        procedures.close();
        manager.interrupt();
        manager.join();
    }

    private Optional<TableId> id(TableName name) {
        return metasrv.store
                .read(catalog -> catalog.table(name))
                .map(record -> record.table().id());
    }

    private boolean exists(TableId table) {
        return metasrv.store.read(catalog -> catalog.table(table).isPresent());
    }

    private void create() throws InterruptedException {
        ddl.create(
                new CreateTable(
                        CPU, MetasrvFixture.SCHEMA, PartitionRule.SINGLE, new TreeMap<>(), false));
    }

    private void drop() throws InterruptedException {
        ddl.drop(new DropTable(CPU, false, false));
    }

    private interface Request {
        void run() throws InterruptedException;
    }

    private static void assertCode(ErrorCode code, Request request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        TerraneException.Rejected.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    // ------------------------------------------------------------ drop and undrop

    @Test
    void droppedTableComesBackWithItsRegions() throws Exception {
        drop();
        assertThat(id(CPU)).isEmpty();
        assertThat(id(new TableName(TableName.CATALOG, "dropped", "cpu_" + cpu))).contains(cpu);
        assertThat(metasrv.led().leader()).isEqualTo(MetasrvFixture.FIRST);
        ddl.undrop(new UndropTable(CPU, CPU, false));
        assertThat(id(CPU)).contains(cpu);
        assertThat(metasrv.store.read(Catalog::keptTables)).isEmpty();
        ddl.undrop(new UndropTable(CPU, CPU, true));
        assertCode(ErrorCode.TABLE_NOT_FOUND, () -> ddl.undrop(new UndropTable(CPU, CPU, false)));
    }

    @Test
    void nameOfADroppedTableIsFreeAtOnceAndTheLastOneComesBackFirst() throws Exception {
        drop();
        create();
        var second = id(CPU).orElseThrow();
        assertCode(ErrorCode.TABLE_EXISTS, () -> ddl.undrop(new UndropTable(CPU, CPU, false)));
        drop();
        ddl.undrop(new UndropTable(CPU, OLD, false));
        assertThat(id(OLD)).contains(second);
        ddl.undrop(new UndropTable(CPU, CPU, false));
        assertThat(id(CPU)).contains(cpu);
    }

    @Test
    void tableIsDeletedWhenItsTimeIsOverAndItHasNoSnapshots() throws Exception {
        snapshots.create(new CreateSnapshot(metasrv.id(), "monday", CPU, false));
        drop();
        droppedTables.runOnce(KEEP.minusNanos(1));
        assertThat(exists(cpu)).isTrue();
        droppedTables.runOnce(Duration.ofNanos(1));
        assertThat(exists(cpu)).as("it has a snapshot").isTrue();
        snapshots.drop(new DropSnapshot("monday", false));
        awaitNoSnapshots();
        droppedTables.runOnce(Duration.ZERO);
        assertThat(exists(cpu)).isFalse();
    }

    @Test
    void tableThatIsDroppedNowOrTwiceDoesNotComeBack() throws Exception {
        drop();
        var kept = new TableName(TableName.CATALOG, "dropped", "cpu_" + cpu);
        assertCode(ErrorCode.INVALID_ARGUMENT, () -> ddl.rename(new RenameTable(kept, CPU, false)));
        ddl.drop(new DropTable(kept, false, false));
        assertThat(exists(cpu)).isFalse();
        create();
        ddl.drop(new DropTable(CPU, false, true));
        assertCode(ErrorCode.TABLE_NOT_FOUND, () -> ddl.undrop(new UndropTable(CPU, CPU, false)));
    }

    // ------------------------------------------------------------ clones

    private void awaitNoSnapshots() throws InterruptedException {
        while (!metasrv.store.read(Catalog::snapshots).isEmpty()) {
            metasrv.store.awaitChange(metasrv.store.read(Catalog::version), Duration.ofSeconds(1));
        }
    }

    private CloneTable clone(Optional<String> snapshot) {
        return new CloneTable(metasrv.id(), OLD, CPU, snapshot, false);
    }

    @Test
    void cloneStartsFromTheFilesOfItsSourceAndThenNeedsThemNoMore() throws Exception {
        var made = ddl.clone(clone(Optional.empty())).table();
        assertThat(made.schema()).isEqualTo(MetasrvFixture.SCHEMA);
        var claim = metasrv.nodes.lastClaim(made.regions().getFirst());
        assertThat(claim.origin().orElseThrow().folder())
                .isEqualTo("regions/%s/%s/".formatted(cpu, MetasrvFixture.REGION));
        assertThat(claim.origin().orElseThrow().manifestVersion()).isEqualTo(7);
        var origin = metasrv.store.read(catalog -> catalog.origin(made.regions().getFirst()));
        assertThat(origin).isEmpty();
        awaitNoSnapshots();
        assertThat(metasrv.nodes.holds()).isEmpty();
        assertCode(ErrorCode.TABLE_EXISTS, () -> ddl.clone(clone(Optional.empty())));
    }

    @Test
    void snapshotStaysAfterACloneOfIt() throws Exception {
        snapshots.create(new CreateSnapshot(metasrv.id(), "monday", CPU, false));
        ddl.clone(clone(Optional.of("monday")));
        var monday = metasrv.store.read(catalog -> catalog.snapshot("monday"));
        assertThat(monday.orElseThrow().isTaken()).isTrue();
        assertCode(
                ErrorCode.SNAPSHOT_NOT_FOUND,
                () ->
                        ddl.clone(
                                new CloneTable(
                                        metasrv.id(),
                                        TableName.of("other"),
                                        OLD,
                                        Optional.of("monday"),
                                        false)));
    }

    private LostLogCheck noLostLogs() {
        return new LostLogCheck(metasrv.store, List::of);
    }
}
