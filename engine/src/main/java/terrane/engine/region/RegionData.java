package terrane.engine.region;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.partition.PartitionExpr;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.PackedBatch;
import terrane.core.scan.Predicate;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.core.wal.IdempotencyKey;
import terrane.core.wal.IdempotencyWindow;
import terrane.core.wal.InheritedKeys;
import terrane.core.wal.ReplayRule;
import terrane.core.wal.UnflushedSum;
import terrane.core.wal.WalRecord;
import terrane.engine.manifest.IdleRange;
import terrane.engine.manifest.Lineage;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.memtable.Memtable;
import terrane.engine.memtable.MemtableSnapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/// The data of one region on one node: the files that its manifest lists, and the rows that the log
/// has added since.
///
/// One thread at a time applies records; any thread may call the other methods.
public final class RegionData implements AutoCloseable {
    private final ReentrantLock lock = new ReentrantLock();
    private final IdempotencyWindow keys;
    private Manifest manifest;
    private String digest = ""; // of the manifest; empty until first needed
    private TableSchema schema;
    private ReplayRule rule;
    private WalOffset applied;

    /// The offset of the last TRUNCATE that was applied. What is below it does not exist any more,
    /// although the manifest may list its files until the next flush.
    private WalOffset truncated = WalOffset.ZERO;

    /// The end of the region's last [IdleRange] that is on shared storage.
    private WalOffset released = WalOffset.ZERO;

    private DeletedTimes deleted;
    private Generation current;
    private @Nullable Flushing flushing;

    /// Until this replica leads.
    private @Nullable RecordSums sums = new RecordSums();

    private InheritedKeys inheritedKeys;

    /// Of a child, from the end of its parents until its manifest has their files.
    private @Nullable ParentMemory parents;

    private long droppedRows;
    private boolean closed;

    /// Rows since the last flush began, with the sum over their records.
    private static final class Generation {
        private final Memtable memtable;
        private UnflushedSum sum = UnflushedSum.NOTHING;

        private Generation(Memtable memtable) {
            this.memtable = memtable;
        }

        private void dropBelow(WalOffset offset, RecordSums sums) {
            memtable.dropBelow(offset);
            sum = sum.minus(sums.dropBelow(offset));
        }
    }

    /// What is on its way into a file: everything below `upTo` that no file has yet.
    ///
    /// @param fenceEpoch the epoch in force at `upTo`
    /// @param keys what is remembered of the log up to `upTo`
    public record Flushing(
            Memtable memtable,
            WalOffset upTo,
            Epoch fenceEpoch,
            TableSchema schema,
            IdempotencyWindow.Image keys,
            UnflushedSum sum,
            DeletedTimes deleted) {}

    /// The files and memtables that a scan reads, as of one moment.
    ///
    /// @param share of a region that a repartition has made
    /// @param hasForeignRows whether the memtables may have series of other shares too
    public record View(
            TableSchema schema,
            List<Manifest.DataFile> files,
            List<MemtableSnapshot> memtables,
            DeletedTimes deleted,
            WalOffset applied,
            Optional<PartitionExpr> share,
            boolean hasForeignRows) {
        /// The condition that a scan of some times must add, so that it reads no rows of other
        /// regions.
        public Optional<Predicate> shareCondition(TimeRange times) {
            return share.filter(_ ->
                            hasForeignRows
                                    || files.stream()
                                            .anyMatch(file ->
                                                    file.isPartial()
                                                            && file.times().overlaps(times)))
                    .map(own -> new Predicate.InShare(schema.tags().getFirst().id(), own));
        }

        /// Cover the times of all rows.
        public List<TimeRange> times() {
            return Stream.concat(
                            files.stream().map(Manifest.DataFile::times),
                            memtables.stream().map(MemtableSnapshot::times))
                    .filter(times -> !times.isEmpty())
                    .toList();
        }

        /// For a read that needs only some files.
        public View withFiles(java.util.function.Predicate<Manifest.DataFile> isNeeded) {
            var kept = files.stream().filter(isNeeded).toList();
            return new View(schema, kept, memtables, deleted, applied, share, hasForeignRows);
        }

        /// Without the unflushed records from an offset on.
        private View below(WalOffset end) {
            var kept = new ArrayList<MemtableSnapshot>();
            for (var memtable : memtables) {
                var part = memtable.below(end);
                if (kept.isEmpty() || part.batchCount() > 0) {
                    kept.add(part);
                }
            }
            return new View(schema, files, List.copyOf(kept), deleted, end, share, hasForeignRows);
        }

        /// Covers the times of all rows that were written or deleted from an offset on. Below
        /// format level 8 it may miss deletes that another replica has flushed.
        public List<TimeRange> timesSince(WalOffset since) {
            var times = new ArrayList<>(deleted.since(since));
            memtables.forEach(memtable -> times.addAll(memtable.timesSince(since)));
            files.stream()
                    .filter(file -> !file.lastOffset().isBelow(since))
                    .forEach(file -> times.add(new TimeRange(file.minTime(), file.maxTime())));
            return TimeRange.union(times);
        }
    }

    /// How far a replica is.
    public record Position(WalOffset applied, long manifestVersion, int schemaVersion) {}

    /// Opens the region as of a manifest. The caller must apply the log from `manifest.flushed()`
    /// on.
    public RegionData(Manifest manifest) {
        this.manifest = manifest;
        this.schema = manifest.schema();
        this.rule = new ReplayRule(manifest.fenceEpoch());
        this.applied = manifest.flushed();
        this.deleted = DeletedTimes.of(manifest.deletions());
        this.keys = IdempotencyWindow.of(manifest.keys());
        this.inheritedKeys = manifest.lineage().keys();
        this.current = new Generation(new Memtable(schema));
    }

    /// Begins behind a part of the log that has nothing for this region. Call it before the first
    /// record is applied.
    public void skip(IdleRange range) {
        lock.lock();
        try {
            Invariant.check(
                    range.continues(manifest) && applied.equals(manifest.flushed()),
                    "skipped a range at which replay does not begin: range=%s",
                    range);
            rule = new ReplayRule(range.fenceEpoch());
            applied = range.to();
            released = range.to();
        } finally {
            lock.unlock();
        }
    }

    /// An [IdleRange] of this region that ends at this offset is on shared storage now.
    public void release(WalOffset to) {
        lock.lock();
        try {
            released = WalOffset.max(released, to);
        } finally {
            lock.unlock();
        }
    }

    /// Where a replica that is opened now begins to replay. The log below may be pruned.
    public WalOffset neededFrom() {
        lock.lock();
        try {
            return WalOffset.max(manifest.flushed(), released);
        } finally {
            lock.unlock();
        }
    }

    /// Applies a record by the replay rule.
    ///
    /// @param decoded the record's batch where the caller has it already
    /// @return what became of it
    /// @throws TerraneException.Corrupt if the record cannot be part of this region: the replica
    ///   must stop
    public ReplayRule.Verdict apply(
            WalOffset offset, WalRecord record, Optional<PackedBatch> decoded) {
        lock.lock();
        try {
            Invariant.check(
                    !closed, "record applied to a closed region: region=%s", manifest.region());
            var verdict = rule.verdict(record);
            if (verdict == ReplayRule.Verdict.APPLY) {
                applyNow(offset, record, decoded);
            }
            rule = rule.next(record);
            applied = WalOffset.max(applied, offset.next());
            return verdict;
        } finally {
            lock.unlock();
        }
    }

    private void applyNow(WalOffset offset, WalRecord record, Optional<PackedBatch> decoded) {
        switch (record) {
            case WalRecord.Rows rows -> {
                var batch =
                        NumberedBatch.isNumbered(rows.batch())
                                ? applyNumbered(offset, rows, decoded.isPresent())
                                : applyPlain(offset, decoded.orElseGet(() -> decode(rows)));
                var sum = UnflushedSum.of(rows, batch.rowCount());
                current.sum = current.sum.plus(sum);
                if (sums != null) {
                    sums.add(offset, sum);
                }
                rows.key().ifPresent(key -> keys.add(key, offset));
            }
            case WalRecord.Schema changed -> alter(changed.schema());
            case WalRecord.Fence _, WalRecord.WarmUp _ -> {}
        }
    }

    private PackedBatch applyPlain(WalOffset offset, PackedBatch batch) {
        if (batch.isTruncate()) {
            truncated = offset;
            keys.forgetContent();
            inheritedKeys = inheritedKeys.withoutContent();
            deleted = DeletedTimes.NONE;
            current.memtable.dropBelow(offset);
        } else {
            current.memtable.append(offset, batch);
            deleted = batch.isDelete() ? deleted.with(offset, batch) : deleted;
        }
        return batch;
    }

    /// @param isChecked whether this replica has made the record of a batch that it has checked
    /// @return the rows of the record
    private PackedBatch applyNumbered(WalOffset offset, WalRecord.Rows record, boolean isChecked) {
        var batch = NumberedBatch.decode(record.batch());
        if (!isChecked) {
            checkFits(() -> Memtable.check(batch, schema));
        }
        droppedRows +=
                current.memtable.append(
                        offset, record.header().epoch(), batch, hasSkippedBelow(offset));
        deleted = batch.rows().isDelete() ? deleted.with(offset, batch.rows()) : deleted;
        return batch.rows();
    }

    /// Whether an operator has given up a record that replay would have applied before this one.
    private boolean hasSkippedBelow(WalOffset offset) {
        return manifest.skipped().stream()
                .anyMatch(each -> each.isBelow(offset) && !each.isBelow(manifest.flushed()));
    }

    private PackedBatch decode(WalRecord.Rows rows) {
        var batch = PackedBatch.read(rows.batch());
        checkFits(() -> Memtable.check(batch, schema));
        return batch;
    }

    /// Checks the values too. The leader did that before the record came into the log, so a value
    /// that does not fit was damaged since, and would stop every later flush.
    private static void checkFits(Runnable check) {
        try {
            check.run();
        } catch (TerraneException.Rejected e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_RECORD, "log record does not fit its table: " + e.text(), e);
        }
    }

    /// See [Memtable#findNumbers].
    public int[] findNumbers(Epoch epoch, long dictionary, PackedBatch batch) {
        lock.lock();
        try {
            return current.memtable.findNumbers(epoch, dictionary, batch);
        } finally {
            lock.unlock();
        }
    }

    /// See [Memtable#hasNumbers].
    public boolean hasNumbers(Epoch epoch, long dictionary, int[] numbers) {
        lock.lock();
        try {
            return current.memtable.hasNumbers(epoch, dictionary, numbers);
        } finally {
            lock.unlock();
        }
    }

    /// How many rows replay has dropped, because a skipped record defined their series.
    public long droppedRows() {
        lock.lock();
        try {
            return droppedRows;
        } finally {
            lock.unlock();
        }
    }

    private void alter(TableSchema next) {
        if (next.version() > schema.version()) {
            schema = next;
            current.memtable.alter(next);
        }
    }

    /// Nothing of this region lies between the applied offset and `position`.
    public void reached(WalOffset position) {
        lock.lock();
        try {
            applied = WalOffset.max(applied, position);
        } finally {
            lock.unlock();
        }
    }

    /// Everything of this region below it is applied.
    public WalOffset applied() {
        lock.lock();
        try {
            return applied;
        } finally {
            lock.unlock();
        }
    }

    /// The highest epoch that has fenced.
    public Epoch inForce() {
        lock.lock();
        try {
            return rule.inForce();
        } finally {
            lock.unlock();
        }
    }

    public TableSchema schema() {
        lock.lock();
        try {
            return schema;
        } finally {
            lock.unlock();
        }
    }

    public Manifest manifest() {
        lock.lock();
        try {
            return manifest;
        } finally {
            lock.unlock();
        }
    }

    /// See [ManifestCodec#digest]; made once for each version, because it is long where many keys
    /// are remembered, and a handover waits for it.
    public String manifestDigest() {
        lock.lock();
        try {
            if (digest.isEmpty()) {
                digest = ManifestCodec.digest(manifest);
            }
            return digest;
        } finally {
            lock.unlock();
        }
    }

    public Optional<WalOffset> find(IdempotencyKey key) {
        lock.lock();
        try {
            return keys.find(key);
        } finally {
            lock.unlock();
        }
    }

    /// Below it keys may have been forgotten.
    public WalOffset keyFloor() {
        lock.lock();
        try {
            return keys.floor();
        } finally {
            lock.unlock();
        }
    }

    /// The sum over everything that is applied and that the manifest's files do not have.
    public UnflushedSum unflushed() {
        lock.lock();
        try {
            return flushing == null ? current.sum : current.sum.plus(flushing.sum());
        } finally {
            lock.unlock();
        }
    }

    /// Bytes of memory that unflushed rows take.
    public long memoryBytes() {
        lock.lock();
        try {
            long waiting = flushing == null ? 0 : flushing.memtable().sizeBytes();
            return waiting + current.memtable.sizeBytes();
        } finally {
            lock.unlock();
        }
    }

    /// @throws TerraneException.Unavailable if the manifest does not list the files of the region's
    ///   parents yet
    public void checkNotPending() {
        var latest = manifest();
        if (latest.lineage().isPending()) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the region waits for the files of the regions that it replaces: region=%s",
                    latest.region());
        }
    }

    /// Of the memtable that has the most.
    public int seriesInMemory() {
        lock.lock();
        try {
            return memtables().stream().mapToInt(Memtable::seriesCount).max().orElse(0);
        } finally {
            lock.unlock();
        }
    }

    /// As [#memoryBytes], by [Memtable#metricSeriesBytes].
    public long metricSeriesBytes() {
        lock.lock();
        try {
            long waiting = flushing == null ? 0 : flushing.memtable().metricSeriesBytes();
            return waiting + current.memtable.metricSeriesBytes();
        } finally {
            lock.unlock();
        }
    }

    /// As [#memoryBytes], by [Memtable#flushWeightBytes].
    public long flushWeightBytes() {
        lock.lock();
        try {
            long waiting = flushing == null ? 0 : flushing.memtable().flushWeightBytes();
            return waiting + current.memtable.flushWeightBytes();
        } finally {
            lock.unlock();
        }
    }

    /// The files of the manifest without those that a TRUNCATE has emptied.
    public List<Manifest.DataFile> files() {
        lock.lock();
        try {
            return manifest.files().stream()
                    .filter(file -> !file.lastOffset().isBelow(truncated))
                    .toList();
        } finally {
            lock.unlock();
        }
    }

    /// Covers the times of the deletes that no file has yet.
    public List<TimeRange> unflushedDeletes() {
        lock.lock();
        try {
            return deleted.since(manifest.flushed());
        } finally {
            lock.unlock();
        }
    }

    /// Rows in files and in memory; duplicates that are not merged yet count each.
    public long rowCount() {
        lock.lock();
        try {
            long inFiles = files().stream().mapToLong(Manifest.DataFile::ownRowCount).sum();
            return inFiles + memtables().stream().mapToLong(Memtable::rowCount).sum();
        } finally {
            lock.unlock();
        }
    }

    /// What is there at this moment, whole.
    public View view() {
        lock.lock();
        try {
            Invariant.check(!closed, "scan of a closed region: region=%s", manifest.region());
            var snapshots =
                    memtables().stream()
                            .flatMap(memtable -> memtable.snapshots().stream())
                            .toList();
            var share =
                    manifest.lineage()
                            .ancestry()
                            .map(ancestry -> ancestry.share(manifest.region()));
            if (parents == null || !truncated.equals(WalOffset.ZERO)) {
                return new View(schema, files(), snapshots, deleted, applied, share, false);
            }
            boolean hasSiblings = manifest.lineage().ancestry().orElseThrow().heirs().size() > 1;
            var all = Stream.concat(parents.memtables().stream(), snapshots.stream()).toList();
            return new View(schema, parents.files(), all, deleted, applied, share, hasSiblings);
        } finally {
            lock.unlock();
        }
    }

    public Position position() {
        lock.lock();
        try {
            return new Position(applied, manifest.version(), schema.version());
        } finally {
            lock.unlock();
        }
    }

    /// For a follower: what the leader had at a position, or more.
    ///
    /// @param isExact whether the view must have nothing that a leader may not have applied yet
    /// @throws TerraneException.Unavailable if this replica cannot show that
    public View viewAt(Position leader, boolean isExact) {
        lock.lock();
        try {
            checkCanShow(leader, isExact);
            return isExact ? view().below(appliedByLeader(leader)) : view();
        } finally {
            lock.unlock();
        }
    }

    /// Throws as [#viewAt].
    public void checkCanShow(Position leader, boolean isExact) {
        lock.lock();
        try {
            var obstacle = obstacle(leader, isExact);
            if (obstacle.isPresent()) {
                throw TerraneException.unavailable(
                        ErrorCode.NOT_READY,
                        "the follower %s: region=%s",
                        obstacle.get(),
                        manifest.region());
            }
        } finally {
            lock.unlock();
        }
    }

    /// A leader has applied what it has flushed, also after it gave the position.
    private WalOffset appliedByLeader(Position leader) {
        return WalOffset.max(leader.applied(), manifest.flushed());
    }

    /// The manifest counts too: the files of an older one may have been merged and deleted.
    private boolean hasReached(Position leader) {
        return !applied.isBelow(leader.applied()) && manifest.version() >= leader.manifestVersion();
    }

    private Optional<String> obstacle(Position leader, boolean isExact) {
        if (closed) {
            return Optional.of("is closed");
        }
        if (!hasReached(leader)) {
            return Optional.of("lags behind the leader");
        }
        if (manifest.lineage().isPending() || manifest.lineage().ending() != Lineage.Ending.NONE) {
            return Optional.of("is of a region that splits or merges");
        }
        if (manifest.skipped().stream().anyMatch(each -> !each.isBelow(manifest.flushed()))) {
            return Optional.of("may have applied a record that an operator gave up");
        }
        boolean isTruncated =
                !truncated.equals(WalOffset.ZERO) && !truncated.isBelow(appliedByLeader(leader));
        boolean isAltered =
                schema.version() > Math.max(leader.schemaVersion(), manifest.schema().version());
        return isExact && (isTruncated || isAltered)
                ? Optional.of("has applied a later TRUNCATE or ALTER TABLE")
                : Optional.empty();
    }

    /// Those with rows that exist, the older first. The caller holds the lock.
    private List<Memtable> memtables() {
        return flushing == null || flushing.upTo().compareTo(truncated) <= 0
                ? List.of(current.memtable)
                : List.of(flushing.memtable(), current.memtable);
    }

    /// Takes everything applied aside for a flush, or says again what an earlier flush that failed
    /// took aside: there is one at a time, and it is repeated until it succeeds. No later record
    /// may use a series number that an applied one has defined.
    ///
    /// @return empty if there is nothing to flush
    public Optional<Flushing> beginFlush() {
        lock.lock();
        try {
            checkNotPending(); // the flush would drop deletes of rows that only the parents have
            if (flushing == null && !current.sum.equals(UnflushedSum.NOTHING)) {
                flushing =
                        new Flushing(
                                current.memtable,
                                applied,
                                rule.inForce(),
                                schema,
                                keys.image(),
                                current.sum,
                                deleted);
                current = new Generation(new Memtable(schema));
            }
            return Optional.ofNullable(flushing);
        } finally {
            lock.unlock();
        }
    }

    /// Whether [#beginFlush] will say again what an earlier flush took aside.
    public boolean isFlushing() {
        lock.lock();
        try {
            return flushing != null;
        } finally {
            lock.unlock();
        }
    }

    /// The rows that were taken aside are in the files of `next`, which has been created.
    public void endFlush(Manifest next) {
        lock.lock();
        try {
            take(next);
            releaseFlushing();
            flushing = null;
        } finally {
            lock.unlock();
        }
    }

    /// The caller holds the lock.
    private void releaseFlushing() {
        if (flushing != null) {
            flushing.memtable().release();
        }
    }

    /// What a manifest says that advances the flushed offset of a replica without unflushed
    /// records, or empty if there are some.
    public Optional<Flushing> idle() {
        lock.lock();
        try {
            return flushing != null || !current.sum.equals(UnflushedSum.NOTHING)
                    ? Optional.empty()
                    : Optional.of(
                            new Flushing(
                                    current.memtable,
                                    applied,
                                    rule.inForce(),
                                    schema,
                                    keys.image(),
                                    UnflushedSum.NOTHING,
                                    deleted));
        } finally {
            lock.unlock();
        }
    }

    /// For a follower: adopts a manifest version that the leader has created, and drops the rows
    /// that are in its files. The result is the same as if the follower had been opened with this
    /// version and had read the log up to the same offset.
    ///
    /// @return false, without a change, if this replica has not applied the log up to the version's
    ///   flushed offset
    public boolean catchUpWith(Manifest next) {
        lock.lock();
        try {
            if (applied.isBelow(next.flushed()) || sums == null || closed) {
                return false;
            }
            if (next.version() > manifest.version()) {
                current.dropBelow(next.flushed(), sums);
                take(next);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    /// This replica leads from now on: its own flushes write the rows in memory to files.
    public void lead() {
        lock.lock();
        try {
            sums = null;
        } finally {
            lock.unlock();
        }
    }

    /// A later version with the same rows in files: a claim, or an advance of an idle region.
    public void adopt(Manifest next) {
        lock.lock();
        try {
            Invariant.check(
                    next.version() > manifest.version(),
                    "manifest went back: region=%s version=%d",
                    next.region(),
                    next.version());
            take(next);
        } finally {
            lock.unlock();
        }
    }

    /// The caller holds the lock.
    private void take(Manifest next) {
        if (!next.lineage().isPending()
                && !next.lineage().keys().equals(manifest.lineage().keys())) {
            useKeys(next.lineage().keys());
        }
        parents = next.lineage().isPending() ? parents : null;
        manifest = next;
        digest = "";
    }

    private void useKeys(InheritedKeys inherited) {
        inheritedKeys = truncated.equals(WalOffset.ZERO) ? inherited : inherited.withoutContent();
    }

    /// Whether this is a child that has nothing of its parents yet, and so must not serve.
    public boolean awaitsParents() {
        lock.lock();
        try {
            return manifest.lineage().isPending() && parents == null;
        } finally {
            lock.unlock();
        }
    }

    /// For the children of a region that applies no more rows.
    public ParentMemory.Parent asParent() {
        lock.lock();
        try {
            return new ParentMemory.Parent(view(), keys, inheritedKeys);
        } finally {
            lock.unlock();
        }
    }

    /// Goes on with the rows and keys of the parents, unless this replica has them already.
    public void continueFrom(ParentMemory ended) {
        lock.lock();
        try {
            if (awaitsParents()) {
                parents = ended;
                useKeys(ended.keys());
            }
        } finally {
            lock.unlock();
        }
    }

    /// False if this replica goes on with other writes than the final manifests of its parents
    /// have.
    public boolean agreesWith(List<Manifest> sealed) {
        ParentMemory memory;
        lock.lock();
        try {
            memory = parents;
        } finally {
            lock.unlock();
        }
        return memory == null || memory.matches(sealed);
    }

    public InheritedKeys inheritedKeys() {
        lock.lock();
        try {
            return inheritedKeys;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            releaseFlushing();
            current.memtable.release();
        } finally {
            lock.unlock();
        }
    }
}
