package terrane.datanode.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Randomness;
import terrane.core.time.SystemClock;
import terrane.datanode.HostPlatform;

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

    /// A statement that could not be cut into pieces would end it.
    @Test
    void theWarmUpOfStatementsEndsAtAPauseAndLeavesNoFiles(@TempDir Path folder) {
        var clock = new SystemClock();
        var warmUp = new JvmWarmUp(HostPlatform.system(clock), clock, Randomness.system());
        var steps = new AtomicInteger();
        JvmWarmUp.Pause pause =
                () -> {
                    if (steps.incrementAndGet() > 30) {
                        throw new InterruptedException("after one round");
                    }
                };

        assertThatThrownBy(() -> warmUp.repeatStatements(folder.resolve("scratch"), pause))
                .hasMessage("after one round");
        assertThat(folder).isEmptyDirectory();
    }
}
