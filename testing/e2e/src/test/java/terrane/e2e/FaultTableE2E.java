package terrane.e2e;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import terrane.e2e.cluster.ClusterInvariants;
import terrane.e2e.cluster.FaultCluster;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.sim.table.FaultCase;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Runs cells of the fault table with real processes: in each state of a migration a process is
/// killed, or stopped for longer than a lease, while clients write and read. Five cells run in
/// every build, the others in the soak. `-Dterrane.fault-table=write` saves the results for the
/// document.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(FaultCluster.class)
class FaultTableE2E {
    private final TestCluster cluster;
    private final Load load;
    private final RealProcessCases cases;

    FaultTableE2E(TestCluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        load = Load.start(cluster, "fault-table");
        cases = new RealProcessCases(new StagedFaults(cluster, Optional.empty()), load);
    }

    @BeforeAll
    void everythingServes() throws Exception {
        ClusterInvariants.check(cluster);
    }

    static List<FaultCase> always() {
        return RealProcessCases.ALWAYS;
    }

    static List<FaultCase> inSoak() {
        return RealProcessCases.SOAK;
    }

    @ParameterizedTest
    @MethodSource("always")
    void nothingIsLostAndAllGoesOn(FaultCase cell) throws Exception {
        cases.run(cell);
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("inSoak")
    void nothingIsLostInTheOtherCells(FaultCase cell) throws Exception {
        cases.run(cell);
    }

    @AfterAll
    void everythingIsThere() throws Exception {
        try (load) {
            load.finishAndCheck();
        }
        cases.save();
    }
}
