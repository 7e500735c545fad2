package terrane.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import terrane.sim.cluster.SimulationRun;

import java.util.ArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;

/// Reads from followers under all kinds of fault. `-Dterrane.seed=N` runs one seed and prints its
/// events.
class FollowerReadSimulationTest {
    private static final long FIRST = 2_000;

    /// Each of the eleven scenarios once.
    private static final int SEEDS =
            Integer.getInteger(
                    "terrane.follower.seeds", Boolean.getBoolean("terrane.soak") ? 220 : 11);

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    @Test
    void followersShowWhatLeadersWouldOrStayWithinTheBound() {
        var only = Long.getLong("terrane.seed");
        var bad = new ArrayList<String>();
        for (long seed :
                only == null
                        ? LongStream.range(FIRST, FIRST + SEEDS).toArray()
                        : new long[] {only}) {
            var report = new SimulationRun(Scenarios.readingFollowers(seed), seed).execute();
            if (!report.isGood()) {
                bad.add(report.text());
            }
            if (only != null) {
                System.out.println(String.join("\n", report.events()));
            }
        }
        assertThat(bad).as("replay with -Dterrane.seed=N").isEmpty();
    }
}
