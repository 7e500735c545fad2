package terrane.core.catalog;

import terrane.core.Epoch;
import terrane.core.ProcedureId;
import terrane.core.TableId;
import terrane.core.migration.MigrationMetrics;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationState;
import terrane.core.repartition.Ancestry;
import terrane.core.repartition.RepartitionMetrics;
import terrane.core.repartition.RepartitionPlan;
import terrane.core.repartition.RepartitionState;
import terrane.core.table.Table;
import terrane.core.table.TableSchema;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A migration, a failover, a repartition or a change of a table. If the metasrv leader changes,
/// the new one continues it.
public sealed interface Procedure {
    ProcedureId id();

    /// Grows with every save. A save names the version from which the next state was computed.
    long version();

    /// Oldest first; the last one is the current stage.
    List<Stage> stages();

    boolean finished();

    default Instant submitted() {
        return stages().getFirst().began();
    }

    /// Gives a region a leader, by a migration, by a failover, or for the first time.
    ///
    /// @param given the last epoch that this procedure allocated
    record Migrating(
            ProcedureId id,
            long version,
            MigrationPlan plan,
            MigrationState state,
            List<Stage> stages,
            Optional<Epoch> given,
            MigrationMetrics measured)
            implements Procedure {
        @Override
        public boolean finished() {
            return state instanceof MigrationState.Finished;
        }

        /// From the plan, because the first stage may have been forgotten.
        @Override
        public Instant submitted() {
            return plan.submitted();
        }

        /// Adds measurements. The version stays, because no decision depends on them.
        Migrating with(MigrationMetrics found) {
            return new Migrating(id, version, plan, state, stages, given, measured.and(found));
        }
    }

    /// Changes the schema of a table, by a record in the log of each region. The catalog gets the
    /// new schema when all regions have it, so that no client uses columns that a region does not
    /// know.
    record Altering(
            ProcedureId id,
            long version,
            TableId table,
            TableSchema schema,
            DdlState state,
            List<Stage> stages)
            implements Procedure {
        @Override
        public boolean finished() {
            return Procedure.finished(state);
        }
    }

    /// Drops a table. No datanode may lead its regions any more. Their files are deleted when all
    /// their leases have expired.
    ///
    /// @param regions the regions when the table was dropped
    record Dropping(
            ProcedureId id,
            long version,
            Table table,
            List<RegionRecord> regions,
            DdlState state,
            List<Stage> stages)
            implements Procedure {
        @Override
        public boolean finished() {
            return Procedure.finished(state);
        }
    }

    /// Replaces regions of a table by others: a split, a merge, or a change of the WAL partition.
    ///
    /// @param ending why it was rolled back, for example [#CANCELLED]; otherwise empty
    record Repartitioning(
            ProcedureId id,
            long version,
            RepartitionPlan plan,
            RepartitionState state,
            String ending,
            List<Stage> stages,
            RepartitionMetrics measured)
            implements Procedure {
        public static final String CANCELLED = "cancelled";
        public static final String DRY_RUN = "dry run";

        @Override
        public boolean finished() {
            return state.isFinished();
        }

        public Ancestry ancestry() {
            return plan.ancestry();
        }
    }

    private static boolean finished(DdlState state) {
        return switch (state) {
            case DdlState.Underway _ -> false;
            case DdlState.Finished _ -> true;
            case DdlState.Abandoned _ -> true;
        };
    }

    /// The name of the state in reports.
    static String label(MigrationState state) {
        return switch (state) {
            case MigrationState.Opening _ -> "Opening";
            case MigrationState.CatchingUp _ -> "CatchingUp";
            case MigrationState.HandingOver _ -> "HandingOver";
            case MigrationState.Reclaiming _ -> "Reclaiming";
            case MigrationState.Completed _ -> "Completed";
            case MigrationState.RolledBack _ -> "RolledBack";
        };
    }

    /// The name of the state in reports.
    static String label(DdlState state) {
        return switch (state) {
            case DdlState.Underway _ -> "Underway";
            case DdlState.Finished _ -> "Finished";
            case DdlState.Abandoned _ -> "Abandoned";
        };
    }
}
