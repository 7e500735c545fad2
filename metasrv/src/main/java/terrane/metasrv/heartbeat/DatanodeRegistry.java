package terrane.metasrv.heartbeat;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.NodeRecord;
import terrane.core.lease.LeaseLedger;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.message.Instruction;
import terrane.wire.rpc.RpcPeer;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Knows which datanode is behind which connection: registers datanodes, and sends them
/// instructions. Lives for one leadership.
public final class DatanodeRegistry implements Mailbox {
    private static final System.Logger LOG = System.getLogger(DatanodeRegistry.class.getName());

    /// Longer than a lease, for which the successor of a killed datanode waits; shorter than the
    /// timeout of the datanode's request, so that it learns that its peer id is in use.
    private static final Duration REGISTER_TIMEOUT = Duration.ofSeconds(25);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);
    private static final Duration HEARTBEAT_REQUEST_TIMEOUT = Duration.ofSeconds(1);

    private final CatalogStore store;
    private final LeaseLedger ledger;
    private final SharedStorageCheck storageCheck;
    private final Clock clock;

    private volatile DatanodeListener listener = new NoListener();

    /// One for each peer id that has registered: at most one for each datanode of the cluster.
    private final ConcurrentHashMap<PeerId, DatanodeSession> sessions = new ConcurrentHashMap<>();

    public DatanodeRegistry(
            CatalogStore store, LeaseLedger ledger, SharedStorageCheck storageCheck, Clock clock) {
        this.store = store;
        this.ledger = ledger;
        this.storageCheck = storageCheck;
        this.clock = clock;
    }

    /// Call this before the first request is answered: earlier events are lost.
    public void setListener(DatanodeListener listener) {
        this.listener = listener;
    }

    /// A datanode that has registered with this leader, and its latest heartbeat.
    ///
    /// @param at when the heartbeat came, or the registration, by the wall clock of this metasrv
    public record LastHeartbeat(Node node, Instant at, DatanodeRequest.Load load) {}

    /// Gives the peer id to this incarnation of the datanode, and sends its instructions through
    /// the connection from now on. Blocks until the leases of an earlier incarnation have expired.
    ///
    /// @throws TerraneException.Unavailable if another process uses the peer id and is alive
    /// @throws TerraneException.Rejected if another incarnation has replaced this one, or this one
    ///   has left
    DatanodeRequest.Registered register(DatanodeRequest.Register request, RpcPeer connection)
            throws InterruptedException {
        var node = request.node();
        var formatLevel = store.read(Catalog::formatLevel);
        if (!FormatLevel.ofProgram(request.version()).isAtLeast(formatLevel)) {
            // Before it displaces a datanode of its peer id, or waits for one.
            throw new TerraneException.Rejected(
                    ErrorCode.FORMAT_TOO_NEW,
                    formatLevel.refusalOf("datanode " + node.peer(), request.version()),
                    null);
        }
        long deadline = clock.nanosAfter(REGISTER_TIMEOUT);
        // After a change of the leader all datanodes register again, and the catalog has them all.
        // They need neither a commit nor the storage, which may be slow or unreachable. If this
        // metasrv no longer leads, the quorum round of the first heartbeat fails.
        boolean isKnown = store.read(catalog -> catalog.fit(node));
        while (!isKnown && !tryRegister(request)) {
            if (clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.NOT_READY,
                        "peer id %s is in use by another datanode that is alive%s: stop that"
                                + " datanode, or give this one another datanode.id",
                        node.peer(),
                        address(node.peer()));
            }
        }
        var registered =
                new DatanodeRequest.Registered(
                        store.read(catalog -> catalog.cluster().orElseThrow()),
                        ledger.terms().duration(),
                        isKnown ? "" : storageCheck.objectName());
        var session = new DatanodeSession(node, connection, clock.nanos(), clock.now());
        var before = sessions.put(node.peer(), session);
        connection.onClosed(() -> disconnected(session));
        var level = isKnown && before == null ? Level.DEBUG : Level.INFO;
        LOG.log(level, "datanode has registered: node={0} rpc={1}", node, request.rpc());
        listener.registered(node);
        return registered;
    }

    /// For the error message: the address of the datanode that uses the peer id.
    private String address(PeerId peer) {
        return store.read(catalog -> catalog.node(peer).map(record -> ", at " + record.rpc()))
                .orElse("");
    }

    private boolean tryRegister(DatanodeRequest.Register request) throws InterruptedException {
        var node = request.node();
        var known = store.read(catalog -> catalog.node(node.peer()));
        var other = known.map(NodeRecord::node).filter(before -> !before.equals(node));
        boolean wasReplaced =
                known.filter(record -> record.superseded().contains(node.incarnation()))
                        .isPresent();
        // An incarnation that was replaced does not wait: the commit below refuses it at once.
        if (other.isPresent() && !wasReplaced && !mayBeReplaced(known.get())) {
            clock.sleep(CHECK_INTERVAL);
            return false;
        }
        other.ifPresent(this::forget);
        var change =
                new Change.RegisterNode(
                        node, request.rpc(), request.http(), request.version(), clock.now(), other);
        return switch (store.commit(change)) {
            case ChangeResult.Done _, ChangeResult.Created _, ChangeResult.Repeated _ -> {
                other.ifPresent(listener::left);
                yield true;
            }
            case ChangeResult.Stale _ -> false;
            case ChangeResult.Refused refused ->
                    throw new TerraneException.Rejected(refused.code(), refused.text(), null);
        };
    }

    private boolean mayBeReplaced(NodeRecord record) {
        return record.left() || ledger.hasExpired(record.node(), clock.nanos());
    }

    private void forget(Node node) {
        sessions.computeIfPresent(
                node.peer(), (_, session) -> session.node().equals(node) ? null : session);
    }

    private void disconnected(DatanodeSession session) {
        if (sessions.get(session.node().peer()) == session) {
            LOG.log(Level.INFO, "datanode has lost its connection: node={0}", session.node());
            listener.disconnected(session.node());
        }
    }

    Reply.Ack checkStorage(DatanodeRequest.ProveStorage request) throws InterruptedException {
        session(request.node());
        storageCheck.check(request.nonce());
        if (!store.read(catalog -> catalog.fit(request.node()))) {
            commit(new Change.StorageProven(request.node()));
        }
        return new Reply.Ack();
    }

    Reply.Ack giveUp(DatanodeRequest.GiveUpRegion request) {
        session(request.node());
        ledger.markFinal(request.region(), request.epoch());
        listener.gaveUp(request.node(), request.region(), request.epoch(), request.reason());
        return new Reply.Ack();
    }

    /// The datanode has promised not to acknowledge anything again, under any epoch.
    Reply.Ack leave(DatanodeRequest.Leave request) throws InterruptedException {
        var session = session(request.node());
        session.wanted().forEach(lease -> ledger.markFinal(lease.region(), lease.epoch()));
        sessions.remove(request.node().peer(), session);
        commit(new Change.NodeLeft(request.node()));
        LOG.log(Level.INFO, "datanode has left: node={0}", request.node());
        listener.left(request.node());
        return new Reply.Ack();
    }

    private void commit(Change change) throws InterruptedException {
        switch (store.commit(change)) {
            case ChangeResult.Done _, ChangeResult.Created _, ChangeResult.Repeated _ -> {}
            case ChangeResult.Stale stale ->
                    throw TerraneException.unavailable(ErrorCode.NOT_READY, "%s", stale.text());
            case ChangeResult.Refused refused ->
                    throw new TerraneException.Rejected(refused.code(), refused.text(), null);
        }
    }

    /// @throws TerraneException.Unavailable if the datanode has to register first
    DatanodeSession session(Node node) {
        var session = sessions.get(node.peer());
        if (session == null || !session.node().equals(node)) {
            throw notRegistered(node);
        }
        return session;
    }

    static TerraneException.Unavailable notRegistered(Node node) {
        return TerraneException.unavailable(
                ErrorCode.NOT_READY,
                "the datanode has not registered with this metasrv leader; it has to register"
                        + " first: node=%s",
                node);
    }

    @Override
    public <R extends Reply> R send(Node node, Instruction<R> instruction, Duration timeout)
            throws InterruptedException {
        return session(node).connection().call(instruction, timeout);
    }

    @Override
    public boolean isAlive(Node node) {
        var session = sessions.get(node.peer());
        return session != null
                && session.node().equals(node)
                && session.connection().isOpen()
                && clock.nanos() - session.seenNanos() < ledger.terms().duration().toNanos();
    }

    @Override
    public void requestHeartbeat(Node node) {
        Threads.virtual("nudge", () -> sendHeartbeatRequest(node));
    }

    private void sendHeartbeatRequest(Node node) {
        try {
            send(node, new Instruction.SendHeartbeat(), HEARTBEAT_REQUEST_TIMEOUT);
        } catch (TerraneException e) {
            LOG.log(Level.DEBUG, "cannot ask for a heartbeat: node={0} {1}", node, e.text());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Empty if no datanode has registered with this leader under this peer id.
    public Optional<LastHeartbeat> lastHeartbeat(PeerId peer) {
        return Optional.ofNullable(sessions.get(peer)).map(DatanodeSession::status);
    }

    private record NoListener() implements DatanodeListener {
        @Override
        public void registered(Node node) {}

        @Override
        public void heartbeat(Node node, long nanos) {}

        @Override
        public void disconnected(Node node) {}

        @Override
        public void left(Node node) {}

        @Override
        public void gaveUp(Node node, RegionId region, Epoch epoch, String reason) {}
    }
}
