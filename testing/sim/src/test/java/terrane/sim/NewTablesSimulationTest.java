package terrane.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.sim.cluster.NewTablesRun;

import java.util.logging.Level;
import java.util.logging.Logger;

/// Faults and disasters while the first manifests of new tables lie in bundles.
class NewTablesSimulationTest {
    @Test
    void noTableAndNoRowIsLost() {
        Logger.getLogger("").setLevel(Level.OFF);
        int seeds = Boolean.getBoolean("terrane.soak") ? 200 : 10;
        for (long seed = 0; seed < seeds; seed++) {
            assertThat(NewTablesRun.execute(seed)).as("seed %d", seed).isEmpty();
        }
    }
}
