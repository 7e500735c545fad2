package terrane.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.time.SystemClock;
import terrane.core.time.Threads;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;

/// Virtual threads go on although all carriers wait for a class.
class CarrierWatchdogTest {
    private static final CompletableFuture<Boolean> RELEASED = new CompletableFuture<>();

    /// Every thread that uses it keeps its carrier until the release.
    private static final class Initializing {
        static final boolean IS_RELEASED = RELEASED.join();

        private Initializing() {}
    }

    @Test
    void aThreadThatAllCarriersWaitForGetsToRun() throws Exception {
        int carriers = Runtime.getRuntime().availableProcessors();
        var mounted = new CountDownLatch(carriers);
        var waiting = new ArrayList<FutureTask<Boolean>>();
        for (int i = 0; i < carriers; i++) {
            waiting.add(
                    new FutureTask<>(() -> {
                        mounted.countDown();
                        return Initializing.IS_RELEASED;
                    }));
            Threads.virtual("waiting", waiting.getLast());
        }
        var clock = new SystemClock();
        try (var _ = new CarrierWatchdog(clock)) {
            mounted.await();
            Threads.virtual("releasing", () -> RELEASED.complete(true));
            for (var each : waiting) {
                assertThat(clock.get(each, Duration.ofSeconds(60))).isTrue();
            }
        } finally {
            RELEASED.complete(false);
        }
    }
}
