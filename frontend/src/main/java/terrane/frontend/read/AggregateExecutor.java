package terrane.frontend.read;

import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.TerraneException;
import terrane.core.scan.AggregateGroups;
import terrane.frontend.catalog.RpcClient;
import terrane.query.plan.AggregateQuery;
import terrane.wire.message.RegionRequest.Aggregate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Lets the leader of each region compute the groups of its rows, and adds up what they reply.
final class AggregateExecutor {
    private final RpcClient rpcClient;

    AggregateExecutor(RpcClient rpcClient) {
        this.rpcClient = rpcClient;
    }

    /// @throws TerraneException.Rejected with code UNSUPPORTED if a sum over several regions does
    ///   not fit into 64 bits
    AggregateRows run(QueryPlan.Aggregates plan, Duration atMost) throws InterruptedException {
        try {
            return new AggregateRows(plan.query(), groups(plan, atMost));
        } catch (ArithmeticException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.UNSUPPORTED, "a sum does not fit into 64 bits", e);
        }
    }

    /// @return what each region has found
    private List<List<AggregateGroups>> groups(QueryPlan.Aggregates plan, Duration atMost)
            throws InterruptedException {
        if (plan.leaders().size() == 1) {
            return List.of(groups(plan.query(), plan.leaders().getFirst(), atMost));
        }
        var groups = new ArrayList<List<AggregateGroups>>();
        try (var tasks = Executors.newVirtualThreadPerTaskExecutor()) {
            var running = new ArrayList<Future<List<AggregateGroups>>>();
            for (var leader : plan.leaders()) {
                running.add(tasks.submit(() -> groups(plan.query(), leader, atMost)));
            }
            try {
                for (var region : running) {
                    groups.add(region.get());
                }
            } catch (InterruptedException e) {
                tasks.shutdownNow(); // else closing waits until they have ended by themselves
                throw e;
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TerraneException known
                    ? known
                    : new IllegalStateException("a region could not be read", e);
        }
        return groups;
    }

    private List<AggregateGroups> groups(AggregateQuery query, LeaderHint leader, Duration atMost)
            throws InterruptedException {
        var request =
                new Aggregate(
                        leader.region(),
                        leader.epoch(),
                        leader.leader().incarnation(),
                        query.request());
        var groups = new ArrayList<AggregateGroups>();
        try (var parts = rpcClient.stream(leader.address(), request, atMost)) {
            for (var part = parts.next(); part.isPresent(); part = parts.next()) {
                groups.add(AggregateGroups.of(part.get().arrow()));
            }
        }
        return groups;
    }
}
