package terrane.query.sql.system;

import terrane.query.sql.system.choice.TableChoice;

import java.util.List;

/// Provides the rows of `information_schema` that are not in the catalog. A method is called only
/// if the query reads that table. The rows of `tables`, `columns` and `partitions` come from
/// `TableLookup`.
public interface InformationSchemaSource {
    List<VirtualRow.RegionPeer> regionPeers() throws InterruptedException;

    List<VirtualRow.RegionStatistic> regionStatistics() throws InterruptedException;

    List<VirtualRow.PlannedMove> balancePlan() throws InterruptedException;

    List<VirtualRow.Member> members() throws InterruptedException;

    List<VirtualRow.MaintenanceMode> maintenance() throws InterruptedException;

    List<VirtualRow.Procedure> procedures() throws InterruptedException;

    List<VirtualRow.RegionMigration> regionMigrations() throws InterruptedException;

    List<VirtualRow.RunningQuery> processes();

    List<VirtualRow.Event> events();

    List<VirtualRow.SlowQuery> slowQueries();

    /// Empty for a source that takes no writes.
    default List<VirtualRow.RefusedRow> refusedRows() throws InterruptedException {
        return List.of();
    }

    /// Empty for a source that reads no regions.
    default List<VirtualRow> metricStatistics(TableChoice choice) throws InterruptedException {
        return List.of();
    }

    /// Empty for a source that reads no regions.
    default List<VirtualRow> labelStatistics(TableChoice choice) throws InterruptedException {
        return List.of();
    }
}
