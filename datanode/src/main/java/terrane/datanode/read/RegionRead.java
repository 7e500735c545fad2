package terrane.datanode.read;

import terrane.core.scan.AggregateRequest;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.ShareNarrowing;
import terrane.core.scan.TimeRange;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.manifest.FileThinning;
import terrane.engine.region.RegionData;
import terrane.query.promql.Fragment;
import terrane.query.promql.FragmentCodec;
import terrane.wire.message.RegionRequest;

import java.util.ArrayList;
import java.util.Optional;

/// The beginning of every read of a region: a view of its data, and a request without the rows that
/// have expired or belong to other regions. What follows needs to know nothing of [Retention] and
/// of inherited files.
public record RegionRead<R>(RegionReplica replica, RegionData.View view, R request) {
    /// A view that clients may see: of a leader under its lease, or of a follower at a position.
    public record Source(RegionReplica replica, RegionData.View view) {}

    public static RegionRead<ScanRequest> of(Source source, ScanRequest rows) {
        var replica = source.replica();
        var view = source.view();
        return new RegionRead<>(replica, view, narrow(rows, view, oldestTime(replica, view)));
    }

    public static RegionRead<RegionRequest.DirectQuery> of(
            Source source, RegionRequest.DirectQuery query) {
        return begin(source.replica(), source.view(), query);
    }

    /// For warming the caches; empty if the replica has nothing to read yet.
    public static Optional<RegionRead<RegionRequest.DirectQuery>> ofFollower(
            RegionReplica replica, RegionRequest.DirectQuery query) {
        return replica.followerView().map(view -> begin(replica, view, query));
    }

    private static RegionRead<RegionRequest.DirectQuery> begin(
            RegionReplica replica, RegionData.View view, RegionRequest.DirectQuery query) {
        var widened =
                query instanceof RegionRequest.Evaluate evaluate ? widen(evaluate, view) : query;
        var narrow = narrow(widened, view, oldestTime(replica, view));
        return narrow instanceof RegionRequest.Compute compute
                ? withPassingTimes(replica, view, compute)
                : new RegionRead<>(replica, view, narrow);
    }

    /// Leaves out the files in which no row can pass the filters of any piece.
    private static RegionRead<RegionRequest.DirectQuery> withPassingTimes(
            RegionReplica replica, RegionData.View view, RegionRequest.Compute compute) {
        int timeId = view.schema().timeIndex().id();
        var passing =
                compute.pieces().stream()
                        .map(each -> PassingTimes.of(each, timeId, view::times))
                        .toList();
        var pieces = new ArrayList<>(compute.pieces());
        boolean isNarrower = false;
        for (int i = 0; i < pieces.size(); i++) {
            if (!passing.get(i).isAll(pieces.get(i).rows().times())) {
                pieces.set(i, passing.get(i).narrow(pieces.get(i), timeId, view.times()));
                isNarrower = true;
            }
        }
        if (!isNarrower) {
            return new RegionRead<>(replica, view, compute);
        }
        return new RegionRead<>(
                replica,
                view.withFiles(
                        file -> passing.stream().anyMatch(times -> times.overlaps(file.times()))),
                new RegionRequest.Compute(
                        compute.region(), compute.epoch(), compute.leader(), pieces));
    }

    /// A function over thinned times needs the samples around its windows too.
    private static RegionRequest.Evaluate widen(
            RegionRequest.Evaluate query, RegionData.View view) {
        var type = view.schema().timeIndex().type();
        var rows = query.rows();
        var times = rows.times();
        long millis =
                FileThinning.timesOf(view.files(), type)
                        .margin(
                                FileThinning.millis(times.from(), type) - 1,
                                FileThinning.millis(times.to(), type));
        if (millis == 0 || !hasWindows(FragmentCodec.decode(query.fragment()).task())) {
            return query;
        }
        long margin = millis / 1_000 * type.unitsPerSecond();
        var wider =
                new TimeRange(
                        Math.max(times.from(), Long.MIN_VALUE + margin) - margin,
                        Math.min(times.to(), Long.MAX_VALUE - margin) + margin);
        return new RegionRequest.Evaluate(
                query.region(),
                query.epoch(),
                query.leader(),
                new ScanRequest(rows.columnIds(), wider, rows.predicates(), rows.limit()),
                query.fragment());
    }

    private static boolean hasWindows(Fragment.Task task) {
        return task instanceof Fragment.Values || task instanceof Fragment.Groups;
    }

    private static long oldestTime(RegionReplica replica, RegionData.View view) {
        return replica.retention(view.schema()).oldestTime();
    }

    private static ScanRequest narrow(ScanRequest rows, RegionData.View view, long time) {
        var young = rows.from(time);
        return view.shareCondition(young.times())
                .map(own -> ShareNarrowing.apply(young, own, view.schema()))
                .orElse(young);
    }

    private static RowRequest narrow(RowRequest request, RegionData.View view, long time) {
        return new RowRequest(narrow(request.rows(), view, time), request.selection());
    }

    private static AggregateRequest narrow(
            AggregateRequest request, RegionData.View view, long time) {
        var young = request.from(time);
        return view.shareCondition(young.times()).map(young::and).orElse(young);
    }

    private static PieceRequest narrow(PieceRequest piece, RegionData.View view, long time) {
        return piece.withRows(narrow(piece.rows(), view, time));
    }

    private static RegionRequest.DirectQuery narrow(
            RegionRequest.DirectQuery query, RegionData.View view, long time) {
        var region = query.region();
        var epoch = query.epoch();
        var leader = query.leader();
        return switch (query) {
            case RegionRequest.Aggregate aggregate ->
                    new RegionRequest.Aggregate(
                            region, epoch, leader, narrow(aggregate.request(), view, time));
            case RegionRequest.Compute compute ->
                    new RegionRequest.Compute(
                            region,
                            epoch,
                            leader,
                            compute.pieces().stream()
                                    .map(piece -> narrow(piece, view, time))
                                    .toList());
            case RegionRequest.Evaluate evaluate ->
                    new RegionRequest.Evaluate(
                            region,
                            epoch,
                            leader,
                            narrow(evaluate.rows(), view, time),
                            evaluate.fragment());
            case RegionRequest.SelectRows select ->
                    new RegionRequest.SelectRows(
                            region, epoch, leader, narrow(select.request(), view, time));
            case RegionRequest.SelectText select ->
                    new RegionRequest.SelectText(
                            region,
                            epoch,
                            leader,
                            narrow(select.request(), view, time),
                            select.format());
        };
    }
}
