package terrane.cli.bench;

import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

import terrane.cli.client.LineProtocolClient;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Writes one batch after the other, and waits for each reply before it sends the next. Other
/// threads may read its timeline and latencies when [#run] has returned.
final class ClosedLoopWriter {
    private static final long FIRST_MILLIS = 1_700_000_000_000L;

    private final LineProtocolClient client;
    private final List<TsbsCpuData> hosts;
    private final WriteCounter counter;
    private final Clock clock;
    private final AckTimeline timeline = new AckTimeline();
    private final Histogram latencyNanos = new Histogram(3);
    private volatile @Nullable FixedRateTicker ticker;
    private volatile boolean stopping;

    /// @param hosts that no other writer writes; each request has the next of these groups
    ClosedLoopWriter(
            LineProtocolClient client, List<TsbsCpuData> hosts, WriteCounter counter, Clock clock) {
        this.client = client;
        this.hosts = hosts;
        this.counter = counter;
        this.clock = clock;
    }

    void run() throws InterruptedException {
        Set<String> leaders = Set.of();
        for (long request = 0; !stopping; request++) {
            var pace = ticker;
            if (pace != null) {
                pace.await();
            }
            var data = hosts.get((int) (request % hosts.size()));
            long began = clock.nanos();
            var reply = client.write(data.at(FIRST_MILLIS + request));
            long ended = clock.nanos();
            if (reply.isAcknowledged()) {
                timeline.add(ended, reply.epoch(), ended - began);
                if (!reply.leaders().equals(leaders)) {
                    leaders = reply.leaders();
                    timeline.markLeaderChange();
                }
                latencyNanos.recordValue(ended - began);
                counter.addRows(data.rowCount());
            } else {
                counter.addFailure(reply.error());
            }
        }
    }

    /// Sends a request at most once in each interval from now on.
    void pace(Duration interval) {
        ticker = new FixedRateTicker(clock, interval);
    }

    /// Makes [#run] return after the current request.
    void stop() {
        stopping = true;
    }

    AckTimeline timeline() {
        return timeline;
    }

    Histogram latencyNanos() {
        return latencyNanos;
    }
}
