package terrane.datanode.read;

import terrane.core.Epoch;
import terrane.core.scan.ScanRequest;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.region.RegionData;
import terrane.wire.message.RegionRequest;

import java.util.Optional;
import java.util.function.LongFunction;

/// The beginning of every read of a region: a view of its data, and a request from which the
/// expired rows are cut off. What follows needs to know nothing of [Retention].
public record RegionRead<R>(RegionReplica replica, RegionData.View view, R request) {
    /// @throws terrane.core.TerraneException.NotLeader unless the replica leads under this epoch
    public static RegionRead<ScanRequest> ofLeader(
            RegionReplica replica, Epoch epoch, ScanRequest rows) throws InterruptedException {
        return begin(replica, replica.read(epoch), rows::from);
    }

    /// @throws terrane.core.TerraneException.NotLeader unless the replica leads under the query's
    ///   epoch
    public static RegionRead<RegionRequest.DirectQuery> ofLeader(
            RegionReplica replica, RegionRequest.DirectQuery query) throws InterruptedException {
        return begin(replica, replica.read(query.epoch()), time -> from(query, time));
    }

    /// For warming the caches; empty if the replica has nothing to read yet.
    public static Optional<RegionRead<RegionRequest.DirectQuery>> ofFollower(
            RegionReplica replica, RegionRequest.DirectQuery query) {
        return replica.followerView().map(view -> begin(replica, view, time -> from(query, time)));
    }

    /// @param from makes the request without the rows before a time
    private static <R> RegionRead<R> begin(
            RegionReplica replica, RegionData.View view, LongFunction<R> from) {
        return new RegionRead<>(
                replica, view, from.apply(replica.retention(view.schema()).oldestTime()));
    }

    private static RegionRequest.DirectQuery from(RegionRequest.DirectQuery query, long time) {
        var region = query.region();
        var epoch = query.epoch();
        var leader = query.leader();
        return switch (query) {
            case RegionRequest.Aggregate aggregate ->
                    new RegionRequest.Aggregate(
                            region, epoch, leader, aggregate.request().from(time));
            case RegionRequest.Evaluate evaluate ->
                    new RegionRequest.Evaluate(
                            region, epoch, leader, evaluate.rows().from(time), evaluate.fragment());
            case RegionRequest.SelectRows select ->
                    new RegionRequest.SelectRows(
                            region, epoch, leader, select.request().from(time));
            case RegionRequest.SelectText select ->
                    new RegionRequest.SelectText(
                            region, epoch, leader, select.request().from(time), select.format());
        };
    }
}
