package terrane.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import terrane.cli.local.ParallelStart.Intervals;
import terrane.cli.local.ParallelStart.Start;
import terrane.core.time.SystemClock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

@Timeout(30)
class ParallelStartTest {
    private final IllegalStateException failure = new IllegalStateException("the port is in use");
    private final Start failing =
            new Start(
                    "frontend",
                    () -> {
                        throw failure;
                    });

    private static ParallelStart starter(Consumer<String> events) {
        var often = Duration.ofMillis(10);
        return new ParallelStart(new Intervals(often, often), events, new SystemClock());
    }

    private static Start waitingFor(CountDownLatch latch) {
        return new Start(
                "datanode 0",
                () -> {
                    latch.await();
                    return null;
                });
    }

    @Test
    void failureOfALaterRoleEndsOneThatWaitsForIt() {
        var aborted = new AtomicBoolean();
        var starts = List.of(waitingFor(new CountDownLatch(1)), failing);

        assertThatThrownBy(() -> starter(_ -> {}).run(starts, () -> aborted.set(true)))
                .isSameAs(failure);
        assertThat(aborted).isTrue();
    }

    @Test
    void failureEndsARoleThatSwallowsAnInterrupt() {
        var never = new CountDownLatch(1);
        var hasEnded = new AtomicBoolean();
        var deaf =
                new Start(
                        "metasrv 0",
                        () -> {
                            assertThatThrownBy(never::await)
                                    .isInstanceOf(InterruptedException.class);
                            assertThatThrownBy(never::await)
                                    .isInstanceOf(InterruptedException.class);
                            hasEnded.set(true);
                            return null;
                        });

        assertThatThrownBy(() -> starter(_ -> {}).run(List.of(deaf, failing), () -> {}))
                .isSameAs(failure);
        assertThat(hasEnded).isTrue();
    }

    @Test
    void longStartNamesTheRolesThatItWaitsFor() throws InterruptedException {
        var reported = new CountDownLatch(1);
        var lines = new ArrayList<String>();
        var starts = List.of(new Start("broker", () -> null), waitingFor(reported));

        starter(
                        line -> {
                            lines.add(line);
                            if (!line.contains("broker")) {
                                reported.countDown();
                            }
                        })
                .run(starts, () -> {});

        assertThat(lines).contains("still starting: datanode 0; the log says where they wait");
    }
}
