package terrane.datanode.region;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.repartition.Ancestry;
import terrane.datanode.heartbeat.LeaseTable;
import terrane.datanode.maintenance.CompactionScheduler;
import terrane.datanode.maintenance.FlushScheduler;
import terrane.datanode.maintenance.HoldManager;
import terrane.datanode.repartition.RepartitionHandler;
import terrane.datanode.replica.ClaimBundler;
import terrane.datanode.replica.FollowerManager;
import terrane.datanode.replica.OpeningQueue;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionOpener;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.datanode.wal.WalClientPool;
import terrane.datanode.wal.WalEntryDistributor;
import terrane.datanode.warmup.CacheWarmer;
import terrane.datanode.warmup.FilePrefetcher;
import terrane.engine.manifest.IdleRangeStore;
import terrane.engine.manifest.Manifest;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.message.Instruction;
import terrane.wire.rpc.RequestHandler;
import terrane.wire.rpc.RpcPeer;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/// Carries out the instructions of the metasrv leader, which arrive over the connection that this
/// datanode opened. An instruction may come again, late, or out of date. One that does not match
/// the region's state here is refused and changes nothing.
final class InstructionHandler implements RequestHandler {
    /// How long an instruction may wait for something before the reply. The metasrv repeats it.
    private static final Duration INSTRUCTION_TIMEOUT = Duration.ofSeconds(5);

    private final RegionMap regionMap;
    private final RegionOpener regionOpener;
    private final IdleRangeStore idleRanges;
    private final OpeningQueue openingQueue;
    private final ClaimBundler claimBundler;
    private final LeaseTable leases;
    private final WalClientPool walClients;
    private final FlushScheduler flushScheduler;
    private final CompactionScheduler compactionScheduler;
    private final FollowerManager followerManager;
    private final FilePrefetcher filePrefetcher;
    private final CacheWarmer cacheWarmer;
    private final HoldManager holdManager;
    private final RepartitionHandler repartitionHandler;
    private final EndedProcedures endedProcedures = new EndedProcedures();

    /// The procedures that no longer need a follower or a frozen manifest here, and the snapshots
    /// that were dropped, as far as the metasrv has told. A late instruction of such a procedure
    /// would open a replica that nothing closes, or freeze a manifest that nothing thaws.
    private static final class EndedProcedures {
        /// An instruction is late by seconds at most, and far fewer procedures end in that time.
        /// Each takes 100 bytes.
        private static final int REMEMBERED_MAX = 4_096;

        private final Set<ProcedureId> ended = new LinkedHashSet<>();

        synchronized void add(ProcedureId procedure) {
            ended.add(procedure);
            if (ended.size() > REMEMBERED_MAX) {
                ended.remove(ended.iterator().next());
            }
        }

        synchronized boolean contains(ProcedureId procedure) {
            return ended.contains(procedure);
        }

        /// @throws TerraneException.Rejected if the procedure has ended
        void check(ProcedureId procedure) {
            if (contains(procedure)) {
                throw TerraneException.rejected(
                        ErrorCode.PROCEDURE_NOT_FOUND,
                        "the instruction is late: its procedure has ended: procedure=%s",
                        procedure);
            }
        }
    }

    InstructionHandler(
            RegionMap regionMap,
            RegionOpener regionOpener,
            IdleRangeStore idleRanges,
            OpeningQueue openingQueue,
            ClaimBundler claimBundler,
            LeaseTable leases,
            WalClientPool walClients,
            FlushScheduler flushScheduler,
            CompactionScheduler compactionScheduler,
            FollowerManager followerManager,
            FilePrefetcher filePrefetcher,
            CacheWarmer cacheWarmer,
            HoldManager holdManager,
            RepartitionHandler repartitionHandler) {
        this.regionMap = regionMap;
        this.regionOpener = regionOpener;
        this.idleRanges = idleRanges;
        this.openingQueue = openingQueue;
        this.claimBundler = claimBundler;
        this.leases = leases;
        this.walClients = walClients;
        this.flushScheduler = flushScheduler;
        this.compactionScheduler = compactionScheduler;
        this.followerManager = followerManager;
        this.filePrefetcher = filePrefetcher;
        this.cacheWarmer = cacheWarmer;
        this.holdManager = holdManager;
        this.repartitionHandler = repartitionHandler;
    }

    @Override
    public Reply handle(Request<?> request, RpcPeer from) throws InterruptedException {
        if (request instanceof Instruction<?> instruction) {
            return handle(instruction);
        }
        throw RequestHandler.unsupported(request);
    }

    /// Blocks until the instruction is carried out.
    Reply handle(Instruction<?> instruction) throws InterruptedException {
        return switch (instruction) {
            case Instruction.SendHeartbeat _ -> {
                leases.nudge();
                yield new Reply.Ack();
            }
            case Instruction.OpenFollower open -> openFollower(open);
            case Instruction.Follow follow -> followerManager.follow(follow);
            case Instruction.AwaitApplied await -> awaitApplied(await);
            case Instruction.GetPosition ask -> regionMap.get(ask.region()).position(ask.epoch());
            case Instruction.GetRecentReads ask -> recentReads(ask);
            case Instruction.WarmCaches warm -> warmCaches(warm);
            case Instruction.PrefetchFiles prefetch -> {
                var replica = regionMap.getFor(prefetch.procedure(), prefetch.region());
                filePrefetcher.prefetch(replica, prefetch.files());
                yield new Reply.Ack();
            }
            case Instruction.Freeze freeze -> freeze(freeze);
            case Instruction.Thaw thaw -> thaw(thaw);
            case Instruction.PrepareToLead prepare -> prepare(prepare);
            case Instruction.HandOver over -> handOver(over);
            case Instruction.AwaitLead await -> awaitLead(await);
            case Instruction.Claim claim -> claimAndPrefetch(claim, Optional.empty());
            case Instruction.ClaimInRepartition(var claim, var ancestry) ->
                    claimAndPrefetch(claim, Optional.of(ancestry));
            case Instruction.OfRepartition<?> step -> repartitionHandler.handle(step);
            case Instruction.Close close -> close(close);
            case Instruction.Alter alter -> {
                regionMap
                        .get(alter.region())
                        .alter(alter.epoch(), alter.schema(), INSTRUCTION_TIMEOUT);
                yield new Reply.Ack();
            }
            case Instruction.Flush flush -> {
                var replica = regionMap.get(flush.region());
                flushScheduler.flushNow(replica, flush.epoch());
                yield replica.position(flush.epoch());
            }
            case Instruction.Compact compact -> {
                var replica = regionMap.get(compact.region());
                compactionScheduler.compactNow(replica, compact.epoch(), INSTRUCTION_TIMEOUT);
                yield replica.position(compact.epoch());
            }
            case Instruction.Hold hold -> {
                endedProcedures.check(hold.snapshot());
                var replica = regionMap.get(hold.region());
                repartitionHandler.checkOwnsFiles(replica, hold.epoch());
                yield holdManager.hold(replica, hold.epoch(), hold.snapshot());
            }
            case Instruction.Release release -> release(release);
            case Instruction.Drop drop -> drop(drop);
        };
    }

    private Reply.Ack release(Instruction.Release instruction) throws InterruptedException {
        // A late `Hold` of this snapshot would keep files that nothing releases.
        endedProcedures.add(instruction.snapshot());
        var replica = regionMap.get(instruction.region());
        holdManager.release(replica, instruction.epoch(), instruction.snapshot());
        return new Reply.Ack();
    }

    // ------------------------------------------------------------ migration: the target

    private Instruction.Progress openFollower(Instruction.OpenFollower instruction)
            throws InterruptedException {
        var region = instruction.region();
        var procedure = instruction.procedure();
        try (var _ = regionOpener.lock(region)) {
            var existing = regionMap.find(region);
            if (existing.isPresent() && existing.get().procedure().equals(procedure)) {
                var applied = existing.get().data().applied();
                return existing.get().awaitApplied(applied, Duration.ZERO);
            }
            // A leader that was suspended while it was replaced still has the role, but no lease.
            if (existing.isPresent()
                    && existing.get().role() instanceof RegionRole.Leading leading
                    && leases.isHeld(region, leading.epoch())) {
                throw TerraneException.rejected(
                        ErrorCode.PEER_UNFIT,
                        "this datanode leads the region already: region=%s",
                        region);
            }
            endedProcedures.check(procedure);
            var replica = follow(existing, instruction);
            if (endedProcedures.contains(procedure)) {
                regionMap.remove(replica); // `Close` came while the replica was opened
            }
            return replica.awaitApplied(WalOffset.ZERO, Duration.ZERO);
        }
    }

    /// Announces the region to the reader of its partition first, so that regions that a drain
    /// brings together are read together.
    private RegionReplica follow(
            Optional<RegionReplica> existing, Instruction.OpenFollower instruction)
            throws InterruptedException {
        var partition = instruction.wal();
        try (var _ = walClients.distributor(partition).announce()) {
            regionOpener.warmUp(walClients.producer(partition), instruction.region());
            idleRanges.refresh();
            return existing.isPresent() && canReuse(existing.get(), instruction.procedure())
                    ? existing.get()
                    : regionOpener.follow(instruction.procedure(), instruction.region(), partition);
        }
    }

    /// A replica that follows already need not read the log again. But the log below the
    /// procedure's pin may be pruned, so the replica must have read as far as the latest manifest
    /// and its idle range.
    private boolean canReuse(RegionReplica existing, ProcedureId procedure)
            throws InterruptedException {
        return existing.role() instanceof RegionRole.Following
                && regionOpener.loadLatestManifest(existing)
                && !isBehindIdleRange(existing, existing.data().manifest())
                && existing.assignTo(procedure);
    }

    private boolean isBehindIdleRange(RegionReplica follower, Manifest manifest) {
        return idleRanges
                .find(manifest)
                .filter(range -> follower.data().applied().isBelow(range.to()))
                .isPresent();
    }

    private Instruction.Progress awaitApplied(Instruction.AwaitApplied instruction)
            throws InterruptedException {
        var procedure = instruction.procedure();
        var region = instruction.region();
        var replica = regionMap.getFor(procedure, region);
        if (replica.data().manifest().version() < instruction.manifestVersion()) {
            try (var _ = regionOpener.lock(region)) {
                replica = regionMap.getFor(procedure, region);
                if (replica.data().manifest().version() < instruction.manifestVersion()
                        && replica.role() instanceof RegionRole.Following
                        && !regionOpener.loadLatestManifest(replica)) {
                    var partition = replica.identity().wal();
                    idleRanges.refresh();
                    replica = regionOpener.follow(procedure, region, partition);
                }
            }
        }
        return replica.awaitApplied(instruction.offset(), instruction.timeout());
    }

    private Reply warmCaches(Instruction.WarmCaches instruction) throws InterruptedException {
        var follower = regionMap.getFor(instruction.procedure(), instruction.region());
        cacheWarmer.warm(follower, instruction.queries(), instruction.timeout());
        return new Reply.Ack();
    }

    private Reply prepare(Instruction.PrepareToLead instruction) throws InterruptedException {
        var region = instruction.region();
        var epoch = instruction.epoch();
        endedProcedures.check(instruction.procedure());
        regionMap.getFor(instruction.procedure(), region);
        awaitLease(region, epoch);
        // `awaitApplied` may be replacing the replica, which would close a prepared one.
        try (var _ = regionOpener.lock(region)) {
            var replica = regionMap.getFor(instruction.procedure(), region);
            replica.prepare(epoch, walClients.producer(replica.identity().wal()));
            if (!replica.isForEpoch(epoch)) {
                // The source has not stopped yet, so this refusal delays no write.
                leases.finish(region, epoch);
                throw TerraneException.rejected(
                        ErrorCode.NOT_THE_LEADER,
                        "the replica cannot become the leader: region=%s epoch=%s role=%s",
                        region,
                        epoch,
                        replica.role());
            }
            return new Reply.Ack();
        }
    }

    private void awaitLease(RegionId region, Epoch epoch) throws InterruptedException {
        leases.request(region, epoch);
        if (!leases.awaitHeld(region, epoch, INSTRUCTION_TIMEOUT)) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "this datanode has no lease yet: region=%s epoch=%s",
                    region,
                    epoch);
        }
    }

    private Instruction.Leading awaitLead(Instruction.AwaitLead instruction)
            throws InterruptedException {
        var replica = regionMap.getFor(instruction.procedure(), instruction.region());
        return switch (replica.awaitLead(instruction.epoch(), instruction.timeout())) {
            case Instruction.Leading leading -> leading;
            case Instruction.FoundUnreadableRecord unreadable ->
                    throw TerraneException.rejected(
                            ErrorCode.PEER_UNFIT, "%s", unreadable.reason());
            case Instruction.Copying copying ->
                    throw new IllegalStateException("a replica copies no files: " + copying);
            case Instruction.Replaying replaying ->
                    throw TerraneException.unavailable(
                            ErrorCode.NOT_READY,
                            "the replica does not lead yet: region=%s epoch=%s applied=%s end=%s",
                            instruction.region(),
                            instruction.epoch(),
                            replaying.applied(),
                            replaying.end());
        };
    }

    // ------------------------------------------------------------ migration: the source

    private Instruction.RecentReads recentReads(Instruction.GetRecentReads instruction) {
        var replica = regionMap.get(instruction.region());
        replica.position(instruction.epoch()); // throws unless the replica leads under that epoch
        return new Instruction.RecentReads(
                filePrefetcher.recentFiles(instruction.region()), replica.recentQueries());
    }

    private Instruction.Position freeze(Instruction.Freeze instruction)
            throws InterruptedException {
        endedProcedures.check(instruction.procedure());
        var replica = regionMap.get(instruction.region());
        replica.position(instruction.epoch()); // throws unless the replica leads under that epoch
        if (!replica.manifestLock().isFrozen()) {
            flushScheduler.flushIfDue(replica, instruction.epoch());
        }
        boolean isFrozen =
                replica.manifestLock().freeze(instruction.procedure(), INSTRUCTION_TIMEOUT);
        if (endedProcedures.contains(instruction.procedure())) {
            // `Thaw` came during the flush, when there was nothing to thaw yet.
            replica.manifestLock().thaw(instruction.procedure());
            endedProcedures.check(instruction.procedure());
        }
        if (!isFrozen) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "a manifest version is still being created: region=%s",
                    instruction.region());
        }
        return replica.position(instruction.epoch());
    }

    private Reply thaw(Instruction.Thaw instruction) {
        endedProcedures.add(instruction.procedure());
        regionMap
                .find(instruction.region())
                .ifPresent(replica -> replica.manifestLock().thaw(instruction.procedure()));
        return new Reply.Ack();
    }

    /// The target relies on the manifest version that it has loaded. So the source must not have
    /// started to create another one.
    private Instruction.HandedOver handOver(Instruction.HandOver instruction)
            throws InterruptedException {
        var replica = regionMap.get(instruction.region());
        if (replica.isForEpoch(instruction.epoch())
                && !replica.manifestLock().isFrozenBy(instruction.procedure())) {
            throw TerraneException.rejected(
                    ErrorCode.NOT_THE_LEADER,
                    "the manifest is not frozen for this procedure: region=%s procedure=%s",
                    instruction.region(),
                    instruction.procedure());
        }
        return replica.handOver(instruction.epoch(), instruction.successor(), INSTRUCTION_TIMEOUT);
    }

    // ------------------------------------------------------------ failover

    private Reply claimAndPrefetch(Instruction.Claim claim, Optional<Ancestry> repartition)
            throws InterruptedException {
        var reply = claim(claim, repartition);
        if (reply instanceof Instruction.Leading) {
            regionMap.find(claim.region()).ifPresent(filePrefetcher::prepareRecent);
        }
        return reply;
    }

    /// Makes this datanode the leader of a region that no leader hands over. In this order: lease,
    /// manifest, fence.
    private Instruction.ClaimReply claim(
            Instruction.Claim instruction, Optional<Ancestry> repartition)
            throws InterruptedException {
        var region = instruction.region();
        var epoch = instruction.epoch();
        followerManager.pauseForClaim();
        try (var _ = regionOpener.lock(region)) {
            var existing = regionMap.find(region);
            if (existing.isPresent() && existing.get().isForEpoch(epoch)) {
                return existing.get().awaitLead(epoch, INSTRUCTION_TIMEOUT);
            }
            var unreadable =
                    existing.flatMap(replica -> replica.state().unreadableRecordUnder(epoch));
            if (unreadable.isPresent()) {
                return unreadable.get();
            }
            var bundled =
                    existing.isEmpty() && repartition.isEmpty()
                            ? claimBundler.tryClaim(instruction)
                            : Optional.<Manifest>empty();
            if (bundled.isPresent()) {
                return openClaimed(instruction, bundled.get())
                        .awaitLead(epoch, INSTRUCTION_TIMEOUT);
            }
            var turn = openingQueue.await(INSTRUCTION_TIMEOUT);
            if (turn.isEmpty()) {
                // The metasrv waits as long as the number changes.
                return new Instruction.Copying(epoch, openingQueue.progress(), 0);
            }
            RegionReplica replica;
            try (var taken = turn.get()) {
                var copying = regionOpener.copyFiles(instruction, INSTRUCTION_TIMEOUT);
                if (copying.isPresent()) {
                    taken.countProgress();
                    return copying.get();
                }
                replica = open(instruction, existing, repartition);
                taken.countProgress();
            }
            // Without a turn: the regions of a partition share one replay.
            return replica.awaitLead(epoch, INSTRUCTION_TIMEOUT);
        }
    }

    private RegionReplica openClaimed(Instruction.Claim instruction, Manifest claimed)
            throws InterruptedException {
        var log = walClients.distributor(instruction.wal());
        try (var _ = log.announce()) {
            return fenceAndOpen(instruction, claimed, log);
        }
    }

    private RegionReplica open(
            Instruction.Claim instruction,
            Optional<RegionReplica> existing,
            Optional<Ancestry> repartition)
            throws InterruptedException {
        // Refuses an outdated epoch before anything is changed.
        leases.request(instruction.region(), instruction.epoch());
        boolean isFollowing =
                existing.isPresent() && existing.get().role() instanceof RegionRole.Following;
        if (isFollowing && instruction.skip().isEmpty()) {
            return claimWithFollower(instruction, existing.get(), repartition);
        }
        // A former leader's memory may have rows that are not in the log.
        existing.ifPresent(regionMap::remove);
        return claimAndOpen(instruction, repartition);
    }

    /// Announces the region to the reader of its partition first, so that regions that are claimed
    /// together are replayed together.
    private RegionReplica claimAndOpen(
            Instruction.Claim instruction, Optional<Ancestry> repartition)
            throws InterruptedException {
        var log = walClients.distributor(instruction.wal());
        try (var _ = log.announce()) {
            awaitLease(instruction.region(), instruction.epoch());
            return fenceAndOpen(instruction, claimManifest(instruction, repartition), log);
        }
    }

    /// The follower becomes the leader without replaying the log again, unless it is behind the
    /// claimed manifest. It is prepared before the fence is sent, so that it cannot miss the fence.
    private RegionReplica claimWithFollower(
            Instruction.Claim instruction, RegionReplica follower, Optional<Ancestry> repartition)
            throws InterruptedException {
        awaitLease(instruction.region(), instruction.epoch());
        var manifest = claimManifest(instruction, repartition);
        if (!tryPrepare(follower, instruction, manifest)) {
            regionMap.remove(follower);
            return fenceAndOpen(instruction, manifest, walClients.distributor(instruction.wal()));
        }
        try {
            fence(instruction, manifest);
        } catch (TerraneException.Uncertain e) {
            regionMap.remove(follower);
            throw e;
        }
        return follower;
    }

    /// A follower has never led, so everything in its memory is in the log. It can lead if it has
    /// read as far as the files of the claimed manifest reach.
    private boolean tryPrepare(
            RegionReplica follower, Instruction.Claim instruction, Manifest claimed) {
        if (isBehindIdleRange(follower, claimed)
                || !follower.data().catchUpWith(claimed)
                || !follower.assignTo(instruction.procedure())) {
            return false;
        }
        follower.prepare(instruction.epoch(), walClients.producer(instruction.wal()));
        return follower.isForEpoch(instruction.epoch());
    }

    private RegionReplica fenceAndOpen(
            Instruction.Claim instruction, Manifest manifest, WalEntryDistributor log)
            throws InterruptedException {
        fence(instruction, manifest);
        var replica = regionOpener.create(instruction.procedure(), manifest);
        replica.prepare(instruction.epoch(), walClients.producer(instruction.wal()));
        regionMap.put(replica);
        replica.follow(log);
        return replica;
    }

    private Manifest claimManifest(Instruction.Claim instruction, Optional<Ancestry> repartition)
            throws InterruptedException {
        if (instruction.epoch().isAbove(Epoch.NONE.next())) { // otherwise the region is new
            idleRanges.refresh();
        }
        return regionOpener.claim(
                regionOpener.manifests(instruction, repartition), instruction, repartition);
    }

    private void fence(Instruction.Claim instruction, Manifest manifest)
            throws InterruptedException {
        var region = instruction.region();
        var epoch = instruction.epoch();
        var producer = walClients.producer(instruction.wal());
        try {
            regionOpener.fence(producer, region, epoch, manifest.version());
        } catch (TerraneException.Uncertain e) {
            // The fence may reach the log at any time. This datanode must not lead by it.
            leases.finish(region, epoch);
            throw e;
        }
    }

    // ------------------------------------------------------------ the end

    private Reply close(Instruction.Close instruction) {
        endedProcedures.add(instruction.procedure());
        var replica = regionMap.find(instruction.region());
        if (replica.isPresent()
                && replica.get().canClose(instruction.procedure(), instruction.epoch())) {
            regionMap.remove(replica.get());
        }
        return new Reply.Ack();
    }

    private Reply drop(Instruction.Drop instruction) throws InterruptedException {
        try (var _ = regionOpener.lock(instruction.region())) {
            regionMap.find(instruction.region()).ifPresent(regionMap::remove);
            regionOpener.deleteAll(instruction.region());
            return new Reply.Ack();
        }
    }
}
