package terrane.core.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.TableId;
import terrane.core.balance.BalancePolicy.TimeWindow;
import terrane.core.balance.ClusterView.NodeView;
import terrane.core.balance.ClusterView.RegionView;
import terrane.core.balance.ClusterView.Unfinished;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

class BalancerTest {
    private static final TableId TABLE = new TableId(1024);
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final long MEMORY = 1_000;

    /// Three datanodes with ten processors each. Datanode 0 leads region 0, which keeps two of them
    /// busy, and regions 1 to 4 with one each; datanode 1 leads region 5 with two. So datanode 0
    /// has 2.25 times the mean.
    private final List<NodeView> nodes = new ArrayList<>();

    private final List<RegionView> regions = new ArrayList<>();
    private Unfinished unfinished = Unfinished.NOTHING;
    private int runningMoves;
    private long refilledBytes;
    private final TreeSet<PeerId> draining = new TreeSet<>();
    private Optional<String> maintenance = Optional.empty();
    private BalancePolicy policy = BalancePolicy.DEFAULT;

    BalancerTest() {
        for (int peer = 0; peer < 3; peer++) {
            nodes.add(new NodeView(new PeerId(peer), true, true, 10, MEMORY));
        }
        for (int number = 0; number < 6; number++) {
            boolean isBig = number == 0 || number == 5;
            regions.add(region(number, number == 5 ? 1 : 0, isBig ? 2 : 1));
        }
    }

    private static RegionView region(int number, long leader, double processors) {
        return new RegionView(
                TABLE.region(number),
                Optional.of(new PeerId(leader)),
                new AverageLoad(processors, processors, 3_600),
                100,
                200,
                Optional.empty(),
                Duration.ZERO);
    }

    private ClusterView view() {
        return new ClusterView(
                nodes,
                regions,
                unfinished,
                runningMoves,
                refilledBytes,
                draining,
                maintenance,
                NOON);
    }

    private BalancePlan plan() {
        return Balancer.plan(view(), policy);
    }

    /// Whether region 0 would move to datanode 2.
    private Verdict verdict() {
        return Balancer.judge(view(), policy, TABLE.region(0), new PeerId(2));
    }

    private void assertStays(Class<? extends Verdict> reason) {
        assertThat(verdict()).isInstanceOf(reason);
        assertThat(verdict().isMove()).isFalse();
        assertThat(plan().moves())
                .noneMatch(move ->
                        move.region().equals(TABLE.region(0))
                                && move.target().equals(new PeerId(2)));
    }

    private static SortedSet<PeerId> peers(Long... ids) {
        var peers = new TreeSet<PeerId>();
        for (long id : ids) {
            peers.add(new PeerId(id));
        }
        return peers;
    }

    @Test
    void busiestRegionThatHelpsMovesFirst() {
        var first = plan().moves().getFirst();
        assertThat(first.region()).isEqualTo(TABLE.region(0));
        assertThat(first.source()).isEqualTo(new PeerId(0));
        assertThat(first.target()).isEqualTo(new PeerId(2));
        assertThat(plan().before()).isCloseTo(2.25, within(1e-9));
        assertThat(plan().after()).isLessThan(1.2);
        assertThat(verdict()).isEqualTo(first.reason());
    }

    @Test
    void regionWithLessInTheCacheMovesIfBothHelpTheSame() {
        regions.set(0, region(0, 0, 1));
        var small = regions.get(3);
        regions.set(
                3,
                new RegionView(
                        small.id(),
                        small.leader(),
                        small.load(),
                        small.unflushedBytes(),
                        10,
                        Optional.empty(),
                        Duration.ZERO));
        assertThat(plan().moves().getFirst().region()).isEqualTo(small.id());
    }

    /// Each obstacle comes in addition to those that count later, which it hides.
    @Test
    void firstObstacleInTheDocumentedOrderCounts() {
        regions.set(0, region(0, 0, 0.01));
        assertStays(Verdict.WouldNotHelp.class);
        runningMoves = 4;
        assertStays(Verdict.TooManyMoves.class);
        var night = List.of(TimeWindow.parse("windows", "22:00-06:00"));
        var berlin = ZoneId.of("Europe/Berlin");
        policy =
                new BalancePolicy(
                        BalancePolicy.Mode.ON,
                        4,
                        1_000,
                        night,
                        berlin,
                        new TreeMap<>(),
                        new TreeMap<>());
        assertThat(verdict().text()).contains("2026-01-01T22:00:00+01:00");
        assertStays(Verdict.OutsideWindow.class);
        nodes.set(2, new NodeView(new PeerId(2), true, true, 10, 99));
        assertStays(Verdict.NotEnoughMemory.class);
        regions.set(0, moving(Optional.empty(), Duration.ofMinutes(20)));
        assertThat(verdict().text()).contains("20m");
        assertStays(Verdict.Resting.class);
        maintenance = Optional.of("new kernel, by ann, for 10m");
        assertThat(verdict().text()).contains("new kernel, by ann, for 10m");
        assertStays(Verdict.InMaintenance.class);
        policy = policy.withPin(TABLE, peers(0L, 1L));
        assertStays(Verdict.Pinned.class);
        regions.set(0, moving(Optional.of(new ProcedureId(new UUID(1, 2))), Duration.ZERO));
        assertStays(Verdict.Migrating.class);
        nodes.set(2, new NodeView(new PeerId(2), true, false, 10, 99));
        assertStays(Verdict.StorageNotProven.class);
        draining.add(new PeerId(2));
        assertStays(Verdict.NodeDraining.class);
        nodes.set(2, new NodeView(new PeerId(2), false, false, 10, 99));
        assertStays(Verdict.NodeDown.class);
    }

    private static RegionView moving(Optional<ProcedureId> procedure, Duration rest) {
        var region = region(0, 0, 2);
        return new RegionView(
                region.id(), region.leader(), region.load(), 100, 200, procedure, rest);
    }

    @Test
    void regionWithMoreLoadThanADatanodeShouldHaveNeedsMorePartitions() {
        for (int number = 0; number < 5; number++) {
            regions.set(number, region(number, 0, number == 0 ? 9 : 0));
        }
        assertStays(Verdict.TooBig.class);
        assertThat(verdict().text()).contains("split");
    }

    @Test
    void idleClusterStaysAsItIs() {
        for (int number = 0; number < 6; number++) {
            regions.set(number, region(number, number % 3 == 0 ? 0 : number % 3, 0.01 * number));
        }
        assertThat(plan().moves()).isEmpty();
        assertStays(Verdict.ClusterIdle.class);
        assertThat(plan().blocked())
                .first()
                .extracting(BalancePlan.Blocked::reason)
                .isInstanceOf(Verdict.ClusterIdle.class);
    }

    @Test
    void emptyDatanodeGetsRegionsOfAnIdleCluster() {
        for (int number = 0; number < 6; number++) {
            regions.set(number, region(number, number % 2, 0.01));
        }
        assertThat(plan().moves())
                .hasSize(2)
                .allMatch(move -> move.target().equals(new PeerId(2)))
                .extracting(BalancePlan.Move::source)
                .doesNotHaveDuplicates();
    }

    @Test
    void loadMustBeKnownForTwoMinutes() {
        var region = regions.getFirst();
        regions.set(
                0,
                new RegionView(
                        region.id(),
                        region.leader(),
                        new AverageLoad(2, 2, 60),
                        0,
                        0,
                        Optional.empty(),
                        Duration.ZERO));
        assertStays(Verdict.NotMeasured.class);
    }

    @Test
    void shortPeakMovesNothing() {
        for (int number = 0; number < 6; number++) {
            var region = region(number, number / 2, 1);
            double recent = number < 2 ? 5 : 1;
            regions.set(
                    number,
                    new RegionView(
                            region.id(),
                            region.leader(),
                            new AverageLoad(recent, 1, 3_600),
                            0,
                            0,
                            Optional.empty(),
                            Duration.ZERO));
        }
        assertThat(plan().moves()).isEmpty();
        assertStays(Verdict.LeaderNotBusy.class);
    }

    @Test
    void cachedDataOfAnHourIsLimited() {
        refilledBytes = policy.cacheBytesPerHour();
        assertStays(Verdict.TooMuchCacheMoved.class);
    }

    @Test
    void regionMovesToWhereItIsPinnedWhateverTheLoadIs() {
        policy = policy.withPin(TABLE.region(5), peers(0L));
        var required = plan().moves().getFirst();
        assertThat(required.region()).isEqualTo(TABLE.region(5));
        assertThat(required.target()).isEqualTo(new PeerId(0));
        assertThat(required.reason()).isInstanceOf(Verdict.RequiredByPin.class);
    }

    @Test
    void planIdNamesTheMoves() {
        var before = plan();
        assertThat(plan().id()).isEqualTo(before.id());
        regions.set(0, moving(Optional.empty(), Duration.ofMinutes(20)));
        assertThat(plan().id()).isNotEqualTo(before.id());
    }

    /// What an operator reads and what the balancer does never differ: nothing moves only if no
    /// region is judged to move, and every first move is judged so.
    @Test
    void planMovesSomethingIfAndOnlyIfSomeRegionIsJudgedToMove() {
        int moving = 0;
        for (long seed = 0; seed < 500; seed++) {
            randomize(new SplittableRandom(seed));
            var plan = plan();
            if (plan.moves().isEmpty()) {
                for (var region : regions) {
                    assertThat(Balancer.judge(view(), policy, region.id()).values())
                            .as("seed=%d region=%s", seed, region.id())
                            .noneMatch(Verdict::isMove);
                }
            } else {
                moving++;
                var move = plan.moves().getFirst();
                assertThat(Balancer.judge(view(), policy, move.region(), move.target()))
                        .isEqualTo(move.reason());
            }
        }
        assertThat(moving).isBetween(50, 450);
    }

    private void randomize(SplittableRandom random) {
        nodes.clear();
        regions.clear();
        int nodeCount = 2 + random.nextInt(5);
        for (int peer = 0; peer < nodeCount; peer++) {
            nodes.add(
                    new NodeView(
                            new PeerId(peer),
                            random.nextInt(10) > 0,
                            random.nextInt(10) > 0,
                            4 << random.nextInt(2),
                            random.nextInt(300)));
        }
        double busy = random.nextDouble();
        int regionCount = random.nextInt(30);
        for (int number = 0; number < regionCount; number++) {
            regions.add(randomRegion(random, number, busy));
        }
        policy = BalancePolicy.DEFAULT;
        if (random.nextInt(3) == 0) {
            policy = policy.withPin(TABLE.region(0), peers(random.nextLong(nodeCount)));
        }
        draining.clear();
        draining.addAll(random.nextInt(5) == 0 ? Set.of(new PeerId(0)) : Set.of());
        unfinished = new Unfinished(random.nextBoolean(), peers(random.nextLong(nodeCount)));
        runningMoves = random.nextInt(5);
    }

    private static RegionView randomRegion(SplittableRandom random, int number, double busy) {
        double recent = random.nextDouble() * busy;
        return new RegionView(
                TABLE.region(number),
                random.nextInt(20) > 0
                        ? Optional.of(new PeerId(random.nextInt(1 + random.nextInt(6))))
                        : Optional.empty(),
                new AverageLoad(recent, recent * (0.5 + random.nextDouble()), 3_600),
                random.nextInt(300),
                random.nextInt(300),
                Optional.empty(),
                Duration.ofMinutes(Math.max(0, random.nextInt(40) - 30)));
    }

    @Test
    void emptyDatanodeOfTheLargestClusterGetsTheFirstRegions() {
        nodes.clear();
        regions.clear();
        for (int peer = 0; peer < 1_000; peer++) {
            nodes.add(new NodeView(new PeerId(peer), true, true, 16, 1L << 30));
        }
        var random = new SplittableRandom(1);
        for (int number = 0; number < 100_000; number++) {
            regions.add(region(number, number % 999, 0.16 * random.nextDouble()));
        }
        var plan = plan();
        assertThat(plan.moves()).hasSize(4).allMatch(move -> move.target().value() == 999);
    }
}
