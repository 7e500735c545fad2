package terrane.sim.cluster;

import terrane.core.catalog.Catalog;
import terrane.core.catalog.Procedure;
import terrane.core.migration.HandoverCertificate;
import terrane.sim.world.World;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Checks a cluster after the last fault: it must recover within a bound, and everything that
/// clients saw since the start must be allowed.
public final class FinalCheck {
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(2);

    private FinalCheck() {}

    /// Waits until the cluster has recovered, stops the clients, and reads everything once more.
    ///
    /// @return what is wrong; empty if nothing is
    public static List<String> problems(World world, SimCluster cluster, Workload work) {
        if (!world.run(() -> cluster.findUnsettled().isEmpty(), SETTLE_TIMEOUT)) {
            return List.of(
                    "the cluster has not recovered within "
                            + SETTLE_TIMEOUT
                            + ": "
                            + cluster.findUnsettled().orElse("it has now"));
        }
        world.run(Duration.ofSeconds(2));
        work.stop();
        if (!world.run(work::hasEnded, SETTLE_TIMEOUT)) {
            return List.of("the clients do not stop");
        }
        work.readAll();
        if (!world.run(work::hasReadAll, SETTLE_TIMEOUT)) {
            return List.of("the tables cannot be read within " + SETTLE_TIMEOUT);
        }
        var problems = checkHistory(work);
        problems.addAll(cluster.catalog(FinalCheck::differingCertificates).orElse(List.of()));
        problems.addAll(cluster.catalog(FinalCheck::differingInheritances).orElse(List.of()));
        return problems;
    }

    private static List<String> differingInheritances(Catalog catalog) {
        return catalog.procedures().stream()
                .filter(each ->
                        each instanceof Procedure.Repartitioning known
                                && known.measured().agreed().equals(Optional.of(false)))
                .map(each ->
                        "parents and children differ after a repartition: procedure=" + each.id())
                .toList();
    }

    private static List<String> differingCertificates(Catalog catalog) {
        return catalog.procedures().stream()
                .filter(Procedure.Migrating.class::isInstance)
                .map(Procedure.Migrating.class::cast)
                .filter(each ->
                        each.measured()
                                .certificate()
                                .flatMap(HandoverCertificate::agreed)
                                .equals(Optional.of(false)))
                .map(each ->
                        "source and target differ after a migration: region="
                                + each.plan().region())
                .toList();
    }

    private static List<String> checkHistory(Workload work) {
        var problems = new ArrayList<String>();
        var verdict = work.check();
        if (!verdict.violations().isEmpty()) {
            problems.add(verdict.toString());
        }
        if (verdict.acknowledgedRows() == 0) {
            problems.add("no write was acknowledged");
        }
        if (!work.rowsInLog().equals(work.rowsInLastReads())) {
            problems.add("clients read other rows than the log holds");
        }
        return problems;
    }
}
