package terrane.datanode.replica;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.catalog.Restoration;
import terrane.core.recovery.LostLog;
import terrane.core.repartition.Ancestry;
import terrane.core.time.Clock;
import terrane.core.wal.IdempotencyWindow;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.datanode.wal.PartitionProducer;
import terrane.datanode.wal.WalClientPool;
import terrane.engine.manifest.InheritedFiles;
import terrane.engine.manifest.Lineage;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestBundleStore;
import terrane.engine.manifest.ManifestStore;
import terrane.engine.manifest.ManifestWriteResult;
import terrane.engine.manifest.RegionCopy;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.recovery.RecoveryStore;
import terrane.engine.storage.ObjectStore;
import terrane.engine.wal.Wal;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;

/// Opens region replicas on this datanode from shared storage and the log. Also takes over a region
/// that its last leader did not hand over: [#claim] its manifest, then [#fence] its log.
public final class RegionOpener {
    /// How long one manifest version is tried while storage does not reply. The metasrv repeats the
    /// instruction.
    private static final Duration MANIFEST_TIMEOUT = Duration.ofSeconds(5);

    /// How long a new leader waits for the outcome of its fence.
    private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(10);

    /// Enough records of a usual size, 140 KB, to open connections and compile the code.
    private static final int WARM_UP_RECORDS = 20;

    private static final int WARM_UP_BYTES = 7_000;

    /// The versions of restored rows are below the number of files of a region.
    private static final long FILLED_MAX = 10_000;

    private static final long FILLED_AT_ONCE = 512;

    private final ClusterId cluster;
    private final Node node;
    private final ObjectStore store;
    private final ManifestBundleStore bundles;
    private final Wal wal;
    private final Clock clock;
    private final Randomness randomness;
    private final RegionMap regionMap;
    private final WalClientPool walClients;
    private final ReplicaFactory factory;
    private final BiPredicate<RegionId, Epoch> hasNoSuccessor;

    /// One for each region that is being opened: as many as instructions are handled at most.
    private final Map<RegionId, OpeningLock> locks = new HashMap<>();

    public interface ReplicaFactory {
        RegionReplica create(ProcedureId procedure, Manifest manifest, ManifestStore manifests);
    }

    /// @param hasNoSuccessor whether it is proved that no higher epoch has had the region yet
    public RegionOpener(
            ClusterId cluster,
            Node node,
            ObjectStore store,
            Wal wal,
            Clock clock,
            Randomness randomness,
            RegionMap regionMap,
            WalClientPool walClients,
            ReplicaFactory factory,
            BiPredicate<RegionId, Epoch> hasNoSuccessor) {
        this.hasNoSuccessor = hasNoSuccessor;
        this.cluster = cluster;
        this.node = node;
        this.store = store;
        this.bundles = new ManifestBundleStore(store);
        this.wal = wal;
        this.clock = clock;
        this.randomness = randomness;
        this.regionMap = regionMap;
        this.walClients = walClients;
        this.factory = factory;
    }

    // ------------------------------------------------------------ one at a time

    /// The right to open a region on this datanode. Close it.
    public final class OpeningLock implements AutoCloseable {
        private final RegionId region;
        private final ReentrantLock lock = new ReentrantLock();
        private int users;

        private OpeningLock(RegionId region) {
            this.region = region;
        }

        @Override
        public void close() {
            lock.unlock();
            leave(this);
        }
    }

    /// Blocks while another thread opens the region.
    public OpeningLock lock(RegionId region) throws InterruptedException {
        var opening = enter(region);
        try {
            opening.lock.lockInterruptibly();
            return opening;
        } catch (InterruptedException e) {
            leave(opening);
            throw e;
        }
    }

    private OpeningLock enter(RegionId region) {
        synchronized (locks) {
            var opening = locks.computeIfAbsent(region, OpeningLock::new);
            opening.users++;
            return opening;
        }
    }

    private void leave(OpeningLock opening) {
        synchronized (locks) {
            opening.users--;
            if (opening.users == 0) {
                locks.remove(opening.region);
            }
        }
    }

    /// How many regions are being opened.
    public int openingCount() {
        synchronized (locks) {
            return locks.size();
        }
    }

    // ------------------------------------------------------------ replicas

    /// Opens a replica at the latest manifest, which follows the log from there. The caller holds
    /// the region's [OpeningLock].
    public RegionReplica follow(ProcedureId procedure, RegionId region, WalPartition partition)
            throws InterruptedException {
        var manifests = manifests(region);
        var latest = latestManifest(manifests, region);
        if (!latest.wal().equals(partition)) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the region is moving to a topic that replaces a lost one: region=%s",
                    region);
        }
        var replica = factory.create(procedure, latest, manifests);
        regionMap.put(replica);
        replica.follow(walClients.distributor(partition));
        return replica;
    }

    /// Creates a replica at a manifest version that this datanode has claimed. The caller holds the
    /// region's [OpeningLock].
    public RegionReplica create(ProcedureId procedure, Manifest claimed) {
        return factory.create(procedure, claimed, manifests(claimed.region()));
    }

    /// Loads the latest manifest into a following replica, which then forgets the rows that are in
    /// files.
    ///
    /// @return false if the replica has not read as far as that manifest; it is unchanged
    public boolean loadLatestManifest(RegionReplica replica) throws InterruptedException {
        return replica.data().catchUpWith(latestManifest(replica.manifests(), replica.region()));
    }

    // ------------------------------------------------------------ manifests

    public ManifestBundleStore bundles() {
        return bundles;
    }

    public ManifestStore manifests(RegionId region) {
        return inFolder(region).with(bundles);
    }

    /// Saves the search for a bundle if the region is a copy or a child, which none has.
    public ManifestStore manifests(Instruction.Claim claim, Optional<Ancestry> repartition) {
        boolean isChild =
                repartition.filter(each -> each.children().contains(claim.region())).isPresent();
        return isChild || claim.origin().isPresent()
                ? inFolder(claim.region())
                : manifests(claim.region());
    }

    private ManifestStore inFolder(RegionId region) {
        return new ManifestStore(
                store, cluster, new RegionPaths(region), clock, randomness, MANIFEST_TIMEOUT);
    }

    /// @throws TerraneException.Unavailable if the region has no manifest yet
    /// @throws TerraneException.Rejected if the topic is not the one that the manifest was written
    ///   for
    public Manifest latestManifest(ManifestStore manifests, RegionId region)
            throws InterruptedException {
        var latest =
                manifests
                        .latest()
                        .orElseThrow(() ->
                                TerraneException.unavailable(
                                        ErrorCode.NOT_READY,
                                        "the region has no manifest yet: region=%s",
                                        region));
        checkTopic(latest, wal.topicId(latest.wal().topic()));
        return latest;
    }

    private static void checkTopic(Manifest manifest, String topicId) {
        if (!topicId.equals(manifest.walTopicId())) {
            throw lost(manifest);
        }
    }

    private static TerraneException lost(Manifest manifest) {
        return TerraneException.rejected(
                ErrorCode.WAL_LOST, "%s", LostLog.text(manifest.region(), manifest.wal()));
    }

    /// A missing topic is lost only if a manifest names it. Otherwise it may be so new that the
    /// broker does not know it yet.
    private String topicId(ManifestStore manifests, WalPartition partition)
            throws InterruptedException {
        try {
            return wal.topicId(partition.topic());
        } catch (TerraneException.Unavailable e) {
            var latest =
                    e.code() == ErrorCode.WAL_LOST
                            ? manifests.latest()
                            : Optional.<Manifest>empty();
            throw latest.filter(manifest -> manifest.wal().equals(partition))
                    .map(RegionOpener::lost)
                    .orElse(e);
        }
    }

    /// Whether a successor is another topic than the one that `terrane recover wal` created.
    private boolean isRecreated(WalPartition successor, String topicId)
            throws InterruptedException {
        return new RecoveryStore(store)
                .replacement(successor)
                .filter(made -> !made.topicId().equals(topicId))
                .isPresent();
    }

    /// The next recovery takes such a successor for lost, and the log of this region with it. It
    /// would give up what the region has written there.
    private static void checkSuccessor(
            Manifest latest, WalPartition partition, boolean isRecreated) {
        if (isRecreated && partition.succeeds(latest.wal())) {
            throw lost(latest);
        }
    }

    /// The content of a claimed version.
    ///
    /// @param end of the instruction's partition before the fence, if that replaces a lost one
    private static Manifest claimed(
            Manifest latest, Instruction.Claim instruction, String topicId, WalOffset end) {
        var next =
                instruction.wal().succeeds(latest.wal())
                        ? moved(latest, instruction, topicId, end)
                        : latest;
        checkTopic(next, topicId);
        return instruction.skip().map(next::withSkipped).orElse(next);
    }

    /// The claimed version of a parent says that it has ended. That of a child must be this
    /// repartition's.
    private static Manifest within(Ancestry ancestry, Manifest claimed) {
        if (ancestry.parentIds().contains(claimed.region())) {
            return claimed.with(claimed.lineage().with(Lineage.Ending.ENDED));
        }
        if (!claimed.lineage().ancestry().equals(Optional.of(ancestry))) {
            throw TerraneException.rejected(
                    ErrorCode.CATALOG_LOST,
                    "the storage has another region of this id, so the catalog is older; run"
                            + " 'terrane recover catalog': region=%s",
                    claimed.region());
        }
        return claimed;
    }

    /// Gives up the lost log, which may have been the only place of the latest schema.
    private static Manifest moved(
            Manifest latest, Instruction.Claim instruction, String topicId, WalOffset end) {
        var schema =
                instruction.schema().version() > latest.schema().version()
                        ? instruction.schema()
                        : latest.schema();
        return new Manifest(
                latest.cluster(),
                latest.region(),
                latest.version(),
                latest.writer(),
                instruction.wal(),
                topicId,
                schema,
                end,
                latest.fenceEpoch(),
                latest.files(),
                latest.keys(),
                latest.skipped(),
                latest.holds(),
                latest.lineage(),
                latest.deletions());
    }

    /// Claims the manifest: after this, no leader of a lower epoch can create a version. The
    /// claimed version also lists the unreadable record that the operator gave up, if the
    /// instruction names one, see [Manifest#withSkipped]. If the instruction's partition replaces
    /// the manifest's, the claimed version begins at the end of the new one.
    ///
    /// @throws TerraneException.Rejected if a leader of a higher epoch has claimed it
    /// @param repartition if it has made the region, or has ended it
    public Manifest claim(
            ManifestStore manifests, Instruction.Claim instruction, Optional<Ancestry> repartition)
            throws InterruptedException {
        // Before the claim, so that no version is created while the log does not reply. One request
        // only, because a failover claims many regions at once.
        var region = instruction.region();
        var partition = instruction.wal();
        var topicId = topicId(manifests, partition);
        if (repartition.isEmpty() && instruction.origin().isEmpty() && isFirst(instruction)) {
            var initial = initialManifest(instruction, topicId, repartition);
            var first = manifests.tryCreateFirst(instruction.epoch(), node.incarnation(), initial);
            // Again, because this process may have been suspended before the create.
            if (first.isPresent() && isFirst(instruction)) {
                return first.get();
            }
        }
        var end = partition.generation() > 0 ? wal.end(partition) : WalOffset.ZERO;
        boolean isRecreated = partition.generation() > 0 && isRecreated(partition, topicId);
        var result =
                manifests.claim(
                        instruction.epoch(),
                        node.incarnation(),
                        () -> initialManifest(instruction, topicId, repartition),
                        latest -> {
                            checkSuccessor(latest, partition, isRecreated);
                            var next = claimed(latest, instruction, topicId, end);
                            return repartition.map(ancestry -> within(ancestry, next)).orElse(next);
                        });
        return switch (result) {
            case ManifestWriteResult.Created created -> created.manifest();
            case ManifestWriteResult.Superseded superseded ->
                    throw TerraneException.rejected(
                            ErrorCode.NOT_THE_LEADER,
                            "a later leader has claimed the region: region=%s epoch=%s latest=%s",
                            region,
                            instruction.epoch(),
                            superseded.latest().writer().epoch());
            case ManifestWriteResult.Lost _, ManifestWriteResult.Unknown _ ->
                    throw TerraneException.unavailable(
                            ErrorCode.STORAGE_UNAVAILABLE,
                            "the manifest could not be claimed yet: region=%s epoch=%s",
                            region,
                            instruction.epoch());
        };
    }

    /// Whether no other datanode can have claimed the region so far.
    private boolean isFirst(Instruction.Claim instruction) {
        return instruction.epoch().equals(Epoch.NONE.next())
                && hasNoSuccessor.test(instruction.region(), instruction.epoch());
    }

    /// Copies the files that a new region begins with, for some seconds.
    ///
    /// @return how far that is; empty if the region has a manifest, or all files for its first one
    public Optional<Instruction.Copying> copyFiles(Instruction.Claim instruction, Duration timeout)
            throws InterruptedException {
        if (instruction.origin().isEmpty() || inFolder(instruction.region()).latest().isPresent()) {
            return Optional.empty();
        }
        var progress = copy(instruction, instruction.origin().get()).run(timeout);
        return progress.isDone()
                ? Optional.empty()
                : Optional.of(
                        new Instruction.Copying(
                                instruction.epoch(), progress.copied(), progress.files()));
    }

    private RegionCopy copy(Instruction.Claim instruction, Instruction.Origin origin)
            throws InterruptedException {
        return RegionCopy.open(
                store, clock, origin.folder(), origin.manifestVersion(), instruction.region());
    }

    /// No record of the region exists before its first fence. So the log's end at any time before
    /// that fence is a valid start for replay.
    private Manifest initialManifest(
            Instruction.Claim instruction, String topicId, Optional<Ancestry> repartition)
            throws InterruptedException {
        var region = instruction.region();
        var ancestry = repartition.filter(each -> each.children().contains(region));
        if (ancestry.isEmpty() && instruction.epoch().value() >= Restoration.EPOCHS) {
            checkNotReplaced(region);
        }
        var partition = instruction.wal();
        List<Manifest.DataFile> files =
                instruction.origin().isPresent()
                        ? copy(instruction, instruction.origin().get()).files()
                        : List.of();
        long last = files.stream().mapToLong(file -> file.lastOffset().value()).max().orElse(-1);
        var end =
                endAbove(ancestry.isPresent() ? InheritedFiles.VERSIONS : last, region, partition);
        return firstVersion(
                instruction,
                topicId,
                end,
                files,
                ancestry.map(Lineage::pending).orElse(Lineage.NONE));
    }

    /// @param end of the log, at some time before the region's first fence
    Manifest firstVersion(
            Instruction.Claim instruction,
            String topicId,
            WalOffset end,
            List<Manifest.DataFile> files,
            Lineage lineage) {
        return new Manifest(
                cluster,
                instruction.region(),
                1,
                new Manifest.Writer(Epoch.NONE, node.incarnation(), 0),
                instruction.wal(),
                topicId,
                instruction.schema(),
                end,
                Epoch.NONE,
                files,
                new IdempotencyWindow.Image(end, List.of()),
                List.of(),
                List.of(),
                lineage,
                List.of());
    }

    /// A restored catalog may name a region that was split and deleted since. It must not open
    /// empty.
    private void checkNotReplaced(RegionId region) throws InterruptedException {
        for (var other : RegionPaths.findAll(store, region.table())) {
            var lineage = manifests(other).latest().map(Manifest::lineage).orElse(Lineage.NONE);
            if (!lineage.isPending()
                    && lineage.ancestry()
                            .filter(ancestry -> ancestry.rule().place(region.number()).isEmpty())
                            .isPresent()) {
                throw TerraneException.rejected(
                        ErrorCode.CATALOG_LOST,
                        "the region was split or merged after the catalog was saved; run 'terrane"
                                + " recover catalog': region=%s",
                        region);
            }
        }
    }

    /// Returns an end of the log that is above the versions of all rows in the files, because rows
    /// that are written from now on must replace those. Files of a snapshot are of the same
    /// partition. Those of a backup or a parent have small versions; only a new log may have to be
    /// filled up to them.
    private WalOffset endAbove(long last, RegionId region, WalPartition partition)
            throws InterruptedException {
        var end = wal.end(partition);
        if (last - end.value() > FILLED_MAX) {
            throw TerraneException.corrupt(
                    ErrorCode.WAL_PRUNED,
                    "the log ends below the files that the region begins with, so its topic was"
                            + " created again: region=%s end=%s files=%d",
                    region,
                    end,
                    last);
        }
        while (end.value() <= last) {
            var header = new WalRecord.Header(region, Epoch.NONE, 0);
            var filling = new WalRecord.WarmUp(header, new byte[0]);
            var producer = walClients.producer(partition);
            var appended =
                    LongStream.rangeClosed(
                                    end.value(), Math.min(last, end.value() + FILLED_AT_ONCE - 1))
                            .mapToObj(_ -> append(producer, filling))
                            .toList();
            for (var each : appended) {
                await(each, region);
            }
            end = wal.end(partition);
        }
        return end;
    }

    /// Deletes all files and manifests of a dropped region.
    public void deleteAll(RegionId region) throws InterruptedException {
        bundles.unpackAround(region);
        new RegionPaths(region).deleteAll(store);
    }

    // ------------------------------------------------------------ the log

    /// Appends the fence by which this datanode becomes the leader, and waits until Kafka has
    /// acknowledged it.
    ///
    /// @throws TerraneException.Uncertain if the fence may or may not reach the log
    public void fence(
            PartitionProducer producer, RegionId region, Epoch epoch, long manifestVersion)
            throws InterruptedException {
        var header = new WalRecord.Header(region, epoch, 1);
        var fence = new WalRecord.Fence(header, node, manifestVersion, Optional.empty());
        await(append(producer, fence), region);
    }

    /// Appends records that replay ignores, so that the first write does not have to open
    /// connections. For a producer that was used before, one record is enough: Kafka may have
    /// closed the connection meanwhile.
    public void warmUp(PartitionProducer producer, RegionId region) throws InterruptedException {
        var header = new WalRecord.Header(region, Epoch.NONE, 0);
        int records = producer.isUsed() ? 1 : WARM_UP_RECORDS;
        var appended = new ArrayList<CompletableFuture<WalOffset>>();
        for (int i = 0; i < records; i++) {
            appended.add(append(producer, new WalRecord.WarmUp(header, new byte[WARM_UP_BYTES])));
        }
        for (var each : appended) { // sent together, so that they share round trips
            await(each, region);
        }
    }

    private CompletableFuture<WalOffset> append(PartitionProducer producer, WalRecord record) {
        var appended = new CompletableFuture<WalOffset>();
        producer.send(
                WalRecordCodec.encode(cluster, record),
                new Wal.Producer.Outcome() {
                    @Override
                    public void landed(WalOffset offset) {
                        appended.complete(offset);
                    }

                    @Override
                    public void unknown(Exception cause) {
                        appended.completeExceptionally(cause);
                    }
                });
        return appended;
    }

    private void await(CompletableFuture<WalOffset> appended, RegionId region)
            throws InterruptedException {
        try {
            clock.get(appended, FENCE_TIMEOUT);
        } catch (ExecutionException | TimeoutException e) {
            throw new TerraneException.Uncertain(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "an append to the log has an unknown outcome: region=%s".formatted(region),
                    e);
        }
    }
}
