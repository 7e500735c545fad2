package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ProcedureId;
import terrane.core.TerraneException;
import terrane.core.table.TableSchema;
import terrane.datanode.DatanodeConfig.Cleanup;
import terrane.datanode.region.TwoNodes;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/// Shows that a region keeps the rows of a snapshot until it is released, and no longer.
class HoldManagerTest {
    private static final ProcedureId MONDAY = new ProcedureId(new UUID(0, 1));
    private static final ProcedureId FRIDAY = new ProcedureId(new UUID(0, 2));

    @TempDir private Path folder;
    private FlushFixture node;
    private HoldManager holdManager;
    private Housekeeping housekeeping;

    @BeforeEach
    void open() throws Exception {
        node = new FlushFixture(folder);
        holdManager = new HoldManager(node.flusher, node.leader.node);
        housekeeping =
                new Housekeeping(
                        node.regions,
                        node.leader.leases,
                        node.nodes.store,
                        node.leader.node,
                        node.nodes.clock,
                        new Cleanup(Duration.ofMinutes(1), Duration.ZERO, Duration.ZERO),
                        Set::of,
                        _ -> {});
    }

    @AfterEach
    void close() {
        node.close();
    }

    /// The rows are of 1970.
    private void expireAllRows() throws InterruptedException {
        var schema = TwoNodes.SCHEMA;
        node.leader.replica.alter(
                FlushFixture.EPOCH,
                new TableSchema(2, schema.columns(), schema.mergeMode())
                        .withOptions(new TreeMap<>(Map.of(TableSchema.TTL, "30d"))),
                Duration.ofSeconds(10));
        housekeeping.cleanUpLeaders();
        housekeeping.cleanUpLeaders();
    }

    @Test
    void rowsThatWereNotFlushedAreInTheSnapshot() throws Exception {
        node.leader.write(1, 1);
        var held = holdManager.hold(node.leader.replica, FlushFixture.EPOCH, MONDAY);
        assertThat(held.rowCount()).isEqualTo(1);
        assertThat(held.sizeBytes()).isPositive();
        var latest = node.leader.replica.data().manifest();
        assertThat(latest.heldVersion(MONDAY)).hasValue(held.manifestVersion());
        assertThat(latest.version()).isEqualTo(held.manifestVersion() + 1);
    }

    @Test
    void rowsThatCameAfterAFailedFlushAreInTheSnapshot() throws Exception {
        node.flushWithLostReply(1);
        node.leader.write(1, 2);
        assertThat(holdManager.hold(node.leader.replica, FlushFixture.EPOCH, MONDAY).rowCount())
                .isEqualTo(2);
    }

    @Test
    void repeatedHoldKeepsTheFirstRows() throws Exception {
        node.leader.write(1, 1);
        var held = holdManager.hold(node.leader.replica, FlushFixture.EPOCH, MONDAY);
        node.leader.write(1, 2);
        assertThat(holdManager.hold(node.leader.replica, FlushFixture.EPOCH, MONDAY))
                .isEqualTo(held);
    }

    @Test
    void filesAreDeletedWhenTheLastSnapshotIsReleased() throws Exception {
        node.leader.write(1, 1);
        holdManager.hold(node.leader.replica, FlushFixture.EPOCH, MONDAY);
        holdManager.hold(node.leader.replica, FlushFixture.EPOCH, FRIDAY);
        expireAllRows();
        assertThat(node.named()).isEmpty();
        assertThat(node.files()).hasSize(1);
        holdManager.release(node.leader.replica, FlushFixture.EPOCH, MONDAY);
        housekeeping.cleanUpLeaders();
        assertThat(node.files()).hasSize(1);
        holdManager.release(node.leader.replica, FlushFixture.EPOCH, FRIDAY);
        housekeeping.cleanUpLeaders();
        assertThat(node.files()).isEmpty();
    }

    @Test
    void regionThatIsMovedCannotBeHeld() throws Exception {
        node.leader.write(1, 1);
        node.flush();
        node.leader.replica.manifestLock().freeze(FRIDAY, Duration.ZERO);
        assertThatThrownBy(() -> holdManager.hold(node.leader.replica, FlushFixture.EPOCH, MONDAY))
                .isInstanceOf(TerraneException.Unavailable.class);
        assertThat(node.leader.replica.data().manifest().holds()).isEmpty();
    }
}
