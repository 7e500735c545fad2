package terrane.frontend.read;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.TerraneException.NotLeader;
import terrane.core.TerraneException.Rejected;
import terrane.core.TerraneException.Unavailable;
import terrane.core.TerraneException.Uncertain;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.RegionLeader;
import terrane.frontend.catalog.RegionPart;
import terrane.frontend.catalog.RpcClient;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.message.UnreadableRecordReport;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Collectors;

/// Scans one region, or those that have replaced it. It follows the region's leader until the first
/// part arrives. After that, losing the leader is an error, because rows that were returned cannot
/// be taken back. For one thread.
final class RemoteRegionScan<R extends Reply> implements ReplyStream<R> {
    private static final Duration PAUSE = Duration.ofMillis(10);

    /// How long a leader may take for one part.
    private static final Duration PART_MAX = Duration.ofSeconds(30);

    /// What all scans share.
    record World(CatalogCache cache, RpcClient calls, Clock clock) {}

    /// Makes the request to one leader.
    interface Requests<R extends Reply> {
        Request<R> of(LeaderHint leader, ScanRequest rows);
    }

    private final World world;
    private final Requests<R> requests;
    private final RegionId region;
    private final RegionPart wanted;
    private final long deadlineNanos;
    private final Duration leaderWait;

    /// When the search for a leader ends. Counted from the first call of [#next].
    private long giveUpNanos;

    private @Nullable ReplyStream<R> stream;
    private boolean started;

    /// What is left to read if the region was replaced.
    private @Nullable Queue<RemoteRegionScan<R>> successors;

    RemoteRegionScan(
            World world,
            RegionPart wanted,
            Requests<R> requests,
            long deadlineNanos,
            Duration leaderWait) {
        this.requests = requests;
        this.leaderWait = leaderWait;
        this.world = world;
        this.region = wanted.region();
        this.wanted = wanted;
        this.deadlineNanos = deadlineNanos;
    }

    /// @return empty at the end
    /// @throws Unavailable if there is no leader in time, or the leader was lost in the middle;
    ///   then the whole query can run again
    @Override
    public Optional<R> next() throws InterruptedException {
        if (!started) {
            giveUpNanos = world.clock().nanosAfter(remaining(leaderWait));
        }
        while (true) {
            if (successors == null && stream == null) {
                world.cache().replacedIn(region).ifPresent(this::followSuccessors);
            }
            if (successors != null) {
                return next(successors);
            }
            var asked = Epoch.NONE;
            try {
                var open = stream;
                if (open == null) {
                    var leader = awaitLeader(world, region, giveUpNanos);
                    asked = leader.epoch();
                    open = open(leader);
                    stream = open;
                }
                var part = open.next();
                started = true;
                return part;
            } catch (NotLeader e) {
                e.hint().ifPresent(world.cache()::learn);
                again(asked, e, Duration.ZERO);
            } catch (Unavailable e) {
                again(asked, e, e.retryAfter());
            } catch (Uncertain e) {
                again(asked, e, PAUSE);
            } catch (Rejected e) {
                if (e.code() != ErrorCode.REGION_NOT_FOUND) {
                    throw e;
                }
                again(asked, e, PAUSE);
            }
        }
    }

    private void followSuccessors(Table now) {
        successors =
                wanted.successors(now).stream()
                        .map(part ->
                                new RemoteRegionScan<>(
                                        world, part, requests, deadlineNanos, leaderWait))
                        .collect(Collectors.toCollection(ArrayDeque::new));
    }

    private Optional<R> next(Queue<RemoteRegionScan<R>> scans) throws InterruptedException {
        for (var scan = scans.peek(); scan != null; scan = scans.peek()) {
            var part = scan.next();
            if (part.isPresent()) {
                return part;
            }
            scans.remove().close();
        }
        return Optional.empty();
    }

    private ReplyStream<R> open(RegionLeader leader) throws InterruptedException {
        var node = leader.leader().orElseThrow();
        var hint = new LeaderHint(region, leader.epoch(), node.node(), node.address());
        var request = requests.of(hint, wanted.rows());
        return world.calls().stream(node.address(), request, remaining(PART_MAX));
    }

    static RegionLeader awaitLeader(World world, RegionId region, long giveUpNanos)
            throws InterruptedException {
        while (true) {
            var known = world.cache().leader(region);
            if (known.isEmpty()) {
                throw TerraneException.rejected(
                        world.cache().replacedIn(region).isPresent()
                                ? ErrorCode.REGION_NOT_FOUND
                                : ErrorCode.TABLE_NOT_FOUND,
                        "table of region %s is gone",
                        region);
            }
            if (known.get().leader().isPresent()) {
                return known.get();
            }
            var lost = world.cache().lostLog(region);
            if (lost.isPresent()) {
                throw lost.get();
            }
            if (world.clock().passed(giveUpNanos)) {
                var why =
                        world.cache().unreadableRecord(region).map(UnreadableRecordReport::refusal);
                throw TerraneException.unavailable(
                        ErrorCode.TIMED_OUT,
                        "%s",
                        why.orElse("region %s has no leader".formatted(region)));
            }
            var below = new Epoch(Math.max(0, known.get().epoch().value() - 1));
            world.cache()
                    .awaitLeaderAbove(
                            region, below, patience(world, giveUpNanos, Duration.ofSeconds(1)));
        }
    }

    private void again(Epoch asked, TerraneException e, Duration atLeast)
            throws InterruptedException {
        close();
        stream = null;
        if (e.code() == ErrorCode.WAL_LOST) {
            throw e;
        }
        if (started || world.clock().passed(giveUpNanos)) {
            throw new Unavailable(
                    e.code(),
                    "region %s could not be read to its end: %s".formatted(region, e.text()),
                    PAUSE,
                    e);
        }
        var pause = atLeast.compareTo(PAUSE) > 0 ? atLeast : PAUSE;
        world.cache().awaitLeaderAbove(region, asked, patience(world, giveUpNanos, pause));
    }

    private static Duration patience(World world, long giveUpNanos, Duration atMost) {
        var left = world.clock().until(giveUpNanos);
        return left.compareTo(atMost) < 0 ? left : atMost;
    }

    private Duration remaining(Duration atMost) {
        var left = world.clock().until(deadlineNanos);
        return left.compareTo(atMost) < 0 ? left : atMost;
    }

    @Override
    public void close() {
        if (successors != null) {
            successors.forEach(RemoteRegionScan::close);
        }
        var open = stream;
        if (open != null) {
            open.close();
        }
    }
}
