package terrane.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.sim.cluster.FaultKind;
import terrane.sim.cluster.SimulationRun;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;

/// Runs many seeds. Each is a cluster of its own, with clients and faults. Some seeds run twice,
/// because a run that cannot be repeated proves little.
///
/// `-Dterrane.seed=N` runs one seed and prints its events; `-Dterrane.seeds=N` sets the number of
/// seeds.
class SimulationTest {
    private static final long FIRST = 1_000;
    private static final int SEEDS = Integer.getInteger("terrane.seeds", 33);
    private static final int TWICE_EVERY = 25;

    /// Each of the eleven scenarios once, or ten times.
    private static final int READING_BACK = Boolean.getBoolean("terrane.soak") ? 110 : 11;

    private static final int FOLLOWED = Integer.getInteger("terrane.followed.seeds", READING_BACK);

    /// Each of the eleven scenarios once, or with 33 seeds once in each kind of cluster.
    private static final int NUMBERED =
            Integer.getInteger(
                    "terrane.numbered.seeds", Boolean.getBoolean("terrane.soak") ? 330 : 11);

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    @Test
    void everySeedKeepsWhatIsPromisedAndEndsInCalm() {
        var only = Long.getLong("terrane.seed");
        var bad = new ArrayList<String>();
        Map<FaultKind, Integer> injected = new EnumMap<>(FaultKind.class);
        var seeds = only == null ? range() : List.of(only);
        for (long seed : seeds) {
            var report = new SimulationRun(Scenarios.of(seed), seed).execute();
            report.injected().forEach((kind, count) -> injected.merge(kind, count, Integer::sum));
            if (!report.isGood()) {
                bad.add(report.text());
            }
            if (only != null) {
                System.out.println(String.join("\n", report.events()));
            }
        }
        System.out.println("simulated seeds=" + seeds.size() + " injected=" + injected);
        assertThat(bad).as("replay with -Dterrane.seed=N").isEmpty();
    }

    private static List<Long> range() {
        var seeds = new ArrayList<Long>();
        for (long i = 0; i < SEEDS; i++) {
            seeds.add(FIRST + i);
        }
        return seeds;
    }

    @Test
    void nodesThatReadBackKeepTheSamePromises() {
        var bad = new ArrayList<String>();
        for (long seed = FIRST; seed < FIRST + READING_BACK; seed++) {
            var report = new SimulationRun(Scenarios.readingBack(seed), seed).execute();
            if (!report.isGood()) {
                bad.add(report.text());
            }
        }
        assertThat(bad).as("replay with Scenarios.readingBack(N)").isEmpty();
    }

    @Test
    void regionsThatAreFollowedKeepTheSamePromises() {
        var bad = new ArrayList<String>();
        for (long seed = FIRST; seed < FIRST + FOLLOWED; seed++) {
            var report = new SimulationRun(Scenarios.followed(seed), seed).execute();
            if (!report.isGood()) {
                bad.add(report.text());
            }
        }
        assertThat(bad).as("replay with Scenarios.followed(N)").isEmpty();
    }

    @Test
    void recordsWithSeriesNumbersKeepTheSamePromises() {
        var bad = new ArrayList<String>();
        for (long seed = FIRST; seed < FIRST + NUMBERED; seed++) {
            var report = new SimulationRun(Scenarios.numbered(seed), seed).execute();
            if (!report.isGood()) {
                bad.add(report.text());
            }
        }
        assertThat(bad).as("replay with Scenarios.numbered(N)").isEmpty();
    }

    @Test
    void requestsWithSeriesNumbersKeepTheSamePromises() {
        var bad =
                LongStream.range(FIRST, FIRST + NUMBERED)
                        .mapToObj(
                                seed -> new SimulationRun(Scenarios.byNumber(seed), seed).execute())
                        .filter(report -> !report.isGood())
                        .map(report -> report.text());
        assertThat(bad).as("replay with Scenarios.byNumber(N)").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"flushes", "stale", "passing", "unreadable-followed", "recreated", "idling"})
    void seriesNumbersSurviveTargetedFaults(String name) {
        var report = new SimulationRun(Scenarios.named(name + "-numbered", 1), 1).execute();
        assertThat(report.problems()).as(report.text()).isEmpty();
    }

    @Test
    void sameSeedIsTheSameRun() {
        for (long seed = FIRST; seed < FIRST + SEEDS; seed += TWICE_EVERY) {
            var scenario = Scenarios.of(seed);
            var first = new SimulationRun(scenario, seed).execute();
            var second = new SimulationRun(scenario, seed).execute();
            assertThat(second.digest()).as(first.text()).isEqualTo(first.digest());
            assertThat(second.events()).isEqualTo(first.events());
        }
    }
}
