package terrane.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.ErrorCode;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.RegionRecord;
import terrane.core.table.TableName;
import terrane.datanode.AckMode;
import terrane.datanode.DatanodeConfig.Cleanup;
import terrane.datanode.DatanodeConfig.FlushLimits;
import terrane.datanode.write.NumberedTables;
import terrane.engine.manifest.IdleRangeCodec;
import terrane.engine.manifest.IdleRangeStore;
import terrane.engine.manifest.ManifestBundle;
import terrane.frontend.protocol.influx.LineParser;
import terrane.frontend.protocol.influx.MeasurementRows;
import terrane.frontend.protocol.influx.Precision;
import terrane.frontend.write.AutoSchema;
import terrane.frontend.write.IdempotencyKeyFactory;
import terrane.frontend.write.WriteDeadline;
import terrane.sim.cluster.FrontendClient.Reply;
import terrane.sim.world.RunFolder;
import terrane.sim.world.World;
import terrane.wire.message.FrontendRequest;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Shows what hundreds of tables cost a cluster of two datanodes, in simulated time and in requests
/// to storage, which takes 30 ms for each.
class ManyTablesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final World world = new World(1);
    private final RunFolder folder = new RunFolder();
    private final SimCluster cluster =
            new SimCluster(
                    world,
                    new SimCluster.Shape(
                            1,
                            2,
                            1,
                            4,
                            AckMode.LEASE,
                            0,
                            64 << 20,
                            Cleanup.DEFAULT,
                            Duration.ZERO,
                            FlushLimits.DEFAULT,
                            NumberedTables.METRICS),
                    folder.path());
    private final FrontendClient client = new FrontendClient(cluster);
    private final IdempotencyKeyFactory keys = new IdempotencyKeyFactory(new Incarnation(7, 7));

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    @BeforeEach
    void start() {
        world.run(Duration.ofSeconds(10));
        cluster.storage().setSlowness(Duration.ofMillis(30));
    }

    @AfterEach
    void close() {
        cluster.close();
        folder.close();
        assertThat(world.failures()).isEmpty();
    }

    private Reply<Long> call(FrontendClient.Call<Long> call) {
        var replies = new ArrayList<Reply<Long>>();
        var frontend = cluster.frontends().getFirst();
        client.process()
                .spawn(
                        "client",
                        () -> {
                            try {
                                replies.add(client.call(frontend, call, Duration.ofMinutes(5)));
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        });
        world.run(() -> !replies.isEmpty(), Duration.ofMinutes(6));
        return replies.getFirst();
    }

    /// Writes one line to each of `count` tables, as the endpoint of line protocol does.
    private Reply<Long> send(String prefix, int count, String field, Duration timeout) {
        byte[] lines =
                IntStream.range(0, count)
                        .mapToObj(i -> prefix + i + ",host=a " + field + "=1i\n")
                        .collect(Collectors.joining())
                        .getBytes(StandardCharsets.UTF_8);
        return call(parts -> {
            var deadline = WriteDeadline.after(timeout, parts.writer().deadline().clock());
            var points = LineParser.parse(lines, lines.length, Precision.parse(""), 1);
            var rows =
                    new AutoSchema(parts.cache(), parts.changer())
                            .bind(MeasurementRows.of("public", points), deadline);
            return parts.writer()
                    .writeBatches(parts.writer().split(rows, false), keys.fresh(), deadline)
                    .rows();
        });
    }

    /// @return how long it took
    private Duration write(String prefix, int count, String field) {
        long began = world.nowNanos();
        assertThat(send(prefix, count, field, TIMEOUT))
                .isEqualTo(new Reply.Succeeded<>((long) count));
        return Duration.ofNanos(world.nowNanos() - began);
    }

    private List<RegionRecord> regions() {
        return cluster.catalog(catalog -> List.copyOf(catalog.regions())).orElseThrow();
    }

    private Set<Node> leaseHolders() {
        return regions().stream()
                .map(region -> region.leadership().leaseHolder())
                .collect(Collectors.toSet());
    }

    private void awaitSettled() {
        for (int i = 0; i < 120 && cluster.findUnsettled().isPresent(); i++) {
            world.run(Duration.ofSeconds(1));
        }
        assertThat(cluster.findUnsettled()).isEmpty();
    }

    @Test
    void theTablesOfOneRequestAreCreatedTogetherAndSpreadEvenly() {
        write("first", 8, "v"); // opens the connections
        write("one", 1, "v");
        // One after the other, their requests to storage alone would take 15 s.
        var limit = Duration.ofSeconds(2);
        long requests = cluster.storage().callCount();
        assertThat(write("many", 500, "v")).isLessThan(limit);
        assertThat(cluster.storage().callCount() - requests)
                .as("one for each, below the format level of bundles")
                .isBetween(500L, 520L);
        assertThat(write("many", 500, "added")).isLessThan(limit);
        var byLeader =
                regions().stream()
                        .collect(
                                Collectors.groupingBy(
                                        region -> region.leadership().leaseHolder(),
                                        Collectors.counting()));
        assertThat(byLeader.values()).containsExactlyInAnyOrder(254L, 255L);
    }

    @Test
    void manyNewTablesShareFewRequestsAndGetTheirFoldersLater() {
        new Workload(cluster).markStorage();
        world.run(Duration.ofSeconds(1));
        write("first", 8, "v");
        long requests = cluster.storage().callCount();
        write("many", 500, "v");
        assertThat(cluster.storage().callCount() - requests).isLessThan(30);

        world.run(Duration.ofMinutes(1));
        assertThat(cluster.storage().names(ManifestBundle.FOLDER)).isEmpty();
        assertThat(cluster.storage().names("regions/")).hasSize(508);
    }

    @Test
    void theWriteTimeoutEndsARequestWhoseTablesAreNotReady() {
        cluster.storage().setDown(true);
        long began = world.nowNanos();
        var reply = send("t", 20, "v", Duration.ofSeconds(3));
        assertThat(Duration.ofNanos(world.nowNanos() - began))
                .isBetween(Duration.ofSeconds(3), Duration.ofMillis(3_100));
        assertThat(reply)
                .isInstanceOfSatisfying(
                        Reply.Failed.class,
                        failed -> {
                            assertThat(failed.error().code()).isEqualTo(ErrorCode.TIMED_OUT);
                            assertThat(failed.error().text()).contains("no row was written");
                        });
        cluster.storage().setDown(false);
        write("t", 20, "v");
    }

    /// Storage is so slow that the last claims wait longer than the metasrv waits for a stuck one.
    @Test
    void aRestartClaimsEachRegionOnceAndFewAtATime() {
        write("t", 300, "v");
        var killed = leaseHolders();
        cluster.storage().setSlowness(Duration.ofMillis(900));
        cluster.datanodes().getFirst().kill(Duration.ofHours(1));
        cluster.datanodes().getLast().kill(Duration.ofSeconds(1));
        // Until the metasrv knows of both deaths, it may spend an epoch on a dead claimant.
        for (int i = 0; i < 200 && !Collections.disjoint(leaseHolders(), killed); i++) {
            world.run(Duration.ofMillis(100));
        }
        var epochs = regions().stream().map(RegionRecord::lastEpoch).toList();
        world.run(Duration.ofSeconds(90));
        assertThat(regions()).extracting(RegionRecord::lastEpoch).isEqualTo(epochs);
        assertThat(regions())
                .allSatisfy(region -> {
                    assertThat(region.leadership()).isInstanceOf(Leadership.Led.class);
                    assertThat(region.lastEpoch().value()).isBetween(2L, 3L);
                });
        assertThat(cluster.storage().concurrentCallsMax())
                .isLessThanOrEqualTo(48); // as S3's connections
        write("t", 300, "v");
    }

    /// Writes to four tables, one in each partition, once a minute.
    ///
    /// @return the requests to storage meanwhile
    private long trickle(int minutes) {
        long before = cluster.storage().callCount();
        for (int i = 0; i < minutes; i++) {
            write("busy", 4, "v");
            world.run(Duration.ofMinutes(1));
        }
        return cluster.storage().callCount() - before;
    }

    @Test
    void idleRegionsCostHardlyARequestAndLetTheLogBePruned() {
        write("busy", 4, "v");
        new Workload(cluster).markStorage();
        trickle(10);
        long withoutIdle = trickle(30);
        write("idle", 100, "v");
        trickle(20);
        var ends =
                regions().stream()
                        .map(region -> cluster.broker().partition(region.wal()).end())
                        .toList();
        long ofIdle = trickle(30) - withoutIdle;
        assertThat(2.0 * ofIdle / 100).as("requests an hour for each").isLessThan(1.7);
        var floors = cluster.catalog(Catalog::pruneFloors).orElseThrow();
        for (int i = 0; i < ends.size(); i++) {
            assertThat(floors.get(regions().get(i).wal())).isGreaterThan(ends.get(i));
        }

        cluster.datanodes().forEach(host -> host.kill(Duration.ofSeconds(1)));
        world.run(Duration.ofSeconds(5));
        awaitSettled(); // although the log behind their manifests is gone
        write("idle", 100, "v");
    }

    @Test
    void theIdleRangeOfADroppedTableIsRemoved() {
        write("busy", 4, "v");
        new Workload(cluster).markStorage();
        write("idle", 1, "v");
        trickle(22);
        var region = regions().getLast().id();
        assertThat(regionsWithRanges()).contains(region);
        var drop = new FrontendRequest.DropTable(TableName.of("idle0"), false, true);
        call(parts -> {
            parts.changer().drop(drop);
            return 0L;
        });
        write("other", 2, "v"); // their rounds do the cleaning
        trickle(90);
        assertThat(regionsWithRanges()).isNotEmpty().doesNotContain(region);
    }

    private List<RegionId> regionsWithRanges() {
        return cluster.storage().names(IdleRangeStore.FOLDER).stream()
                .flatMap(name -> cluster.storage().content(name).stream())
                .flatMap(content -> IdleRangeCodec.decode(content).ranges().stream())
                .map(range -> range.region())
                .toList();
    }
}
