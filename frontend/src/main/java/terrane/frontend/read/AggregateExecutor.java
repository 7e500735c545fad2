package terrane.frontend.read;

import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.scan.AggregateGroups;
import terrane.frontend.read.fanout.RegionStreams;
import terrane.frontend.read.plan.QueryPlan;
import terrane.query.plan.AggregateQuery;
import terrane.wire.message.RegionRequest.Aggregate;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/// Lets the leader of each region compute the groups of its rows, and adds up what they reply.
final class AggregateExecutor {
    /// For each datanode that a query reads.
    private static final int OPEN_MAX = 16;

    private AggregateExecutor() {}

    /// @throws TerraneException.Rejected with code UNSUPPORTED if a sum over several regions does
    ///   not fit into 64 bits
    static AggregateRows run(QueryPlan.Aggregates plan, RegionStreams.Client client)
            throws InterruptedException {
        try {
            return new AggregateRows(plan.query(), groups(plan, client));
        } catch (ArithmeticException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.UNSUPPORTED, "a sum does not fit into 64 bits", e);
        }
    }

    /// @return what each region has found
    private static List<List<AggregateGroups>> groups(
            QueryPlan.Aggregates plan, RegionStreams.Client client) throws InterruptedException {
        var groups = new LinkedHashMap<RegionId, List<AggregateGroups>>();
        var datanodes = new HashSet<Node>();
        for (var leader : plan.leaders()) {
            groups.put(leader.region(), new ArrayList<>());
            datanodes.add(leader.leader());
        }
        try (var parts =
                RegionStreams.open(
                        client,
                        plan.leaders(),
                        OPEN_MAX * datanodes.size(),
                        leader -> request(plan.query(), leader))) {
            for (var part = parts.next(); part.isPresent(); part = parts.next()) {
                Objects.requireNonNull(groups.get(parts.region().region()))
                        .add(AggregateGroups.of(part.get().arrow()));
            }
        }
        return List.copyOf(groups.values());
    }

    private static Aggregate request(AggregateQuery query, LeaderHint leader) {
        return new Aggregate(
                leader.region(), leader.epoch(), leader.leader().incarnation(), query.request());
    }
}
