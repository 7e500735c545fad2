package terrane.core.balance;

import org.jspecify.annotations.Nullable;

import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.balance.BalancePlan.Blocked;
import terrane.core.balance.BalancePlan.Move;
import terrane.core.balance.ClusterView.Unfinished;

import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntToDoubleFunction;

/// What each datanode has to do, while a plan is made: [#apply] moves a region.
///
/// Regions and datanodes are indexes into the lists of the view. A plan for 100,000 regions on
/// 1,000 datanodes must take milliseconds, so the loads are in arrays, and there are one or two of
/// them: the recent and the lasting averages, or the number of regions while the cluster is idle. A
/// load is "above" a limit only if it is in every array.
final class NodeLoads {
    static final double OVERLOADED_FROM = 1.2;
    private static final double LEVEL_BELOW = 1.1;
    private static final double EMPTY_BELOW = 0.5;
    private static final double FILLED_FROM = 0.8;

    /// A move must win this part of the mean, or half of what an average region has if that is
    /// less. Otherwise regions that cause 1 % each could never leave an overloaded datanode.
    private static final double GAIN_MIN = 0.03;

    /// Below this part of its processors a datanode is idle. Its load is noise then.
    private static final double IDLE_BELOW = 0.1;

    static final Duration MEASURED_MIN = Duration.ofMinutes(2);

    /// Gains that differ by less than this part of themselves are equal; the cache decides.
    private static final double EQUAL_PART = 0.1;

    private final ClusterView view;
    private final BalancePolicy policy;
    private final @Nullable ZonedDateTime opens;
    private final Map<PeerId, Integer> indexes = new HashMap<>();

    /// The leader of each region, or -1.
    private final int[] leaders;

    /// The regions that each datanode leads at the beginning, in the order of their ids.
    private final int[][] led;

    private final int[] processors;
    private final boolean[] canLead;

    private final boolean[] hasMoved;
    private final double busiestPart;
    private final boolean isIdle;
    private final double[][] regionLoads;
    private final double[][] nodeLoads;

    /// Load for each processor of the datanodes that can lead regions.
    private final double[] means;

    private final double gainMin;
    private final boolean isLevelling;
    private final boolean[] isFilling;
    private int moving;
    private long refilledBytes;

    NodeLoads(ClusterView view, BalancePolicy policy) {
        this.view = view;
        this.policy = policy;
        this.opens = policy.opens(view.now()).orElse(null);
        this.moving = view.runningMoves();
        this.refilledBytes = view.refilledBytes();
        processors = new int[view.nodes().size()];
        canLead = new boolean[processors.length];
        for (int node = 0; node < processors.length; node++) {
            indexes.put(peer(node), node);
            processors[node] = Math.max(1, view.nodes().get(node).processors());
            canLead[node] = nodeObstacle(node) == null;
        }
        int regions = view.regions().size();
        leaders = new int[regions];
        hasMoved = new boolean[regions];
        double[][] averages = new double[2][regions];
        for (int region = 0; region < regions; region++) {
            var each = view.regions().get(region);
            var leader = each.leader().isPresent() ? indexes.get(each.leader().get()) : null;
            leaders[region] = leader == null ? -1 : leader;
            averages[0][region] = each.load().recent();
            averages[1][region] = each.load().lasting();
        }
        led = byLeader(leaders, processors.length);
        busiestPart = busiestPart(averages[0]);
        isIdle = busiestPart < IDLE_BELOW;
        regionLoads = isIdle ? new double[][] {ones(regions)} : averages;
        nodeLoads = new double[regionLoads.length][];
        means = new double[regionLoads.length];
        for (int k = 0; k < regionLoads.length; k++) {
            nodeLoads[k] = sums(regionLoads[k]);
            means[k] = mean(nodeLoads[k]);
        }
        gainMin = Math.min(GAIN_MIN, 0.5 * view.nodes().size() / Math.max(1, regions));
        isLevelling = !isIdle && busiest() >= startOfLevelling();
        isFilling = new boolean[view.nodes().size()];
        for (int node = 0; node < isFilling.length; node++) {
            isFilling[node] = canLead(node) && highest(node) < limitOfFilling(node);
        }
    }

    private static int[][] byLeader(int[] leaders, int nodes) {
        int[] counts = new int[nodes];
        for (int leader : leaders) {
            if (leader >= 0) {
                counts[leader]++;
            }
        }
        int[][] led = new int[nodes][];
        Arrays.setAll(led, node -> new int[counts[node]]);
        for (int region = leaders.length - 1; region >= 0; region--) {
            if (leaders[region] >= 0) {
                led[leaders[region]][--counts[leaders[region]]] = region;
            }
        }
        return led;
    }

    private static double[] ones(int count) {
        double[] ones = new double[count];
        Arrays.fill(ones, 1);
        return ones;
    }

    private double[] sums(double[] loads) {
        double[] sums = new double[view.nodes().size()];
        for (int region = 0; region < loads.length; region++) {
            if (leaders[region] >= 0) {
                sums[leaders[region]] += loads[region];
            }
        }
        return sums;
    }

    private double mean(double[] sums) {
        double load = 0;
        double processors = 0;
        for (int node = 0; node < sums.length; node++) {
            if (canLead(node)) {
                load += sums[node];
                processors += processors(node);
            }
        }
        return processors == 0 ? 0 : load / processors;
    }

    /// The part of its processors that the busiest datanode uses.
    private double busiestPart(double[] loads) {
        double[] sums = sums(loads);
        double busiest = 0;
        for (int node = 0; node < sums.length; node++) {
            busiest = Math.max(busiest, sums[node] / processors(node));
        }
        return busiest;
    }

    private double startOfLevelling() {
        return view.unfinished().isLevelling() ? LEVEL_BELOW : OVERLOADED_FROM;
    }

    private double limitOfFilling(int node) {
        if (view.unfinished().filling().contains(view.nodes().get(node).peer())) {
            return FILLED_FROM;
        }
        return isIdle ? Double.MIN_VALUE : EMPTY_BELOW;
    }

    // ------------------------------------------------------------ loads of datanodes

    private int processors(int node) {
        return processors[node];
    }

    private boolean canLead(int node) {
        return canLead[node];
    }

    private double load(int k, int node) {
        return means[k] == 0 ? 0 : nodeLoads[k][node] / processors(node) / means[k];
    }

    /// The datanode has at least this load in every average.
    private double lowest(int node) {
        double lowest = load(0, node);
        for (int k = 1; k < means.length; k++) {
            lowest = Math.min(lowest, load(k, node));
        }
        return lowest;
    }

    /// The datanode has at most this load in every average.
    private double highest(int node) {
        double highest = load(0, node);
        for (int k = 1; k < means.length; k++) {
            highest = Math.max(highest, load(k, node));
        }
        return highest;
    }

    /// The load of the busiest datanode that can lead regions.
    double busiest() {
        double busiest = 0;
        for (int node = 0; node < led.length; node++) {
            busiest = canLead(node) ? Math.max(busiest, lowest(node)) : busiest;
        }
        return busiest;
    }

    boolean isOverloaded(int node) {
        return isLevelling && lowest(node) >= LEVEL_BELOW;
    }

    /// The datanodes that can lead regions.
    List<Integer> busiestFirst() {
        return sorted(node -> -lowest(node));
    }

    private List<Integer> idlestFirst() {
        return sorted(this::highest);
    }

    private List<Integer> sorted(IntToDoubleFunction key) {
        double[] keys = new double[led.length];
        Arrays.setAll(keys, key);
        var nodes = new ArrayList<Integer>();
        for (int node = 0; node < led.length; node++) {
            if (canLead(node)) {
                nodes.add(node);
            }
        }
        nodes.sort((one, other) -> Double.compare(keys[one], keys[other]));
        return nodes;
    }

    // ------------------------------------------------------------ verdicts

    /// In the order that [Verdict] documents.
    Verdict judge(int region, int target) {
        if (leaders[region] == target) {
            return new Verdict.LeadsAlready();
        }
        var obstacle = nodeObstacle(target);
        obstacle = obstacle == null ? leaderObstacle(region) : obstacle;
        obstacle = obstacle == null ? pinObstacle(region, target) : obstacle;
        obstacle = obstacle == null ? restObstacle(region) : obstacle;
        obstacle = obstacle == null ? memoryObstacle(region, target) : obstacle;
        obstacle = obstacle == null ? limitObstacle(region) : obstacle;
        if (obstacle != null) {
            return obstacle;
        }
        return isMisplaced(region)
                ? new Verdict.RequiredByPin(policy.pin(id(region)).orElseThrow())
                : judgeLoad(region, target);
    }

    private RegionId id(int region) {
        return view.regions().get(region).id();
    }

    private @Nullable Verdict nodeObstacle(int target) {
        var node = view.nodes().get(target);
        if (!node.isAlive()) {
            return new Verdict.NodeDown(node.peer());
        }
        if (view.draining().contains(node.peer())) {
            return new Verdict.NodeDraining(node.peer());
        }
        return node.isStorageProven() ? null : new Verdict.StorageNotProven(node.peer());
    }

    private @Nullable Verdict leaderObstacle(int region) {
        var procedure = view.regions().get(region).procedure();
        if (procedure.isPresent() || leaders[region] < 0 || hasMoved[region]) {
            return new Verdict.Migrating(procedure);
        }
        return nodeObstacle(leaders[region]);
    }

    private @Nullable Verdict pinObstacle(int region, int target) {
        return policy.pin(id(region))
                .filter(peers -> !peers.contains(view.nodes().get(target).peer()))
                .map(Verdict.Pinned::new)
                .orElse(null);
    }

    /// Whether the leader is none of the datanodes to which the region is pinned.
    private boolean isMisplaced(int region) {
        return pinObstacle(region, leaders[region]) != null;
    }

    private @Nullable Verdict restObstacle(int region) {
        if (view.maintenance().isPresent()) {
            return new Verdict.InMaintenance(view.maintenance().get());
        }
        var rest = view.regions().get(region).rest();
        return rest.isPositive() && !isMisplaced(region) ? new Verdict.Resting(rest) : null;
    }

    private @Nullable Verdict memoryObstacle(int region, int target) {
        long has = view.nodes().get(target).freeMemoryBytes();
        long needs = view.regions().get(region).unflushedBytes();
        return has < needs ? new Verdict.NotEnoughMemory(has, needs) : null;
    }

    private @Nullable Verdict limitObstacle(int region) {
        if (opens != null) {
            return new Verdict.OutsideWindow(opens);
        }
        if (moving >= policy.movesMax()) {
            return new Verdict.TooManyMoves(moving, policy.movesMax());
        }
        // A region with more in the cache than an hour allows can still move, as the first one.
        long refilled = refilledBytes + view.regions().get(region).cachedBytes();
        return refilledBytes > 0 && refilled > policy.cacheBytesPerHour()
                ? new Verdict.TooMuchCacheMoved(refilledBytes, policy.cacheBytesPerHour())
                : null;
    }

    private Verdict judgeLoad(int region, int target) {
        var measured =
                Duration.ofSeconds((long) view.regions().get(region).load().measuredSeconds());
        if (measured.compareTo(MEASURED_MIN) < 0) {
            return new Verdict.NotMeasured(measured, MEASURED_MIN);
        }
        int source = leaders[region];
        if (!canGive(source, target)) {
            return isIdle
                    ? new Verdict.ClusterIdle(busiestPart, IDLE_BELOW)
                    : new Verdict.LeaderNotBusy(
                            lowest(source), isLevelling ? LEVEL_BELOW : OVERLOADED_FROM);
        }
        double gain = gain(region, target);
        if (gain >= gainMin) {
            return new Verdict.Good(gain);
        }
        double alone = Double.MAX_VALUE;
        for (int k = 0; k < means.length; k++) {
            alone = Math.min(alone, regionLoads[k][region] / processors(target) / means[k]);
        }
        return !isIdle && alone >= LEVEL_BELOW
                ? new Verdict.TooBig(alone)
                : new Verdict.WouldNotHelp(gain, gainMin);
    }

    /// Whether regions leave `source` for `target`, if they are not too big or too small.
    private boolean canGive(int source, int target) {
        return isOverloaded(source) || (isStillFilling(target) && lowest(source) > 1);
    }

    private boolean isStillFilling(int node) {
        return isFilling[node] && highest(node) < FILLED_FROM;
    }

    /// By how much the busier one of the two datanodes has less to do after the move, as a part of
    /// the mean and in every average; negative if it has more.
    private double gain(int region, int target) {
        int source = leaders[region];
        double gain = Double.MAX_VALUE;
        for (int k = 0; k < means.length; k++) {
            double moved = regionLoads[k][region];
            double before = nodeLoads[k][source] / processors(source);
            double after =
                    Math.max(
                            (nodeLoads[k][source] - moved) / processors(source),
                            (nodeLoads[k][target] + moved) / processors(target));
            gain = Math.min(gain, means[k] == 0 ? 0 : (before - after) / means[k]);
        }
        return gain;
    }

    // ------------------------------------------------------------ moves

    /// The move that helps most, or null if none is possible.
    @Nullable Move nextMove() {
        if (opens != null || moving >= policy.movesMax() || view.maintenance().isPresent()) {
            return null;
        }
        var targets = idlestFirst();
        var required = requiredMove(targets);
        if (required != null) {
            return required;
        }
        boolean isAnyFilling = targets.stream().anyMatch(this::isStillFilling);
        for (int source : busiestFirst()) {
            if (!isOverloaded(source) && !(isAnyFilling && lowest(source) > 1)) {
                return null; // the others have even less to do
            }
            var best = bestMove(source, targets);
            if (best != null) {
                return best;
            }
        }
        return null;
    }

    private @Nullable Move requiredMove(List<Integer> targets) {
        if (policy.tablePins().isEmpty() && policy.regionPins().isEmpty()) {
            return null;
        }
        for (int region = 0; region < leaders.length; region++) {
            var move =
                    leaderObstacle(region) == null && isMisplaced(region)
                            ? firstMove(region, targets)
                            : null;
            if (move != null) {
                return move;
            }
        }
        return null;
    }

    private @Nullable Move firstMove(int region, List<Integer> targets) {
        for (int target : targets) {
            var verdict = judge(region, target);
            if (verdict.isMove()) {
                return move(region, target, verdict);
            }
        }
        return null;
    }

    private @Nullable Move bestMove(int source, List<Integer> targets) {
        var allowedTargets = new IdentityHashMap<SortedSet<PeerId>, List<Integer>>();
        int best = -1;
        int bestTarget = -1;
        double bestGain = 0;
        for (int region : led[source]) {
            var allowed =
                    policy.pin(id(region))
                            .map(pin ->
                                    allowedTargets.computeIfAbsent(pin, _ -> only(pin, targets)))
                            .orElse(targets);
            int target = canMove(region) ? idlestTarget(region, allowed) : -1;
            double gain = target < 0 ? 0 : gain(region, target);
            if (target >= 0 && isBetter(region, gain, best, bestGain)) {
                best = region;
                bestTarget = target;
                bestGain = gain;
            }
        }
        return best < 0 ? null : move(best, bestTarget, new Verdict.Good(bestGain));
    }

    private List<Integer> only(SortedSet<PeerId> pin, List<Integer> targets) {
        return targets.stream().filter(target -> pin.contains(peer(target))).toList();
    }

    /// Whether a move to some datanode may be good. Saves to judge the region for each of them.
    private boolean canMove(int region) {
        double gainMax = Double.MAX_VALUE;
        for (int k = 0; k < means.length; k++) {
            double part = regionLoads[k][region] / processors(leaders[region]);
            gainMax = Math.min(gainMax, means[k] == 0 ? 0 : part / means[k]);
        }
        return gainMax >= gainMin
                && leaderObstacle(region) == null
                && restObstacle(region) == null
                && limitObstacle(region) == null;
    }

    /// The datanode with the least to do to which the region may move, or -1.
    private int idlestTarget(int region, List<Integer> targets) {
        int source = leaders[region];
        for (int target : targets) {
            if (highest(source) - highest(target) < gainMin) {
                return -1; // no region is small enough to help, here and on busier targets
            }
            if (canGive(source, target)
                    && gain(region, target) >= gainMin
                    && judge(region, target).isMove()) {
                return target;
            }
        }
        return -1;
    }

    private boolean isBetter(int region, double gain, int best, double bestGain) {
        if (best < 0 || Math.abs(gain - bestGain) >= EQUAL_PART * bestGain) {
            return best < 0 || gain > bestGain;
        }
        return view.regions().get(region).cachedBytes() < view.regions().get(best).cachedBytes();
    }

    private Move move(int region, int target, Verdict reason) {
        return new Move(id(region), peer(leaders[region]), peer(target), reason);
    }

    private PeerId peer(int node) {
        return view.nodes().get(node).peer();
    }

    void apply(Move move) {
        int source = Objects.requireNonNull(indexes.get(move.source()));
        int target = Objects.requireNonNull(indexes.get(move.target()));
        int region =
                Arrays.stream(led[source])
                        .filter(each -> id(each).equals(move.region()))
                        .findFirst()
                        .orElseThrow();
        for (int k = 0; k < means.length; k++) {
            nodeLoads[k][source] -= regionLoads[k][region];
            nodeLoads[k][target] += regionLoads[k][region];
        }
        leaders[region] = target;
        hasMoved[region] = true;
        moving++;
        refilledBytes += view.regions().get(region).cachedBytes();
    }

    /// Says why the busiest region of a datanode does not move to the idlest datanode; null if
    /// there is no region, or no other datanode.
    @Nullable Blocked explain(int source) {
        int busiest = -1;
        for (int region : led[source]) {
            if (!hasMoved[region]
                    && (busiest < 0 || regionLoads[0][region] > regionLoads[0][busiest])) {
                busiest = region;
            }
        }
        for (int target : idlestFirst()) {
            if (busiest >= 0 && target != source) {
                return new Blocked(id(busiest), peer(source), peer(target), judge(busiest, target));
            }
        }
        return null;
    }

    /// Levelling goes on as long as regions move. It ends if nothing can move, so that one region
    /// that is too big does not keep the others moving.
    Unfinished unfinished(List<Move> moves) {
        var filling = new TreeSet<PeerId>();
        for (int node = 0; node < isFilling.length; node++) {
            if (isStillFilling(node)) {
                filling.add(peer(node));
            }
        }
        boolean isMoving =
                !moves.isEmpty() || (view.unfinished().isLevelling() && view.runningMoves() > 0);
        return new Unfinished(isLevelling && isMoving, filling);
    }
}
