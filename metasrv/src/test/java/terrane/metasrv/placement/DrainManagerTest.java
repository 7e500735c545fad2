package terrane.metasrv.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;
import static terrane.metasrv.procedure.MetasrvFixture.SECOND;
import static terrane.metasrv.procedure.MetasrvFixture.THIRD;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.TerraneException.Rejected;
import terrane.core.catalog.Catalog;
import terrane.core.migration.MigrationPlan.Limits;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Literal;
import terrane.metasrv.heartbeat.RegionStats;
import terrane.metasrv.placement.DrainManager.State;
import terrane.metasrv.procedure.MetasrvFixture;
import terrane.metasrv.procedure.ProcedureManager;
import terrane.wire.message.DatanodeRequest.CpuUsage;
import terrane.wire.message.DatanodeRequest.DrainReply;
import terrane.wire.message.DatanodeRequest.Measurement;
import terrane.wire.message.DatanodeRequest.RegionWork;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Drains datanodes that carry out instructions at once. Three regions are on the first datanode,
/// one of which has a follower.
class DrainManagerTest {
    private MetasrvFixture fixture;
    private ProcedureManager procedures;
    private DrainManager drains;
    private RegionStats stats;
    private final List<Thread> running = new ArrayList<>();

    @BeforeEach
    void createFixture() throws InterruptedException {
        fixture = MetasrvFixture.create();
        var low = new PartitionExpr.Comparison("host", Operator.LT, new Literal.Text("h"));
        var high = new PartitionExpr.Comparison("host", Operator.GT_EQ, new Literal.Text("h"));
        fixture.createTable(
                "halves",
                new PartitionRule(List.of("host"), List.of(low, high)),
                new TreeMap<>(Map.of("followers", "1")));
        lead();
    }

    /// Begins the leadership of a metasrv that knows the catalog only.
    private void lead() {
        procedures = fixture.procedures();
        procedures.start();
        stats = new RegionStats(fixture.store, fixture.clock);
        drains =
                new DrainManager(
                        fixture.store,
                        fixture.nodes,
                        fixture.migrationManager(procedures),
                        stats.loads(),
                        fixture.ledger,
                        fixture.clock);
    }

    private void run() {
        var manager = drains;
        running.add(
                Thread.ofVirtual()
                        .start(() -> {
                            try {
                                manager.run();
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        }));
    }

    @AfterEach
    void close() {
        running.forEach(Thread::interrupt);
        procedures.close();
    }

    private long led(PeerId peer) {
        return fixture.store.read(catalog -> countLed(catalog, peer));
    }

    private static long countLed(Catalog catalog, PeerId peer) {
        return catalog.regions().stream()
                .filter(region -> DrainDriver.isLedBy(region, peer))
                .count();
    }

    private State state(Node node) {
        return drains.report(node.peer()).orElseThrow().state();
    }

    @Test
    void everythingLeavesAndReturnsAfterwards() throws InterruptedException {
        run();
        drains.drain(FIRST.peer(), "ann", "new disk");
        await().until(() -> state(FIRST) == State.DRAINED);
        assertThat(led(FIRST.peer())).isZero();
        assertThat(led(SECOND.peer())).as("regions are spread").isBetween(1L, 2L);
        assertThat(drains.report(FIRST.peer()).orElseThrow().waiting()).isEmpty();

        drains.undrain(FIRST.peer());
        await().until(() -> drains.report(FIRST.peer()).isEmpty());
        assertThat(led(FIRST.peer())).isEqualTo(3);
        assertThatThrownBy(() -> drains.undrain(FIRST.peer())).hasMessageContaining("not drained");
    }

    @Test
    void nothingNewIsPlacedOnADatanodeThatIsDrained() throws InterruptedException {
        drains.drain(SECOND.peer(), "ann", "");
        var migrations = fixture.migrationManager(procedures);
        var move = MetasrvFixture.move(FIRST, SECOND, Limits.DEFAULT);
        assertThatThrownBy(() -> migrations.submit(move))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("terrane node undrain 2");
        fixture.nodes.kill(FIRST); // its regions fail over to the only one that is left
        await().until(() -> led(THIRD.peer()) == 3);
    }

    /// The next leader has only the catalog.
    @Test
    void nextMetasrvLeaderCarriesOn() throws InterruptedException {
        drains.drain(FIRST.peer(), "ann", "new disk");
        procedures.close();
        lead();
        run();
        await().until(() -> state(FIRST) == State.DRAINED);
        assertThat(drains.report(FIRST.peer()).orElseThrow().drain().owner()).isEqualTo("ann");
    }

    @Test
    void drainThatCannotEndIsRefusedAndChangesNothing() {
        fixture.nodes.kill(SECOND);
        fixture.nodes.kill(THIRD);
        int before = fixture.store.changes().size();
        assertThatThrownBy(() -> drains.drain(FIRST.peer(), "ann", ""))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("no other datanode can take its 3 regions");
        assertThatThrownBy(() -> drains.drain(new PeerId(9), "ann", ""))
                .hasMessageContaining("no such datanode");
        assertThat(drains.reports()).isEmpty();
        assertThat(fixture.store.changes().size() - before).isLessThanOrEqualTo(1);
    }

    @Test
    void drainIsRefusedIfTheOthersLackMemoryForUnflushedRows() throws InterruptedException {
        measure(FIRST, 0, 100L << 20);
        measure(SECOND, 30L << 20, 0);
        measure(THIRD, 30L << 20, 0);
        assertThatThrownBy(() -> drains.drain(FIRST.peer(), "ann", ""))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("flush its tables with ADMIN flush_table")
                .hasMessageContaining("missing=70 MiB");
        assertThat(drains.reports()).isEmpty();

        measure(THIRD, 200L << 20, 0);
        run();
        drains.drain(FIRST.peer(), "ann", "");
        await().until(() -> state(FIRST) == State.DRAINED);
        var large = fixture.store.read(catalog -> catalog.region(MetasrvFixture.REGION));
        assertThat(DrainDriver.isLedBy(large.orElseThrow(), THIRD.peer())).isTrue();
    }

    @Test
    void moveThatWaitsForAShorterGapStillGoesToTheBestTarget() throws InterruptedException {
        fixture.nodes.appendLatency(Duration.ofSeconds(1));
        measure(FIRST, 0, 100L << 20);
        measure(SECOND, 30L << 20, 0);
        measure(THIRD, 200L << 20, 0);
        run();
        drains.drain(FIRST.peer(), "ann", "");
        await().until(() -> state(FIRST) == State.DRAINED);
        var moves = fixture.store.read(catalog -> List.copyOf(catalog.procedures()));
        assertThat(moves).anyMatch(each -> each.toString().contains("above max_pause"));
        var large = fixture.store.read(catalog -> catalog.region(MetasrvFixture.REGION));
        assertThat(DrainDriver.isLedBy(large.orElseThrow(), THIRD.peer())).isTrue();
    }

    /// @param unflushedBytes of the first table's region
    private void measure(Node node, long freeBytes, long unflushedBytes) {
        var region =
                new RegionWork(
                        MetasrvFixture.REGION, 1, 0, unflushedBytes, 1, unflushedBytes, 0, 0);
        stats.addMeasurement(
                node,
                new Measurement(
                        Duration.ofSeconds(10),
                        new CpuUsage(node.peer().value(), 2, Duration.ofSeconds(1)),
                        freeBytes,
                        unflushedBytes > 0 ? List.of(region) : List.of()));
    }

    @Test
    void reportSaysWhatARegionWaitsFor() throws InterruptedException {
        fixture.nodes.refuse(Instruction.OpenFollower.class, SECOND);
        fixture.nodes.kill(THIRD);
        run();
        drains.drain(FIRST.peer(), "ann", "");
        await().untilAsserted(() ->
                assertThat(drains.report(FIRST.peer()).orElseThrow().waiting())
                        .anyMatch(each -> each.reason().contains("refused by the test")));
        assertThat(state(FIRST)).isEqualTo(State.DRAINING);
    }

    @Test
    void processThatShutsDownIsDrainedAndItsSuccessorGetsTheRegions() throws InterruptedException {
        run();
        await().until(() -> drains.leave(FIRST).equals(new DrainReply(true, 0)));
        fixture.nodes.kill(FIRST);
        var next = new Node(FIRST.peer(), new Incarnation(1, 2));
        fixture.register(next, Optional.of(FIRST));
        assertThat(drains.returning(next)).as("its storage is not proven yet").isEqualTo(3);
        fixture.store.commit(new terrane.core.catalog.Change.StorageProven(next));
        await().until(() -> led(FIRST.peer()) == 3 && drains.report(FIRST.peer()).isEmpty());
        assertThat(drains.returning(next)).isZero();
    }

    @Test
    void nobodyWaitsIfMostDatanodesShutDown() throws InterruptedException {
        assertThat(drains.leave(FIRST).canDrain()).isTrue();
        assertThat(drains.leave(SECOND).canDrain()).isFalse();
        assertThat(drains.leave(FIRST).canDrain()).isFalse();
        assertThat(drains.reports())
                .as("nothing returns after the next start of the cluster")
                .isEmpty();
    }

    @Test
    void datanodeIsRemovedOnceItHasEndedAndLeadsNothing() throws InterruptedException {
        assertThatThrownBy(() -> drains.remove(THIRD.peer())).hasMessageContaining("still runs");
        fixture.nodes.kill(THIRD);
        await().ignoreExceptions()
                .untilAsserted(() -> {
                    drains.remove(THIRD.peer());
                    var record = fixture.store.read(catalog -> catalog.node(THIRD.peer()));
                    assertThat(record).isEmpty();
                });
    }
}
