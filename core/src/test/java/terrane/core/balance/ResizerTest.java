package terrane.core.balance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.balance.ClusterView.NodeView;
import terrane.core.balance.ClusterView.RegionView;
import terrane.core.balance.TableView.Part;
import terrane.core.balance.TableView.Size;
import terrane.core.partition.PartitionOptions;
import terrane.core.repartition.RepartitionOrder;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Datanodes have ten processors each, and there is one table.
class ResizerTest {
    private static final TableId TABLE = new TableId(1024);
    private static final Duration DAY = Duration.ofHours(24);

    private final List<RegionView> regions = new ArrayList<>();
    private final List<Part> parts = new ArrayList<>();
    private final TreeSet<PeerId> draining = new TreeSet<>();
    private int nodes = 3;
    private int measuredSeconds = 3_600;
    private Optional<String> maintenance = Optional.empty();
    private BalancePolicy policy = BalancePolicy.DEFAULT;
    private PartitionOptions options = PartitionOptions.DEFAULT;
    private boolean isHashed = true;
    private boolean isBusy;

    private void add(long leader, double processors) {
        add(leader, processors, Size.UNKNOWN, false, Duration.ZERO);
    }

    private void add(long leader, double processors, Size size, boolean isLoose, Duration quiet) {
        var id = TABLE.region(regions.size());
        regions.add(
                new RegionView(
                        id,
                        Optional.of(new PeerId(leader)),
                        new AverageLoad(processors, processors, measuredSeconds),
                        0,
                        0,
                        Optional.empty(),
                        Duration.ZERO));
        parts.add(new Part(id, size, isLoose, quiet, Optional.empty()));
    }

    private ClusterView view() {
        return new ClusterView(
                IntStream.range(0, nodes)
                        .mapToObj(peer -> new NodeView(new PeerId(peer), true, true, 10, 1_000))
                        .toList(),
                regions,
                ClusterView.Unfinished.NOTHING,
                0,
                0,
                draining,
                maintenance,
                Instant.EPOCH);
    }

    private List<Resize> plan() {
        return Resizer.plan(
                view(), policy, List.of(new TableView(options, isHashed, true, parts)), isBusy);
    }

    private List<String> labels() {
        return plan().stream().map(Resize::label).toList();
    }

    @Test
    void aRegionThatOverloadsItsDatanodeAloneSplits() {
        add(0, 4);
        assertThat(plan())
                .extracting(Resize::text)
                .containsExactly(
                        "splits, because it keeps 40 % of the processors of datanode 0 busy, and"
                                + " datanode 1 can take a part");
    }

    @Test
    void nothingSplitsThatHasLittleToDoOrNowhereToGo() {
        add(0, 0.9);
        assertThat(plan()).isEmpty();
        options = options.with(Map.of("split_load", "5%"));
        assertThat(labels()).containsExactly("SPLIT");
        policy = policy.withPin(TABLE, new TreeSet<>(Set.of(new PeerId(0))));
        assertThat(plan()).isEmpty();
        policy = BalancePolicy.DEFAULT;
        nodes = 1;
        assertThat(plan()).isEmpty();
    }

    @Test
    void nothingSplitsWhereMovesAreEnough() {
        for (int i = 0; i < 3; i++) {
            add(0, 2);
        }
        assertThat(plan()).isEmpty();
    }

    @Test
    void theBusiestSplitsFirst() {
        add(0, 4);
        add(1, 5);
        assertThat(labels()).containsExactly("SPLIT", "ANOTHER_FIRST");
        assertThat(plan().getFirst().regions()).containsExactly(TABLE.region(1));
    }

    @Test
    void whatPreventsASplitIsNamed() {
        add(0, 4);
        isBusy = true;
        assertThat(labels()).containsExactly("ANOTHER_FIRST");
        maintenance = Optional.of("by me");
        assertThat(labels()).containsExactly("IN_MAINTENANCE");
        options = options.with(Map.of("max_regions", "1"));
        assertThat(labels()).containsExactly("ENOUGH_REGIONS");
        isHashed = false;
        assertThat(labels()).containsExactly("RULE_OF_COMPARISONS");
    }

    @Test
    void aNewRegionIsMeasuredFirst() {
        measuredSeconds = 60;
        add(0, 4);
        assertThat(labels()).containsExactly("NOT_MEASURED");
    }

    @Test
    void manySeriesOrLargeFilesSplitAnIdleRegionButManySmallFilesDoNot() {
        add(0, 0, new Size(0, 6_000_000, 6_000), false, Duration.ZERO);
        assertThat(plan()).isEmpty();
        add(1, 0, new Size(1_000_001, 0, 0), false, Duration.ZERO);
        add(2, 0, new Size(0, 6_000_000_000L, 6_000), false, Duration.ZERO);
        assertThat(plan())
                .extracting(Resize::why)
                .containsExactly(
                        "it has 1000001 series in memory, more than 1000000",
                        "it has 6000 large files, more than 5000");
    }

    @Test
    void onlyQuietNeighboursThatTheBalancerHasCutMerge() {
        add(0, 0, Size.UNKNOWN, false, DAY);
        add(1, 0, Size.UNKNOWN, false, DAY);
        add(2, 0, Size.UNKNOWN, true, DAY);
        add(0, 0, Size.UNKNOWN, true, DAY.minusSeconds(1));
        assertThat(plan())
                .extracting(Resize::order)
                .containsExactly(new RepartitionOrder.Merge(TABLE.region(1), TABLE.region(2)));
        assertThat(labels()).containsExactly("MERGE");
        draining.add(new PeerId(0));
        assertThat(labels()).containsExactly("NODE_DRAINING");
    }

    /// Each split gives a half to the idlest datanode.
    @Test
    void splitsEndWithAnEvenLoadOnAnyNumberOfDatanodes() {
        for (nodes = 2; nodes <= 8; nodes++) {
            regions.clear();
            parts.clear();
            add(0, 5.0 * nodes);
            for (var plan = plan(); !plan.isEmpty() && plan.getFirst().begins(); plan = plan()) {
                split(plan.getFirst().regions().getFirst());
            }
            assertThat(regions.size())
                    .as("regions on %d datanodes", nodes)
                    .isBetween(nodes, 2 * nodes);
            assertThat(IntStream.range(0, nodes).mapToDouble(this::load).max().orElseThrow())
                    .as("busiest of %d datanodes", nodes)
                    .isLessThan(5 * 1.35);
        }
    }

    private double load(int peer) {
        return regions.stream()
                .filter(region -> region.leader().orElseThrow().value() == peer)
                .mapToDouble(region -> region.load().recent())
                .sum();
    }

    private void split(RegionId id) {
        var parent = regions.get(id.number());
        double half = parent.load().recent() / 2;
        int idlest =
                IntStream.range(0, nodes)
                        .boxed()
                        .min(Comparator.comparingDouble(this::load))
                        .orElseThrow();
        regions.set(
                id.number(),
                new RegionView(
                        id,
                        parent.leader(),
                        new AverageLoad(half, half, measuredSeconds),
                        0,
                        0,
                        Optional.empty(),
                        Duration.ZERO));
        add(idlest, half);
    }
}
