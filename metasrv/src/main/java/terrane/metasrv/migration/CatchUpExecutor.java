package terrane.metasrv.migration;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.catalog.Change;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.catalog.WriteGapHistory;
import terrane.core.migration.MigrationMetrics;
import terrane.core.migration.MigrationOutcome;
import terrane.core.time.Clock;
import terrane.core.time.Durations;
import terrane.core.time.Threads;
import terrane.metasrv.migration.InstructionSender.Result;
import terrane.metasrv.migration.MigrationProcedure.StepResult;
import terrane.metasrv.placement.Selector;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.Instruction;
import terrane.wire.message.Instruction.Position;
import terrane.wire.message.Instruction.Progress;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Carries out the steps of Opening and CatchingUp: the target opens a follower and replays the
/// log, while the source acknowledges writes as before.
public final class CatchUpExecutor {
    /// The handover waits for the records that the target still lacks. At the slowest replay
    /// measured, 10,000 records of 1 KiB a second, these take 0.1 s, and the target reads most of
    /// them while the source freezes its manifest.
    private static final long LAG_RECORDS_MAX = 1_000;

    /// For one instruction: long enough to open a large manifest. [AbortCheck] usually ends the
    /// wait earlier.
    private static final Duration INSTRUCTION_TIMEOUT = Duration.ofMinutes(10);

    /// How long the target waits for an offset before it replies how far it is.
    private static final Duration APPLIED_TIMEOUT = Duration.ofMillis(100);

    /// Later the region has moved, and queries load the files themselves.
    private static final Duration PREFETCH_TIMEOUT = Duration.ofSeconds(5);

    /// How long a migration waits for the target to run recent queries. The source serves clients
    /// meanwhile, but its flushes wait.
    private static final Duration WARM_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

    /// How often the write gap is predicted before the migration fails because of `max_pause`: one
    /// slow append is no reason to give up.
    private static final int PREDICTIONS_MAX = 5;

    private final CatalogStore store;
    private final InstructionSender instructionSender;
    private final AbortCheck abortCheck;
    private final Selector selector;
    private final LeaseRefresher leaseRefresher;
    private final Clock clock;

    public CatchUpExecutor(
            CatalogStore store,
            InstructionSender instructionSender,
            AbortCheck abortCheck,
            Selector selector,
            LeaseRefresher leaseRefresher,
            Clock clock) {
        this.store = store;
        this.instructionSender = instructionSender;
        this.abortCheck = abortCheck;
        this.selector = selector;
        this.leaseRefresher = leaseRefresher;
        this.clock = clock;
    }

    /// The nodes that take part, as of the beginning of a step. A restarted datanode is another
    /// node.
    private record Participants(Node source, Epoch epoch, Node target) {}

    StepResult openFollower(Migrating migration) throws InterruptedException {
        // The pin must be durable before the target reads the manifest: then the log is kept from
        // the offset on that the manifest names.
        store.commit(new Change.Pin(migration.id()));
        var participants = participants(migration);
        if (participants.isEmpty()) {
            return new StepResult(targetNotRegistered(migration));
        }
        var target = participants.get().target();
        var region = store.read(catalog -> Selector.region(catalog, migration.plan().region()));
        var schema =
                store.read(catalog ->
                        catalog.table(region.id().table()).orElseThrow().table().schema());
        var open = new Instruction.OpenFollower(migration.id(), region.id(), region.wal(), schema);
        return switch (send(migration, participants.get(), target, open)) {
            case Result.Replied<Progress>(var progress) ->
                    new StepResult(done(migration, participants.get()), metrics(progress));
            case Result.Aborted<Progress>(var outcome) -> new StepResult(outcome);
            case Result.Failed<Progress>(var reason) ->
                    new StepResult(
                            new MigrationOutcome.TargetLost(
                                    "target cannot open the region: " + reason,
                                    selector.select(migration.plan(), Optional.of(target))));
        };
    }

    private static MigrationMetrics metrics(Progress progress) {
        return metrics(Math.max(0, progress.end().minus(progress.applied())), Optional.empty());
    }

    private static MigrationMetrics metrics(long lagRecords, Optional<Duration> predictedGap) {
        return new MigrationMetrics(
                Optional.of(lagRecords), predictedGap, Optional.empty(), Optional.empty());
    }

    private <R extends Reply> Result<R> send(
            Migrating migration, Participants participants, Node node, Instruction<R> instruction)
            throws InterruptedException {
        return instructionSender.send(
                node,
                instruction,
                INSTRUCTION_TIMEOUT,
                () -> abortCheck.beforeHandover(migration, participants.target()));
    }

    private Optional<Participants> participants(Migrating migration) {
        return store.read(catalog -> {
            var region = Selector.region(catalog, migration.plan().region());
            var target = catalog.node(migration.plan().target()).map(record -> record.node());
            return region.leadership() instanceof Leadership.Led led
                    ? target.map(node -> new Participants(led.leader(), led.epoch(), node))
                    : Optional.empty();
        });
    }

    private MigrationOutcome targetNotRegistered(Migrating migration) throws InterruptedException {
        var selection = selector.select(migration.plan(), Optional.empty());
        return new MigrationOutcome.TargetLost("target is not registered", selection);
    }

    private MigrationOutcome done(Migrating migration, Participants participants)
            throws InterruptedException {
        var selection = selector.select(migration.plan(), Optional.empty());
        return new MigrationOutcome.Done(
                new MigrationOutcome.Selection(
                        participants.source(),
                        participants.target(),
                        selection.claimant(),
                        selection.epoch()));
    }

    /// Waits until the target has nearly caught up, freezes the manifest of the source, waits until
    /// the target has caught up entirely and has warmed its caches, and then checks the predicted
    /// write gap.
    StepResult awaitCaughtUp(Migrating migration) throws InterruptedException {
        var participants = participants(migration);
        if (participants.isEmpty()) {
            return new StepResult(targetNotRegistered(migration));
        }
        var queries = new CompletableFuture<List<byte[]>>();
        if (migration.plan().limits().dryRun()) {
            queries.complete(List.of());
        } else {
            Threads.virtual("prefetch", () -> prefetch(migration, participants.get(), queries));
        }
        var near =
                awaitLag(
                        migration,
                        participants.get(),
                        getPosition(migration, participants.get()),
                        LAG_RECORDS_MAX);
        if (near.outcome().isPresent()) {
            return new StepResult(near.outcome().get());
        }
        var freeze =
                new Instruction.Freeze(
                        migration.id(), migration.plan().region(), participants.get().epoch());
        var frozen = awaitLag(migration, participants.get(), freeze, 0);
        if (frozen.outcome().isEmpty() && warmCaches(migration, participants.get(), queries)) {
            frozen = awaitLag(migration, participants.get(), freeze, 0);
        }
        if (frozen.outcome().isPresent()) {
            return new StepResult(frozen.outcome().get(), near.metrics());
        }
        return checkWriteGap(migration, participants.get(), frozen);
    }

    /// Tells the target which files queries have read last on the source, so that they are there
    /// when queries come to the target. Runs beside the migration, which neither waits for this nor
    /// fails because of it.
    ///
    /// @param queries gets those that the source has answered last
    private void prefetch(
            Migrating migration,
            Participants participants,
            CompletableFuture<List<byte[]>> queries) {
        var region = migration.plan().region();
        var ask = new Instruction.GetRecentReads(migration.id(), region, participants.epoch());
        try {
            var recent =
                    instructionSender.send(
                            participants.source(), ask, PREFETCH_TIMEOUT, Optional::empty);
            var reply =
                    recent instanceof Result.Replied<Instruction.RecentReads>(var reads)
                            ? reads
                            : new Instruction.RecentReads(List.of(), List.of());
            queries.complete(reply.queries());
            if (!reply.files().isEmpty()) {
                var prefetch = new Instruction.PrefetchFiles(migration.id(), region, reply.files());
                var _ =
                        instructionSender.send(
                                participants.target(), prefetch, PREFETCH_TIMEOUT, Optional::empty);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Has the target run the source's recent queries. This comes after the freeze, because a flush
    /// makes much of it useless. The migration continues whatever the target replies.
    ///
    /// @return whether there were any; then the target may have fallen behind
    private boolean warmCaches(
            Migrating migration, Participants participants, CompletableFuture<List<byte[]>> recent)
            throws InterruptedException {
        List<byte[]> queries;
        try {
            queries = clock.get(recent, WARM_TIMEOUT);
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
        if (queries.isEmpty()) {
            return false;
        }
        var target = participants.target();
        var warm =
                new Instruction.WarmCaches(
                        migration.id(), migration.plan().region(), queries, WARM_TIMEOUT);
        var _ =
                instructionSender.send(
                        target,
                        warm,
                        WARM_TIMEOUT,
                        () -> abortCheck.beforeHandover(migration, target));
        return true;
    }

    private static Instruction<Position> getPosition(
            Migrating migration, Participants participants) {
        return new Instruction.GetPosition(
                migration.id(), migration.plan().region(), participants.epoch());
    }

    /// How far the target is behind one position of the source.
    ///
    /// @param outcome present if the step ends here
    private record Lag(
            Optional<MigrationOutcome> outcome, MigrationMetrics metrics, Duration predictedGap) {
        static Lag ended(MigrationOutcome outcome) {
            return new Lag(Optional.of(outcome), MigrationMetrics.NOTHING, Duration.ZERO);
        }
    }

    /// Waits until the target is at most `lagMax` records behind the source.
    ///
    /// @param sourcePosition the instruction to which the source replies with its position
    private Lag awaitLag(
            Migrating migration,
            Participants participants,
            Instruction<Position> sourcePosition,
            long lagMax)
            throws InterruptedException {
        var reported = clock.nanos();
        while (true) {
            var lag = measureLag(migration, participants, sourcePosition);
            boolean isNear = lag.metrics().lagRecords().orElse(Long.MAX_VALUE) <= lagMax;
            if (lag.outcome().isPresent() || isNear) {
                return lag;
            }
            if (clock.nanos() - reported > REPORT_INTERVAL.toNanos()) {
                reported = clock.nanos();
                report(migration, lag.metrics());
            }
            clock.sleep(CHECK_INTERVAL);
        }
    }

    private Lag measureLag(
            Migrating migration, Participants participants, Instruction<Position> sourcePosition)
            throws InterruptedException {
        // The source may flush before it freezes its manifest, which can take long.
        var position = send(migration, participants, participants.source(), sourcePosition);
        if (!(position instanceof Result.Replied<Position>(var source))) {
            return Lag.ended(outcome(migration, "source", position));
        }
        var wait =
                new Instruction.AwaitApplied(
                        migration.id(),
                        migration.plan().region(),
                        source.applied(),
                        source.manifestVersion(),
                        APPLIED_TIMEOUT);
        // The target first opens a later manifest if there is one, which can take long too.
        var progress = send(migration, participants, participants.target(), wait);
        if (!(progress instanceof Result.Replied<Progress>(var target))) {
            return Lag.ended(outcome(migration, "target", progress));
        }
        boolean hasManifest = target.manifestVersion() >= source.manifestVersion();
        long missing = Math.max(0, source.applied().minus(target.applied()));
        var predictedGap = predictWriteGap(source, target);
        return new Lag(
                Optional.empty(),
                metrics(hasManifest ? missing : missing + 1, Optional.of(predictedGap)),
                predictedGap);
    }

    private <R extends Reply> MigrationOutcome outcome(
            Migrating migration, String role, Result<R> result) throws InterruptedException {
        return switch (result) {
            case Result.Aborted<R>(var outcome) -> outcome;
            case Result.Failed<R>(var reason) ->
                    new MigrationOutcome.Stalled(
                            role + " refused: " + reason,
                            selector.select(migration.plan(), Optional.empty()));
            case Result.Replied<R> replied ->
                    throw new IllegalStateException("the step has not ended: " + replied);
        };
    }

    /// Saves the metrics so that operators can watch the progress.
    private void report(Migrating migration, MigrationMetrics metrics) throws InterruptedException {
        store.commit(
                new Change.SaveMigration(
                        migration.id(),
                        migration.version(),
                        migration.state(),
                        metrics,
                        clock.now()));
    }

    /// Ends the step once the predicted write gap is within `max_pause`.
    ///
    /// @param frozen measured when the target had caught up
    private StepResult checkWriteGap(Migrating migration, Participants participants, Lag frozen)
            throws InterruptedException {
        var last = frozen;
        for (int predictions = 1;
                !isWithinMaxPause(migration, last.predictedGap());
                predictions++) {
            if (predictions == PREDICTIONS_MAX) {
                return new StepResult(
                        new MigrationOutcome.GapExceeded(Durations.format(last.predictedGap())),
                        last.metrics());
            }
            clock.sleep(CHECK_INTERVAL);
            last = measureLag(migration, participants, getPosition(migration, participants));
            if (last.outcome().isPresent()) {
                return new StepResult(last.outcome().get(), last.metrics());
            }
        }
        return finish(migration, participants, last);
    }

    private static boolean isWithinMaxPause(Migrating migration, Duration gap) {
        return migration
                .plan()
                .limits()
                .maxPause()
                .map(max -> gap.compareTo(max) <= 0)
                .orElse(true);
    }

    private StepResult finish(Migrating migration, Participants participants, Lag last)
            throws InterruptedException {
        if (!migration.plan().limits().dryRun()) {
            leaseRefresher.refresh(
                    migration.plan().region(),
                    participants.source(),
                    participants.epoch(),
                    participants.target());
        }
        var aborted = abortCheck.beforeHandover(migration, participants.target());
        return new StepResult(
                aborted.isPresent() ? aborted.get() : done(migration, participants),
                last.metrics());
    }

    // ------------------------------------------------------------ prediction of the write gap

    /// One round trip between a frontend and a datanode, and the time that the frontend needs.
    private static final Duration REDIRECT = Duration.ofMillis(1);

    /// If the source has not measured its appends yet: an append with one fsync.
    private static final Duration APPEND_DEFAULT = Duration.ofMillis(2);

    /// If the target has not measured its replay yet: the slowest replay measured, of 1 KiB
    /// records.
    private static final long RECORDS_PER_SECOND_DEFAULT = 10_000;

    /// Returns how long writes would wait if the region were handed over now: for two consecutive
    /// appends and one redirect, or as long as in the last handovers if that is longer; and for the
    /// replay of the records that the target lacks. The last handovers show what no datanode can
    /// measure before: cold code and connections, and busy processors.
    private Duration predictWriteGap(Position source, Progress target) {
        var append = source.appendLatency().isZero() ? APPEND_DEFAULT : source.appendLatency();
        long speed =
                target.recordsPerSecond() > 0
                        ? target.recordsPerSecond()
                        : RECORDS_PER_SECOND_DEFAULT;
        long lag = Math.max(0, source.applied().minus(target.applied()));
        var replay =
                Duration.ofSeconds(lag / speed).plusNanos(lag % speed * 1_000_000_000L / speed);
        var least = append.multipliedBy(2).plus(REDIRECT);
        var history = store.read(catalog -> new WriteGapHistory(catalog.procedures()));
        return history.typicalGap(clock.now())
                .filter(typical -> typical.compareTo(least) > 0)
                .orElse(least)
                .plus(replay);
    }
}
