package terrane.frontend;

import terrane.core.Address;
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

/// Keeps a connection to every datanode open. Without it, the first write after a region has moved
/// to a new datanode would wait tens of milliseconds for the connection.
final class ConnectionWarmer implements AutoCloseable {
    private static final Logger LOG = System.getLogger(ConnectionWarmer.class.getName());
    private static final Duration CONNECT_INTERVAL = Duration.ofSeconds(2);

    /// No table has region 0, so each datanode replies at once that it does not know it.
    private static final RegionRequest.Describe PROBE = new RegionRequest.Describe(new RegionId(0));

    private final MetasrvClient metasrv;
    private final RpcClient rpcClient;
    private final Clock clock;
    private final Thread loop;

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
            for (var node : metasrv.call(new ListNodes(), CONNECT_INTERVAL).nodes()) {
                if (node.kind().equals("DATANODE") && node.alive()) {
                    connect(node.address());
                }
            }
        } catch (TerraneException e) {
            LOG.log(Level.DEBUG, () -> "no metasrv lists the datanodes: " + e.text());
        }
    }

    private void connect(Address datanode) throws InterruptedException {
        try {
            rpcClient.call(datanode, PROBE, CONNECT_INTERVAL);
        } catch (TerraneException e) {
            LOG.log(Level.DEBUG, () -> "connected to " + datanode + ": " + e.text());
        }
    }

    @Override
    public void close() {
        loop.interrupt();
    }
}
