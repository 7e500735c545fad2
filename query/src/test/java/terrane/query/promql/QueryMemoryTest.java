package terrane.query.promql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.memory.MemoryTurns;
import terrane.core.time.SystemClock;

import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;

class QueryMemoryTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final MemoryLimiter limiter = new MemoryLimiter("the test", 6_400);
    private final MemoryTurns turns = new MemoryTurns(limiter, new SystemClock());

    private long hold(long bytes, Duration timeout) throws InterruptedException {
        try (var memory = new QueryMemory(limiter)) {
            return memory.inTurn(
                    turns,
                    timeout,
                    () -> {
                        memory.add(bytes);
                        return memory.heldBytes();
                    });
        }
    }

    @Test
    void queriesThatFitOnlyAloneAllEnd() throws Exception {
        var together = new CountDownLatch(16);
        Callable<Long> query =
                () -> {
                    try (var memory = new QueryMemory(limiter)) {
                        return memory.inTurn(turns, LONG, () -> grow(memory, together));
                    }
                };

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(Collections.nCopies(16, query))) {
                assertThat(result.get()).isEqualTo(6_300);
            }
        }

        assertThat(limiter.usedBytes()).isZero();
    }

    private static long grow(QueryMemory memory, CountDownLatch together)
            throws InterruptedException {
        var _ = memory.share("label");
        memory.add(300);
        together.countDown();
        together.await();
        for (int i = 0; i < 60; i++) {
            memory.add(100);
        }
        return memory.heldBytes();
    }

    @Test
    void aSmallQueryPassesOneThatHasAllMemory() throws Exception {
        try (var large = new QueryMemory(limiter)) {
            long small =
                    large.inTurn(
                            turns,
                            LONG,
                            () -> {
                                large.add(6_400);
                                return hold(100, Duration.ZERO);
                            });

            assertThat(small).isEqualTo(100);
        }
    }

    @Test
    void aQueryIsNotBlamedForTheMemoryOfOthers() {
        limiter.acquire(6_000);

        assertThatThrownBy(() -> hold(4_000, Duration.ZERO))
                .isInstanceOf(TerraneException.Unavailable.class)
                .hasMessageContaining("retry later");
        assertThatThrownBy(() -> hold(6_401, LONG))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("too many samples");
        assertThat(limiter.usedBytes()).isEqualTo(6_000);
    }
}
