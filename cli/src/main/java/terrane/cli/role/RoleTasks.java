package terrane.cli.role;

import terrane.core.TerraneException;
import terrane.core.time.Threads;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/// The threads that a role runs beside its server, and the first reason why it cannot go on.
final class RoleTasks implements AutoCloseable {
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final BlockingQueue<TerraneException> failure = new ArrayBlockingQueue<>(1);

    interface Task {
        /// @throws TerraneException if the role must end
        void run() throws InterruptedException;
    }

    void start(String name, Task task) {
        threads.add(Threads.virtual(name, () -> run(task)));
    }

    private void run(Task task) {
        try {
            task.run();
        } catch (TerraneException e) {
            failure.offer(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    TerraneException awaitFailure() throws InterruptedException {
        return failure.take();
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
