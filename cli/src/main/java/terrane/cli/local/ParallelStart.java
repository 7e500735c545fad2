package terrane.cli.local;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;

/// Starts roles that wait for each other, so the first failure must end all the starts.
final class ParallelStart {
    private ParallelStart() {}

    /// Blocks until all have started, or throws the failure that came first.
    ///
    /// @param abort runs after a failure or an interrupt, when the other starts have been
    ///   interrupted
    static void run(List<Callable<Void>> starts, Runnable abort) throws InterruptedException {
        try (var tasks = Executors.newVirtualThreadPerTaskExecutor()) {
            var ended = new ExecutorCompletionService<Void>(tasks);
            for (var start : starts) {
                var _ = ended.submit(start);
            }
            try {
                for (int i = 0; i < starts.size(); i++) {
                    ended.take().get();
                }
            } catch (ExecutionException e) {
                tasks.shutdownNow();
                abort.run();
                throw e.getCause() instanceof RuntimeException cause
                        ? cause
                        : new IllegalStateException("cannot start the cluster", e.getCause());
            } catch (InterruptedException e) {
                tasks.shutdownNow();
                abort.run();
                throw e;
            }
        }
    }
}
