package terrane.sim.cluster;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.RecoveryChanges;
import terrane.core.recovery.NumberedCopy;
import terrane.core.recovery.RecoveryCodec;
import terrane.core.recovery.WalReplacement;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestCodec;
import terrane.sim.log.SimBroker;
import terrane.sim.world.SimProcess;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks what `docs/protocols/recovery.md` promises, at every object and record that is created.
final class RecoveryChecker implements SimBroker.LogObserver {
    private final SimCluster cluster;
    private final Map<RegionId, Manifest> manifests = new LinkedHashMap<>();

    /// When each record with rows landed, by the storage's clock.
    private final Map<RegionId, TreeMap<WalOffset, Instant>> rows = new LinkedHashMap<>();

    private final List<WalReplacement> replacements = new ArrayList<>();
    private Optional<NumberedCopy> latestCopy = Optional.empty();

    RecoveryChecker(SimCluster cluster) {
        this.cluster = cluster;
        cluster.storage().onCreate(this::created);
        cluster.broker().observe(this);
    }

    private void fail(String format, Object... values) {
        cluster.world().fail(format.formatted(values));
    }

    private void created(String name, byte[] content) {
        if (name.startsWith("recovery/catalog/")) {
            copied(RecoveryCodec.decodeCopy(content));
        } else if (name.startsWith("recovery/wal/")) {
            replacements.add(RecoveryCodec.decodeReplacement(content));
        } else if (name.contains("/manifest/")) {
            var next = ManifestCodec.decode(content);
            var before = manifests.get(next.region());
            if (before == null || before.version() < next.version()) {
                manifests.put(next.region(), next);
                if (before != null && !before.wal().equals(next.wal())) {
                    moved(before, next);
                }
            }
        }
    }

    private void copied(NumberedCopy next) {
        var before = latestCopy.orElse(next);
        if (next.number() >= before.number()) {
            latestCopy = Optional.of(next);
            if (next.copy().version() < before.copy().version()) {
                fail("an older copy of the catalog wins: number=%d", next.number());
            }
        }
    }

    private void moved(Manifest before, Manifest next) {
        var region = next.region();
        if (cluster.broker()
                .topicId(before.wal().topic())
                .equals(Optional.of(before.walTopicId()))) {
            fail("an intact log was given up: region=%s", region);
        }
        var firstLost = rows.getOrDefault(region, new TreeMap<>()).ceilingEntry(before.flushed());
        var told =
                replacements.stream()
                        .filter(each -> each.successor().equals(next.wal()))
                        .flatMap(each -> each.losses().stream())
                        .filter(loss -> loss.region().equals(region))
                        .flatMap(loss -> loss.since().stream())
                        .findFirst();
        if (firstLost != null && told.filter(firstLost.getValue()::isBefore).isPresent()) {
            fail("rows are missing before the time that was told: region=%s", region);
        }
        var table = cluster.raft().committed().table(region.table());
        if (table.filter(each -> each.table().schema().version() > next.schema().version())
                .isPresent()) {
            fail("a region has lost a schema: region=%s", region);
        }
    }

    @Override
    public void landed(WalPartition partition, WalOffset offset, byte[] bytes, SimProcess by) {
        var record = WalRecordCodec.decode(bytes).record();
        var region = record.header().region();
        var manifest = manifests.get(region);
        if (record instanceof WalRecord.Rows) {
            rows.computeIfAbsent(region, _ -> new TreeMap<>()).put(offset, cluster.storage().now());
        }
        if (record instanceof WalRecord.Fence && manifest != null) {
            if (!cluster.broker()
                    .topicId(partition.topic())
                    .equals(Optional.of(manifest.walTopicId()))) {
                fail("a region is fenced in a topic that is not its log: region=%s", region);
            } else if (manifest.files().stream()
                            .anyMatch(file -> !file.lastOffset().isBelow(offset))
                    && record.header().epoch().equals(manifest.writer().epoch())) {
                fail("new rows would lose against old ones: region=%s offset=%s", region, offset);
            }
        }
    }

    @Override
    public void pruned(WalPartition partition, WalOffset below) {}

    /// @param lost the catalog when its folders were lost
    void checkRecovered(Catalog lost, Catalog recovered) {
        if (RecoveryChanges.nextTable(recovered).compareTo(RecoveryChanges.nextTable(lost)) < 0) {
            fail("a table id can be used again: %s", RecoveryChanges.nextTable(recovered));
        }
        if (recovered.version() < lost.version()) {
            fail("a version of the catalog can be used again: %d", recovered.version());
        }
        for (var region : lost.regions()) {
            if (recovered
                    .region(region.id())
                    .filter(now -> region.lastEpoch().isAbove(now.lastEpoch()))
                    .isPresent()) {
                fail("an epoch can be used again: region=%s", region.id());
            }
        }
    }

    /// Call this only if no log was lost, which may have been the only other place of a schema.
    void checkSchemas(Catalog lost, Catalog recovered) {
        for (var record : lost.tables()) {
            var table = record.table();
            if (recovered
                    .table(table.id())
                    .filter(now -> now.table().schema().version() < table.schema().version())
                    .isPresent()) {
                fail("a column id can be used again: table=%s", table.name());
            }
        }
    }
}
