package terrane.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import terrane.sim.cluster.RecoveryRun;

import java.util.ArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Runs each scenario of disasters under four seeds, one for each shape of cluster, or under forty
/// with `--soak`.
class RecoverySimulationTest {
    private static final long FIRST = 1_000;
    private static final int SEEDS = Boolean.getBoolean("terrane.soak") ? 40 : 4;

    private static final String ONLY = System.getProperty("terrane.scenario", "");

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    @Test
    void aClusterRecoversFromEveryDisaster() {
        var bad = new ArrayList<String>();
        for (var scenario :
                RecoveryRun.SCENARIOS.stream().filter(name -> name.contains(ONLY)).toList()) {
            for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
                var report = new RecoveryRun(scenario, seed).execute();
                if (!report.isGood()) {
                    bad.add(String.join("\n", report.events()) + "\n" + report.text());
                }
            }
        }
        assertThat(bad).isEmpty();
    }
}
