package terrane.core.catalog;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.migration.MigrationMetrics;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationState;
import terrane.core.migration.MigrationState.CatchingUp;
import terrane.core.migration.MigrationState.Completed;
import terrane.core.migration.MigrationState.Ending;
import terrane.core.migration.MigrationState.Finished;
import terrane.core.migration.MigrationState.HandingOver;
import terrane.core.migration.MigrationState.Opening;
import terrane.core.migration.MigrationState.Reclaiming;
import terrane.core.migration.MigrationState.RolledBack;

import java.time.Instant;
import java.util.Optional;

/// Applies changes of migrations. The leadership of a region changes only together with the state
/// of its procedure.
final class MigrationChanges {
    private MigrationChanges() {}

    private record Step(MigrationState from, MigrationState to) {}

    static void add(Catalog catalog, ProcedureId id, MigrationPlan plan, MigrationState state) {
        var stages = Stage.first(Procedure.label(state), plan.submitted(), false);
        ProcedureChanges.add(
                catalog,
                new Procedure.Migrating(
                        id, 1, plan, state, stages, given(state), MigrationMetrics.NOTHING));
    }

    private static Optional<Epoch> given(MigrationState state) {
        return switch (state) {
            case HandingOver s -> Optional.of(s.next());
            case Reclaiming s -> Optional.of(s.epoch());
            case Opening _ -> Optional.empty();
            case CatchingUp _ -> Optional.empty();
            case Finished _ -> Optional.empty();
        };
    }

    static ChangeResult submit(Catalog catalog, Change.SubmitMigration change) {
        var repeated = change.requestId().flatMap(catalog::requested);
        if (repeated.isPresent() || catalog.procedures.containsKey(change.procedure())) {
            return new ChangeResult.Repeated(repeated.orElse(change.procedure()));
        }
        var region = catalog.regions.get(change.plan().region());
        if (region == null) {
            return new ChangeResult.Refused(
                    ErrorCode.REGION_NOT_FOUND, "no such region: " + change.plan().region());
        }
        if (region.procedure().isPresent()) {
            return new ChangeResult.Refused(
                    ErrorCode.ALREADY_MIGRATING,
                    "the region is migrating already: procedure=" + region.procedure().get());
        }
        var obstacle = beginObstacle(catalog, region, change.plan(), change.state());
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        add(catalog, change.procedure(), change.plan(), change.state());
        if (change.plan().cause() == MigrationPlan.Cause.REQUESTED) {
            DrainChanges.forget(catalog, region.id());
        }
        change.requestId()
                .ifPresent(id -> ProcedureChanges.remember(catalog, id, change.procedure()));
        put(catalog, region, implied(region, change.state()), Optional.of(change.procedure()));
        return catalog.changed();
    }

    private static Optional<ChangeResult> beginObstacle(
            Catalog catalog, RegionRecord region, MigrationPlan plan, MigrationState state) {
        if (state instanceof Opening) {
            var repartition = catalog.repartitionOf(region.id());
            if (repartition.isPresent()) {
                return Optional.of(
                        new ChangeResult.Refused(
                                ErrorCode.ALREADY_MIGRATING,
                                "the region is being repartitioned: procedure="
                                        + repartition.get().id()));
            }
            boolean sourceLeads =
                    region.leadership() instanceof Leadership.Led led
                            && Optional.of(led.leader().peer()).equals(plan.source());
            boolean targetFit = catalog.node(plan.target()).filter(NodeRecord::fit).isPresent();
            return sourceLeads && targetFit
                    ? Optional.empty()
                    : stale("source does not lead or target is not fit: region=" + region.id());
        }
        return state instanceof Reclaiming claim
                ? allocation(catalog, region, claim.claimant(), claim.epoch())
                : refused("a procedure cannot begin as " + Procedure.label(state));
    }

    static ChangeResult save(Catalog catalog, Change.SaveMigration change) {
        if (!(catalog.procedures.get(change.procedure()) instanceof Procedure.Migrating known)) {
            return new ChangeResult.Refused(
                    ErrorCode.PROCEDURE_NOT_FOUND, "no such procedure: " + change.procedure());
        }
        if (known.version() != change.expected()) {
            return new ChangeResult.Stale("the procedure was saved by another: " + known.id());
        }
        if (known.state().equals(change.state())) {
            catalog.procedures.put(known.id(), known.with(change.measured()));
            return catalog.changed();
        }
        var region = catalog.regions.get(known.plan().region());
        if (region == null || !region.procedure().equals(Optional.of(known.id()))) {
            return new ChangeResult.Refused(
                    ErrorCode.INTERNAL, "the region is not the procedure's: " + known.id());
        }
        var obstacle = obstacle(catalog, region, new Step(known.state(), change.state()));
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        catalog.procedures.put(
                known.id(), moved(known, change.state(), change.at()).with(change.measured()));
        if (!cancellable(change.state())) {
            catalog.cancelled.remove(known.id());
        }
        put(
                catalog,
                region,
                implied(region, change.state()),
                change.state() instanceof Finished ? Optional.empty() : region.procedure());
        if (change.state() instanceof Completed) {
            SnapshotChanges.forgetOrigin(catalog, region.id());
        }
        return catalog.changed();
    }

    private static Procedure.Migrating moved(
            Procedure.Migrating known, MigrationState state, Instant at) {
        boolean over = state instanceof Finished;
        return new Procedure.Migrating(
                known.id(),
                known.version() + 1,
                known.plan(),
                state,
                Stage.then(known.stages(), Procedure.label(state), at, over),
                given(state).or(known::given),
                known.measured());
    }

    private static Optional<ChangeResult> obstacle(
            Catalog catalog, RegionRecord region, Step step) {
        boolean follows =
                switch (step.from()) {
                    case Opening _ ->
                            step.to() instanceof CatchingUp
                                    || step.to() instanceof Reclaiming
                                    || step.to() instanceof RolledBack;
                    case CatchingUp _ ->
                            step.to() instanceof HandingOver
                                    || step.to() instanceof Reclaiming
                                    || step.to() instanceof RolledBack;
                    case HandingOver _ ->
                            step.to() instanceof Reclaiming || step.to() instanceof Completed;
                    case Reclaiming _ ->
                            step.to() instanceof Reclaiming || step.to() instanceof Finished;
                    case Finished _ -> false;
                };
        if (!follows) {
            return refused(
                    "%s does not follow %s"
                            .formatted(Procedure.label(step.to()), Procedure.label(step.from())));
        }
        return switch (step.to()) {
            case HandingOver next -> handOver(catalog, region, next);
            case Reclaiming next -> allocation(catalog, region, next.claimant(), next.epoch());
            case Opening _ -> Optional.empty();
            case CatchingUp _ -> Optional.empty();
            case Finished _ -> Optional.empty();
        };
    }

    private static Optional<ChangeResult> handOver(
            Catalog catalog, RegionRecord region, HandingOver next) {
        if (!(region.leadership() instanceof Leadership.Led led)
                || !led.leader().equals(next.source())
                || !catalog.registered(next.source())
                || next.source().equals(next.target())) {
            return stale("does not lead: region=%s node=%s".formatted(region.id(), next.source()));
        }
        return allocation(catalog, region, next.target(), next.next());
    }

    /// Checks that a new epoch is the next one of the region, so that none is used twice, and that
    /// its incarnation is registered when the entry commits.
    private static Optional<ChangeResult> allocation(
            Catalog catalog, RegionRecord region, Node node, Epoch epoch) {
        if (!epoch.equals(region.lastEpoch().next())) {
            return stale(
                    "not the next epoch: region=%s epoch=%s last=%s"
                            .formatted(region.id(), epoch, region.lastEpoch()));
        }
        return catalog.fit(node)
                ? Optional.empty()
                : stale("cannot lead: region=%s node=%s".formatted(region.id(), node));
    }

    private static Leadership implied(RegionRecord region, MigrationState state) {
        return switch (state) {
            case Opening _ -> region.leadership();
            case CatchingUp _ -> region.leadership();
            case HandingOver s ->
                    new Leadership.HandingOver(s.source(), ledEpoch(region), s.target(), s.next());
            case Reclaiming s -> new Leadership.Reclaiming(s.claimant(), s.epoch());
            case Finished _ -> settled(region.leadership());
        };
    }

    private static Epoch ledEpoch(RegionRecord region) {
        return switch (region.leadership()) {
            case Leadership.Led led -> led.epoch();
            case Leadership.HandingOver h -> h.epoch();
            case Leadership.Reclaiming r -> r.epoch();
        };
    }

    /// The leadership after a migration: the leader is the one that its last state named.
    private static Leadership settled(Leadership leadership) {
        return switch (leadership) {
            case Leadership.Led led -> led;
            case Leadership.HandingOver h -> new Leadership.Led(h.target(), h.next());
            case Leadership.Reclaiming r -> new Leadership.Led(r.claimant(), r.epoch());
        };
    }

    private static Epoch lastEpoch(Leadership leadership) {
        return switch (leadership) {
            case Leadership.Led led -> led.epoch();
            case Leadership.HandingOver h -> h.next();
            case Leadership.Reclaiming r -> r.epoch();
        };
    }

    private static void put(
            Catalog catalog,
            RegionRecord region,
            Leadership leadership,
            Optional<ProcedureId> procedure) {
        var last = lastEpoch(leadership);
        catalog.regions.put(
                region.id(),
                new RegionRecord(
                        region.id(),
                        region.wal(),
                        leadership,
                        last.isAbove(region.lastEpoch()) ? last : region.lastEpoch(),
                        procedure,
                        region.flushed()));
        if (!leadership.equals(region.leadership())) {
            catalog.touchRoute(region.id().table());
            catalog.ended(region.leadership());
        }
    }

    /// Ends the region's procedure, if it has one.
    static void cancel(Catalog catalog, RegionRecord region, String reason, Instant at) {
        if (region.procedure().isPresent()
                && catalog.procedures.get(region.procedure().get())
                        instanceof Procedure.Migrating known) {
            var state = new RolledBack(reason, Ending.CANCELLED);
            catalog.procedures.put(known.id(), moved(known, state, at));
            catalog.cancelled.remove(known.id());
        }
    }

    static ChangeResult wantCancelled(Catalog catalog, Change.Cancel change) {
        if (!(catalog.procedures.get(change.procedure()) instanceof Procedure.Migrating known)) {
            return new ChangeResult.Refused(
                    ErrorCode.PROCEDURE_NOT_FOUND, "no such procedure: " + change.procedure());
        }
        if (!cancellable(known.state())) {
            return new ChangeResult.Stale("too late to cancel: " + known.id());
        }
        catalog.cancelled.add(known.id());
        return catalog.changed();
    }

    /// From HandingOver on, the source may have refused requests, so that cancelling would do harm.
    private static boolean cancellable(MigrationState state) {
        return switch (state) {
            case Opening _ -> true;
            case CatchingUp _ -> true;
            case HandingOver _ -> false;
            case Reclaiming _ -> false;
            case Finished _ -> false;
        };
    }

    static ChangeResult writeGap(Catalog catalog, Change.RecordWriteGap change) {
        for (var procedure : catalog.procedures.values()) {
            if (procedure instanceof Procedure.Migrating known
                    && known.plan().region().equals(change.region())
                    && known.given().equals(Optional.of(change.epoch()))) {
                RepartitionChanges.writeGap(catalog, change);
                var migrationMetrics = known.measured().withWriteGap(change.gap());
                catalog.procedures.put(known.id(), known.with(migrationMetrics));
                return catalog.changed();
            }
        }
        return new ChangeResult.Stale("no procedure gave this epoch: region=" + change.region());
    }

    private static Optional<ChangeResult> refused(String text) {
        return Optional.of(new ChangeResult.Refused(ErrorCode.INTERNAL, text));
    }

    private static Optional<ChangeResult> stale(String text) {
        return Optional.of(new ChangeResult.Stale(text));
    }
}
