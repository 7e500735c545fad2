package terrane.metasrv.procedure;

import terrane.core.catalog.DdlState;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.Procedure.Altering;
import terrane.core.catalog.Procedure.Dropping;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.catalog.Stage;
import terrane.core.migration.HandoverCertificate;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationState;
import terrane.core.migration.MigrationState.Ending;
import terrane.wire.message.ProcedureReport;

import java.util.List;
import java.util.Optional;

/// Converts procedures of the catalog to reports for operators.
public final class ProcedureReporter {
    private ProcedureReporter() {}

    public static ProcedureReport of(Procedure procedure) {
        return switch (procedure) {
            case Migrating migrating -> migration(migrating);
            case Procedure.Repartitioning repartition -> repartition(repartition);
            case Altering altering ->
                    ddl(
                            altering,
                            "alter_table",
                            Procedure.label(altering.state()),
                            altering.state());
            case Dropping dropping ->
                    ddl(
                            dropping,
                            "drop_table",
                            Procedure.label(dropping.state()),
                            dropping.state());
        };
    }

    private static ProcedureReport migration(Migrating migrating) {
        var plan = migrating.plan();
        var metrics = migrating.measured();
        return new ProcedureReport(
                migrating.id(),
                kind(plan.cause()),
                status(migrating.state()),
                error(migrating.state()),
                Optional.of(plan.region()),
                plan.source(),
                Optional.of(plan.target()),
                Procedure.label(migrating.state()),
                stages(migrating),
                metrics.lagRecords(),
                metrics.predictedGap(),
                metrics.writeGap(),
                metrics.certificate().map(ProcedureReporter::certificate));
    }

    private static ProcedureReport repartition(Procedure.Repartitioning repartition) {
        var state = repartition.state();
        var error =
                Optional.of(repartition.ending())
                        .filter(ending ->
                                !ending.isEmpty()
                                        && !ending.equals(Procedure.Repartitioning.DRY_RUN));
        var status =
                error.map(ending ->
                                ending.equals(Procedure.Repartitioning.CANCELLED)
                                        ? "Cancelled"
                                        : "Failed")
                        .orElse(state.isFinished() ? "Done" : "Running");
        var metrics = repartition.measured();
        return new ProcedureReport(
                repartition.id(),
                "region_" + repartition.ancestry().kind(),
                status,
                error.or(() ->
                        metrics.agreed()
                                .filter(agreed -> !agreed)
                                .map(_ -> "parents and children disagree; see the metasrv's log")),
                Optional.of(repartition.ancestry().parentIds().getFirst()),
                Optional.empty(),
                Optional.empty(),
                state.label(),
                stages(repartition),
                Optional.empty(),
                metrics.predictedGap(),
                metrics.writeGap(),
                Optional.empty());
    }

    private static String kind(MigrationPlan.Cause cause) {
        return switch (cause) {
            case CREATED -> "region_creation";
            case REQUESTED -> "region_migration";
            case FAILED_OVER -> "region_failover";
            case DRAINED -> "region_drain";
            case RETURNED -> "region_return";
            case BALANCED -> "region_balancing";
        };
    }

    private static String status(MigrationState state) {
        return switch (state) {
            case MigrationState.Opening _,
                    MigrationState.CatchingUp _,
                    MigrationState.HandingOver _,
                    MigrationState.Reclaiming _ ->
                    "Running";
            case MigrationState.Completed _ -> "Done";
            case MigrationState.RolledBack back ->
                    switch (back.ending()) {
                        case FAILED -> "Failed";
                        case CANCELLED -> "Cancelled";
                        case DRY_RUN -> "Done";
                    };
        };
    }

    private static Optional<String> error(MigrationState state) {
        return state instanceof MigrationState.RolledBack back && back.ending() != Ending.DRY_RUN
                ? Optional.of(back.reason())
                : Optional.empty();
    }

    private static List<ProcedureReport.Stage> stages(Procedure procedure) {
        return procedure.stages().stream().map(ProcedureReporter::stage).toList();
    }

    private static ProcedureReport.Stage stage(Stage stage) {
        return new ProcedureReport.Stage(stage.name(), stage.began(), stage.ended());
    }

    private static ProcedureReport.Certificate certificate(HandoverCertificate certificate) {
        return new ProcedureReport.Certificate(
                certificate.sourceEpoch(),
                certificate.targetEpoch(),
                certificate.fence(),
                certificate.manifestVersion(),
                certificate.manifestDigest(),
                certificate.source(),
                certificate.target(),
                certificate.agreed(),
                certificate.skipped());
    }

    private static ProcedureReport ddl(
            Procedure procedure, String kind, String stage, DdlState state) {
        String status =
                switch (state) {
                    case DdlState.Underway _ -> "Running";
                    case DdlState.Finished _ -> "Done";
                    case DdlState.Abandoned _ -> "Cancelled";
                };
        return new ProcedureReport(
                procedure.id(),
                kind,
                status,
                state instanceof DdlState.Abandoned(var reason)
                        ? Optional.of(reason)
                        : Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                stage,
                stages(procedure),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
