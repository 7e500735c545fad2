package terrane.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import terrane.sim.cluster.SimCluster;
import terrane.sim.cluster.SimulationRun;
import terrane.sim.world.RunFolder;
import terrane.sim.world.World;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.logging.Level;
import java.util.logging.Logger;

/// A cluster without faults.
class CalmTest {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /// Printing takes a monitor that threads outside of the world hold too.
    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    @Test
    void nothingGoesWrongWhereNothingHappens() {
        var report = new SimulationRun(Scenarios.CALM, 1).execute();
        assertThat(report.isGood()).as(report.text() + String.join("\n", report.events())).isTrue();
    }

    @Test
    void datanodeDeletesWhatAKilledProcessWasWriting() throws IOException {
        try (var folder = new RunFolder()) {
            var left = folder.path().resolve("d1-1/flushing/half.parquet");
            Files.createDirectories(left.getParent());
            Files.createFile(left);
            var world = new World(1);
            try (var cluster = new SimCluster(world, SimCluster.Shape.USUAL, folder.path())) {
                assertThat(world.run(() -> !Files.exists(left), START_TIMEOUT)).isTrue();
                assertThat(cluster.datanodes()).hasSize(3);
            }
            assertThat(left.getParent()).exists();
        }
    }
}
