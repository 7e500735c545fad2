package terrane.datanode.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.LeaderHint;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.core.time.PlatformThreads;
import terrane.core.time.SystemClock;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.datanode.AckMode;
import terrane.datanode.heartbeat.Granted;
import terrane.datanode.heartbeat.LeaseTable;
import terrane.datanode.maintenance.CompactionScheduler;
import terrane.datanode.maintenance.FlushScheduler;
import terrane.datanode.maintenance.HoldManager;
import terrane.datanode.repartition.CutProposer;
import terrane.datanode.repartition.RepartitionHandler;
import terrane.datanode.replica.ClaimBundler;
import terrane.datanode.replica.FollowerManager;
import terrane.datanode.replica.OpeningQueue;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionOpener;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.datanode.replica.UnreadableRecordTracker;
import terrane.datanode.wal.FakeWalReadMetrics;
import terrane.datanode.wal.MemoryWal;
import terrane.datanode.wal.WalClientPool;
import terrane.datanode.warmup.CacheWarmer;
import terrane.datanode.warmup.FilePrefetcher;
import terrane.datanode.write.ReplicaWriter;
import terrane.datanode.write.StalledWrites;
import terrane.datanode.write.WriteBufferManager;
import terrane.duckdb.DuckDatabase;
import terrane.engine.manifest.IdleRangeStore;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestStore;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.ParquetRegionEngine;
import terrane.engine.region.RegionData;
import terrane.engine.series.FileCaches;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.LocalObjectStore;
import terrane.wire.message.Instruction;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/// Shows that instructions which come late, or again, change nothing.
class InstructionHandlerTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    private static final WalPartition WAL = new WalPartition("t", 0);
    private static final ProcedureId FIRST = new ProcedureId(new UUID(0, 1));
    private static final ProcedureId SECOND = new ProcedureId(new UUID(0, 2));

    /// A single row is enough for a flush.
    private static final long FLUSH_BYTES = 0;

    @TempDir private Path folder;
    private final Clock clock = new SystemClock();
    private final Node me = new Node(new PeerId(1), new Incarnation(1, 1));
    private final RegionMap regionMap = new RegionMap();
    private final RootAllocator allocator = new RootAllocator();
    private final MemoryWal wal = new MemoryWal();
    private final LeaseTable leases = Granted.always(clock);
    private final UnreadableRecordTracker unreadableRecords = new UnreadableRecordTracker();
    private final RegionReplica.Dependencies dependencies =
            new RegionReplica.Dependencies(
                    clock,
                    leases,
                    AckMode.LEASE,
                    _ -> false,
                    () -> false,
                    StalledWrites.nodeLimiter(),
                    ReplicaWriter.readBackLimiter(),
                    unreadableRecords,
                    (region, epoch, reason) -> {});
    private DuckDatabase duck;
    private IdleRangeStore idleRanges;
    private RegionOpener regionOpener;
    private final WalClientPool walClients =
            new WalClientPool(
                    wal, CLUSTER, clock, PlatformThreads.system(), new FakeWalReadMetrics());
    private FollowerManager followers;
    private InstructionHandler handler;

    @BeforeEach
    void makeNode() throws Exception {
        var spill = Files.createDirectory(folder.resolve("spill"));
        var cached = Files.createDirectory(folder.resolve("cache"));
        duck =
                DuckDatabase.open(
                        new DuckDatabase.Settings(64L << 20, 1, spill, List.of(spill), SOON),
                        clock);
        var store = new LocalObjectStore(folder.resolve("store"), Randomness.system());
        var random = Randomness.system();
        var engine = new ParquetRegionEngine(duck, allocator, new FileCaches());
        var cache = new FileCache(store, cached, 1 << 20, 0);
        var settings = new FlushScheduler.Settings(spill, random);
        var flushScheduler =
                new FlushScheduler(
                        new WriteBufferManager(regionMap, FLUSH_BYTES, 2 << 20),
                        engine,
                        store,
                        cache,
                        me,
                        clock,
                        settings,
                        _ -> true,
                        _ -> {});
        var compactionScheduler =
                new CompactionScheduler(
                        regionMap, engine, store, cache, me, clock, settings, (_, _) -> {});
        regionOpener =
                new RegionOpener(
                        CLUSTER,
                        me,
                        store,
                        wal,
                        clock,
                        random,
                        regionMap,
                        walClients,
                        this::createReplica,
                        leases::isHeld);
        idleRanges = new IdleRangeStore(store, CLUSTER, random);
        followers = followerManager(FOLLOWER_BYTES, Duration.ZERO);
        var cuts = new CutProposer(engine, cache, _ -> true);
        handler =
                new InstructionHandler(
                        regionMap,
                        regionOpener,
                        idleRanges,
                        new OpeningQueue(OpeningQueue.TURNS_MAX, clock),
                        new ClaimBundler(regionOpener, leases, wal, () -> true, clock),
                        leases,
                        walClients,
                        flushScheduler,
                        compactionScheduler,
                        followers,
                        new FilePrefetcher(regionMap, cache, engine),
                        new CacheWarmer((_, _) -> {}, new SystemClock()),
                        new HoldManager(flushScheduler, me),
                        repartitions(flushScheduler, compactionScheduler, cuts));
    }

    private RepartitionHandler repartitions(
            FlushScheduler flushes, CompactionScheduler compactions, CutProposer cuts) {
        return new RepartitionHandler(
                regionMap, regionOpener, flushes, compactions, cuts, Duration.ofHours(1));
    }

    private FollowerManager followerManager(long bytesMax, Duration claimDelay) {
        var limits = new FollowerManager.Limits(bytesMax, claimDelay);
        return new FollowerManager(regionMap, regionOpener, idleRanges, walClients, clock, limits);
    }

    private RegionReplica createReplica(
            ProcedureId procedure, Manifest manifest, ManifestStore manifests) {
        return new RegionReplica(
                new RegionReplica.Identity(
                        CLUSTER, manifest.region(), WAL, me, new Address("n1", 1)),
                procedure,
                new RegionData(manifest),
                manifests,
                dependencies);
    }

    private static final long FOLLOWER_BYTES = 64 << 20;

    private static final Duration SOON = Duration.ofSeconds(10);

    @AfterEach
    void close() {
        regionMap.close();
        duck.close();
    }

    private RegionRole role() {
        return regionMap.find(TwoNodes.REGION).orElseThrow().role();
    }

    private static Instruction.Claim claim(ProcedureId procedure, long epoch) {
        return claim(procedure, epoch, Optional.empty());
    }

    private static Instruction.Claim claim(
            ProcedureId procedure, long epoch, Optional<WalOffset> skip) {
        return new Instruction.Claim(
                procedure,
                TwoNodes.REGION,
                new Epoch(epoch),
                WAL,
                TwoNodes.SCHEMA,
                skip,
                Optional.empty());
    }

    /// An earlier release may have pruned version 1.
    @Test
    void aFirstClaimantThatSleptThroughItsLeaseFindsItsSuccessor() throws Exception {
        var region = TwoNodes.REGION;
        for (int epoch = 2; epoch <= 3; epoch++) {
            regionOpener.claim(
                    regionOpener.manifests(region), claim(SECOND, epoch), Optional.empty());
        }
        try (var store = new LocalObjectStore(folder.resolve("store"), Randomness.system())) {
            store.delete(RegionPaths.manifest(new RegionPaths(region).folder(), 1));
            var hasLease = new AtomicBoolean(true);
            var sleeper =
                    new RegionOpener(
                            CLUSTER,
                            me,
                            store,
                            wal,
                            clock,
                            Randomness.system(),
                            regionMap,
                            walClients,
                            this::createReplica,
                            (_, _) -> hasLease.getAndSet(false));
            assertThatThrownBy(() ->
                            sleeper.claim(
                                    sleeper.manifests(region), claim(FIRST, 1), Optional.empty()))
                    .hasMessageContaining("a later leader has claimed");
        }
    }

    @Test
    void aLateClaimDoesNotStopTheLeaderOfALaterEpoch() throws Exception {
        handler.handle(claim(FIRST, 3));
        assertThatThrownBy(() -> handler.handle(claim(FIRST, 2)))
                .isInstanceOf(TerraneException.Rejected.class);
        assertThat(role())
                .isInstanceOfSatisfying(
                        RegionRole.Leading.class,
                        leading -> assertThat(leading.epoch()).isEqualTo(new Epoch(3)));
    }

    @Test
    void aLateHoldOfAReleasedSnapshotIsRefused() throws Exception {
        handler.handle(claim(FIRST, 1));
        var epoch = new Epoch(1);
        handler.handle(new Instruction.Hold(SECOND, TwoNodes.REGION, epoch));
        handler.handle(new Instruction.Release(SECOND, TwoNodes.REGION, epoch));
        assertThatThrownBy(
                        () -> handler.handle(new Instruction.Hold(SECOND, TwoNodes.REGION, epoch)))
                .isInstanceOf(TerraneException.Rejected.class);
        assertThat(regionMap.get(TwoNodes.REGION).data().manifest().holds()).isEmpty();
    }

    @Test
    void aFollowerIsNotOpenedForAProcedureThatWasClosedBefore() throws Exception {
        handler.handle(claim(FIRST, 1));
        handler.handle(new Instruction.Close(FIRST, TwoNodes.REGION, new Epoch(2)));
        handler.handle(new Instruction.Close(SECOND, TwoNodes.REGION, new Epoch(2)));
        assertThat(regionMap.find(TwoNodes.REGION)).isEmpty();
        assertThatThrownBy(() ->
                        handler.handle(
                                new Instruction.OpenFollower(
                                        SECOND, TwoNodes.REGION, WAL, TwoNodes.SCHEMA)))
                .isInstanceOf(TerraneException.Rejected.class);
        assertThat(regionMap.find(TwoNodes.REGION)).isEmpty();
    }

    @Test
    void aLeaderWhoseManifestIsNotFrozenForTheProcedureIsNotHandedOver() throws Exception {
        handler.handle(claim(FIRST, 1));
        var freeze = new Instruction.Freeze(SECOND, TwoNodes.REGION, new Epoch(1));
        handler.handle(freeze);
        handler.handle(new Instruction.Thaw(SECOND, TwoNodes.REGION, new Epoch(1)));
        assertThatThrownBy(() -> handler.handle(freeze))
                .isInstanceOf(TerraneException.Rejected.class);
        var successor = new LeaderHint(TwoNodes.REGION, new Epoch(2), me, new Address("n2", 1));
        var handOver = new Instruction.HandOver(SECOND, TwoNodes.REGION, new Epoch(1), successor);
        assertThatThrownBy(() -> handler.handle(handOver))
                .isInstanceOf(TerraneException.Rejected.class);
        assertThat(role()).isInstanceOf(RegionRole.Leading.class);
    }

    @Test
    void rowsThatAreDueGoToAFileBeforeTheManifestIsFrozen() throws Exception {
        handler.handle(claim(FIRST, 1));
        var replica = regionMap.find(TwoNodes.REGION).orElseThrow();
        var written = replica.writer().write(TwoNodes.request(me, 1, 7), SOON);
        handler.handle(new Instruction.Freeze(SECOND, TwoNodes.REGION, new Epoch(1)));
        assertThat(replica.data().memoryBytes()).isZero();
        var manifest = replica.data().manifest();
        assertThat(manifest.files()).hasSize(1);
        assertThat(manifest.flushed()).isGreaterThan(written.offset());
        assertThat(replica.manifestLock().isFrozenBy(SECOND)).isTrue();
    }

    @Test
    void aFormerLeaderFollowsWhenTheRegionComesBack() throws Exception {
        handler.handle(claim(FIRST, 1));
        var open = new Instruction.OpenFollower(SECOND, TwoNodes.REGION, WAL, TwoNodes.SCHEMA);
        assertThatThrownBy(() -> handler.handle(open))
                .isInstanceOf(TerraneException.Rejected.class);
        leases.finish(TwoNodes.REGION, new Epoch(1)); // it slept, and was replaced
        handler.handle(open);
        assertThat(role()).isInstanceOf(RegionRole.Following.class);
    }

    @Test
    void waitingForAStoppedReplicaFails() throws Exception {
        handler.handle(claim(FIRST, 1));
        regionMap.find(TwoNodes.REGION).orElseThrow().stop("for the test");
        var wait =
                new Instruction.AwaitApplied(
                        FIRST, TwoNodes.REGION, new WalOffset(9), 1, Duration.ofSeconds(10));
        assertThatThrownBy(() -> handler.handle(wait)).hasMessageContaining("for the test");
    }

    /// Appends a record with rows of an unknown format.
    private WalOffset appendUnreadable(long epoch) {
        var header = new WalRecord.Header(TwoNodes.REGION, new Epoch(epoch), 100);
        var rows = new WalRecord.Rows(header, 1, Optional.empty(), new byte[] {99});
        return wal.append(WalRecordCodec.encode(CLUSTER, rows));
    }

    @Test
    void aRecordThatCannotBeReadStopsEveryClaimUntilItIsGivenUp() throws Exception {
        handler.handle(claim(FIRST, 1));
        var replica = regionMap.find(TwoNodes.REGION).orElseThrow();
        replica.writer().write(TwoNodes.request(me, 1, 7), SOON);
        var unreadable = appendUnreadable(1);
        replica.writer().write(TwoNodes.request(me, 1, 8), SOON);
        for (long epoch = 2; epoch <= 3; epoch++) {
            var instruction = claim(SECOND, epoch);
            var told = (Instruction.FoundUnreadableRecord) handler.handle(instruction);
            assertThat(told.offset()).isEqualTo(unreadable);
            assertThat(told.canSkip()).isTrue();
            assertThat(told.reason()).contains("offset=" + unreadable, "partition=");
            assertThat(handler.handle(instruction)).as("asked again").isEqualTo(told);
            assertThat(role()).isInstanceOf(RegionRole.Stopped.class);
        }
        var led = handler.handle(claim(SECOND, 4, Optional.of(unreadable)));
        assertThat(led)
                .isInstanceOfSatisfying(
                        Instruction.Leading.class,
                        leading -> assertThat(leading.unflushed().rows()).isEqualTo(2));
        assertThat(regionMap.find(TwoNodes.REGION).orElseThrow().data().manifest().skipped())
                .containsExactly(unreadable);
        assertThat(handler.handle(claim(SECOND, 5)))
                .isInstanceOfSatisfying(
                        Instruction.Leading.class, again -> assertThat(again.skipped()).isOne());
        assertThat(unreadableRecords.foundCount()).as("one record, found twice").isOne();
        assertThat(unreadableRecords.skippedCount()).as("by two replicas").isEqualTo(2);
        assertThat(unreadableRecords.all()).isEmpty();
    }

    @Test
    void aLeaderIsClosedOnlyForALaterEpoch() throws Exception {
        handler.handle(claim(FIRST, 1));
        handler.handle(new Instruction.Close(FIRST, TwoNodes.REGION, new Epoch(1)));
        assertThat(role()).isInstanceOf(RegionRole.Leading.class);
        var replica = regionMap.find(TwoNodes.REGION).orElseThrow();
        handler.handle(new Instruction.Close(SECOND, TwoNodes.REGION, new Epoch(2)));
        assertThat(replica.role()).isInstanceOf(RegionRole.Stopped.class);
    }

    private Instruction.FollowReply follow(WalOffset flushed) throws InterruptedException {
        var instruction =
                new Instruction.Follow(
                        List.of(new Instruction.FollowedRegion(TwoNodes.REGION, WAL, flushed)));
        handler.handle(instruction);
        followers.runOnce();
        return (Instruction.FollowReply) handler.handle(instruction);
    }

    /// Opens a follower of a region whose leader, on another datanode, has written `rows`.
    private RegionReplica followed(long rows) throws Exception {
        handler.handle(claim(FIRST, 1));
        var leader = regionMap.find(TwoNodes.REGION).orElseThrow();
        for (long key = 0; key < rows; key++) {
            leader.writer().write(TwoNodes.request(me, 1, key), SOON);
        }
        leases.finish(TwoNodes.REGION, new Epoch(1));
        regionMap.remove(leader);
        assertThat(follow(WalOffset.ZERO).regions()).hasSize(1);
        var replica = regionMap.find(TwoNodes.REGION).orElseThrow();
        replica.awaitApplied(wal.end(WAL), SOON);
        return replica;
    }

    @Test
    void followerTakesOverWithoutReadingAgain() throws Exception {
        var replica = followed(5);
        assertThat(FollowerManager.isManaged(replica)).isTrue();
        assertThat(replica.role()).isInstanceOf(RegionRole.Following.class);
        handler.handle(claim(SECOND, 2));
        assertThat(regionMap.find(TwoNodes.REGION)).containsSame(replica);
        assertThat(role()).isInstanceOf(RegionRole.Leading.class);
        assertThat(FollowerManager.isManaged(replica)).isFalse();
        assertThat(replica.data().unflushed().rows()).isEqualTo(5);
        replica.writer().write(TwoNodes.request(me, 2, 9), SOON);
        assertThat(replica.data().unflushed().rows()).isEqualTo(6);
    }

    /// Creates the manifest version that the leader would create after a flush of everything below
    /// `upTo`.
    private Manifest flushed(WalOffset upTo) throws InterruptedException {
        var manifests = regionOpener.manifests(TwoNodes.REGION);
        var now = regionOpener.latestManifest(manifests, TwoNodes.REGION);
        var content = now.withContent(now.schema(), upTo, new Epoch(1), now.files(), now.keys());
        var next = content.next(manifests.writer(new Epoch(1), me.incarnation()));
        manifests.create(next);
        return next;
    }

    @Test
    void followerThatIsBehindTheClaimedVersionIsOpenedAnew() throws Exception {
        var ready = followed(3);
        var manifests = regionOpener.manifests(TwoNodes.REGION);
        var behind =
                createReplica(FollowerManager.NO_PROCEDURE, ready.data().manifest(), manifests);
        regionMap.put(behind); // it has read nothing yet
        var flushed = flushed(wal.end(WAL)).flushed();
        handler.handle(claim(SECOND, 2));
        var leader = regionMap.find(TwoNodes.REGION).orElseThrow();
        assertThat(leader).isNotSameAs(behind);
        assertThat(leader.role()).isInstanceOf(RegionRole.Leading.class);
        assertThat(leader.data().manifest().flushed()).isEqualTo(flushed);
        assertThat(leader.data().unflushed().rows()).isZero();
    }

    @Test
    void followerThatStopsAtARecordIsReportedAndReplacedWhenTheRecordIsFlushed() throws Exception {
        var replica = followed(2);
        var unreadable = appendUnreadable(1);
        assertThatThrownBy(() -> replica.awaitApplied(unreadable.next(), SOON))
                .hasMessageContaining("cannot be read");
        assertThat(unreadableRecords.all())
                .singleElement()
                .satisfies(at -> {
                    assertThat(at.region()).isEqualTo(TwoNodes.REGION);
                    assertThat(at.offset()).isEqualTo(unreadable);
                    assertThat(at.canSkip()).isTrue();
                });
        assertThat(unreadableRecords.foundCount()).isOne();
        assertThat(follow(WalOffset.ZERO).regions()).isEmpty();
        assertThat(regionMap.find(TwoNodes.REGION))
                .as("not replaced, because a new one would stop there, too")
                .containsSame(replica);

        follow(flushed(unreadable.next()).flushed());
        var again = regionMap.find(TwoNodes.REGION).orElseThrow();
        assertThat(again).isNotSameAs(replica);
        again.awaitApplied(wal.end(WAL), SOON);
        handler.handle(claim(SECOND, 2));
        assertThat(unreadableRecords.all()).isEmpty();
    }

    @Test
    void followerForgetsWhatItsLeaderHasFlushed() throws Exception {
        var replica = followed(4);
        long version = replica.data().manifest().version();
        follow(flushed(replica.data().applied()).flushed());
        assertThat(replica.data().manifest().version()).isEqualTo(version + 1);
        assertThat(replica.data().memoryBytes()).isZero();
        assertThat(replica.data().unflushed().rows()).isZero();
        assertThat(regionMap.find(TwoNodes.REGION)).containsSame(replica);
    }

    @Test
    void followerThatHasStoppedIsOpenedAnew() throws Exception {
        var replica = followed(1);
        replica.stop("the log was pruned before it had read it");
        assertThat(follow(WalOffset.ZERO).regions()).hasSize(1);
        assertThat(regionMap.find(TwoNodes.REGION).orElseThrow()).isNotSameAs(replica);
        assertThat(role()).isInstanceOf(RegionRole.Following.class);
    }

    @Test
    void followerJoinsTheMigrationThatComes() throws Exception {
        var replica = followed(2);
        handler.handle(new Instruction.OpenFollower(SECOND, TwoNodes.REGION, WAL, TwoNodes.SCHEMA));
        assertThat(regionMap.find(TwoNodes.REGION)).containsSame(replica);
        assertThat(replica.procedure()).isEqualTo(SECOND);
        assertThat(follow(WalOffset.ZERO).regions())
                .as("it belongs to the procedure now")
                .isEmpty();
        handler.handle(new Instruction.Close(SECOND, TwoNodes.REGION, new Epoch(1)));
        assertThat(regionMap.find(TwoNodes.REGION)).isEmpty();
    }

    @Test
    void producerOfAFollowerIsUsedBeforeItIsNeeded() throws Exception {
        followed(2);
        walClients.close(); // the next producer is as new as after a failure
        follow(WalOffset.ZERO);
        assertThat(walClients.producer(WAL).isUsed()).isTrue();
        var end = wal.end(WAL);
        follow(WalOffset.ZERO);
        assertThat(wal.end(WAL)).as("once is enough").isEqualTo(end);
    }

    @Test
    void noFollowerIsOpenedSoonAfterAClaim() throws Exception {
        var replica = followed(1);
        replica.stop("the log was pruned before it had read it");
        var named = List.of(new Instruction.FollowedRegion(TwoNodes.REGION, WAL, WalOffset.ZERO));
        var polite = followerManager(FOLLOWER_BYTES, SOON);
        polite.pauseForClaim();
        polite.follow(new Instruction.Follow(named));
        polite.runOnce();
        assertThat(role()).isInstanceOf(RegionRole.Stopped.class);
        assertThat(follow(WalOffset.ZERO).regions()).as("later it is opened").hasSize(1);
    }

    @Test
    void followersDoNotCountAsMemoryOfLeaders() throws Exception {
        var replica = followed(2);
        assertThat(replica.data().memoryBytes()).isPositive();
        assertThat(regionMap.memoryBytes()).isZero();
        assertThat(regionMap.followerBytes()).isEqualTo(replica.data().memoryBytes());
    }

    @Test
    void followersThatTakeTooMuchMemoryAreClosed() throws Exception {
        var replica = followed(2);
        var small = followerManager(1, Duration.ZERO);
        small.follow(
                new Instruction.Follow(
                        List.of(
                                new Instruction.FollowedRegion(
                                        TwoNodes.REGION, WAL, WalOffset.ZERO))));
        small.runOnce();
        assertThat(regionMap.find(TwoNodes.REGION)).isEmpty();
        small.runOnce();
        assertThat(regionMap.find(TwoNodes.REGION)).as("not opened again at once").isEmpty();
        assertThat(replica.role()).isInstanceOf(RegionRole.Stopped.class);
    }

    @Test
    void noLockIsKeptForRegionsThatAreNotBeingOpened() throws Exception {
        handler.handle(claim(FIRST, 1));
        assertThat(regionOpener.openingCount()).isZero();
    }
}
