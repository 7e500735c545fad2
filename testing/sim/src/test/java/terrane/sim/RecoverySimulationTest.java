package terrane.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import terrane.sim.cluster.RecoveryRun;

import java.util.ArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Runs each scenario of disasters under one seed, or under forty with `--soak`. The seed decides
/// the shape of the cluster, so each scenario begins with another.
class RecoverySimulationTest {
    private static final long FIRST = 1_000;
    private static final int SEEDS = Boolean.getBoolean("terrane.soak") ? 40 : 1;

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
            long first = FIRST + RecoveryRun.SCENARIOS.indexOf(scenario);
            for (long seed = first; seed < first + SEEDS; seed++) {
                var report = new RecoveryRun(scenario, seed).execute();
                if (!report.isGood()) {
                    bad.add(String.join("\n", report.events()) + "\n" + report.text());
                }
            }
        }
        assertThat(bad).isEmpty();
    }
}
