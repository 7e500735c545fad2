package terrane.frontend.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import terrane.core.Address;
import terrane.core.time.SystemClock;
import terrane.frontend.FakeCluster;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

class CatalogRefreshTest {
    private static final Duration BOUND = Duration.ofMinutes(1);

    private final FakeCluster cluster = new FakeCluster();
    private final Semaphore begun = new Semaphore(0);
    private final CountDownLatch mayReply = new CountDownLatch(1);

    /// Holds back the requests of the test's own threads.
    private final class SlowMetasrv implements RpcClient {
        @Override
        public <R extends Reply> R call(Address to, Request<R> request, Duration atMost)
                throws InterruptedException {
            if (Thread.currentThread().getName().equals("refresher")) {
                begun.release();
                mayReply.await();
            }
            return cluster.call(to, request, atMost);
        }

        @Override
        public <R extends Reply> ReplyStream<R> stream(
                Address to, Request<R> request, Duration atMost) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    @Timeout(120)
    void thoseWhoComeDuringAFetchShareTheNextOne() throws Exception {
        var clock = new SystemClock();
        try (var cache =
                new CatalogCache(
                        new MetasrvClient(List.of(FakeCluster.METASRV), new SlowMetasrv(), clock),
                        clock)) {
            assertThat(cache.awaitLoaded(BOUND)).isTrue();
            var calls = new ArrayList<FutureTask<Boolean>>();
            for (int i = 0; i < 6; i++) {
                calls.add(
                        new FutureTask<>(() -> {
                            cache.refresh(BOUND);
                            return true;
                        }));
                var thread = Thread.ofPlatform().name("refresher").start(calls.getLast());
                while (begun.availablePermits() == 0 || thread.getState() != Thread.State.WAITING) {
                    assertThat(thread.isAlive()).isTrue();
                    Thread.onSpinWait();
                }
            }
            mayReply.countDown();
            for (var call : calls) {
                assertThat(call.get()).isTrue();
            }
            assertThat(begun.availablePermits()).isEqualTo(2);
        }
    }
}
