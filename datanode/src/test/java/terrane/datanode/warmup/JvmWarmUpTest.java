package terrane.datanode.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Randomness;
import terrane.core.time.SystemClock;
import terrane.datanode.HostPlatform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/// Shows that the warm-up succeeds. It closes its memory, which fails if any is still in use.
class JvmWarmUpTest {
    @Test
    void theWarmUpSucceedsAndLeavesNoFiles(@TempDir Path folder) {
        var clock = new SystemClock();
        var warmUp = new JvmWarmUp(HostPlatform.system(clock), clock, Randomness.system());

        assertThatNoException().isThrownBy(() -> warmUp.perform(folder.resolve("scratch")));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void theFilesOfAKilledProcessDoNotEndTheNextOne(@TempDir Path folder)
            throws IOException, InterruptedException {
        var scratch = Files.createDirectory(folder.resolve("scratch"));
        Files.writeString(scratch.resolve("rows"), "half a file");

        warmUp().repeatSmallQueries(scratch, 1);

        assertThat(folder).isEmptyDirectory();
    }

    /// A statement that could not be cut into pieces would end it.
    @Test
    void theWarmUpOfStatementsEndsAtAPauseAndLeavesNoFiles(@TempDir Path folder) {
        assertThatThrownBy(() -> warmUp().repeatStatements(folder.resolve("scratch"), endAfter(30)))
                .hasMessage("enough");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void theWarmUpOfMetricsEndsAtAPauseAndLeavesNoFiles(@TempDir Path folder) {
        assertThatThrownBy(
                        () -> warmUp().repeatMetricQueries(folder.resolve("scratch"), endAfter(3)))
                .hasMessage("enough");
        assertThat(folder).isEmptyDirectory();
    }

    private static JvmWarmUp warmUp() {
        var clock = new SystemClock();
        return new JvmWarmUp(HostPlatform.system(clock), clock, Randomness.system());
    }

    private static JvmWarmUp.Pause endAfter(int steps) {
        var count = new AtomicInteger();
        return () -> {
            if (count.incrementAndGet() > steps) {
                throw new InterruptedException("enough");
            }
        };
    }
}
