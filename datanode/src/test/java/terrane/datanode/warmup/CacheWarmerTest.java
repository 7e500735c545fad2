package terrane.datanode.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.scan.AggregateRequest;
import terrane.core.scan.TimeRange;
import terrane.datanode.maintenance.FlushFixture;
import terrane.datanode.read.RecentQueries;
import terrane.datanode.region.TwoNodes;
import terrane.datanode.replica.RegionReplica;
import terrane.wire.message.RegionRequest;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

class CacheWarmerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir Path folder;
    private FlushFixture fixture;
    private RegionReplica follower;

    @BeforeEach
    void fill() throws Exception {
        fixture = new FlushFixture(folder);
        fixture.leader.write(1, 1);
        var written = fixture.leader.write(1, 2);
        follower = fixture.nodes.side(2).follows().replica;
        follower.awaitApplied(written.end(), TIMEOUT);
    }

    @AfterEach
    void close() {
        follower.close();
        fixture.close();
    }

    private RegionRequest.Aggregate sum(long to, long bucketLength) {
        var sum = new AggregateRequest.Aggregate(AggregateRequest.Function.SUM, 2);
        return new RegionRequest.Aggregate(
                TwoNodes.REGION,
                FlushFixture.EPOCH,
                fixture.leader.node.incarnation(),
                new AggregateRequest(
                        new TimeRange(0, to), List.of(), bucketLength, List.of(), List.of(sum), 0));
    }

    private List<byte[]> ask(RegionRequest.Aggregate... queries) throws InterruptedException {
        for (var query : queries) {
            fixture.requests.read(query, _ -> {});
        }
        fixture.aggregated.clear();
        return fixture.leader.replica.recentQueries();
    }

    private void warm(List<byte[]> queries) throws InterruptedException {
        new CacheWarmer(fixture.requests::warm, fixture.nodes.clock)
                .warm(follower, queries, TIMEOUT);
    }

    @Test
    void followerRunsTheLatestQueryOfEachKind() throws Exception {
        warm(ask(sum(9, 0), sum(9, 5), sum(1, 0)));
        assertThat(fixture.aggregated).containsExactly(1L, 2L);
        assertThat(follower.traffic().takeScannedRows()).as("load for the balancer").isZero();
    }

    @Test
    void unknownQueryIsLeftOut() throws Exception {
        warm(List.of(new byte[] {-1}, ask(sum(9, 0)).getFirst()));
        assertThat(fixture.aggregated).containsExactly(2L);
    }

    @Test
    void closedFollowerRunsNothing() throws Exception {
        follower.close();
        warm(ask(sum(9, 0)));
        assertThat(fixture.aggregated).isEmpty();
    }

    @Test
    void slowQueryIsEnded() throws Exception {
        var running = new AtomicInteger();
        CacheWarmer.Runner endless =
                (_, _) -> {
                    running.incrementAndGet();
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        running.decrementAndGet();
                    }
                };
        new CacheWarmer(endless, fixture.nodes.clock)
                .warm(follower, ask(sum(9, 0)), Duration.ofMillis(100));
        await().untilAsserted(() -> assertThat(running).hasValue(0));
    }

    @Test
    void leaderRemembersFewQueriesForAWhile() {
        var recent = new RecentQueries();
        for (int kind = 0; kind < 100; kind++) {
            recent.add(sum(9, kind), 1, kind);
        }
        assertThat(recent.list(1, 100)).hasSize(RecentQueries.QUERIES_MAX);
        assertThat(recent.list(1, 98 + RecentQueries.KEEP_TIMEOUT.toNanos())).hasSize(1);
        assertThat(recent.list(2, 100)).as("after ALTER TABLE").isEmpty();
    }
}
