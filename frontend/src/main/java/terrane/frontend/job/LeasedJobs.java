package terrane.frontend.job;

import terrane.core.catalog.ObjectKey;

import java.util.List;

/// One kind of jobs and their leases. Only the thread of a [LeaseScheduler] calls it.
public interface LeasedJobs {
    /// @param name is the same for every run of the job, and differs from that of other jobs
    /// @param task must end when its thread is interrupted, and catch what it can survive
    record Job(ObjectKey name, Runnable task) {}

    /// Takes and renews the leases that outlast a run.
    ///
    /// @return the jobs that this frontend should run now, whether or not they run already
    List<Job> due() throws InterruptedException;

    /// Blocks while there is no job of this kind, and no lease of one.
    default void awaitAny() throws InterruptedException {}

    /// Gives back the leases that outlast a run, so that another frontend goes on at once.
    void giveBack();
}
