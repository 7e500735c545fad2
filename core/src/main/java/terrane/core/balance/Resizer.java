package terrane.core.balance;

import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.balance.ClusterView.RegionView;
import terrane.core.balance.Resize.Obstacle;
import terrane.core.partition.PartitionOptions;
import terrane.core.time.Durations;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.DoublePredicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Decides which regions split and which merge.
///
/// - The busiest region of an overloaded datanode splits, if no move of a whole region helps and
///   the move of a part would.
/// - A region with too many series or large files splits.
/// - Neighbours that the balancer has cut merge when both have long been far below all limits.
///
/// One begins at a time. A merged region has at most a quarter of what would split it again.
public final class Resizer {
    /// With more, the indexes of a region's files take much of a datanode's cache.
    public static final long SERIES_MAX = 1_000_000;

    private static final int FILES_MAX = 5_000;

    /// Smaller files are many because of their times, and each half would have as many.
    private static final long LARGE_FILE_ROWS = 1_000_000;

    /// A region is quiet below each limit divided by this.
    public static final int QUIET_DIVISOR = 8;

    /// Each region adds a record in the log to every request.
    private static final int REGIONS_PER_NODE = 2;

    /// A split costs the rewriting of the region's files, so it must win more than a move.
    private static final double GAIN_MIN = 0.1;

    /// A load below this is noise.
    private static final double NOTABLE_PROCESSORS = 0.001;

    private static final int LISTED_MAX = 10;

    private final ClusterView view;
    private final BalancePolicy policy;
    private final boolean isBusy;
    private final Map<RegionId, RegionView> regions = new HashMap<>();
    private final Map<PeerId, Worker> workers = new TreeMap<>();

    /// The load of the datanodes that can lead regions, as a part of their processors.
    private final double mean;

    private final Optional<Obstacle> trouble;

    /// A datanode that can lead regions.
    private record Worker(PeerId peer, int processors, List<RegionView> led) {
        double load(ToDoubleFunction<RegionView> average) {
            return led.stream().mapToDouble(average).sum() / processors;
        }
    }

    private Resizer(ClusterView view, BalancePolicy policy, boolean isBusy) {
        this.view = view;
        this.policy = policy;
        this.isBusy = isBusy;
        for (var node : view.nodes()) {
            if (node.isAlive()
                    && node.isStorageProven()
                    && !view.draining().contains(node.peer())) {
                workers.put(
                        node.peer(),
                        new Worker(node.peer(), Math.max(1, node.processors()), new ArrayList<>()));
            }
        }
        for (var region : view.regions()) {
            regions.put(region.id(), region);
            region.leader().map(workers::get).ifPresent(worker -> worker.led().add(region));
        }
        trouble = findTrouble();
        mean =
                workers.values().stream()
                                .mapToDouble(worker ->
                                        worker.load(Resizer::atLeast) * worker.processors())
                                .sum()
                        / Math.max(1, workers.values().stream().mapToInt(Worker::processors).sum());
    }

    /// Returns what the cluster needs, the most urgent first. At most one of them begins.
    ///
    /// @param isBusy whether regions move, split or merge now, or are about to
    public static List<Resize> plan(
            ClusterView view, BalancePolicy policy, List<TableView> tables, boolean isBusy) {
        return tables.isEmpty() ? List.of() : new Resizer(view, policy, isBusy).plan(tables);
    }

    /// Whether a table with such a region can need a split, whatever its options are. Saves to look
    /// at all others.
    public static boolean isNotable(double processors, TableView.Size size) {
        return processors >= NOTABLE_PROCESSORS || whyTooLarge(size).isPresent();
    }

    /// @param processorsPart how much of its leader's processors the region keeps busy
    public static boolean isQuiet(
            PartitionOptions options, double processorsPart, TableView.Size size) {
        return processorsPart * QUIET_DIVISOR < options.splitLoad()
                && size.series() * QUIET_DIVISOR < SERIES_MAX
                && Math.min(size.files(), size.rows() / LARGE_FILE_ROWS) * QUIET_DIVISOR
                        < FILES_MAX;
    }

    private List<Resize> plan(List<TableView> tables) {
        var needed = new ArrayList<Resize>();
        for (var table : tables) {
            table.regions().forEach(part -> split(table, part).ifPresent(needed::add));
        }
        needed.sort(
                Comparator.comparingDouble(split -> -atLeast(region(split.regions().getFirst()))));
        for (var table : tables) {
            for (int place = 1; place < table.regions().size(); place++) {
                merge(table, table.regions().get(place - 1), table.regions().get(place))
                        .ifPresent(needed::add);
            }
        }
        var first = needed.stream().filter(Resize::begins).findFirst();
        var waiting = new Obstacle("ANOTHER_FIRST", "another split or merge comes first");
        var others =
                needed.stream()
                        .filter(each -> !first.equals(Optional.of(each)))
                        .map(each ->
                                each.begins()
                                        ? new Resize(
                                                each.regions(),
                                                each.leader(),
                                                each.why(),
                                                Optional.of(waiting))
                                        : each);
        return Stream.concat(first.stream(), others).limit(LISTED_MAX).toList();
    }

    private RegionView region(RegionId id) {
        return Objects.requireNonNull(regions.get(id));
    }

    private Optional<Worker> leader(TableView.Part part) {
        return Optional.ofNullable(regions.get(part.id()))
                .flatMap(RegionView::leader)
                .map(workers::get);
    }

    private static double atLeast(RegionView region) {
        return Math.min(region.load().recent(), region.load().lasting());
    }

    private static double atMost(RegionView region) {
        return Math.max(region.load().recent(), region.load().lasting());
    }

    private Optional<Resize> split(TableView table, TableView.Part part) {
        var leader = leader(part).orElse(null);
        if (leader == null) {
            return Optional.empty();
        }
        return whyTooBusy(table.options(), region(part.id()), leader)
                .or(() -> whyTooLarge(part.size()))
                .filter(_ -> !others(part.id(), leader).isEmpty())
                .map(why ->
                        new Resize(
                                List.of(part.id()),
                                leader.peer(),
                                why,
                                tableObstacle(table).or(() -> obstacle(part))));
    }

    /// The other datanodes that may lead the region.
    private List<Worker> others(RegionId region, Worker leader) {
        var pin = policy.pin(region);
        return workers.values().stream()
                .filter(worker -> !worker.peer().equals(leader.peer()))
                .filter(worker -> pin.map(peers -> peers.contains(worker.peer())).orElse(true))
                .toList();
    }

    private Optional<String> whyTooBusy(
            PartitionOptions options, RegionView region, Worker leader) {
        double alone = atLeast(region) / leader.processors();
        if (alone < options.splitLoad()
                || leader.led().stream().anyMatch(other -> atLeast(other) > atLeast(region))) {
            return Optional.empty();
        }
        double load = leader.load(Resizer::atLeast);
        var others =
                load < NodeLoads.OVERLOADED_FROM * mean
                        ? List.<Worker>of()
                        : others(region.id(), leader);
        if (others.isEmpty()) {
            return Optional.empty();
        }
        var target =
                Collections.min(
                        others, Comparator.comparingDouble(worker -> worker.load(Resizer::atMost)));
        double targetLoad = target.load(Resizer::atMost);
        DoublePredicate helps =
                moved ->
                        load
                                        - Math.max(
                                                load - moved / leader.processors(),
                                                targetLoad + moved / target.processors())
                                >= GAIN_MIN * mean;
        // The others together, because many small moves add up.
        double movable =
                leader.led().stream()
                        .mapToDouble(Resizer::atLeast)
                        .filter(moved ->
                                targetLoad + moved / target.processors() < load - GAIN_MIN * mean)
                        .sum();
        boolean isLevelledByMoves =
                load - movable / leader.processors() < NodeLoads.OVERLOADED_FROM * mean;
        // A quarter needs a second split. Halves alone cannot level three datanodes.
        return !isLevelledByMoves
                        && (helps.test(atLeast(region) / 2) || helps.test(atLeast(region) / 4))
                ? Optional.of(
                        ("it keeps %d %% of the processors of datanode %s busy, and datanode %s"
                                        + " can take a part")
                                .formatted(Math.round(100 * alone), leader.peer(), target.peer()))
                : Optional.empty();
    }

    private static Optional<String> whyTooLarge(TableView.Size size) {
        if (size.series() > SERIES_MAX) {
            return Optional.of(
                    "it has %d series in memory, more than %d"
                            .formatted(size.series(), SERIES_MAX));
        }
        return size.files() > FILES_MAX && size.rows() / size.files() >= LARGE_FILE_ROWS
                ? Optional.of(
                        "it has %d large files, more than %d".formatted(size.files(), FILES_MAX))
                : Optional.empty();
    }

    private Optional<Obstacle> tableObstacle(TableView table) {
        int count = table.regions().size();
        if (!table.isDivisible()) {
            return Optional.of(
                    new Obstacle(
                            "ONE_SERIES",
                            "its table has no primary key, so it is one series, which spreads only"
                                    + " in append mode and from format level 9 on"));
        }
        if (!table.isHashed()) {
            return Optional.of(
                    new Obstacle(
                            "RULE_OF_COMPARISONS",
                            "only you can say where to cut its table's rule: ALTER TABLE … SPLIT"
                                    + " PARTITION"));
        }
        if (count >= table.options().regionsMax()) {
            return Optional.of(
                    new Obstacle(
                            "ENOUGH_REGIONS",
                            "its table has %d regions, and its option max_regions allows %d"
                                    .formatted(count, table.options().regionsMax())));
        }
        return count >= REGIONS_PER_NODE * workers.size()
                ? Optional.of(
                        new Obstacle(
                                "ENOUGH_REGIONS",
                                "its table has %d regions a datanode; start more datanodes"
                                        .formatted(REGIONS_PER_NODE)))
                : Optional.empty();
    }

    private Optional<Obstacle> obstacle(TableView.Part part) {
        var region = region(part.id());
        var measured = Duration.ofSeconds((long) region.load().measuredSeconds());
        if (part.refusal().isPresent()) {
            return part.refusal()
                    .map(text ->
                            new Obstacle(
                                    "RESTING",
                                    "it rests, because the last attempt has failed: " + text));
        }
        if (view.maintenance().isPresent()) {
            return view.maintenance().map(Verdict.InMaintenance::new).map(Obstacle::of);
        }
        if (measured.compareTo(NodeLoads.MEASURED_MIN) < 0) {
            return Optional.of(
                    Obstacle.of(new Verdict.NotMeasured(measured, NodeLoads.MEASURED_MIN)));
        }
        if (isBusy || region.procedure().isPresent()) {
            return Optional.of(new Obstacle("ANOTHER_FIRST", "regions move, split or merge first"));
        }
        return policy.opens(view.now()).map(Verdict.OutsideWindow::new).map(Obstacle::of);
    }

    private Optional<Resize> merge(TableView table, TableView.Part first, TableView.Part second) {
        var after = table.options().mergeAfter();
        var leader = leader(first).orElse(null);
        if (!second.isLoose()
                || leader == null
                || leader(second).isEmpty()
                || !first.quiet().isPositive()
                || !second.quiet().isPositive()
                || first.quiet().compareTo(after) < 0
                || second.quiet().compareTo(after) < 0
                || !policy.pin(first.id()).equals(policy.pin(second.id()))) {
            return Optional.empty();
        }
        return Optional.of(
                new Resize(
                        List.of(first.id(), second.id()),
                        leader.peer(),
                        "it and its neighbour have been quiet for " + Durations.format(after),
                        trouble.or(() -> obstacle(first)).or(() -> obstacle(second))));
    }

    /// A cluster in trouble looks idle.
    private Optional<Obstacle> findTrouble() {
        return view.draining().stream()
                .findFirst()
                .<Verdict>map(Verdict.NodeDraining::new)
                .map(Obstacle::of)
                .or(() ->
                        view.regions().stream()
                                .filter(region ->
                                        region.leader().filter(workers::containsKey).isEmpty())
                                .findFirst()
                                .map(region ->
                                        new Obstacle(
                                                "FAILOVER",
                                                "region %s has no leader that works"
                                                        .formatted(region.id()))));
    }
}
