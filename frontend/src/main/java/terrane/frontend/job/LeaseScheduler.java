package terrane.frontend.job;

import terrane.core.catalog.ObjectKey;
import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Runs the jobs that are due, each on a thread of its own, and none twice at a time.
public final class LeaseScheduler {
    /// How soon a frontend notices that a job is due or a lease is free.
    public static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private final LeasedJobs jobs;
    private final Clock clock;
    private final Map<ObjectKey, Thread> threads = new HashMap<>();

    public LeaseScheduler(LeasedJobs jobs, Clock clock) {
        this.jobs = jobs;
        this.clock = clock;
    }

    /// Runs until this thread is interrupted. Then it stops the jobs, has the leases given back,
    /// and waits until the jobs have ended.
    public void run() {
        try {
            while (true) {
                clock.sleepUntilTick(CHECK_INTERVAL);
                startDue();
                jobs.awaitAny();
            }
        } catch (InterruptedException e) {
            stop();
        }
    }

    /// Threads that have ended go first, so that a job never starts from a state that was read
    /// while its last run still changed it.
    void startDue() throws InterruptedException {
        threads.values().removeIf(thread -> !thread.isAlive());
        for (var job : jobs.due()) {
            threads.computeIfAbsent(
                    job.name(), name -> Threads.virtual("job-" + name.shortName(), job.task()));
        }
    }

    void stop() {
        threads.values().forEach(Thread::interrupt);
        jobs.giveBack();
        try {
            for (var thread : threads.values()) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
