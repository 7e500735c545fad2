package terrane.engine.recovery;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.table.TableSchema;
import terrane.core.wal.ReplayRule;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.engine.manifest.IdleRange;
import terrane.engine.manifest.IdleRangeStore;
import terrane.engine.manifest.Manifest;
import terrane.engine.wal.Wal;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Asks Kafka what it has of the regions' logs, once for each topic.
final class LogSurvey {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    /// Longer than a broker needs to restart.
    private static final Duration STUCK_TIMEOUT = Duration.ofSeconds(30);

    private final RecoverySite site;
    private final ClusterId cluster;
    private final IdleRangeStore idleRanges;
    private final Map<String, Optional<String>> ids = new HashMap<>();
    private final Map<WalPartition, WalOffset> ends = new HashMap<>();

    /// Read the manifests after this, because a newer one may have made its idle range obsolete,
    /// and before any other call, because a newer one may lie above an end of the log.
    LogSurvey(RecoverySite site, ClusterId cluster) throws InterruptedException {
        this.site = site;
        this.cluster = cluster;
        idleRanges = new IdleRangeStore(site.store(), cluster, site.randomness());
        idleRanges.refresh();
    }

    /// @return empty if Kafka has no such topic
    Optional<String> topicId(WalPartition partition) throws InterruptedException {
        var id = ids.get(partition.topic());
        if (id == null) {
            id = site.topics().id(partition.topic());
            ids.put(partition.topic(), id);
        }
        return id;
    }

    private WalOffset end(WalPartition partition) throws InterruptedException {
        var end = ends.get(partition);
        if (end == null) {
            end = site.wal().end(partition);
            ends.put(partition, end);
        }
        return end;
    }

    /// Whether Kafka has the log that the manifest was written for.
    boolean isIntact(Manifest manifest) throws InterruptedException {
        return topicId(manifest.wal()).equals(Optional.of(manifest.walTopicId()))
                && !end(manifest.wal()).isBelow(replay(manifest).from);
    }

    /// Begins where a leader's would: the log below an idle range's end may be pruned.
    private Replay replay(Manifest manifest) {
        var range = idleRanges.find(manifest);
        return new Replay(
                range.map(IdleRange::to).orElse(manifest.flushed()),
                range.map(IdleRange::fenceEpoch).orElse(manifest.fenceEpoch()),
                manifest.schema());
    }

    /// What replay would find behind a manifest.
    record Tail(TableSchema schema, boolean hasRows) {}

    /// Replays the logs without their rows.
    ///
    /// @param manifests whose logs are intact
    /// @return the schema that each region has at the end; none for a region whose log is pruned,
    ///   as that of a table which no catalog knows will be
    Map<RegionId, Tail> tails(List<Manifest> manifests) throws InterruptedException {
        var byPartition = new TreeMap<WalPartition, Map<RegionId, Replay>>();
        for (var manifest : manifests) {
            byPartition
                    .computeIfAbsent(manifest.wal(), _ -> new TreeMap<>())
                    .put(manifest.region(), replay(manifest));
        }
        var tails = new TreeMap<RegionId, Tail>();
        for (var partition : byPartition.entrySet()) {
            readUnlessPruned(partition.getKey(), partition.getValue());
            partition
                    .getValue()
                    .forEach((region, replay) ->
                            tails.put(region, new Tail(replay.schema, replay.hasRows)));
        }
        return tails;
    }

    /// Removes the regions that begin below what is left of the log.
    private void readUnlessPruned(WalPartition partition, Map<RegionId, Replay> regions)
            throws InterruptedException {
        var starts = regions.values().stream().map(each -> each.from).distinct().sorted().toList();
        for (var from : starts) {
            try {
                read(partition, from, regions);
                return;
            } catch (TerraneException.Corrupt e) {
                if (e.code() != ErrorCode.WAL_PRUNED) {
                    throw e;
                }
                regions.values().removeIf(each -> each.from.equals(from));
            }
        }
    }

    private void read(WalPartition partition, WalOffset from, Map<RegionId, Replay> regions)
            throws InterruptedException {
        var end = end(partition);
        site.progress()
                .accept(
                        "reading the log: topic=%s records=%d"
                                .formatted(partition.topic(), end.minus(from)));
        try (var reader = site.wal().reader(partition, from)) {
            long stuckAt = site.clock().nanosAfter(STUCK_TIMEOUT);
            while (reader.position().isBelow(end)) {
                var entries = reader.poll(POLL_TIMEOUT);
                entries.forEach(entry -> apply(entry, regions));
                if (!entries.isEmpty()) {
                    stuckAt = site.clock().nanosAfter(STUCK_TIMEOUT);
                } else if (site.clock().passed(stuckAt)) {
                    throw TerraneException.unavailable(
                            ErrorCode.WAL_UNAVAILABLE,
                            "Kafka sends no records; check its brokers, and repeat the command:"
                                    + " topic=%s",
                            partition.topic());
                }
            }
        }
    }

    private void apply(Wal.Entry entry, Map<RegionId, Replay> regions) {
        WalRecordCodec.ownerOf(entry.record(), cluster)
                .map(regions::get)
                .ifPresent(replay -> replay.apply(entry));
    }

    private static final class Replay {
        private final WalOffset from;
        private ReplayRule rule;
        private TableSchema schema;
        private boolean hasRows;

        Replay(WalOffset from, Epoch inForce, TableSchema schema) {
            this.from = from;
            this.rule = new ReplayRule(inForce);
            this.schema = schema;
        }

        void apply(Wal.Entry entry) {
            hasRows |= !entry.offset().isBelow(from) && WalRecordCodec.isRows(entry.record());
            if (entry.offset().isBelow(from) || WalRecordCodec.isRows(entry.record())) {
                return;
            }
            WalRecord record;
            try {
                record = WalRecordCodec.decode(entry.record()).record();
            } catch (TerraneException.Corrupt e) {
                return; // the region's next leader stops there, and reports it
            }
            if (record instanceof WalRecord.Schema changed
                    && rule.verdict(record) == ReplayRule.Verdict.APPLY
                    && changed.schema().version() > schema.version()) {
                schema = changed.schema();
            }
            rule = rule.next(record);
        }
    }
}
