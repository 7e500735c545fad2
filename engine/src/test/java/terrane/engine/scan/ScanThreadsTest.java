package terrane.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;

class ScanThreadsTest {
    @Test
    @Timeout(60)
    void aShortScanEndsWhileLongOnesHaveAllTheirThreads() throws Exception {
        var begun = new CountDownLatch(1);
        var mayEnd = new CountDownLatch(1);
        List<Callable<String>> endless =
                List.of(() -> {
                    begun.countDown();
                    mayEnd.await();
                    return "long";
                });
        try (var clients = Executors.newVirtualThreadPerTaskExecutor();
                var threads = new ScanThreads("", 1)) {
            Callable<List<String>> client =
                    () -> threads.run(() -> false, pool -> ScanThreads.runAll(pool, endless));
            var first = clients.submit(client);
            begun.await();
            var second = clients.submit(client);
            List<String> found =
                    threads.run(
                            () -> true, pool -> ScanThreads.runAll(pool, List.of(() -> "short")));
            assertThat(found).containsExactly("short");
            mayEnd.countDown();
            assertThat(first.get()).isEqualTo(second.get()).containsExactly("long");
        }
    }
}
