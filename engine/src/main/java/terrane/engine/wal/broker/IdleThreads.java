package terrane.engine.wal.broker;

import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.server.util.ShutdownableThread;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.regex.Pattern;

/// Ends the threads of a broker's process that wake up all the time for features that it does not
/// use. They would take a fifth of its CPU time while it is idle, and Kafka has no settings for
/// them.
final class IdleThreads {
    /// The timers of ACLs, tiered storage, share groups, clients' telemetry and quotas.
    private static final Pattern UNUSED =
            Pattern.compile(
                    "ExpirationReaper-\\d+-(AlterAcls|Remote\\w+|ShareFetch)"
                        + "|share-.*-reaper|client-metrics-reaper|.*-ThrottledChannelReaper-.*");

    private IdleThreads() {}

    /// Nobody reads the rates of the meters, so the pool of their timers gets no thread. Call this
    /// before the broker starts.
    static void preventMeterTimers() {
        if (KafkaYammerMetrics.defaultRegistry().newScheduledThreadPool(0, "meter-tick")
                instanceof ScheduledThreadPoolExecutor timers) {
            timers.setThreadFactory(_ -> null);
            timers.setRemoveOnCancelPolicy(true);
        }
    }

    /// Call this when the broker has started.
    static void endUnusedTimers() {
        for (var thread : Thread.getAllStackTraces().keySet()) {
            if (thread instanceof ShutdownableThread timer
                    && UNUSED.matcher(thread.getName()).matches()) {
                var _ = timer.initiateShutdown();
            }
        }
    }
}
