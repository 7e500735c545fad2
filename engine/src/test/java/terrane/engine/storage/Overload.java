package terrane.engine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore.CreateResult;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/// Sends a store that hangs far more requests than it has connections.
final class Overload {
    private static final int CALLERS = 4 * RemoteRequests.REQUESTS_MAX;

    private Overload() {}

    /// Checks that each caller gets an outcome that [ObjectStore] promises, and that the store
    /// works again afterwards.
    ///
    /// @param store with a short timeout, behind the proxy
    static void check(ObjectStore store, FaultyProxy proxy) throws Exception {
        proxy.setMode(FaultyProxy.Mode.HANG);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var calls =
                    IntStream.range(0, CALLERS)
                            .<Callable<Boolean>>mapToObj(i -> () -> call(store, i))
                            .toList();
            for (var isInterrupted : threads.invokeAll(calls)) {
                assertThat(isInterrupted.get()).as("a timeout has left an interrupt").isFalse();
            }
        }
        proxy.setMode(FaultyProxy.Mode.FORWARD);
        await().atMost(Duration.ofMinutes(2))
                .ignoreException(TerraneException.Unavailable.class)
                .until(() -> store.read("absent").isEmpty());
    }

    private static boolean call(ObjectStore store, int caller) throws InterruptedException {
        assertThatThrownBy(() -> store.read("a")).isInstanceOf(TerraneException.Unavailable.class);
        try {
            assertThat(store.create("a" + caller, new byte[1])).isEqualTo(CreateResult.UNKNOWN);
        } catch (TerraneException.Unavailable e) {
            assertThat(e).hasMessageContaining("earlier requests");
        }
        return Thread.interrupted();
    }
}
