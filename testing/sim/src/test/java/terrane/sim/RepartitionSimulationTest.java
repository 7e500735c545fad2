package terrane.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.sim.cluster.SimulationRun;

import java.util.ArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;

/// Splits and merges regions under all kinds of fault. `-Dterrane.seed=N` runs one seed and prints
/// its events.
class RepartitionSimulationTest {
    private static final long FIRST = 1_000;

    /// Each of the eleven scenarios once, or with 44 seeds once in each kind of cluster.
    private static final int SEEDS =
            Integer.getInteger(
                    "terrane.repartition.seeds", Boolean.getBoolean("terrane.soak") ? 440 : 11);

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    @Test
    void splitsAndMergesKeepThePromisesOfMoves() {
        var only = Long.getLong("terrane.seed");
        var bad = new ArrayList<String>();
        for (long seed :
                only == null
                        ? LongStream.range(FIRST, FIRST + SEEDS).toArray()
                        : new long[] {only}) {
            var report = new SimulationRun(Scenarios.repartitioning(seed), seed).execute();
            if (!report.isGood()) {
                bad.add(report.text());
            }
            if (only != null) {
                System.out.println(String.join("\n", report.events()));
            }
        }
        assertThat(bad).as("replay with -Dterrane.seed=N").isEmpty();
    }

    @Test
    void partitionsByBatchKeepThemToo() {
        var bad =
                LongStream.range(FIRST, FIRST + SEEDS / 2)
                        .mapToObj(
                                seed -> new SimulationRun(Scenarios.byBatch(seed), seed).execute())
                        .filter(report -> !report.isGood())
                        .map(report -> report.text());
        assertThat(bad).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "expiring",
                "stale",
                "unaware",
                "coalescing",
                "flushes",
                "snapshots",
                "drains"
            })
    void splitsAndMergesSurviveTargetedFaults(String name) {
        var report = new SimulationRun(Scenarios.named(name + "-repartitioning", 1), 1).execute();
        assertThat(report.problems()).as(report.text()).isEmpty();
    }
}
