package terrane.cli.process;

import jdk.management.VirtualThreadSchedulerMXBean;

import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.lang.management.ManagementFactory;
import java.time.Duration;

/// Adds carrier threads while no new virtual thread gets to run.
///
/// A virtual thread keeps its carrier while it loads or initializes a class. If all carriers wait
/// there for a lock whose next owner is another virtual thread, the process stands still for ever.
/// With two processors, two such threads are enough.
public final class CarrierWatchdog implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(CarrierWatchdog.class.getName());

    /// A stall ends within two of these, before a lease does.
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /// The JDK's scheduler has 256 threads at most.
    private static final int ADDED_MAX = 128;

    private final Clock clock;
    private final Thread thread;
    private volatile boolean hasProbeRun = true;

    /// Watches until it is closed.
    public CarrierWatchdog(Clock clock) {
        this.clock = clock;
        this.thread = Threads.platform("carrier-watchdog", this::run);
        thread.start();
    }

    /// During a stall this must neither load a class nor log: either may need the lock.
    private void run() {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int usual = scheduler.getParallelism();
        int added = 0;
        try {
            while (true) {
                boolean isStalled = !hasProbeRun;
                int before = added;
                // Doubled, because the threads that wait for a carrier may want the same class.
                added = isStalled ? Math.min(ADDED_MAX, 2 * added + 2) : 0;
                scheduler.setParallelism(usual + added);
                hasProbeRun = false;
                Threads.virtual("", () -> probe(isStalled ? 0 : before));
                clock.sleep(INTERVAL);
            }
        } catch (InterruptedException e) {
            scheduler.setParallelism(usual);
        }
    }

    private void probe(int addedCarriers) {
        hasProbeRun = true;
        if (addedCarriers > 0) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "virtual threads stood still, and got more carriers for a moment: added={0}",
                    addedCarriers);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
