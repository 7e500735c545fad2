package terrane.core.migration;

import terrane.core.migration.MigrationOutcome.Cancelled;
import terrane.core.migration.MigrationOutcome.Done;
import terrane.core.migration.MigrationOutcome.GapExceeded;
import terrane.core.migration.MigrationOutcome.Selection;
import terrane.core.migration.MigrationOutcome.SourceLost;
import terrane.core.migration.MigrationOutcome.Stalled;
import terrane.core.migration.MigrationOutcome.TargetLost;
import terrane.core.migration.MigrationOutcome.TimedOut;
import terrane.core.migration.MigrationState.CatchingUp;
import terrane.core.migration.MigrationState.Completed;
import terrane.core.migration.MigrationState.Ending;
import terrane.core.migration.MigrationState.Finished;
import terrane.core.migration.MigrationState.HandingOver;
import terrane.core.migration.MigrationState.Opening;
import terrane.core.migration.MigrationState.Reclaiming;
import terrane.core.migration.MigrationState.RolledBack;
import terrane.core.time.Durations;

/// Decides how a migration goes on: [#next] computes the next state, [#step] says what to do in it.
public final class Migration {
    private static final String GAP_EXCEEDED = "the predicted write gap is above max_pause";

    private Migration() {}

    private record StateOutcome(MigrationState state, MigrationOutcome outcome) {}

    /// Returns the first state. If the region has a leader, the target opens a follower first. If
    /// it has none, because it is new or its leader was lost, the claimant reclaims it at once.
    public static MigrationState begin(MigrationPlan plan, boolean hasLeader, Selection selection) {
        return plan.cause().isMove() && hasLeader ? new Opening() : reclaim(selection);
    }

    /// Computes the next state from a state and the outcome of its step.
    public static MigrationState next(
            MigrationPlan plan, MigrationState state, MigrationOutcome outcome) {
        return switch (new StateOutcome(state, outcome)) {
            case StateOutcome(Opening _, Done _) -> new CatchingUp();
            case StateOutcome(Opening _, SourceLost lost) -> reclaim(lost.selection());
            case StateOutcome(Opening _, TargetLost lost) -> failed(lost.reason());
            case StateOutcome(Opening _, Stalled stalled) -> failed(stalled.reason());
            case StateOutcome(Opening _, TimedOut _) -> failed(timedOut(plan));
            case StateOutcome(Opening _, GapExceeded gap) -> failed(exceeded(plan, gap));
            case StateOutcome(Opening _, Cancelled _) -> cancelled();

            case StateOutcome(CatchingUp _, Done done) ->
                    plan.limits().dryRun()
                            ? new RolledBack("dry run", Ending.DRY_RUN)
                            : handOver(done.selection());
            case StateOutcome(CatchingUp _, SourceLost lost) -> reclaim(lost.selection());
            case StateOutcome(CatchingUp _, TargetLost lost) -> failed(lost.reason());
            case StateOutcome(CatchingUp _, Stalled stalled) -> failed(stalled.reason());
            case StateOutcome(CatchingUp _, TimedOut _) -> failed(timedOut(plan));
            case StateOutcome(CatchingUp _, GapExceeded gap) -> failed(exceeded(plan, gap));
            case StateOutcome(CatchingUp _, Cancelled _) -> cancelled();

            // From here on the source may have stopped to accept writes, so the migration must not
            // stop: whatever fails, some datanode has to become the leader.
            case StateOutcome(HandingOver _, Done _) -> new Completed();
            case StateOutcome(HandingOver _, SourceLost lost) -> reclaim(lost.selection());
            case StateOutcome(HandingOver _, TargetLost lost) -> reclaim(lost.selection());
            case StateOutcome(HandingOver _, Stalled stalled) -> reclaim(stalled.selection());
            case StateOutcome(HandingOver s, TimedOut _) -> s;
            case StateOutcome(HandingOver s, GapExceeded _) -> s;
            case StateOutcome(HandingOver s, Cancelled _) -> s;

            case StateOutcome(Reclaiming s, Done _) -> reclaimed(plan, s);
            case StateOutcome(Reclaiming _, SourceLost lost) -> reclaim(lost.selection());
            case StateOutcome(Reclaiming _, TargetLost lost) -> reclaim(lost.selection());
            case StateOutcome(Reclaiming _, Stalled stalled) -> reclaim(stalled.selection());
            case StateOutcome(Reclaiming s, TimedOut _) -> s;
            case StateOutcome(Reclaiming s, GapExceeded _) -> s;
            case StateOutcome(Reclaiming s, Cancelled _) -> s;

            case StateOutcome(Finished s, MigrationOutcome _) -> s;
        };
    }

    /// Derives from a state the step to carry out. Carrying it out again is harmless.
    public static MigrationStep step(MigrationPlan plan, MigrationState state) {
        return switch (state) {
            case Opening _ -> new MigrationStep.OpenFollower(plan.region(), plan.target());
            case CatchingUp _ -> new MigrationStep.AwaitCaughtUp(plan.region(), plan.target());
            case HandingOver s ->
                    new MigrationStep.HandOver(plan.region(), s.source(), s.target(), s.next());
            case Reclaiming s -> new MigrationStep.Claim(plan.region(), s.claimant(), s.epoch());
            case Finished _ -> new MigrationStep.CleanUp(plan.region());
        };
    }

    private static MigrationState handOver(Selection selection) {
        return new HandingOver(selection.source(), selection.target(), selection.epoch());
    }

    private static MigrationState reclaim(Selection selection) {
        return new Reclaiming(selection.claimant(), selection.epoch());
    }

    private static MigrationState reclaimed(MigrationPlan plan, Reclaiming s) {
        if (!plan.cause().isMove() || s.claimant().peer().equals(plan.target())) {
            return new Completed();
        }
        return failed("region was reclaimed: leader=%s".formatted(s.claimant().peer()));
    }

    private static RolledBack failed(String reason) {
        return new RolledBack(reason, Ending.FAILED);
    }

    private static RolledBack cancelled() {
        return new RolledBack("cancelled", Ending.CANCELLED);
    }

    private static String timedOut(MigrationPlan plan) {
        return "the target did not catch up: replay_timeout=%s, migrate again with a longer one"
                .formatted(Durations.format(plan.limits().replayTimeout()));
    }

    private static String exceeded(MigrationPlan plan, GapExceeded gap) {
        return "%s: predicted=%s max_pause=%s"
                .formatted(
                        GAP_EXCEEDED,
                        gap.predicted(),
                        plan.limits().maxPause().map(Durations::format).orElse("none"));
    }

    /// Whether the reason of a rollback is only that writers would have waited too long.
    public static boolean isGapExceeded(String reason) {
        return reason.startsWith(GAP_EXCEEDED);
    }
}
