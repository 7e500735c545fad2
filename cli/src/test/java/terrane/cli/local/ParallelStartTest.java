package terrane.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

@Timeout(30)
class ParallelStartTest {
    @Test
    void failureOfALaterRoleEndsOneThatWaitsForIt() {
        var failure = new IllegalStateException("the port is in use");
        var aborted = new AtomicBoolean();
        Callable<Void> waiting =
                () -> {
                    new CountDownLatch(1).await();
                    return null;
                };
        Callable<Void> failing =
                () -> {
                    throw failure;
                };

        assertThatThrownBy(
                        () -> ParallelStart.run(List.of(waiting, failing), () -> aborted.set(true)))
                .isSameAs(failure);
        assertThat(aborted).isTrue();
    }
}
