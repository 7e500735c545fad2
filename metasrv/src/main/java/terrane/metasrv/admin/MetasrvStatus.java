package terrane.metasrv.admin;

import terrane.core.Address;
import terrane.core.RegionId;
import terrane.core.table.TableRoute;
import terrane.metasrv.frontend.ClusterInfo;
import terrane.metasrv.frontend.QuarantineReporter;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.placement.BalanceDriver;
import terrane.metasrv.placement.DrainManager;
import terrane.metasrv.placement.MaintenanceManager;
import terrane.metasrv.repartition.RepartitionManager;
import terrane.metasrv.wal.WalSetup;
import terrane.wire.message.NodeReport;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What the admin API needs to know about its metasrv, besides the catalog.
public interface MetasrvStatus {
    /// Empty while this metasrv does not lead.
    Optional<RegionMigrationManager> migrations();

    /// Empty while this metasrv does not lead.
    Optional<RepartitionManager> repartitions();

    /// Empty while this metasrv does not lead.
    Optional<DrainManager> drains();

    /// Empty while this metasrv does not lead.
    Optional<MaintenanceManager> maintenance();

    /// All members of the cluster; empty while this metasrv does not lead.
    List<NodeReport> nodes();

    /// Empty while this metasrv does not lead.
    Optional<BalanceDriver> balanceDriver();

    /// The latest heartbeat of each datanode; empty while this metasrv does not lead.
    List<ClusterInfo.DatanodeInfo> datanodes();

    /// The datanode that follows each region; empty while this metasrv does not lead.
    Map<RegionId, TableRoute.Leader> followers();

    /// Empty while this metasrv does not lead.
    Optional<QuarantineReporter> quarantineReporter();

    /// Empty while this metasrv does not lead.
    default Optional<WalSetup> walSetup() {
        return Optional.empty();
    }

    /// For how long this metasrv has led; zero while it does not.
    default Duration leadingFor() {
        return Duration.ZERO;
    }

    /// The metrics in the text format of Prometheus.
    String metrics();

    /// The address under which others reach the admin API of this metasrv.
    Address http();
}
