package terrane.frontend.read;

import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.frontend.session.Session;
import terrane.query.sql.system.InformationSchemaSource;
import terrane.query.sql.system.VirtualRow;
import terrane.query.sql.system.choice.TableChoice;

import java.util.List;

/// The rows of `information_schema` that a client may see: about tables that it may read, and its
/// own queries. Whoever may operate the cluster sees the rest, too.
final class VisibleInformationSchema implements InformationSchemaSource {
    private final InformationSchemaSource all;
    private final CardinalityTables series;
    private final Session.Client client;

    VisibleInformationSchema(
            InformationSchemaSource all, CardinalityTables series, Session.Client client) {
        this.series = series;
        this.all = all;
        this.client = client;
    }

    private boolean isOperator() {
        return client.allows(Privilege.OPERATE, new AccessScope.Everything());
    }

    @Override
    public List<VirtualRow.RegionPeer> regionPeers() throws InterruptedException {
        return all.regionPeers().stream()
                .filter(row -> client.allows(Privilege.READ, new AccessScope.OneTable(row.table())))
                .toList();
    }

    @Override
    public List<VirtualRow.RegionStatistic> regionStatistics() throws InterruptedException {
        return isOperator() ? all.regionStatistics() : List.of();
    }

    @Override
    public List<VirtualRow.PlannedMove> balancePlan() throws InterruptedException {
        return isOperator() ? all.balancePlan() : List.of();
    }

    @Override
    public List<VirtualRow.Member> members() throws InterruptedException {
        return isOperator() ? all.members() : List.of();
    }

    @Override
    public List<VirtualRow.MaintenanceMode> maintenance() throws InterruptedException {
        return isOperator() ? all.maintenance() : List.of();
    }

    @Override
    public List<VirtualRow.Procedure> procedures() throws InterruptedException {
        return isOperator() ? all.procedures() : List.of();
    }

    @Override
    public List<VirtualRow.RegionMigration> regionMigrations() throws InterruptedException {
        return isOperator() ? all.regionMigrations() : List.of();
    }

    @Override
    public List<VirtualRow.RunningQuery> processes() {
        boolean isOperator = isOperator();
        return all.processes().stream()
                .filter(row -> isOperator || row.user().equals(client.user()))
                .toList();
    }

    @Override
    public List<VirtualRow.Event> events() {
        boolean isAdministrator = client.allows(Privilege.ADMIN, new AccessScope.Everything());
        return all.events().stream()
                .filter(row -> isAdministrator || row.event().user().equals(client.user()))
                .toList();
    }

    @Override
    public List<VirtualRow.RefusedRow> refusedRows() throws InterruptedException {
        return all.refusedRows().stream()
                .filter(row ->
                        client.allows(
                                Privilege.READ,
                                row.table().table().isEmpty()
                                        ? new AccessScope.OneDatabase(row.table().schema())
                                        : new AccessScope.OneTable(row.table())))
                .toList();
    }

    @Override
    public List<VirtualRow.SlowQuery> slowQueries() {
        return isOperator() ? all.slowQueries() : List.of();
    }

    @Override
    public List<VirtualRow> metricStatistics(TableChoice choice) throws InterruptedException {
        return series.metrics(choice);
    }

    @Override
    public List<VirtualRow> labelStatistics(TableChoice choice) throws InterruptedException {
        return series.labels(choice);
    }
}
