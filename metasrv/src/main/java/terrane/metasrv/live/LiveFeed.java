package terrane.metasrv.live;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.wire.message.NodeReport;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/// Sends the state of the cluster to viewers, first whole and then its changes, once a second.
///
/// The viewer that first needs a new state computes it for all others, so that a cluster without
/// viewers computes none.
public final class LiveFeed implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LiveFeed.class.getName());
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /// Far more than look at one cluster. Each has a thread, a connection and its buffers.
    private static final int VIEWERS_MAX = 500;

    private final Cluster cluster;
    private final Clock clock;
    private final ClusterMetrics metrics;
    private final Thread metricsThread;
    private final AtomicInteger viewers = new AtomicInteger();
    private final JsonMapper json = new JsonMapper();
    private @Nullable Version latest;
    private volatile boolean isClosed;

    /// Where the state comes from.
    public interface Cluster {
        /// All members of the cluster; empty while this metasrv does not lead.
        List<NodeReport> nodes();

        /// @param rates the rows that clients write to a region in a second, if that is known
        /// @return a document without nulls
        ObjectNode state(Function<RegionId, OptionalDouble> rates);
    }

    /// @param change from the state of the version before
    private record Version(long number, long expiresNanos, ObjectNode state, ObjectNode change) {}

    /// @param tls with which frontends speak HTTPS; empty for HTTP
    public LiveFeed(Cluster cluster, Optional<SSLContext> tls, Clock clock) {
        this.cluster = cluster;
        this.clock = clock;
        this.metrics = new ClusterMetrics(tls, clock);
        this.metricsThread = Threads.virtual("cluster-metrics", this::readMetrics);
    }

    private void readMetrics() {
        try {
            boolean hasLed = false;
            while (true) {
                clock.sleepUntilTick(ClusterMetrics.READ_INTERVAL);
                try {
                    hasLed = readOnce(hasLed);
                } catch (RuntimeException e) {
                    LOG.log(Level.WARNING, "cannot read the metrics of the nodes; tries again", e);
                }
            }
        } catch (InterruptedException e) {
            // Only [#close] interrupts this thread, which ends here.
            LOG.log(Level.DEBUG, "reading of metrics ends");
        }
    }

    /// @param hasLed whether this metasrv led at the last call
    /// @return whether it leads
    private boolean readOnce(boolean hasLed) throws InterruptedException {
        var nodes = cluster.nodes();
        if (viewers.get() > 0 || !metrics.canRest(nodes.size())) {
            // A new leader first has to renew the leases of all datanodes.
            metrics.read(hasLed ? nodes : List.of());
        }
        return !nodes.isEmpty();
    }

    /// The metrics after `since`, up to an hour.
    public ObjectNode history(Instant since) {
        return metrics.history(since);
    }

    /// Whether a viewer may still see the cluster.
    public interface ViewerCheck {
        boolean isAllowed() throws InterruptedException;
    }

    /// Sends server-sent events until this metasrv no longer leads, or is closed.
    ///
    /// @param open begins the reply
    /// @param viewer is asked before each event
    /// @throws IOException when the viewer has gone
    /// @throws TerraneException.Unavailable if there are too many viewers; `open` was not called
    public void send(Supplier<OutputStream> open, ViewerCheck viewer)
            throws IOException, InterruptedException {
        if (viewers.incrementAndGet() > VIEWERS_MAX) {
            viewers.decrementAndGet();
            throw TerraneException.unavailable(
                    ErrorCode.OVERLOADED, "too many viewers: viewers_max=%d", VIEWERS_MAX);
        }
        try (var out = open.get()) {
            long seen = 0;
            while (!isClosed && !cluster.nodes().isEmpty() && viewer.isAllowed()) {
                var version = next(seen);
                boolean follows = version.number() == seen + 1 && seen > 0;
                var text = json.writeValueAsString(follows ? version.change() : version.state());
                out.write(
                        "event: %s\ndata: %s\n\n"
                                .formatted(follows ? "change" : "state", text)
                                .getBytes(StandardCharsets.UTF_8));
                out.flush();
                seen = version.number();
                clock.sleep(clock.until(version.expiresNanos()));
            }
        } finally {
            viewers.decrementAndGet();
        }
    }

    /// @param seen the number of the version that the viewer has; 0 for none
    private synchronized Version next(long seen) {
        var known = latest;
        if (known != null && known.number() != seen && !clock.passed(known.expiresNanos())) {
            return known;
        }
        long expires = clock.nanosAfter(INTERVAL);
        var state = cluster.state(metrics::rate);
        var version =
                known == null
                        ? new Version(1, expires, state, state)
                        : new Version(
                                known.number() + 1,
                                expires,
                                state,
                                JsonPatch.between(known.state(), state));
        latest = version;
        return version;
    }

    @Override
    public void close() {
        isClosed = true;
        metricsThread.interrupt();
        metrics.close();
    }
}
