package terrane.sim.cluster;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.PeerId;
import terrane.core.http.BrowserRequestCheck;
import terrane.core.time.PlatformThreads;
import terrane.datanode.Datanode;
import terrane.datanode.DatanodeConfig;
import terrane.datanode.DatanodeDependencies;
import terrane.datanode.HostPlatform;
import terrane.duckdb.DuckDatabase;
import terrane.engine.region.RegionEngine;
import terrane.sim.engine.PlainEngine;
import terrane.sim.log.SimWal;
import terrane.sim.net.SimTransport;
import terrane.sim.storage.SimObjectStore;
import terrane.sim.world.SimProcess;
import terrane.wire.message.DatanodeRequest;

import java.time.Duration;
import java.util.List;

/// A machine with a datanode.
public final class DatanodeHost extends SimHost {
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(6);

    /// As `datanode.drain`.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(20);

    private final SimEnvironment environment;
    private final PeerId peer;
    private @Nullable Datanode datanode;

    DatanodeHost(SimEnvironment environment, PeerId peer, long number) {
        super(environment.world(), "d" + peer.value(), number);
        this.environment = environment;
        this.peer = peer;
    }

    public PeerId peer() {
        return peer;
    }

    /// Returns null until the datanode has started.
    public @Nullable Datanode datanode() {
        return datanode;
    }

    @Override
    void run(SimProcess started) throws InterruptedException {
        var rpc = new Address(name(), SimEnvironment.RPC_PORT);
        var http = new Address(name(), 3002);
        var config =
                new DatanodeConfig(
                        peer,
                        rpc,
                        rpc,
                        http,
                        new BrowserRequestCheck(http, List.of(), List.of()),
                        environment.metasrvs(),
                        environment.folder().resolve(name() + "-" + startCount()),
                        environment.ack(),
                        environment.numbered(),
                        new DatanodeConfig.Limits(
                                environment.flushBytes(),
                                64L << 20,
                                64L << 20,
                                1,
                                64L << 20,
                                Duration.ofMinutes(1)),
                        environment.cleanup(),
                        environment.flush());
        datanode =
                Datanode.start(
                        config,
                        new DatanodeDependencies(
                                new SimTransport(environment.network(), started),
                                new SimWal(environment.broker(), started, DELIVERY_TIMEOUT),
                                new SimObjectStore(environment.storage(), started),
                                started.clock(),
                                environment.world().random(),
                                new SimMachine(environment, started)));
    }

    @Override
    void stopped() {
        datanode = null;
    }

    /// Ends the datanode in order, and starts it again after the given time.
    ///
    /// @return false if it does not run
    boolean restart(Duration after) {
        var process = process();
        var running = datanode;
        if (process == null || running == null) {
            return false;
        }
        process.spawn("shutdown", () -> shutDown(process, running, after));
        return true;
    }

    private void shutDown(SimProcess process, Datanode running, Duration after) {
        try {
            running.drain(DRAIN_TIMEOUT);
            running.close();
            if (!process.isDead()) {
                kill(after);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Uses no native code, no platform threads and no port.
    private record SimMachine(SimEnvironment environment, SimProcess process)
            implements HostPlatform {
        @Override
        public PlatformThreads threads() {
            return process::spawn;
        }

        @Override
        public BufferAllocator allocator() {
            return new RootAllocator();
        }

        @Override
        public RegionEngine engine(DuckDatabase.Settings settings, BufferAllocator allocator) {
            return new PlainEngine(process);
        }

        @Override
        public DatanodeRequest.CpuUsage cpuUsage() {
            long rows = environment.invariantChecker().rowsWritten(process.host());
            return new DatanodeRequest.CpuUsage(1, 1, environment.rowCost().multipliedBy(rows));
        }

        @Override
        public StatusPort status(Address bind, BrowserRequestCheck browsers, NodeStatus status) {
            return new StatusPort() {
                @Override
                public int port() {
                    return bind.port();
                }

                @Override
                public void close() {}
            };
        }
    }
}
