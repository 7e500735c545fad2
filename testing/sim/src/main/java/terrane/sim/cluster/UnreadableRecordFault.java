package terrane.sim.cluster;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.RegionRecord;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.metasrv.MetasrvLeader;
import terrane.metasrv.migration.RegionMigrationManager;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Puts unreadable records into the log, one at a time, and kills the leader of the region, so that
/// the next leader has to read the record. Then it acts as the operator: it sees that the region
/// waits, checks that the other regions continue, and gives the record up after a while.
final class UnreadableRecordFault {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /// A migration may come first.
    private static final Duration KILL_DELAY_MAX = Duration.ofSeconds(4);

    /// If no leader has found the record by then, the present leader is killed too.
    private static final Duration KILL_AGAIN_DELAY = Duration.ofSeconds(15);

    /// Longer than the other regions of the killed leader need to get a new one.
    private static final Duration SKIP_DELAY_MIN = Duration.ofSeconds(8);

    private static final Duration SKIP_DELAY_MAX = Duration.ofSeconds(14);
    private static final Duration RESTART_DELAY_MAX = Duration.ofSeconds(2);

    private final SimCluster cluster;
    private final boolean onlyFault;
    private @Nullable InsertedRecord current;
    private boolean stopped;

    /// The unreadable record that is in the log now.
    private static final class InsertedRecord {
        final RegionId region;
        final WalOffset offset;
        final Runnable onWaiting;
        long foundNanos = Long.MAX_VALUE;
        long skipNanos = Long.MAX_VALUE;

        /// Writes acknowledged for each region when the record was found.
        Map<RegionId, Long> acknowledged = Map.of();

        InsertedRecord(RegionId region, WalOffset offset, Runnable onWaiting) {
            this.region = region;
            this.offset = offset;
            this.onWaiting = onWaiting;
        }

        boolean isFound() {
            return foundNanos != Long.MAX_VALUE;
        }
    }

    /// @param onlyFault whether there are no other faults, so that every other region must continue
    UnreadableRecordFault(SimCluster cluster, boolean onlyFault) {
        this.cluster = cluster;
        this.onlyFault = onlyFault;
    }

    void start() {
        cluster.world()
                .after(
                        CHECK_INTERVAL,
                        () -> {
                            check();
                            start();
                        });
    }

    /// @param onWaiting runs when the region waits at the record
    void insert(Runnable onWaiting) {
        var leader = current == null ? cluster.catalog(this::led).flatMap(some -> some) : none();
        if (leader.isEmpty()) {
            return;
        }
        var region = leader.get();
        var bytes = unreadable(region);
        var offset = cluster.broker().partition(region.wal()).appendUnreadable(bytes);
        cluster.invariantChecker().addUnreadable(region.id(), offset);
        long nanos = cluster.world().nowNanos();
        cluster.world().trace().log(nanos, "unreadable record " + region.id() + " " + offset);
        var record = new InsertedRecord(region.id(), offset, onWaiting);
        current = record;
        cluster.world()
                .after(
                        cluster.world().random().between(Duration.ZERO, KILL_DELAY_MAX),
                        () -> killLeaderUntilFound(record));
    }

    private static Optional<RegionRecord> none() {
        return Optional.empty();
    }

    private Optional<RegionRecord> led(Catalog catalog) {
        var led =
                catalog.regions().stream()
                        .filter(region -> region.leadership() instanceof Leadership.Led)
                        .toList();
        return led.isEmpty() ? Optional.empty() : Optional.of(cluster.world().random().pick(led));
    }

    /// Returns rows of a later version, or rows that are cut off in the middle.
    private byte[] unreadable(RegionRecord region) {
        var header = new WalRecord.Header(region.id(), region.lastEpoch(), 1_000_000);
        var rows = new WalRecord.Rows(header, 1, Optional.empty(), new byte[] {1, 2, 3});
        var id = cluster.catalog(Catalog::cluster).flatMap(some -> some).orElseThrow();
        var bytes = WalRecordCodec.encode(id, rows);
        if (cluster.world().random().percent(50)) {
            bytes[0] = Byte.MAX_VALUE;
            return bytes;
        }
        return Arrays.copyOf(bytes, bytes.length - 2);
    }

    /// Kills leaders until one has found the record, or files cover it. Otherwise a leader could
    /// find the record after this fault stopped watching it.
    private void killLeaderUntilFound(InsertedRecord record) {
        if (stopped || record != current || record.isFound()) {
            return;
        }
        killLeader(record.region);
        cluster.world().after(KILL_AGAIN_DELAY, () -> killLeaderUntilFound(record));
    }

    /// Kills no more leaders, but still gives up the record that is there.
    void stop() {
        stopped = true;
    }

    /// Kills the region's present leader, which has no reason to read the log.
    private void killLeader(RegionId region) {
        cluster.catalog(catalog -> catalog.region(region))
                .flatMap(found -> found)
                .map(RegionRecord::leadership)
                .filter(Leadership.Led.class::isInstance)
                .map(led -> ((Leadership.Led) led).leader().peer())
                .flatMap(peer ->
                        cluster.datanodes().stream()
                                .filter(host -> host.peer().equals(peer))
                                .findFirst())
                .ifPresent(host ->
                        host.kill(
                                cluster.world()
                                        .random()
                                        .between(Duration.ZERO, RESTART_DELAY_MAX)));
    }

    private void check() {
        var record = current;
        var leading = cluster.metasrvLeader().flatMap(MetasrvHost::leading);
        if (record == null || leading.isEmpty()) {
            return;
        }
        long nanos = cluster.world().nowNanos();
        boolean isWaiting =
                leading.get().frontendService().quarantineReporter().quarantined().stream()
                        .anyMatch(each ->
                                each.region().equals(record.region)
                                        && each.offset().equals(record.offset));
        if (isWaiting && !record.isFound()) {
            found(record, nanos);
        } else if (isWaiting && nanos > record.skipNanos) {
            record.skipNanos = nanos + SKIP_DELAY_MIN.toNanos(); // unless it is lost with a leader
            skip(record, leading.get());
        } else if (!isWaiting && cluster.manifests().isSkippable(record.region, record.offset)) {
            current = null;
        }
    }

    private void found(InsertedRecord record, long nanos) {
        record.foundNanos = nanos;
        record.acknowledged = acknowledged();
        record.skipNanos =
                nanos + cluster.world().random().between(SKIP_DELAY_MIN, SKIP_DELAY_MAX).toNanos();
        record.onWaiting.run();
    }

    private Map<RegionId, Long> acknowledged() {
        var counts = new TreeMap<RegionId, Long>();
        cluster.catalog(catalog -> List.copyOf(catalog.regions())).orElse(List.of()).stream()
                .map(RegionRecord::id)
                .forEach(region ->
                        counts.put(region, cluster.invariantChecker().acknowledged(region)));
        return counts;
    }

    private void checkOthersGoOn(InsertedRecord record) {
        acknowledged()
                .forEach((region, count) -> {
                    if (!region.equals(record.region)
                            && count.equals(record.acknowledged.get(region))) {
                        cluster.world()
                                .fail(
                                        "a region stopped with the waiting one: region=%s"
                                                .formatted(region));
                    }
                });
    }

    private void skip(InsertedRecord record, MetasrvLeader leading) {
        if (onlyFault) {
            checkOthersGoOn(record);
        }
        var process = cluster.metasrvLeader().map(SimHost::process).orElse(null);
        if (process != null) {
            process.spawn("operator", () -> skip(record, leading.migrations()));
        }
    }

    private void skip(InsertedRecord record, RegionMigrationManager requests) {
        checkOtherOffsetIsRefused(record, requests);
        try {
            requests.skip(record.region, record.offset);
        } catch (TerraneException e) {
            cluster.world().trace().log(cluster.world().nowNanos(), "not skipped " + e.text());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Checks that the metasrv refuses to give up any other record.
    private void checkOtherOffsetIsRefused(InsertedRecord record, RegionMigrationManager requests) {
        try {
            requests.skip(record.region, record.offset.next());
            cluster.world().fail("the metasrv gave up another record: " + record.region);
        } catch (TerraneException e) {
            if (e.code() != ErrorCode.INVALID_ARGUMENT) {
                cluster.world().fail("wrong error for another record: " + e.text());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
