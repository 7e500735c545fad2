package terrane.metasrv.placement;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;
import static terrane.metasrv.procedure.MetasrvFixture.SECOND;
import static terrane.metasrv.procedure.MetasrvFixture.THIRD;

import terrane.core.Node;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.catalog.Leadership.Led;
import terrane.core.catalog.Procedure;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Literal;
import terrane.metasrv.heartbeat.RegionStats;
import terrane.metasrv.procedure.MetasrvFixture;
import terrane.metasrv.procedure.ProcedureManager;
import terrane.metasrv.repartition.RepartitionManager;
import terrane.wire.message.DatanodeRequest.CpuUsage;
import terrane.wire.message.DatanodeRequest.Measurement;
import terrane.wire.message.DatanodeRequest.RegionWork;

import java.time.Duration;
import java.util.List;

/// The cluster of [MetasrvFixture] with another table, `mem`, whose two regions datanode 1 leads
/// too. The datanodes have reported loads for two minutes.
public final class BalanceFixture implements AutoCloseable {
    public final MetasrvFixture metasrv;
    public final BalanceDriver driver;
    final RegionStats stats;
    private final ProcedureManager procedures;

    public BalanceFixture() throws InterruptedException {
        metasrv = MetasrvFixture.create();
        var h = new Literal.Text("h");
        metasrv.createTable(
                "mem",
                new PartitionRule(
                        List.of("host"),
                        List.of(
                                new PartitionExpr.Comparison("host", PartitionExpr.Operator.LT, h),
                                new PartitionExpr.Comparison(
                                        "host", PartitionExpr.Operator.GT_EQ, h))));
        procedures = metasrv.procedures();
        procedures.start();
        stats = new RegionStats(metasrv.store, metasrv.clock);
        driver =
                new BalanceDriver(
                        metasrv.store,
                        metasrv.nodes,
                        stats.loads(),
                        metasrv.migrationManager(procedures),
                        new ResizeDriver(
                                metasrv.store,
                                metasrv.nodes,
                                stats.loads(),
                                new RepartitionManager(
                                        metasrv.store,
                                        metasrv.nodes,
                                        metasrv.clock,
                                        Randomness.system()),
                                metasrv.clock),
                        metasrv.clock);
        var regions = metasrv.store.read(catalog -> List.copyOf(catalog.regions()));
        // Each region keeps three of the datanode's ten processors busy.
        report(FIRST, Duration.ofMinutes(18), regions.stream().map(each -> each.id()).toList());
        report(SECOND, Duration.ZERO, List.of());
        report(THIRD, Duration.ZERO, List.of());
    }

    private void report(Node node, Duration busy, List<RegionId> regions) {
        stats.addMeasurement(
                node,
                new Measurement(
                        Duration.ofMinutes(2),
                        new CpuUsage(node.peer().value(), 10, busy),
                        1L << 30,
                        regions.stream()
                                .map(region -> new RegionWork(region, 100, 0, 0, 0, 0, 0, 0))
                                .toList()));
    }

    /// The datanodes that lead the regions, in the order of the regions' ids.
    public List<Node> leaders() {
        return metasrv.store.read(catalog ->
                catalog.regions().stream()
                        .map(region -> region.leadership())
                        .filter(Led.class::isInstance)
                        .map(led -> ((Led) led).leader())
                        .toList());
    }

    public boolean isSettled() {
        return metasrv.store.read(
                catalog -> catalog.procedures().stream().allMatch(Procedure::finished));
    }

    @Override
    public void close() {
        procedures.close();
    }
}
