package terrane.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import terrane.sim.cluster.SimulationRun;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Runs each scenario that brings about a certain moment: one seed, or ten with `--soak`.
class TargetedScenariosTest {
    private static final long FIRST = 1_000;
    private static final int SEEDS = Boolean.getBoolean("terrane.soak") ? 10 : 1;
    private static final int DRIFTING_SEEDS = Boolean.getBoolean("terrane.soak") ? 24 : 3;

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    private static List<SimulationRun.Report> runs(SimulationRun.Scenario scenario, int seeds) {
        var reports = new ArrayList<SimulationRun.Report>();
        for (long seed = FIRST; seed < FIRST + seeds; seed++) {
            reports.add(new SimulationRun(scenario, seed).execute());
        }
        return reports;
    }

    private static List<String> bad(List<SimulationRun.Report> reports) {
        return reports.stream()
                .filter(report -> !report.isGood())
                .map(report -> String.join("\n", report.events()) + "\n" + report.text())
                .toList();
    }

    @Test
    void everyAimedScenarioKeepsWhatIsPromised() {
        for (var scenario : TargetedScenarios.ALL) {
            assertThat(bad(runs(scenario, SEEDS))).as(scenario.name()).isEmpty();
        }
    }

    @Test
    void whoReadsBackLosesNothingWhateverClocksDo() {
        var reports = runs(Scenarios.readingBack(TargetedScenarios.DRIFTING), DRIFTING_SEEDS);
        assertThat(bad(reports)).isEmpty();
    }
}
