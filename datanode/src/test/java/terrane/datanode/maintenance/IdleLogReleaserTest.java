package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Epoch;
import terrane.core.FormatLevel;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.table.TableSchema;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.datanode.AckMode;
import terrane.datanode.DatanodeConfig.FlushLimits;
import terrane.datanode.region.TwoNodes;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.manifest.IdleRange;
import terrane.engine.manifest.IdleRangeStore;
import terrane.engine.storage.StorageMark;

import java.nio.file.Path;
import java.time.Duration;

/// Shows how a region without unflushed rows lets go of the log, and when it must not.
class IdleLogReleaserTest {
    private static final int RECORDS = 10;

    @TempDir private Path folder;
    private final RegionMap regionMap = new RegionMap();
    private TwoNodes nodes;
    private TwoNodes.Side leader;
    private RegionReplica replica;
    private IdleRangeStore ranges;
    private IdleLogReleaser releaser;

    @BeforeEach
    void open() throws Exception {
        nodes = new TwoNodes(folder);
        leader = nodes.claims(1, 1);
        replica = leader.replica;
        regionMap.put(replica);
        ranges = new IdleRangeStore(nodes.store, replica.identity().cluster(), Randomness.system());
        var dependencies =
                new IdleLogReleaser.Dependencies(
                        nodes.wal, nodes.store, _ -> replica.manifests(), AckMode.LEASE);
        releaser =
                new IdleLogReleaser(
                        regionMap,
                        ranges,
                        dependencies,
                        new FlushLimits(Duration.ofDays(1), RECORDS),
                        nodes.clock);
    }

    @AfterEach
    void close() {
        regionMap.close();
        nodes.close();
    }

    private void mark(FormatLevel level) throws InterruptedException {
        new StorageMark(replica.identity().cluster(), level).write(nodes.store);
    }

    /// Another region writes, and the releaser looks.
    private void othersWrite(int records) throws InterruptedException {
        var header = new WalRecord.Header(new RegionId(1), Epoch.NONE, 0);
        for (int i = 0; i < records; i++) {
            nodes.wal.append(
                    WalRecordCodec.encode(
                            replica.identity().cluster(),
                            new WalRecord.WarmUp(header, new byte[0])));
        }
        releaser.release();
        ranges.refresh();
    }

    private WalOffset end() {
        return new WalOffset(nodes.logSize());
    }

    @Test
    void aRangeReleasesTheLogWithoutAManifestVersion() throws Exception {
        mark(FormatLevel.CURRENT);
        othersWrite(1);
        assertThat(ranges.all()).isEmpty();
        othersWrite(RECORDS);
        assertThat(replica.data().neededFrom()).isEqualTo(end());
        assertThat(replica.data().manifest().version()).isEqualTo(1);
        assertThat(ranges.find(replica.data().manifest()).map(IdleRange::to)).contains(end());
    }

    @Test
    void whileTheLastReleaseMayRunTheManifestAdvancesInstead() throws Exception {
        mark(FormatLevel.RELEASE_2);
        othersWrite(RECORDS);
        assertThat(ranges.all()).isEmpty();
        assertThat(replica.data().manifest().flushed()).isEqualTo(end());

        mark(FormatLevel.CURRENT);
        othersWrite(RECORDS);
        assertThat(ranges.all()).hasSize(1);
    }

    @Test
    void aNewSchemaGoesIntoTheManifestBeforeItsRecordIsReleased() throws Exception {
        mark(FormatLevel.CURRENT);
        var schema = new TableSchema(2, TwoNodes.SCHEMA.columns(), TwoNodes.SCHEMA.mergeMode());
        replica.alter(new Epoch(1), schema, Duration.ofSeconds(10));
        othersWrite(RECORDS);
        assertThat(ranges.all()).isEmpty();
        assertThat(replica.data().manifest().schema()).isEqualTo(schema);
        assertThat(replica.data().neededFrom()).isEqualTo(end());
    }

    @Test
    void anUnflushedRowKeepsTheLog() throws Exception {
        mark(FormatLevel.CURRENT);
        leader.write(1, 1);
        othersWrite(RECORDS);
        assertThat(replica.data().neededFrom()).isEqualTo(WalOffset.ZERO);
    }

    @Test
    void aLeaderWithoutALeaseReleasesNothing() throws Exception {
        mark(FormatLevel.CURRENT);
        leader.leases.finish(TwoNodes.REGION, new Epoch(1));
        othersWrite(RECORDS);
        assertThat(ranges.all()).isEmpty();
        assertThat(replica.data().neededFrom()).isEqualTo(WalOffset.ZERO);
    }
}
