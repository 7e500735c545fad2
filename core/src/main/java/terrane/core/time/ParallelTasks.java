package terrane.core.time;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Runs a blocking task for each of many items, on a limited number of virtual threads.
public final class ParallelTasks {
    private ParallelTasks() {}

    public interface Task<T> {
        void run(T item) throws InterruptedException;
    }

    /// Begins the tasks in the order of the items, and returns when no task runs any more. After a
    /// task has thrown, no further one begins, and this method throws the same.
    public static <T> void forEach(List<T> items, int threadsMax, Task<T> task)
            throws InterruptedException {
        if (items.size() <= 1) {
            for (var item : items) {
                task.run(item);
            }
            return;
        }
        var waiting = new ConcurrentLinkedQueue<>(items);
        Callable<@Nullable Void> worker =
                () -> {
                    try {
                        for (var item = waiting.poll(); item != null; item = waiting.poll()) {
                            task.run(item);
                        }
                        return null;
                    } finally {
                        waiting.clear();
                    }
                };
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var workers = new ArrayList<Callable<@Nullable Void>>();
            for (int i = 0; i < Math.min(threadsMax, items.size()); i++) {
                workers.add(worker);
            }
            for (var ended : threads.invokeAll(workers)) {
                rethrow(ended);
            }
        }
    }

    private static void rethrow(Future<@Nullable Void> ended) throws InterruptedException {
        try {
            ended.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case InterruptedException interrupted -> throw interrupted;
                case RuntimeException unchecked -> throw unchecked;
                case Error error -> throw error;
                case null, default -> throw new IllegalStateException("a task failed", e);
            }
        }
    }
}
