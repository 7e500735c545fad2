package terrane.frontend;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.catalog.RpcClient;
import terrane.wire.message.FrontendRequest.ListNodes;
import terrane.wire.message.RegionRequest;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Keeps a connection to every datanode open. Without it, the first write after a region has moved
/// to a new datanode would wait tens of milliseconds for the connection.
final class ConnectionWarmer implements AutoCloseable {
    private static final Logger LOG = System.getLogger(ConnectionWarmer.class.getName());
    private static final Duration CONNECT_INTERVAL = Duration.ofSeconds(2);

    /// How soon a datanode that has replied is asked again, in case the connection was lost.
    private static final Duration REPLIED_INTERVAL = Duration.ofSeconds(20);

    /// No table has region 0, so each datanode replies at once that it does not know it.
    private static final RegionRequest.Describe PROBE = new RegionRequest.Describe(new RegionId(0));

    private final MetasrvClient metasrv;
    private final RpcClient rpcClient;
    private final Clock clock;
    private final Thread loop;

    /// When each of the living datanodes that have replied is asked again.
    private Map<Node, Long> dueNanos = Map.of();

    ConnectionWarmer(MetasrvClient metasrv, RpcClient rpcClient, Clock clock) {
        this.metasrv = metasrv;
        this.rpcClient = rpcClient;
        this.clock = clock;
        this.loop = Threads.virtual("connection-warmer", this::run);
    }

    private void run() {
        try {
            while (true) {
                connectAll();
                clock.sleepUntilTick(CONNECT_INTERVAL);
            }
        } catch (InterruptedException e) {
            // Only [#close] interrupts this thread, which ends here.
            LOG.log(Level.DEBUG, "connection warmer ends");
        }
    }

    private void connectAll() throws InterruptedException {
        try {
            var next = new HashMap<Node, Long>();
            for (var report : metasrv.call(new ListNodes(), CONNECT_INTERVAL).nodes()) {
                if (report.node().isEmpty() || !report.alive()) {
                    continue;
                }
                var node = report.node().get();
                var due = dueNanos.get(node);
                if (due != null && !clock.passed(due)) {
                    next.put(node, due);
                } else if (connect(report.address())) {
                    next.put(node, clock.nanosAfter(REPLIED_INTERVAL));
                }
            }
            dueNanos = next;
        } catch (TerraneException e) {
            LOG.log(Level.DEBUG, () -> "no metasrv lists the datanodes: " + e.text());
        }
    }

    /// @return whether the datanode has replied
    private boolean connect(Address datanode) throws InterruptedException {
        try {
            rpcClient.call(datanode, PROBE, CONNECT_INTERVAL);
            return true;
        } catch (TerraneException e) {
            LOG.log(Level.DEBUG, () -> "connected to " + datanode + ": " + e.text());
            return e.code() == ErrorCode.REGION_ELSEWHERE;
        }
    }

    @Override
    public void close() {
        loop.interrupt();
    }
}
