package terrane.core.balance;

import terrane.core.Invariant;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.balance.BalancePlan.Blocked;
import terrane.core.balance.BalancePlan.Move;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// Decides which regions move to other datanodes, so that none has much more to do than the others.
///
/// - Regions leave a datanode whose load is above 1.2 times the mean, until it is below 1.1 times.
/// - A datanode with less than half the mean gets regions until it has 0.8 times the mean. So a
///   datanode that has joined or returned gets its share, even if no other is overloaded.
/// - While the cluster is idle, only a datanode without any region gets some; then every region
///   counts the same.
///
/// Each time, the region moves that helps most, from the busiest datanode to the idlest that may
/// have it; between equals, the one with less data in the cache. The constants were simulated;
/// `BalancerSimulationTest` repeats that.
public final class Balancer {
    /// How many datanodes a plan explains that can move nothing. An operator needs the worst ones.
    private static final int BLOCKED_MAX = 10;

    private Balancer() {}

    /// Returns the next moves. Plan again some time after they have ended.
    public static BalancePlan plan(ClusterView view, BalancePolicy policy) {
        var work = new NodeLoads(view, policy);
        double before = work.busiest();
        var moves = new ArrayList<Move>();
        for (var move = work.nextMove(); move != null; move = work.nextMove()) {
            moves.add(move);
            work.apply(move);
        }
        return new BalancePlan(
                moves,
                before,
                work.busiest(),
                blocked(work, moves),
                work.unfinished(moves),
                List.of());
    }

    /// Explains each datanode that is still overloaded, or the busiest one if nothing moves.
    private static List<Blocked> blocked(NodeLoads work, List<Move> moves) {
        var blocked = new ArrayList<Blocked>();
        for (int node : work.busiestFirst()) {
            boolean isExplained = work.isOverloaded(node) || (moves.isEmpty() && blocked.isEmpty());
            if (!isExplained || blocked.size() == BLOCKED_MAX) {
                return blocked;
            }
            var next = work.explain(node);
            if (next != null) {
                blocked.add(next);
            }
        }
        return blocked;
    }

    /// Says whether [#plan] could move the region to this datanode now, and why.
    public static Verdict judge(
            ClusterView view, BalancePolicy policy, RegionId region, PeerId target) {
        var verdict = judge(view, policy, region).get(target);
        Invariant.check(verdict != null, "no such datanode: peer=%s", target);
        return Objects.requireNonNull(verdict);
    }

    /// Judges the region for every datanode.
    public static SortedMap<PeerId, Verdict> judge(
            ClusterView view, BalancePolicy policy, RegionId region) {
        var work = new NodeLoads(view, policy);
        int index =
                Collections.binarySearch(
                        view.regions().stream().map(ClusterView.RegionView::id).toList(), region);
        Invariant.check(index >= 0, "no such region: region=%s", region);
        var verdicts = new TreeMap<PeerId, Verdict>();
        for (int node = 0; node < view.nodes().size(); node++) {
            verdicts.put(view.nodes().get(node).peer(), work.judge(index, node));
        }
        return verdicts;
    }
}
