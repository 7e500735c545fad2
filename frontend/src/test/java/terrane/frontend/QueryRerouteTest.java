package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ErrorCode;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.wire.message.RegionRequest;
import terrane.wire.message.UnreadableRecordReport;
import terrane.wire.rpc.ReplyStream;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;

/// A query keeps its method while a region is elsewhere or has no leader. The fake datanodes answer
/// only scans, so each query goes through the slower methods in the end.
class QueryRerouteTest {
    private static final Map<String, String> FIRST_READS =
            Map.of(
                    "SELECT max(usage) FROM cpu", "Aggregate",
                    "SELECT * FROM cpu WHERE usage > 1", "SelectText",
                    "SELECT count(*) FROM cpu WHERE usage < 1 OR usage > 9", "Compute");

    private final FakeCluster cluster = new FakeCluster();
    private FakeFrontend frontend;
    private RegionId region;
    private long epoch = 1;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        frontend = new FakeFrontend(cluster, folder);
        assertThat(frontend.post("/write?db=public", "cpu,host=a usage=1 7").statusCode())
                .isEqualTo(204);
        region = cluster.table("cpu").orElseThrow().regions().getFirst();
    }

    @AfterEach
    void stop() {
        frontend.close();
    }

    @Test
    void theSameRequestFollowsARegion() throws Exception {
        for (var query : FIRST_READS.entrySet()) {
            var moved = FakeCluster.elsewhere(FakeCluster.hint(region, ++epoch, 2));
            var failures =
                    List.of(
                            moved,
                            moved,
                            moved,
                            FakeCluster.lost(),
                            TerraneException.unavailable(ErrorCode.UNREACHABLE, "refused"),
                            TerraneException.rejected(ErrorCode.REGION_NOT_FOUND, "split"),
                            TerraneException.rejected(ErrorCode.REGION_NOT_FOUND, "split"));
            failures.forEach(cluster::failNextRead);

            assertThat(readsOf(query.getKey()).subList(0, failures.size() + 1))
                    .containsOnly(query.getValue());
        }
    }

    @Test
    void aQueryWaitsForALeaderAndDoesNotFetchTheTable() throws Exception {
        for (var query : FIRST_READS.entrySet()) {
            cluster.quarantine(
                    new UnreadableRecordReport(
                            region,
                            new WalPartition("wal", 0),
                            new WalOffset(7),
                            true,
                            new PeerId(1),
                            true,
                            "too new"));
            frontend.sql("CREATE DATABASE d" + epoch); // waits for the catalog
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                var reads = threads.submit(() -> readsOf(query.getKey()));
                while (!reads.isDone() && !frontend.sql("SHOW PROCESSLIST").contains("FROM cpu")) {
                    Thread.onSpinWait();
                }
                cluster.lead(FakeCluster.hint(region, ++epoch, 2), true);

                assertThat(reads.get()).startsWith(query.getValue());
            }
        }
    }

    @Test
    void aScanThatLacksMemoryLeavesTheQueryToDuckDb() throws Exception {
        cluster.failNextRead(TerraneException.unavailable(ErrorCode.OUT_OF_MEMORY, "full"));

        assertThat(readsOf("SELECT count(*) FROM cpu WHERE usage < 1 OR usage > 9"))
                .containsExactly("Compute", "Query", "Scan");
    }

    private List<String> readsOf(String sql) throws Exception {
        cluster.nextScan(_ ->
                new ReplyStream<>() {
                    @Override
                    public Optional<RegionRequest.ScanChunk> next() {
                        return Optional.empty();
                    }

                    @Override
                    public void close() {}
                });
        frontend.sql(sql);
        return cluster.takeReads();
    }
}
