package terrane.engine.storage;

import terrane.core.TerraneException;
import terrane.core.time.Threads;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;

/// Runs several transfers at a time: a store takes long for each, and hardly longer for many.
public final class Transfers {
    private Transfers() {}

    /// Downloads, uploads or copies something.
    @FunctionalInterface
    public interface Transfer {
        void run() throws InterruptedException;
    }

    /// Runs all of them at once, and blocks until they have ended.
    ///
    /// @throws TerraneException that of the first one that failed; the others are interrupted
    public static void runAll(List<Transfer> transfers) throws InterruptedException {
        var tasks =
                transfers.stream()
                        .map(transfer ->
                                new FutureTask<Void>(() -> {
                                    transfer.run();
                                    return null;
                                }))
                        .toList();
        var threads = tasks.stream().map(task -> Threads.virtual("transfer", task)).toList();
        try {
            for (var task : tasks) {
                task.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TerraneException known
                    ? known
                    : new IllegalStateException("transfer failed", e);
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    /// Runs them in their order, some at a time. When it returns or throws, none runs any more.
    ///
    /// @throws TerraneException that of the first one that failed; the others are interrupted
    public static void runAll(List<Transfer> transfers, int atOnce) throws InterruptedException {
        if (transfers.size() == 1) {
            transfers.getFirst().run();
            return;
        }
        var waiting = new ConcurrentLinkedQueue<>(transfers);
        var ended = new LinkedBlockingQueue<Future<Void>>();
        var factory = Thread.ofVirtual().name("transfer").factory();
        try (var threads = Executors.newThreadPerTaskExecutor(factory)) {
            try {
                var workers = new ExecutorCompletionService<>(threads, ended);
                int count = Math.min(atOnce, transfers.size());
                for (int i = 0; i < count; i++) {
                    var _ =
                            workers.submit(() -> {
                                for (var next = waiting.poll();
                                        next != null;
                                        next = waiting.poll()) {
                                    next.run();
                                }
                                return null;
                            });
                }
                for (int i = 0; i < count; i++) {
                    ended.take().get();
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof TerraneException known
                        ? known
                        : new IllegalStateException("transfer failed", e);
            } finally {
                waiting.clear();
                threads.shutdownNow();
            }
        }
    }
}
