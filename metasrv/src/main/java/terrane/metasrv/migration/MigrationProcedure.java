package terrane.metasrv.migration;

import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.TerraneException;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.migration.Migration;
import terrane.core.migration.MigrationMetrics;
import terrane.core.migration.MigrationOutcome;
import terrane.core.migration.MigrationState.Finished;
import terrane.core.migration.MigrationStep;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;

import java.lang.System.Logger.Level;
import java.time.Duration;

/// Runs one region migration: carries out the step of the present state, computes the next state
/// from the outcome, saves it, and so on until the migration has finished.
///
/// A new metasrv leader can continue after a crash at any point: a state is durable before its step
/// is carried out, and every step is idempotent. If two metasrvs run the same migration, only one
/// makes progress, because each save names the version that it was computed from.
public final class MigrationProcedure {
    private static final System.Logger LOG = System.getLogger(MigrationProcedure.class.getName());
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private final CatalogStore store;
    private final CatchUpExecutor catchUp;
    private final HandoverExecutor handover;
    private final ReclaimExecutor reclaim;
    private final CleanupExecutor cleanup;
    private final Clock clock;

    /// @param catchUp carries out the steps of Opening and CatchingUp
    /// @param handover carries out the step of HandingOver
    /// @param reclaim carries out the step of Reclaiming
    /// @param cleanup carries out the step of a finished migration
    public MigrationProcedure(
            CatalogStore store,
            CatchUpExecutor catchUp,
            HandoverExecutor handover,
            ReclaimExecutor reclaim,
            CleanupExecutor cleanup,
            Clock clock) {
        this.store = store;
        this.catchUp = catchUp;
        this.handover = handover;
        this.reclaim = reclaim;
        this.cleanup = cleanup;
        this.clock = clock;
    }

    /// The outcome of a step, and what was measured while it was carried out.
    record StepResult(MigrationOutcome outcome, MigrationMetrics metrics) {
        StepResult(MigrationOutcome outcome) {
            this(outcome, MigrationMetrics.NOTHING);
        }
    }

    /// Blocks until the migration is finished and cleaned up, which may take minutes.
    ///
    /// @return how it ended; the same value if called again
    /// @throws TerraneException.NotLeader if this metasrv is no longer the leader; the next leader
    ///   continues the migration
    /// @throws TerraneException.Rejected if there is no such migration
    public Finished run(ProcedureId id) throws InterruptedException {
        while (true) {
            var migration = load(id);
            if (migration.state() instanceof Finished finished) {
                reclaim.forget(migration);
                cleanup.cleanUp(migration);
                return finished;
            }
            save(migration, carryOutStep(migration));
        }
    }

    private StepResult carryOutStep(Migrating migration) throws InterruptedException {
        var step = Migration.step(migration.plan(), migration.state());
        LOG.log(Level.DEBUG, "begin step procedure={0} step={1}", migration.id(), step);
        var result = carryOut(migration, step);
        boolean isDone = result.outcome() instanceof MigrationOutcome.Done;
        LOG.log(
                isDone ? Level.DEBUG : Level.INFO,
                "end step procedure={0} outcome={1}",
                migration.id(),
                result.outcome());
        return result;
    }

    private StepResult carryOut(Migrating migration, MigrationStep step)
            throws InterruptedException {
        return switch (step) {
            case MigrationStep.OpenFollower _ -> catchUp.openFollower(migration);
            case MigrationStep.AwaitCaughtUp _ -> catchUp.awaitCaughtUp(migration);
            case MigrationStep.HandOver handOver -> handover.handOver(migration, handOver);
            case MigrationStep.Claim claim -> reclaim.reclaim(migration, claim);
            case MigrationStep.CleanUp _ ->
                    throw new IllegalStateException(
                            "finished already: procedure=" + migration.id());
        };
    }

    private Migrating load(ProcedureId id) {
        return store.read(catalog ->
                catalog.procedure(id)
                        .filter(Migrating.class::isInstance)
                        .map(Migrating.class::cast)
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.PROCEDURE_NOT_FOUND,
                                        "no such migration: %s",
                                        id)));
    }

    /// If the save fails or its outcome is unknown, the next round starts from the state that is
    /// durable then.
    private void save(Migrating migration, StepResult result) throws InterruptedException {
        var next = Migration.next(migration.plan(), migration.state(), result.outcome());
        var change =
                new Change.SaveMigration(
                        migration.id(), migration.version(), next, result.metrics(), clock.now());
        try {
            switch (store.commit(change)) {
                case ChangeResult.Done _, ChangeResult.Created _, ChangeResult.Repeated _ -> {}
                case ChangeResult.Stale stale -> {
                    LOG.log(
                            Level.INFO,
                            "state has changed, try again procedure={0} {1}",
                            migration.id(),
                            stale.text());
                    clock.sleep(RETRY_DELAY);
                }
                case ChangeResult.Refused refused ->
                        throw new TerraneException.Rejected(refused.code(), refused.text(), null);
            }
        } catch (TerraneException.Uncertain e) {
            LOG.log(
                    Level.INFO,
                    "unknown whether the state is saved, try again procedure={0} {1}",
                    migration.id(),
                    e.text());
            clock.sleep(RETRY_DELAY);
        }
    }
}
