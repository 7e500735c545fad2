package terrane.core.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

class SharedCallTest {
    @Test
    void threadsThatAskDuringACallShareTheNextOne() throws Exception {
        var calls = new AtomicInteger();
        var mayEnd = new CountDownLatch(1);
        var shared =
                new SharedCall<Integer>(() -> {
                    mayEnd.await();
                    return calls.incrementAndGet();
                });
        var first = askAndBlock(shared);
        var second = askAndBlock(shared);
        var third = askAndBlock(shared);
        mayEnd.countDown();
        assertThat(List.of(first.get(), second.get(), third.get())).containsExactly(1, 2, 2);
        assertThat(shared.get()).isEqualTo(3);
    }

    @Test
    void aFailureIsNotRemembered() throws Exception {
        var calls = new AtomicInteger();
        var shared =
                new SharedCall<Integer>(() -> {
                    if (calls.incrementAndGet() == 1) {
                        throw TerraneException.unavailable(ErrorCode.WAL_UNAVAILABLE, "away");
                    }
                    return calls.get();
                });
        assertThatThrownBy(shared::get).hasMessageContaining("away");
        assertThat(shared.get()).isEqualTo(2);
    }

    private static FutureTask<Integer> askAndBlock(SharedCall<Integer> shared) {
        var task = new FutureTask<Integer>(shared::get);
        var thread = Threads.virtual("asking", task);
        while (thread.getState() != Thread.State.WAITING && !task.isDone()) {
            Thread.onSpinWait();
        }
        return task;
    }
}
