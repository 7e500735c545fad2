package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.table.TableSchema;
import terrane.datanode.DatanodeConfig.Cleanup;
import terrane.datanode.region.TwoNodes;
import terrane.engine.manifest.ManifestStore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Shows that housekeeping deletes the files of failed flushes and those whose rows have expired,
/// and no other files.
class OrphanFilesTest {
    private static final Cleanup AT_ONCE =
            new Cleanup(Duration.ofMinutes(1), Duration.ZERO, Duration.ZERO);

    @TempDir private Path folder;
    private final AtomicInteger deleted = new AtomicInteger();
    private FlushFixture node;

    @BeforeEach
    void flushOnceWithAFailureAndOnceWithout() throws Exception {
        node = new FlushFixture(folder);
        node.flushWithLostReply(1);
        node.flush();
        assertThat(node.files()).hasSize(2);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private Housekeeping housekeeping(Cleanup settings) {
        return new Housekeeping(
                node.regions,
                node.leader.leases,
                node.nodes.store,
                node.leader.node,
                node.nodes.clock,
                settings,
                Set::of,
                deleted::addAndGet);
    }

    @Test
    void fileOfAFailedFlushIsDeletedAndTheNextOneStays() throws Exception {
        housekeeping(AT_ONCE).cleanUpLeaders();
        assertThat(node.files()).isEqualTo(node.named()).hasSize(1);
        assertThat(deleted).hasValue(1);
    }

    @Test
    void nothingIsDeletedDuringTheGracePeriod() throws Exception {
        var housekeeping =
                housekeeping(
                        new Cleanup(Duration.ofMinutes(1), Duration.ofHours(1), Duration.ZERO));
        housekeeping.cleanUpLeaders();
        housekeeping.cleanUpLeaders();
        assertThat(node.files()).hasSize(2);
    }

    @Test
    void oldManifestVersionsAreDeletedAlthoughNoRoundSawARoundNumber() throws Exception {
        for (int key = 2; key < 70; key++) {
            node.leader.write(1, key);
            node.flush();
        }
        housekeeping(AT_ONCE).cleanUpLeaders();
        assertThat(node.leader.replica.manifests().versionCount())
                .isEqualTo(1 + ManifestStore.VERSIONS_KEPT);
    }

    @Test
    void nothingIsDeletedDuringAFlush() throws Exception {
        assertThat(node.leader.replica.manifestLock().tryAcquire()).isTrue();
        housekeeping(AT_ONCE).cleanUpLeaders();
        assertThat(node.files()).hasSize(2);
        node.leader.replica.manifestLock().release();
        housekeeping(AT_ONCE).cleanUpLeaders();
        assertThat(node.files()).hasSize(1);
    }

    @Test
    void nothingIsDeletedWithoutALease() throws Exception {
        node.leader.leases.finish(TwoNodes.REGION, FlushFixture.EPOCH);
        housekeeping(AT_ONCE).cleanUpLeaders();
        assertThat(node.files()).hasSize(2);
        assertThat(deleted).hasValue(0);
    }

    /// The rows are of 1970.
    @Test
    void fileWithExpiredRowsIsDeletedUnlessTheyLiveForEver() throws Exception {
        setTtl(2, "forever");
        housekeeping(AT_ONCE).cleanUpLeaders();
        assertThat(node.named()).hasSize(1);
        setTtl(3, "30d");
        housekeeping(AT_ONCE).cleanUpLeaders();
        assertThat(node.named()).isEmpty();
        assertThat(node.leader.replica.data().rowCount()).isZero();
        housekeeping(AT_ONCE).cleanUpLeaders();
        assertThat(node.files()).isEmpty();
    }

    private void setTtl(int version, String ttl) throws InterruptedException {
        var schema = TwoNodes.SCHEMA;
        node.leader.replica.alter(
                FlushFixture.EPOCH,
                new TableSchema(version, schema.columns(), schema.mergeMode())
                        .withOptions(new TreeMap<>(Map.of(TableSchema.TTL, ttl))),
                Duration.ofSeconds(10));
    }

    @Test
    void filesOfARegionAreListedOncePerInterval() throws Exception {
        var housekeeping =
                housekeeping(
                        new Cleanup(Duration.ofMinutes(1), Duration.ZERO, Duration.ofHours(1)));
        housekeeping.cleanUpLeaders();
        assertThat(node.files()).hasSize(1);
        node.flushWithLostReply(2);
        housekeeping.cleanUpLeaders();
        assertThat(node.files()).hasSize(2);
    }
}
