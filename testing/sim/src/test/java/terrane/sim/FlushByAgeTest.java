package terrane.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import terrane.sim.cluster.SimulationRun;

import java.util.logging.Level;
import java.util.logging.Logger;

/// Runs the scenarios of flushes by age and of idle regions: one seed, or twenty with `--soak`.
class FlushByAgeTest {
    private static final int SEEDS = Boolean.getBoolean("terrane.soak") ? 20 : 1;

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    @Test
    void rowsReachFilesInTimeAndTheWholeLogIsReleased() {
        for (var scenario : Scenarios.BY_AGE) {
            for (long seed = 1; seed <= SEEDS; seed++) {
                var report = new SimulationRun(scenario, seed).execute();
                assertThat(report.problems()).as(report.text()).isEmpty();
            }
        }
    }
}
