package terrane.sim.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Runs each fault of each role in each state of a split and of a merge in the soak, and one cell
/// in thirteen in every build.
///
/// `-Dterrane.cell=SPLIT-STATE-ROLE-FAULT` runs the cells whose names begin so, and prints the
/// events of those that fail.
class RepartitionFaultTableTest {
    private static final String ONLY = System.getProperty("terrane.cell", "");
    private static final int EVERY = Boolean.getBoolean("terrane.soak") || !ONLY.isEmpty() ? 1 : 13;

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    @Test
    void everyCellHolds() {
        var cells = RepartitionCase.all();
        var bad = new ArrayList<String>();
        for (int i = 0; i < cells.size(); i += EVERY) {
            if (cells.get(i).toString().startsWith(ONLY)) {
                long seed = Long.getLong("terrane.seed", i);
                var run = new RepartitionCaseRun(cells.get(i), seed);
                var problems = run.execute();
                if (!problems.isEmpty()) {
                    bad.add(
                            "-Dterrane.cell=%s -Dterrane.seed=%d %s"
                                    .formatted(cells.get(i), seed, problems));
                    System.out.println(
                            ONLY.isEmpty() ? bad.getLast() : String.join("\n", run.events()));
                }
            }
        }
        assertThat(bad).isEmpty();
    }
}
