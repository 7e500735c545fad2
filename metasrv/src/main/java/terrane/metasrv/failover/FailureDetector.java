package terrane.metasrv.failover;

import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.lease.LeaseTerms;
import terrane.core.lease.PhiAccrualFailureDetector;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// Suspects datanodes that miss heartbeats. It has one [PhiAccrualFailureDetector] for each
/// datanode. A suspicion alone does not cost a datanode its regions: [NodeHealth] decides that.
///
/// It does not blame datanodes for the time in which this metasrv could not receive heartbeats,
/// because the process was stopped or the machine slept. Every call shows that the process runs,
/// and [RegionSupervisor] calls [#tick] every 250 ms at least; a much longer gap between two calls
/// is such a time.
///
/// Thread-safe. Each leadership has a detector of its own.
public final class FailureDetector {
    /// Two ticks: longer than a thread may have to wait for a processor, shorter than any lease.
    private static final Duration PAUSE_MIN = Duration.ofMillis(500);

    private final PhiAccrualFailureDetector.Parameters parameters;
    private final LeaseTerms terms;
    private final Clock clock;

    /// At most one for each datanode of the cluster.
    private final Map<PeerId, Observed> nodes = new HashMap<>();

    private long lastTickNanos;

    private record Observed(Node node, PhiAccrualFailureDetector detector) {}

    public FailureDetector(
            PhiAccrualFailureDetector.Parameters parameters, LeaseTerms terms, Clock clock) {
        this.parameters = parameters;
        this.terms = terms;
        this.clock = clock;
        this.lastTickNanos = clock.nanos();
    }

    /// Tells the detector that this process runs.
    void tick() {
        tick(clock.nanos());
    }

    /// Enters a heartbeat or a registration of the node.
    void recordHeartbeat(Node node) {
        long now = clock.nanos();
        tick(now);
        recordHeartbeat(node, now);
    }

    /// Whether the node has missed so many heartbeats that it has probably failed.
    boolean isSuspected(Node node) {
        long now = clock.nanos();
        tick(now);
        return isSuspected(node, now);
    }

    /// How suspicious the silence of each known datanode is; see [PhiAccrualFailureDetector#phi].
    public Map<PeerId, Double> phi() {
        long now = clock.nanos();
        tick(now);
        return phi(now);
    }

    // The clock is read outside of the lock, so that a thread which is stopped there does not block
    // the others.

    private synchronized void tick(long now) {
        long gap = now - lastTickNanos;
        if (gap > PAUSE_MIN.toNanos()) {
            nodes.values()
                    .forEach(each -> each.detector().excludePause(Duration.ofNanos(gap), now));
        }
        lastTickNanos = gap > 0 ? now : lastTickNanos;
    }

    private synchronized void recordHeartbeat(Node node, long now) {
        detector(node, now).recordHeartbeat(now);
    }

    private synchronized boolean isSuspected(Node node, long now) {
        return detector(node, now).isSuspected(now);
    }

    private synchronized Map<PeerId, Double> phi(long now) {
        var phi = new TreeMap<PeerId, Double>();
        nodes.forEach((peer, each) -> phi.put(peer, each.detector().phi(now)));
        return phi;
    }

    /// A datanode that was restarted gets a new detector.
    private PhiAccrualFailureDetector detector(Node node, long now) {
        var known = nodes.get(node.peer());
        if (known == null || !known.node().equals(node)) {
            known = new Observed(node, new PhiAccrualFailureDetector(parameters, terms, now));
            nodes.put(node.peer(), known);
        }
        return known.detector();
    }
}
