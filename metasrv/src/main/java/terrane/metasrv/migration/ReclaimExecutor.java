package terrane.metasrv.migration;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.NodeRecord;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.catalog.RecoveryChanges;
import terrane.core.lease.LeaseLedger;
import terrane.core.migration.HandoverCertificate;
import terrane.core.migration.MigrationMetrics;
import terrane.core.migration.MigrationOutcome;
import terrane.core.migration.MigrationStep;
import terrane.core.recovery.LostLog;
import terrane.core.time.Clock;
import terrane.metasrv.failover.Quarantine;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.migration.InstructionSender.Result;
import terrane.metasrv.migration.MigrationProcedure.StepResult;
import terrane.metasrv.placement.Selector;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.Instruction;
import terrane.wire.message.Instruction.ClaimReply;
import terrane.wire.message.Instruction.Copying;
import terrane.wire.message.Instruction.FoundUnreadableRecord;
import terrane.wire.message.Instruction.Leading;
import terrane.wire.message.Instruction.Replaying;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/// Carries out the step of Reclaiming: makes the claimant the leader of a region that has none. It
/// waits until no datanode can acknowledge writes under a lower epoch; then the claimant claims the
/// manifest, appends a fence and replays the log.
public final class ReclaimExecutor {
    private static final System.Logger LOG = System.getLogger(ReclaimExecutor.class.getName());

    /// A claimant replays all records that are not flushed, however long that takes. It is stuck if
    /// it has not replayed a single record for this long. A broker restarts faster than this, and
    /// the other regions of the partition hold up a read of it for less.
    private static final Duration STUCK_TIMEOUT = Duration.ofSeconds(30);

    /// A datanode closes a replica within milliseconds. If it takes longer than this, its lease has
    /// to expire, as if it did not reply.
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

    /// Hundreds of regions may wait at once, on the threads that also answer heartbeats.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    /// Claims that one datanode has been sent and has not answered. It takes 1,024 requests at a
    /// time, and replays the regions that it has been sent together. Further claims wait here.
    private static final int CLAIMS_MAX = 256;

    /// The delay before the next attempt after a refusal. It doubles with each refusal, so that a
    /// region that no datanode can open uses at most 400 epochs an hour.
    private static final Duration REFUSED_DELAY = Duration.ofMillis(500);

    private static final int DOUBLINGS_MAX = 4;

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final InstructionSender instructionSender;
    private final LeaseLedger ledger;
    private final AbortCheck abortCheck;
    private final Selector selector;
    private final Clock clock;

    /// Consecutive refusals of each running procedure; removed when the procedure ends.
    private final Map<ProcedureId, Integer> refusals = new ConcurrentHashMap<>();

    /// One for each datanode that has been a claimant under this metasrv leader.
    private final Map<PeerId, Semaphore> claimPermits = new ConcurrentHashMap<>();

    private final Quarantine quarantine = new Quarantine();

    public ReclaimExecutor(
            CatalogStore store,
            Mailbox mailbox,
            InstructionSender instructionSender,
            LeaseLedger ledger,
            AbortCheck abortCheck,
            Selector selector,
            Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.instructionSender = instructionSender;
        this.ledger = ledger;
        this.abortCheck = abortCheck;
        this.selector = selector;
        this.clock = clock;
    }

    StepResult reclaim(Migrating migration, MigrationStep.Claim step) throws InterruptedException {
        var aborted = awaitLeasesExpired(migration, step);
        if (aborted.isPresent()) {
            return new StepResult(aborted.get());
        }
        var region = store.read(catalog -> Selector.region(catalog, migration.plan().region()));
        var schema = store.read(catalog -> RecoveryChanges.schemaForClaim(catalog, region));
        var claim =
                new Instruction.Claim(
                        migration.id(),
                        region.id(),
                        step.epoch(),
                        region.wal(),
                        schema,
                        quarantine.requestedSkip(region.id()),
                        store.read(catalog -> catalog.origin(region.id()))
                                .map(origin ->
                                        new Instruction.Origin(
                                                origin.folder(), origin.manifestVersion())));
        return claim(migration, step, claim);
    }

    // ------------------------------------------------------------ leases under lower epochs

    /// The lower epochs include those of conditional leases and of earlier claimants.
    private Optional<MigrationOutcome> awaitLeasesExpired(
            Migrating migration, MigrationStep.Claim step) throws InterruptedException {
        if (!ledger.hasExpired(step.region(), step.epoch(), clock.nanos())) {
            closeFormerLeaders(migration, step.epoch());
        }
        while (!ledger.hasExpired(step.region(), step.epoch(), clock.nanos())) {
            var lost = abortCheck.claimantLost(migration, step.claimant());
            if (lost.isPresent()) {
                return lost;
            }
            var left = ledger.untilExpiry(step.region(), step.epoch(), clock.nanos());
            clock.sleep(left.compareTo(CHECK_INTERVAL) < 0 ? left : CHECK_INTERVAL);
        }
        return Optional.empty();
    }

    /// Asks former leaders to give up the region, so that a failover need not wait for their leases
    /// to expire. It waits for the lease of a node that does not reply.
    ///
    /// @param epoch under which the region is reclaimed; replicas that lead under a lower one close
    private void closeFormerLeaders(Migrating migration, Epoch epoch) throws InterruptedException {
        for (var node : store.read(catalog -> participants(catalog, migration))) {
            if (mailbox.isAlive(node)) {
                close(
                        node,
                        new Instruction.Close(migration.id(), migration.plan().region(), epoch));
            }
        }
    }

    private static List<Node> participants(Catalog catalog, Migrating migration) {
        return Stream.concat(
                        migration.plan().source().stream(), Stream.of(migration.plan().target()))
                .flatMap(peer -> catalog.node(peer).stream())
                .map(NodeRecord::node)
                .toList();
    }

    private void close(Node node, Instruction.Close instruction) throws InterruptedException {
        try {
            mailbox.send(node, instruction, CLOSE_TIMEOUT);
        } catch (TerraneException e) {
            LOG.log(
                    Level.DEBUG,
                    "not closed, wait for the lease node={0} instruction={1} {2}",
                    node,
                    instruction,
                    e.text());
        }
    }

    // ------------------------------------------------------------ the claim

    /// Waits for the claimant as long as its replay makes progress: another claimant would have to
    /// start the replay again.
    private StepResult claim(
            Migrating migration, MigrationStep.Claim step, Instruction.Claim instruction)
            throws InterruptedException {
        var permits =
                claimPermits.computeIfAbsent(
                        step.claimant().peer(), _ -> new Semaphore(CLAIMS_MAX, true));
        var applied = WalOffset.ZERO;
        long copied = -1;
        long stuckAt = clock.nanosAfter(STUCK_TIMEOUT);
        while (true) {
            long queuedNanos = clock.nanos();
            permits.acquire();
            stuckAt += clock.nanos() - queuedNanos;
            Result<ClaimReply> result;
            try {
                result = send(migration, step.claimant(), instruction, clock.until(stuckAt));
            } finally {
                permits.release();
            }
            switch (result) {
                case Result.Replied<ClaimReply>(Leading leading) -> {
                    return done(migration, leading);
                }
                case Result.Replied<ClaimReply>(FoundUnreadableRecord unreadable) -> {
                    return unreadableRecord(migration, step, instruction, unreadable);
                }
                case Result.Replied<ClaimReply>(Copying progress) -> {
                    if (copied != progress.copied()) {
                        copied = progress.copied();
                        stuckAt = clock.nanosAfter(STUCK_TIMEOUT);
                    } else if (clock.passed(stuckAt)) {
                        return refused(migration, step, "it cannot use the storage: " + progress);
                    }
                }
                case Result.Replied<ClaimReply>(Replaying progress) -> {
                    if (applied.isBelow(progress.applied())) {
                        applied = progress.applied();
                        stuckAt = clock.nanosAfter(STUCK_TIMEOUT);
                    } else if (clock.passed(stuckAt)) {
                        return refused(migration, step, "its replay is stuck: " + progress);
                    }
                }
                case Result.Aborted<ClaimReply>(var outcome) -> {
                    return new StepResult(outcome);
                }
                case Result.Failed<ClaimReply>(var reason) -> {
                    if (LostLog.isReason(reason)) {
                        quarantine.addLostLog(step.region(), instruction.wal(), step.claimant());
                    }
                    return refused(migration, step, reason);
                }
            }
        }
    }

    private Result<ClaimReply> send(
            Migrating migration, Node claimant, Instruction.Claim claim, Duration timeout)
            throws InterruptedException {
        // A parent serves until the switch, which is never committed during a claim. A region that
        // is retired meanwhile must not get an ordinary claim, so both are read at once.
        var instruction =
                store.read(catalog ->
                                catalog.repartitionOf(
                                        Selector.region(catalog, claim.region()).id()))
                        .filter(each ->
                                !each.state().canRollBack()
                                        || each.ancestry().children().contains(claim.region()))
                        .<Instruction<ClaimReply>>map(
                                each -> new Instruction.ClaimInRepartition(claim, each.ancestry()))
                        .orElse(claim);
        return instructionSender
                .checkingEvery(CHECK_INTERVAL)
                .send(
                        claimant,
                        instruction,
                        timeout,
                        () -> abortCheck.claimantLost(migration, claimant));
    }

    private StepResult unreadableRecord(
            Migrating migration,
            MigrationStep.Claim step,
            Instruction.Claim claim,
            FoundUnreadableRecord unreadable)
            throws InterruptedException {
        var record =
                new Quarantine.UnreadableRecord(
                        claim.region(),
                        claim.wal(),
                        unreadable.offset(),
                        unreadable.canSkip(),
                        step.claimant(),
                        unreadable.reason());
        quarantine.add(record);
        LOG.log(
                Level.ERROR,
                "a region waits at a record that cannot be read: region={0} partition={1}"
                        + " offset={2} node={3} reason={4}; to lose that record and go on: terrane"
                        + " region skip {0} {2}",
                record.region(),
                record.wal(),
                record.offset(),
                record.node(),
                record.reason());
        return refused(migration, step, unreadable.reason());
    }

    /// The regions that no datanode can lead because of an unreadable record.
    public Quarantine quarantine() {
        return quarantine;
    }

    /// Forgets a migration that has ended.
    void forget(Migrating migration) {
        refusals.remove(migration.id());
        quarantine.remove(migration.plan().region());
    }

    private StepResult done(Migrating migration, Leading leading) throws InterruptedException {
        quarantine.remove(migration.plan().region());
        var metrics =
                new MigrationMetrics(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(certificate(leading)),
                        Optional.empty());
        var selection = selector.select(migration.plan(), Optional.empty());
        return new StepResult(new MigrationOutcome.Done(selection), metrics);
    }

    /// There is no source to compare with: the claimant rebuilt the region from the log.
    private static HandoverCertificate certificate(Leading claimant) {
        return new HandoverCertificate(
                Optional.empty(),
                claimant.epoch(),
                claimant.fence(),
                claimant.manifestVersion(),
                claimant.manifestDigest(),
                Optional.empty(),
                claimant.unflushed(),
                Optional.empty(),
                claimant.skipped());
    }

    private StepResult refused(Migrating migration, MigrationStep.Claim step, String reason)
            throws InterruptedException {
        int before = refusals.merge(migration.id(), 1, Integer::sum) - 1;
        clock.sleep(REFUSED_DELAY.multipliedBy(1L << Math.min(before, DOUBLINGS_MAX)));
        var selection = selector.select(migration.plan(), Optional.of(step.claimant()));
        return new StepResult(
                new MigrationOutcome.Stalled("claimant refused: " + reason, selection));
    }
}
