package terrane.frontend.read.follower;

import terrane.core.Address;
import terrane.core.RegionId;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.session.ReadPreference;
import terrane.wire.message.RegionRequest.GetReadPosition;
import terrane.wire.message.RegionRequest.LedRegion;
import terrane.wire.message.RegionRequest.ReadPosition;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Asks leaders for positions, and remembers the latest of each region for stale reads.
final class PositionCache {
    /// A leader that is about to lead waits up to two seconds for its fence.
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(3);

    private final RpcClient rpcClient;
    private final CatalogCache cache;
    private final Clock clock;

    /// Of the regions that were read in the last two minutes.
    private final Map<RegionId, Known> known = new ConcurrentHashMap<>();

    private volatile long cleanUpNanos;

    /// @param askedNanos before the request was sent: the position has all writes that were
    ///   acknowledged by then
    private record Known(ReadPosition position, long askedNanos) {}

    PositionCache(RpcClient rpcClient, CatalogCache cache, Clock clock) {
        this.rpcClient = rpcClient;
        this.cache = cache;
        this.clock = clock;
        this.cleanUpNanos = clock.nanos();
    }

    /// @param maxStaleness zero for a position that is asked for now
    /// @throws TerraneException as a read from that leader would
    ReadPosition get(Address leader, LedRegion led, Duration maxStaleness, Duration atMost)
            throws InterruptedException {
        var last = known.get(led.region());
        if (last != null
                && maxStaleness.isPositive()
                && !isOlderThan(last, maxStaleness)
                && hasKnownColumns(last.position())) {
            return last.position();
        }
        long askedNanos = clock.nanos();
        var position =
                rpcClient.call(
                        leader,
                        new GetReadPosition(led.region(), led.epoch()),
                        Collections.min(List.of(atMost, LEADER_TIMEOUT)));
        known.merge(
                led.region(),
                new Known(position, askedNanos),
                (one, other) -> one.askedNanos() - other.askedNanos() > 0 ? one : other);
        if (clock.passed(cleanUpNanos)) {
            cleanUpNanos = clock.nanosAfter(ReadPreference.STALENESS_LIMIT);
            known.values().removeIf(each -> isOlderThan(each, ReadPreference.STALENESS_LIMIT));
        }
        return position;
    }

    private boolean isOlderThan(Known position, Duration age) {
        return clock.passed(position.askedNanos() + age.toNanos());
    }

    /// A query may name every column that this frontend knows.
    private boolean hasKnownColumns(ReadPosition position) {
        return cache.table(position.region().table())
                .filter(table -> table.schema().version() <= position.schemaVersion())
                .isPresent();
    }
}
