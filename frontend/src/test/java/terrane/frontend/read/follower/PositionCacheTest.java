package terrane.frontend.read.follower;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.Epoch;
import terrane.core.WalOffset;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.time.SystemClock;
import terrane.frontend.FakeCluster;
import terrane.frontend.SleepClock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.catalog.RpcClient;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.message.RegionRequest.GetReadPosition;
import terrane.wire.message.RegionRequest.LedRegion;
import terrane.wire.message.RegionRequest.ReadPosition;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.util.List;

class PositionCacheTest {
    private static final Duration BOUND = Duration.ofSeconds(10);
    private static final TableSchema SCHEMA =
            new TableSchema(
                    2,
                    List.of(
                            new Column(
                                    1,
                                    "ts",
                                    ColumnType.TIMESTAMP_MILLISECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false)),
                    MergeMode.APPEND);

    private final SleepClock clock = new SleepClock();
    private final Leader leader = new Leader();
    private CatalogCache cache;
    private PositionCache positions;
    private LedRegion region;

    /// Its offset counts the questions. Each reply takes a second.
    private final class Leader implements RpcClient {
        private long asked;
        private int schemaVersion = SCHEMA.version();

        @Override
        @SuppressWarnings("unchecked") // the reply to the only request
        public <R extends Reply> R call(Address to, Request<R> request, Duration atMost) {
            clock.sleep(Duration.ofSeconds(1));
            return (R)
                    new ReadPosition(
                            ((GetReadPosition) request).region(),
                            new WalOffset(++asked),
                            1,
                            schemaVersion);
        }

        @Override
        public <R extends Reply> ReplyStream<R> stream(
                Address to, Request<R> request, Duration atMost) {
            throw new UnsupportedOperationException();
        }
    }

    @BeforeEach
    void start() throws InterruptedException {
        var cluster = new FakeCluster();
        region =
                new LedRegion(
                        cluster.create("cpu", SCHEMA, PartitionRule.SINGLE).id().region(0),
                        new Epoch(1));
        var system = new SystemClock();
        cache =
                new CatalogCache(
                        new MetasrvClient(List.of(FakeCluster.METASRV), cluster, system), system);
        assertThat(cache.awaitLoaded(Duration.ofSeconds(30))).isTrue();
        positions = new PositionCache(leader, cache, clock);
    }

    @AfterEach
    void stop() {
        cache.close();
    }

    private long offset(Duration maxStaleness) throws InterruptedException {
        return positions.get(FakeCluster.address(1), region, maxStaleness, BOUND).applied().value();
    }

    @Test
    void everyLinearizableReadAsksTheLeader() throws InterruptedException {
        assertThat(offset(Duration.ZERO)).isEqualTo(1);
        assertThat(offset(Duration.ZERO)).isEqualTo(2);
    }

    @Test
    void ageOfAPositionCountsFromTheQuestion() throws InterruptedException {
        assertThat(offset(BOUND)).isEqualTo(1);
        clock.sleep(Duration.ofMillis(8_999));
        assertThat(offset(BOUND)).isEqualTo(1);
        clock.sleep(Duration.ofMillis(2));
        assertThat(offset(BOUND)).isEqualTo(2);
    }

    @Test
    void positionWithAnOlderSchemaIsNotUsedAgain() throws InterruptedException {
        leader.schemaVersion = SCHEMA.version() - 1;
        assertThat(offset(BOUND)).isEqualTo(1);
        assertThat(offset(BOUND)).isEqualTo(2);
    }
}
