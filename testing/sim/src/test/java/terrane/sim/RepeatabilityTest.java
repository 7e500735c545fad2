package terrane.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.sim.cluster.NewTablesRun;
import terrane.sim.cluster.RecoveryRun;
import terrane.sim.cluster.SimulationRun;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/// A seed gives the same run in another process. What differs between processes, such as the order
/// of `Set.of` and `Map.copyOf`, must decide nothing.
class RepeatabilityTest {
    @Test
    void anotherProcessRepeatsEachRun(@TempDir Path folder) throws Exception {
        int seeds = Boolean.getBoolean("terrane.soak") ? 22 : 1;
        var digests = folder.resolve("digests");
        var log = folder.resolve("log");
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(getClass().getName(), digests.toString(), Integer.toString(seeds)));
        var other =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            var own = digests(seeds);
            assertThat(other.waitFor()).as(Files.readString(log)).isZero();
            assertThat(Files.readAllLines(digests)).containsExactlyElementsOf(own);
        } finally {
            other.destroyForcibly();
        }
    }

    /// @param arguments the file for the digests, and the number of seeds
    public static void main(String[] arguments) throws IOException {
        Files.write(Path.of(arguments[0]), digests(Integer.parseInt(arguments[1])));
    }

    private static List<String> digests(int seeds) {
        Logger.getLogger("").setLevel(Level.OFF);
        var digests = new ArrayList<String>();
        for (long seed = 0; seed < seeds; seed++) {
            digests.add(
                    "%s %d %s".formatted(NewTablesRun.SCENARIO, seed, NewTablesRun.digest(seed)));
            for (var scenario :
                    List.of(
                            Scenarios.followed(seed),
                            Scenarios.numbered(seed),
                            Scenarios.repartitioning(seed))) {
                var report = new SimulationRun(scenario, seed).execute();
                digests.add("%s %d %s".formatted(scenario.name(), seed, report.digest()));
            }
            // The last has both disasters, and splits.
            for (var scenario :
                    seeds == 1 ? List.of(RecoveryRun.SCENARIOS.getLast()) : RecoveryRun.SCENARIOS) {
                var report = new RecoveryRun(scenario, seed).execute();
                digests.add("%s %d %s".formatted(scenario, seed, report.digest()));
            }
        }
        return digests;
    }
}
