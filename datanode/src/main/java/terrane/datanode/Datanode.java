package terrane.datanode;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.Readiness;
import terrane.core.TerraneException;
import terrane.core.lease.LeaseTerms;
import terrane.core.memory.ReadGate;
import terrane.core.table.AppendSwitch;
import terrane.core.table.TableSchema;
import terrane.datanode.heartbeat.DatanodeHeartbeat;
import terrane.datanode.heartbeat.LeaseTable;
import terrane.datanode.heartbeat.MetasrvSession;
import terrane.datanode.region.RegionServer;
import terrane.engine.storage.StorageCheck;
import terrane.engine.storage.StorageMark;
import terrane.wire.Transport;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.rpc.RpcPeer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/// One datanode in this process.
public final class Datanode implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Datanode.class.getName());

    /// Between attempts to register at start.
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration DRAIN_INTERVAL = Duration.ofMillis(50);
    private static final Duration REQUEST_INTERVAL = Duration.ofMillis(10);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);

    /// After a start, `/ready` waits so long for regions to return. A region that cannot return
    /// must not hold up the restart of the other datanodes for ever.
    private static final Duration RETURN_TIMEOUT = Duration.ofSeconds(60);

    /// Longer than an election. Without a metasrv leader no region can move.
    private static final Duration METASRV_TIMEOUT = Duration.ofSeconds(3);

    private final DatanodeConfig config;
    private final DatanodeDependencies dependencies;
    private final DeferredRequestHandler requests = new DeferredRequestHandler();
    private final DeferredRequestHandler instructions = new DeferredRequestHandler();
    private final Transport.Listener listener;
    private final HostPlatform.StatusPort http;
    private final Node node;
    private final LeaseTable leases;
    private final MetasrvSession session;
    private @Nullable RegionServer regionServer;
    private @Nullable DatanodeHeartbeat heartbeat;
    private final long returnDeadline;
    private volatile boolean hasAllRegions;
    private volatile boolean isDraining;
    private volatile Readiness readiness = Readiness.ALWAYS;

    /// Starts a datanode, and returns when it serves requests.
    ///
    /// @throws TerraneException.Unavailable if no metasrv leader is found in time
    /// @throws TerraneException.Rejected if it does not see the cluster's shared storage
    public static Datanode start(DatanodeConfig config, DatanodeDependencies dependencies)
            throws InterruptedException {
        createFolder(config);
        var datanode = new Datanode(config, dependencies);
        try {
            datanode.join();
            return datanode;
        } catch (InterruptedException | RuntimeException e) {
            datanode.close();
            throw e;
        }
    }

    private static void createFolder(DatanodeConfig config) {
        try {
            Files.createDirectories(config.folder());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create folder: " + config.folder(), e);
        }
    }

    private Datanode(DatanodeConfig config, DatanodeDependencies dependencies) {
        this.config = config;
        this.dependencies = dependencies;
        var clock = dependencies.clock();
        returnDeadline = clock.nanosAfter(RETURN_TIMEOUT);
        listener = dependencies.transport().listen(config.rpcBind(), this::serve);
        http = dependencies.platform().status(config.httpBind(), config.browsers(), new Status());
        node = new Node(config.peer(), Incarnation.random(dependencies.randomness()));
        leases = new LeaseTable(clock);
        session =
                new MetasrvSession(
                        dependencies.transport(),
                        config.metasrvs(),
                        new MetasrvSession.Identity(
                                node, address(), httpAddress(), AppendSwitch.DATANODE_VERSION),
                        instructions,
                        new Proof(),
                        clock);
    }

    private void serve(Transport.Channel channel) {
        try (var peer = RpcPeer.start(channel, requests, dependencies.clock())) {
            peer.awaitClosed();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void join() throws InterruptedException {
        var registered = connect();
        var server = RegionServer.open(config, dependencies, identity(registered), leases, session);
        regionServer = server;
        instructions.open(server.instructionHandler());
        requests.open(server.requestHandler());
        var terms = new LeaseTerms(registered.lease());
        heartbeat = new DatanodeHeartbeat(session, leases, server, dependencies.clock(), terms);
        heartbeat.start(dependencies.platform().threads());
        LOG.log(Level.INFO, "datanode is up: node={0} address={1}", node, address());
    }

    private RegionServer.Identity identity(DatanodeRequest.Registered registered) {
        return new RegionServer.Identity(registered.cluster(), node, address());
    }

    private DatanodeRequest.Registered connect() throws InterruptedException {
        var clock = dependencies.clock();
        long deadline = clock.nanosAfter(config.limits().connectTimeout());
        ErrorCode logged = null;
        while (true) {
            try {
                return session.connect();
            } catch (TerraneException.Unavailable e) {
                if (clock.passed(deadline)) {
                    throw e;
                }
                if (e.code() != logged) {
                    logged = e.code();
                    LOG.log(
                            Level.WARNING,
                            "cannot register with the metasrv yet, trying again: {0}",
                            e.text());
                }
                clock.sleep(RETRY_DELAY);
            }
        }
    }

    private final class Proof implements MetasrvSession.StorageProof {
        @Override
        public void checkOwner(ClusterId cluster) throws InterruptedException {
            StorageMark.check(dependencies.store(), cluster);
        }

        @Override
        public Optional<String> read(String object) throws InterruptedException {
            var content = dependencies.store().read(object);
            if (content.isPresent()) {
                // Only now, because it writes. This node may reach the store by another proxy.
                StorageCheck.checkFitness(dependencies.store(), dependencies.randomness());
            }
            return content.map(bytes -> new String(bytes, StandardCharsets.UTF_8));
        }
    }

    /// Has `/ready` depend on this from now on.
    public void dependOn(Readiness readiness) {
        this.readiness = readiness;
    }

    private final class Status implements HostPlatform.NodeStatus {
        @Override
        public boolean isServing() {
            return requests.isOpen();
        }

        @Override
        public Optional<String> notReadyReason() throws InterruptedException {
            if (!requests.isOpen() || isDraining) {
                return Optional.of("starting or shutting down");
            }
            if (hasAllRegions || dependencies.clock().passed(returnDeadline)) {
                return Optional.empty();
            }
            try {
                int away =
                        session.call(new DatanodeRequest.CountReturning(node), REPLY_TIMEOUT)
                                .regions();
                hasAllRegions = away == 0;
                return away == 0
                        ? Optional.empty()
                        : Optional.of(away + " regions have not returned yet");
            } catch (TerraneException e) {
                return Optional.of("no metasrv answers");
            }
        }

        @Override
        public Optional<TerraneException> dependencyFailure() throws InterruptedException {
            return readiness.failure();
        }

        @Override
        public String metrics() {
            var now = regionServer;
            return now == null ? "" : now.metrics();
        }
    }

    /// Where frontends reach this datanode.
    public Address address() {
        return withPort(config.rpcAdvertised(), listener.address().port());
    }

    /// Where this datanode serves `/health`, `/ready` and `/metrics`.
    public Address httpAddress() {
        return withPort(
                new Address(config.rpcAdvertised().host(), config.httpBind().port()), http.port());
    }

    public ReadGate readGate() {
        return Objects.requireNonNull(regionServer).readGate();
    }

    public Node node() {
        return node;
    }

    /// Forgets all that it has of data files that no query uses, as if its regions had just come
    /// here. For benchmarks.
    public void dropCaches() {
        Objects.requireNonNull(regionServer).dropCaches();
    }

    /// Of the rows in memory and in files, in its regions of some tables.
    public long dataBytes(Predicate<TableSchema> isCounted) {
        return Objects.requireNonNull(regionServer).dataBytes(isCounted);
    }

    /// Blocks until this datanode can never lead again, because another process has taken its peer
    /// id.
    ///
    /// @return the metasrv's refusal
    public TerraneException.Rejected awaitReplaced() throws InterruptedException {
        return Objects.requireNonNull(heartbeat).awaitReplaced();
    }

    private static Address withPort(Address address, int port) {
        return address.port() == 0 ? new Address(address.host(), port) : address;
    }

    /// Has the metasrv move all regions to other datanodes, while this one still serves. Call this
    /// before [#close], so that clients wait for milliseconds instead of a claim and a replay.
    ///
    /// Returns when no region is left and the queries that still read here have ended, when no
    /// other datanode can take the regions, or when the time is over.
    public void drain(Duration timeout) throws InterruptedException {
        isDraining = true;
        var clock = dependencies.clock();
        long deadline = clock.nanosAfter(timeout);
        long metasrvDeadline = clock.nanosAfter(METASRV_TIMEOUT);
        while (heartbeat != null && !heartbeat.isReplaced()) {
            var reply = requestDrain();
            if (reply.isPresent()) {
                metasrvDeadline = clock.nanosAfter(METASRV_TIMEOUT);
                if (isDrainOver(reply.get(), deadline)) {
                    return;
                }
            }
            if (clock.passed(deadline) || clock.passed(metasrvDeadline)) {
                LOG.log(Level.WARNING, "ends before all regions have moved to other datanodes");
                return;
            }
            clock.sleep(DRAIN_INTERVAL);
        }
    }

    /// @return empty while no metasrv leads; the heartbeats look for the next leader
    private Optional<DatanodeRequest.DrainReply> requestDrain() throws InterruptedException {
        try {
            return Optional.of(session.call(new DatanodeRequest.Drain(node), METASRV_TIMEOUT));
        } catch (TerraneException e) {
            LOG.log(Level.DEBUG, "the metasrv does not drain yet: {0}", e.text());
            return Optional.empty();
        }
    }

    private boolean isDrainOver(DatanodeRequest.DrainReply reply, long deadline)
            throws InterruptedException {
        if (!reply.canDrain()) {
            LOG.log(
                    Level.INFO,
                    "no other datanode can take the regions: regions={0}",
                    reply.regionsLeft());
            return true;
        }
        if (reply.regionsLeft() > 0) {
            return false;
        }
        awaitRequests(deadline);
        LOG.log(Level.INFO, "drained: no region is left");
        return true;
    }

    private void awaitRequests(long deadline) throws InterruptedException {
        while (requests.runningCount() > 0 && !dependencies.clock().passed(deadline)) {
            dependencies.clock().sleep(REQUEST_INTERVAL);
        }
    }

    /// Stops serving and tells the metasrv, so that other datanodes can lead the regions at once.
    /// Unflushed rows are in the log.
    @Override
    public void close() {
        requests.close();
        instructions.close();
        if (heartbeat != null) {
            heartbeat.close();
        }
        if (regionServer != null) {
            regionServer.close();
        }
        // An instruction that is still being carried out must not make this datanode a leader after
        // it has left.
        leases.leave();
        try {
            session.call(new DatanodeRequest.Leave(node), LEAVE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TerraneException e) {
            LOG.log(
                    Level.INFO,
                    "could not tell the metasrv that this datanode leaves: {0}",
                    e.getMessage());
        }
        session.close();
        listener.close();
        http.close();
    }
}
