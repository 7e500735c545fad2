package terrane.sim.cluster;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.repartition.Ancestry;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.wal.IdempotencyKey;
import terrane.core.wal.ReplayRule;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.engine.manifest.Manifest;
import terrane.sim.log.SeriesNumberChecker;
import terrane.sim.log.SimBroker;
import terrane.sim.world.SimProcess;
import terrane.sim.world.World;
import terrane.wire.message.RegionRequest;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks the invariants of the protocols at every record that lands in the log and at every
/// acknowledgement.
public final class InvariantChecker implements SimBroker.LogObserver {
    private final World world;
    private final Map<RegionId, RegionLog> regions = new LinkedHashMap<>();
    private final Map<RegionId, SeriesNumberChecker> numbers = new LinkedHashMap<>();
    private final List<FenceListener> fenceListeners = new ArrayList<>();
    private final Map<String, Long> rowsByHost = new LinkedHashMap<>();

    /// The regions whose children have taken a write.
    private final Set<RegionId> replaced = new HashSet<>();

    private @Nullable ManifestChecker manifests;
    private long acknowledged;
    private long followerReads;
    private boolean isMarked;

    public InvariantChecker(World world) {
        this.world = world;
    }

    /// Sets the check of manifests, which also learns what is pruned.
    void setManifestChecker(ManifestChecker watch) {
        manifests = watch;
    }

    /// Is called when a fence lands.
    interface FenceListener {
        /// @param by the process that appended it: the new leader, or the one before
        void fenced(WalRecord.Fence fence, SimProcess by);
    }

    /// Calls the listener for the next fence that takes effect.
    void onNextFence(FenceListener watch) {
        fenceListeners.add(watch);
    }

    void clearFenceListeners() {
        fenceListeners.clear();
    }

    /// The log of one region, replayed as it grows.
    private static final class RegionLog {
        ReplayRule rule = new ReplayRule(Epoch.NONE);
        final TreeMap<Long, Landed> records = new TreeMap<>();
        final Map<Epoch, Node> leaders = new LinkedHashMap<>();
        final Map<Epoch, SimProcess> writers = new LinkedHashMap<>();
        final Map<IdempotencyKey, Long> applied = new LinkedHashMap<>();
        final List<WalOffset> unreadable = new ArrayList<>();
        long acknowledged;
        WalOffset lastAcknowledged = WalOffset.ZERO;
    }

    /// @param batch of a rows record
    private record Landed(WalRecord record, ReplayRule.Verdict verdict, Optional<RowBatch> batch) {}

    /// The offsets of the records whose rows a manifest's files have.
    ///
    /// @param required those that no file may lack
    record FlushedOffsets(SortedSet<Long> required, SortedSet<Long> allowed) {}

    @Override
    public void landed(WalPartition partition, WalOffset offset, byte[] bytes, SimProcess by) {
        var record = WalRecordCodec.decode(bytes).record();
        var region = record.header().region();
        var log = regions.computeIfAbsent(region, _ -> new RegionLog());
        var verdict = log.rule.verdict(record);
        log.rule = log.rule.next(record);
        switch (record) {
            case WalRecord.Fence fence -> {
                fenced(region, log, fence);
                if (verdict == ReplayRule.Verdict.FENCE) {
                    notifyListeners(fence, by);
                }
            }
            case WalRecord.Rows rows -> {
                wrote(region, log, rows, by);
                if (verdict == ReplayRule.Verdict.APPLY) {
                    applied(region, log, rows, offset);
                }
            }
            case WalRecord.Schema _, WalRecord.WarmUp _ -> {}
        }
        if (!(record instanceof WalRecord.WarmUp)) {
            var batch =
                    verdict == ReplayRule.Verdict.APPLY && record instanceof WalRecord.Rows rows
                            ? Optional.of(numbers(region).decode(rows, offset))
                            : Optional.<RowBatch>empty();
            log.records.put(offset.value(), new Landed(record, verdict, batch));
            batch.ifPresent(rows -> rowsByHost.merge(by.host(), (long) rows.rowCount(), Long::sum));
        }
    }

    SeriesNumberChecker numbers(RegionId region) {
        return numbers.computeIfAbsent(
                region, _ -> new SeriesNumberChecker(world, region, TestTables.HOST));
    }

    /// Returns how many records have named a series by its number alone.
    int dependentRecords() {
        return numbers.values().stream().mapToInt(SeriesNumberChecker::dependentCount).sum();
    }

    /// From now on the storage may be marked with the current format level.
    void allowCurrentLevel() {
        isMarked = true;
    }

    private void fenced(RegionId region, RegionLog log, WalRecord.Fence fence) {
        var epoch = fence.header().epoch();
        world.trace().log(world.nowNanos(), "fence " + region + " " + epoch + " " + fence.leader());
        var before = log.leaders.putIfAbsent(epoch, fence.leader());
        // This does not use `Node.equals`, because one of the mutations changes that.
        if (before != null && !before.incarnation().equals(fence.leader().incarnation())) {
            world.fail(
                    "two leaders under one epoch: region=%s epoch=%s leaders=%s,%s"
                            .formatted(region, epoch, before, fence.leader()));
        }
    }

    private void notifyListeners(WalRecord.Fence fence, SimProcess by) {
        var listeners = List.copyOf(fenceListeners);
        fenceListeners.clear();
        listeners.forEach(watch -> watch.fenced(fence, by));
    }

    private void wrote(RegionId region, RegionLog log, WalRecord.Rows rows, SimProcess by) {
        if (!isMarked && NumberedBatch.isNumbered(rows.batch())) {
            world.fail("a record has a form that the format level lacks: region=" + region);
        }
        var before = log.writers.putIfAbsent(rows.header().epoch(), by);
        if (before != null && before != by) {
            world.fail(
                    "two processes write under one epoch: region=%s epoch=%s hosts=%s,%s"
                            .formatted(region, rows.header().epoch(), before.host(), by.host()));
        }
    }

    private List<RegionId> parents(RegionId region) {
        return manifests == null
                ? List.of()
                : manifests.ancestry(region).map(Ancestry::parentIds).orElse(List.of());
    }

    private boolean isOfAncestor(RegionId region, IdempotencyKey key) {
        var seen = new HashSet<RegionId>();
        var waiting = new ArrayDeque<>(parents(region));
        for (var next = waiting.poll(); next != null; next = waiting.poll()) {
            var log = regions.get(next);
            if (log != null && log.applied.containsKey(key)) {
                return true;
            }
            parents(next).stream().filter(seen::add).forEach(waiting::add);
        }
        return false;
    }

    private void applied(RegionId region, RegionLog log, WalRecord.Rows rows, WalOffset offset) {
        if (replaced.contains(region)) {
            world.fail(
                    "a region has taken a write after its child: region=%s offset=%s"
                            .formatted(region, offset));
        }
        replaced.addAll(parents(region));
        if (rows.key().isPresent()) {
            var before = log.applied.putIfAbsent(rows.key().get(), offset.value());
            if (before != null) {
                world.fail(
                        "a write is in the log twice: region=%s key=%s offsets=%d,%s"
                                .formatted(region, rows.key().get(), before, offset));
            }
        }
    }

    @Override
    public void pruned(WalPartition partition, WalOffset below) {
        world.trace().log(world.nowNanos(), "pruned " + partition + " below " + below);
        if (manifests != null) {
            manifests.pruned(partition, below);
        }
    }

    private long numberedWrites;

    /// How many acknowledged batches a frontend has sent without tags.
    long numberedWrites() {
        return numberedWrites;
    }

    /// Checks that the record of an acknowledged write is in the log and that replay applies it.
    void acknowledged(RegionRequest.Write write, RegionRequest.Written written) {
        acknowledged++;
        numberedWrites += NumberedBatch.isNumbered(write.batch()) ? 1 : 0;
        var log = regions.get(write.region());
        if (write.key()
                .filter(key ->
                        (log == null || !log.applied.containsKey(key))
                                && isOfAncestor(write.region(), key))
                .isPresent()) {
            return; // the history checks that no row of it is missing
        }
        var landed = log == null ? null : log.records.get(written.offset().value());
        if (landed == null
                || landed.verdict != ReplayRule.Verdict.APPLY
                || !(landed.record instanceof WalRecord.Rows rows)
                || !rows.key().equals(write.key())) {
            world.fail(
                    "acknowledged, but not in the region: region=%s epoch=%s offset=%s record=%s"
                            .formatted(
                                    write.region(),
                                    write.epoch(),
                                    written.offset(),
                                    landed == null ? "none" : landed.verdict));
        } else if (log != null) {
            log.acknowledged++;
            log.lastAcknowledged = WalOffset.max(log.lastAcknowledged, written.offset());
            checkNothingSkipped(log, write, written.offset());
        }
    }

    /// Forgets the records that a recovery has given up: those that this manifest does not have.
    void giveUpLog(Manifest last) {
        var log = regions.computeIfAbsent(last.region(), _ -> new RegionLog());
        log.records.tailMap(last.flushed().value()).clear();
        log.applied.values().removeIf(offset -> offset >= last.flushed().value());
        log.rule = new ReplayRule(last.fenceEpoch());
    }

    /// Adds an unreadable record of the region.
    void addUnreadable(RegionId region, WalOffset offset) {
        regions.computeIfAbsent(region, _ -> new RegionLog()).unreadable.add(offset);
    }

    /// A leader whose fence lies before the unreadable record need not read it. A leader whose
    /// fence lies behind it has replayed the log up to there, so the record must have been given
    /// up, or be in files.
    private void checkNothingSkipped(RegionLog log, RegionRequest.Write write, WalOffset at) {
        for (var unreadable : log.unreadable) {
            if (unreadable.isBelow(at)
                    && unreadable.isBelow(fenced(log, write.epoch()))
                    && manifests != null
                    && !manifests.isSkippable(write.region(), unreadable)) {
                world.fail(
                        "an unreadable record was skipped: region=%s offset=%s"
                                .formatted(write.region(), unreadable));
            }
        }
    }

    /// Returns the offset at which an epoch took effect.
    private static WalOffset fenced(RegionLog log, Epoch epoch) {
        return log.records.entrySet().stream()
                .filter(entry -> entry.getValue().verdict == ReplayRule.Verdict.FENCE)
                .filter(entry -> entry.getValue().record.header().epoch().equals(epoch))
                .map(entry -> new WalOffset(entry.getKey()))
                .findFirst()
                .orElse(WalOffset.ZERO);
    }

    /// Returns how many writes of a region were acknowledged.
    long acknowledged(RegionId region) {
        return Optional.ofNullable(regions.get(region)).map(log -> log.acknowledged).orElse(0L);
    }

    /// Returns how many rows the datanode on a host has written.
    long rowsWritten(String host) {
        return rowsByHost.getOrDefault(host, 0L);
    }

    /// Returns the highest offset of the acknowledged writes of a region; empty if there is none.
    Optional<WalOffset> lastAcknowledged(RegionId region) {
        return Optional.ofNullable(regions.get(region))
                .filter(log -> log.acknowledged > 0)
                .map(log -> log.lastAcknowledged);
    }

    public long acknowledged() {
        return acknowledged;
    }

    /// Returns the batches that replay applies, in the order of their versions. A TRUNCATE is one
    /// without rows.
    List<RowBatch> appliedBatches(RegionId region) {
        var log = regions.get(region);
        return log == null
                ? List.of()
                : log.records.values().stream().flatMap(each -> each.batch.stream()).toList();
    }

    /// Returns whether replay applies a record of the region from `from` to below `to`.
    boolean hasApplied(RegionId region, WalOffset from, WalOffset to) {
        var log = regions.get(region);
        return log != null
                && log.records.subMap(from.value(), to.value()).values().stream()
                        .anyMatch(landed -> landed.verdict == ReplayRule.Verdict.APPLY);
    }

    /// Returns the fence that is in force.
    Optional<WalRecord.Fence> fence(RegionId region) {
        return effective(region, Long.MAX_VALUE);
    }

    /// Returns the epoch that is in force at an offset, by all records below it.
    Epoch epochAt(RegionId region, WalOffset at) {
        return effective(region, at.value()).map(f -> f.header().epoch()).orElse(Epoch.NONE);
    }

    private Optional<WalRecord.Fence> effective(RegionId region, long below) {
        var log = regions.get(region);
        if (log == null) {
            return Optional.empty();
        }
        return log.records.headMap(below, false).descendingMap().values().stream()
                .filter(landed -> landed.verdict == ReplayRule.Verdict.FENCE)
                .map(landed -> (WalRecord.Fence) landed.record)
                .findFirst();
    }

    /// Returns what the files of a manifest must have: all that replay applies below its flushed
    /// offset, without what was truncated or has expired.
    FlushedOffsets flushedOffsets(RegionId region, WalOffset flushed) {
        var offsets = new FlushedOffsets(new TreeSet<>(), new TreeSet<>());
        var log = regions.get(region);
        if (log != null) {
            log.records.forEach((offset, landed) ->
                    landed.batch.ifPresent(batch -> add(offset, batch, flushed, offsets)));
        }
        return offsets;
    }

    private static void add(long offset, RowBatch batch, WalOffset flushed, FlushedOffsets to) {
        boolean isTruncate = batch.rowCount() == 0;
        if (isTruncate) {
            to.required.clear();
        }
        // Replay reads a later TRUNCATE, so the manifest may still have the files.
        if (offset < flushed.value()) {
            if (isTruncate) {
                to.allowed.clear();
                return;
            }
            to.allowed.add(offset);
            if (!TestTables.isExpired(batch)) {
                to.required.add(offset);
            }
        }
    }

    void countFollowerRead() {
        followerReads++;
    }

    /// How many reads were sent to a follower that had said that it can answer.
    long followerReads() {
        return followerReads;
    }
}
