package terrane.core.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.InterruptedIOException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

class WorkerMemoryTest {
    private static final long LITTLE = 100;

    private final WorkerMemory memory = new WorkerMemory(1, LITTLE);

    /// Returns once a thread waits for a place.
    private Thread waitIn(FutureTask<Boolean> task) {
        var thread = Thread.ofPlatform().start(task);
        while (thread.getState() != Thread.State.WAITING) {
            assertThat(task).isNotDone();
            Thread.onSpinWait();
        }
        return thread;
    }

    private FutureTask<Boolean> holdingMuch() {
        return new FutureTask<>(() -> {
            try (var claim = memory.newClaim()) {
                claim.hold(LITTLE + 1);
                return claim.isLimited();
            }
        });
    }

    @Test
    void onlyThreadsThatHoldMuchWaitForEachOther() throws Exception {
        var second = holdingMuch();
        try (var first = memory.newClaim();
                var small = memory.newClaim()) {
            first.hold(LITTLE + 1);
            first.hold(2 * LITTLE);
            var _ = waitIn(second);
            small.hold(LITTLE);
            assertThat(small.isLimited()).isTrue();
            assertThat(second).isNotDone();
        }
        assertThat(second.get(1, TimeUnit.MINUTES)).isFalse();
    }

    @Test
    void aCancelledThreadStopsWaitingAndFreesNoPlace() throws Exception {
        var third = holdingMuch();
        try (var first = memory.newClaim()) {
            first.hold(LITTLE + 1);
            var second = holdingMuch();
            waitIn(second).interrupt();
            assertThatThrownBy(second::get).hasCauseInstanceOf(InterruptedIOException.class);
            var _ = waitIn(third);
        }
        assertThat(third.get(1, TimeUnit.MINUTES)).isFalse();
    }
}
