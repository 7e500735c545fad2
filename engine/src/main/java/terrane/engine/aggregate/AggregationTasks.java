package terrane.engine.aggregate;

import terrane.core.TerraneException;
import terrane.core.memory.WorkerMemory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/// Parts of a query, divided among threads. Each thread has states of its own, which are added up
/// in the end.
final class AggregationTasks {
    /// Each needs memory for all groups.
    private static final int THREADS_MAX = 4;

    private final GroupStates states;
    private final UnaryOperator<GroupStates> fork;
    private final long sizeMin;
    private final List<Task> tasks = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();
    private long size;

    interface Task {
        void run(GroupStates states) throws IOException;
    }

    /// @param fork makes the states of another thread
    /// @param sizeMin of all tasks; up to it, another thread takes longer to start than it saves
    AggregationTasks(GroupStates states, UnaryOperator<GroupStates> fork, long sizeMin) {
        this.states = states;
        this.fork = fork;
        this.sizeMin = sizeMin;
    }

    void add(long taskSize, Task task) {
        size += taskSize;
        tasks.add(task);
    }

    boolean isEmpty() {
        return tasks.isEmpty();
    }

    void run(Executor threads) throws IOException, InterruptedException {
        states.ensureCapacity();
        var workers = new ArrayList<WorkerTask>();
        int threadCount = Math.min(THREADS_MAX, WorkerMemory.THREADS);
        for (int i = 1; i < threadCount && i < tasks.size() && size > sizeMin; i++) {
            workers.add(new WorkerTask());
            threads.execute(workers.getLast().task);
        }
        var failure = Optional.<Exception>empty();
        try {
            work(states);
        } catch (IOException | RuntimeException e) {
            failure = Optional.of(e);
        }
        next.set(tasks.size()); // if this thread has failed
        for (var worker : workers) {
            var other = worker.end();
            failure = failure.or(() -> other);
        }
        if (failure.isPresent()) {
            switch (failure.get()) {
                case IOException e -> throw e;
                case RuntimeException e -> throw e;
                case Exception e -> throw new IllegalStateException(e);
            }
        }
    }

    private void work(GroupStates own) throws IOException {
        int number = next.getAndIncrement();
        while (number < tasks.size()) {
            tasks.get(number).run(own);
            number = next.getAndIncrement();
        }
    }

    /// Another thread, which may be busy until everything is done.
    private final class WorkerTask {
        private final AtomicInteger begun = new AtomicInteger();
        private final FutureTask<GroupStates> task = new FutureTask<>(work());

        private Callable<GroupStates> work() {
            return () -> {
                if (!begun.compareAndSet(0, 1)) {
                    return states; // nobody takes it
                }
                var own = fork.apply(states);
                AggregationTasks.this.work(own);
                return own;
            };
        }

        /// Waits if the thread has begun, so that no file is read after the query. Then adds what
        /// it has found.
        ///
        /// @return why it has failed
        Optional<Exception> end() throws InterruptedException {
            if (begun.compareAndSet(0, 2)) {
                return Optional.empty();
            }
            try {
                states.join(task.get());
                return Optional.empty();
            } catch (ExecutionException e) {
                return Optional.of(e.getCause() instanceof Exception cause ? cause : e);
            } catch (ArithmeticException | TerraneException e) {
                return Optional.of(e);
            }
        }
    }
}
