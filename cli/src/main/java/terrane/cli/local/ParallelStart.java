package terrane.cli.local;

import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Starts roles that wait for each other, so the first failure must end all the starts.
///
/// They run on platform threads: a start mostly loads classes, and a virtual thread that waits for
/// a class keeps its carrier.
final class ParallelStart {
    private static final System.Logger LOG = System.getLogger(ParallelStart.class.getName());

    /// @param name of the role, for people
    record Start(String name, Callable<Void> body) {}

    /// @param report between two lines that name the roles that have not started
    /// @param interrupt between two interrupts of a start that must end; a library may swallow one
    record Intervals(Duration report, Duration interrupt) {
        static final Intervals DEFAULT =
                new Intervals(Duration.ofSeconds(30), Duration.ofSeconds(5));
    }

    private record Running(Thread thread, FutureTask<Void> result) {}

    private final Intervals intervals;
    private final Consumer<String> events;
    private final Clock clock;

    /// @param events receives a line when the start takes long
    ParallelStart(Intervals intervals, Consumer<String> events, Clock clock) {
        this.intervals = intervals;
        this.events = events;
        this.clock = clock;
    }

    /// Blocks until all have started, or throws the failure that came first.
    ///
    /// @param abort runs after a failure or an interrupt, when the other starts have been
    ///   interrupted
    void run(List<Start> starts, Runnable abort) throws InterruptedException {
        var ended = new LinkedBlockingQueue<FutureTask<Void>>();
        var pending = new ArrayList<Running>();
        try {
            starts.forEach(start -> pending.add(begin(start, ended)));
            await(pending, ended);
        } catch (InterruptedException | RuntimeException e) {
            pending.forEach(running -> running.thread().interrupt());
            abort.run();
            end(pending, ended);
            throw e;
        }
    }

    private static Running begin(Start start, BlockingQueue<FutureTask<Void>> ended) {
        var result = new FutureTask<>(start.body());
        var thread =
                Threads.platform(
                        start.name(),
                        () -> {
                            result.run();
                            ended.add(result);
                        });
        thread.start();
        return new Running(thread, result);
    }

    private void await(List<Running> pending, BlockingQueue<FutureTask<Void>> ended)
            throws InterruptedException {
        while (!pending.isEmpty()) {
            var result = clock.poll(ended, intervals.report());
            if (result == null) {
                report(pending);
                continue;
            }
            pending.removeIf(running -> running.result().equals(result));
            try {
                result.get();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof RuntimeException cause
                        ? cause
                        : new IllegalStateException("cannot start the cluster", e.getCause());
            }
        }
    }

    private void report(List<Running> pending) {
        var threads = pending.stream().map(Running::thread).toList();
        for (var thread : threads) {
            var place = new Throwable("it waits here");
            place.setStackTrace(thread.getStackTrace());
            LOG.log(System.Logger.Level.WARNING, "still starting: " + thread.getName(), place);
        }
        events.accept(
                "still starting: %s; the log says where they wait"
                        .formatted(
                                threads.stream()
                                        .map(Thread::getName)
                                        .collect(Collectors.joining(", "))));
    }

    /// Waits also if it is interrupted, because a start that goes on would leave its role running.
    private void end(List<Running> pending, BlockingQueue<FutureTask<Void>> ended) {
        boolean wasInterrupted = false;
        while (!pending.isEmpty()) {
            try {
                if (clock.poll(ended, intervals.interrupt()) == null) {
                    pending.forEach(running -> running.thread().interrupt());
                }
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
            pending.removeIf(running -> running.result().isDone());
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
