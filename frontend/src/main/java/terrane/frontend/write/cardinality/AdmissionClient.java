package terrane.frontend.write.cardinality;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.cardinality.ActiveSeries;
import terrane.core.cardinality.SeriesCount;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.RpcClient;
import terrane.wire.message.RegionRequest.AdmitSeries;
import terrane.wire.message.RegionRequest.MetricSeries;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Sends [AdmitSeries] to the leaders of regions, and remembers how many series each has.
/// Thread-safe.
final class AdmissionClient {
    /// A write waits so long for a leader that does not reply, unless the limits are strict.
    private static final Duration LENIENT_TIMEOUT = Duration.ofSeconds(1);

    /// Longer than a new leader waits for its stored series.
    private static final Duration STRICT_TIMEOUT = Duration.ofSeconds(7);

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /// Under strict limits, the other regions are asked for their counts again after this time.
    private static final Duration COUNT_INTERVAL = Duration.ofSeconds(10);

    private final CatalogCache cache;
    private final RpcClient rpcClient;
    private final Clock clock;

    /// What the regions have replied last.
    private final Map<RegionId, Counted> counts = new ConcurrentHashMap<>();

    private record Counted(String database, SeriesCount count, long nanos) {
        /// As far as it still holds.
        SeriesCount at(long nowNanos) {
            boolean isOfThisMinute = nowNanos - nanos < Duration.ofMinutes(1).toNanos();
            return new SeriesCount(count.active(), isOfThisMinute ? count.added() : 0);
        }
    }

    AdmissionClient(CatalogCache cache, RpcClient rpcClient, Clock clock) {
        this.cache = cache;
        this.rpcClient = rpcClient;
        this.clock = clock;
    }

    /// Asks the regions of a database for their counts, unless it has recent ones. Other frontends
    /// may write to regions that this one does not.
    void refreshCounts(DatabaseLimits limits, long deadlineNanos) throws InterruptedException {
        var regions =
                cache.all().stream()
                        .filter(table ->
                                table.isPhysical()
                                        && table.name().schema().equals(limits.database()))
                        .flatMap(table -> table.regions().stream())
                        .toList();
        for (var region : regions.size() > 1 ? regions : List.<RegionId>of()) {
            var known = counts.get(region);
            if (known != null && !clock.passed(known.nanos() + COUNT_INTERVAL.toNanos())) {
                continue;
            }
            try {
                var _ = ask(region, limits, List.of(), deadlineNanos);
            } catch (TerraneException e) {
                // A region that is away must not hold up the writes to the others.
                counts.put(
                        region,
                        new Counted(
                                limits.database(),
                                known == null ? SeriesCount.NONE : known.at(clock.nanos()),
                                clock.nanos()));
            }
        }
    }

    /// @return for each series 0 or the tag of a limit; empty if the leader did not reply, and the
    ///   limits are not strict
    /// @throws TerraneException.Unavailable if they are strict, and no leader replies in time
    Optional<byte[]> admit(
            RegionId region, DatabaseLimits limits, List<MetricSeries> metrics, long deadlineNanos)
            throws InterruptedException {
        while (true) {
            try {
                return Optional.of(ask(region, limits, metrics, deadlineNanos));
            } catch (TerraneException e) {
                // The write says what is wrong with a region that is gone or has lost its log.
                if (!limits.isStrict()
                        || cache.leader(region).isEmpty()
                        || cache.lostLog(region).isPresent()) {
                    return Optional.empty();
                }
                if (clock.passed(deadlineNanos - RETRY_DELAY.toNanos())) {
                    throw new TerraneException.Unavailable(
                            ErrorCode.TIMED_OUT,
                            "no leader of region %s checked the new series in time: %s"
                                    .formatted(region, e.text()),
                            Duration.ofSeconds(1),
                            e);
                }
                clock.sleep(RETRY_DELAY);
            }
        }
    }

    private byte[] ask(
            RegionId region, DatabaseLimits limits, List<MetricSeries> metrics, long deadlineNanos)
            throws InterruptedException {
        var known =
                cache.leader(region)
                        .filter(each -> each.leader().isPresent())
                        .orElseThrow(() ->
                                TerraneException.unavailable(
                                        ErrorCode.NOT_READY,
                                        "a region has no leader: region=%s",
                                        region));
        var request =
                new AdmitSeries(
                        region, known.epoch(), room(region, limits), limits.isStrict(), metrics);
        var timeout =
                Collections.min(
                        List.of(
                                clock.until(deadlineNanos),
                                limits.isStrict() ? STRICT_TIMEOUT : LENIENT_TIMEOUT));
        try {
            var reply = rpcClient.call(known.leader().orElseThrow().address(), request, timeout);
            counts.put(region, new Counted(limits.database(), reply.count(), clock.nanos()));
            return reply.refusals();
        } catch (TerraneException.NotLeader e) {
            e.hint().ifPresent(cache::learn);
            throw e;
        }
    }

    /// What the other regions leave of the limits of the database.
    private SeriesCount room(RegionId region, DatabaseLimits limits) {
        long now = clock.nanos();
        counts.entrySet()
                .removeIf(each ->
                        now - each.getValue().nanos() > ActiveSeries.ACTIVE_TIME.toNanos()
                                || cache.leader(each.getKey()).isEmpty()
                                || cache.table(each.getKey().table())
                                        .filter(table -> !table.name().isDropped())
                                        .isEmpty());
        var room = limits.ofDatabase();
        for (var other : counts.entrySet()) {
            if (!other.getKey().equals(region)
                    && other.getValue().database().equals(limits.database())) {
                room = room.minus(other.getValue().at(now));
            }
        }
        return room;
    }
}
