package terrane.datanode.heartbeat;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.Transport;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.rpc.ReplyFuture;
import terrane.wire.rpc.RequestHandler;
import terrane.wire.rpc.RpcPeer;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The connection to the metasrv leader. Finds the leader among the metasrvs, and again when it
/// changes. Only [#call] may be used by several threads.
public final class MetasrvSession implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MetasrvSession.class.getName());

    /// For the metasrv that led last. Its machine may be gone, and the leases are running out.
    private static final Duration RECONNECT_TIMEOUT = Duration.ofMillis(300);

    /// For the others, to which all datanodes may connect at the same time.
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(750);

    /// The metasrv may delay the first registration until the leases of an earlier incarnation have
    /// expired. Later registrations may wait half a lease for an election, and must be done while
    /// this datanode's leases last.
    private static final Duration FIRST_REGISTER_TIMEOUT = Duration.ofSeconds(30);

    private final Transport transport;
    private final List<Address> metasrvs;
    private final Identity identity;
    private final RequestHandler instructions;
    private final StorageProof proof;
    private final Clock clock;
    private volatile @Nullable RpcPeer peer;
    private Optional<Address> leader = Optional.empty();
    private long registrations;

    /// Of the first registration. The regions that this datanode holds are of that cluster.
    private Optional<ClusterId> cluster = Optional.empty();

    /// Connections to metasrvs that did not lead, while this datanode looks for a leader. A
    /// thousand datanodes that connected anew for each attempt would delay the election.
    private final Map<Address, RpcPeer> asked = new ConcurrentHashMap<>();

    private Duration registerTimeout = FIRST_REGISTER_TIMEOUT;

    /// What this datanode registers.
    ///
    /// @param rpc where other processes reach it
    public record Identity(Node node, Address rpc, Address http, String version) {}

    /// Proves that this datanode sees the cluster's shared storage: reads what the metasrv wrote.
    public interface StorageProof {
        /// @return the content of the object `name`; empty if there is no such object
        Optional<String> read(String name) throws InterruptedException;

        /// Runs before [#read].
        ///
        /// @throws TerraneException.Rejected if this datanode must not use the storage for this
        ///   cluster
        default void checkOwner(ClusterId cluster) throws InterruptedException {}
    }

    public MetasrvSession(
            Transport transport,
            List<Address> metasrvs,
            Identity identity,
            RequestHandler instructions,
            StorageProof proof,
            Clock clock) {
        this.transport = transport;
        this.metasrvs = List.copyOf(metasrvs);
        this.identity = identity;
        this.instructions = instructions;
        this.proof = proof;
        this.clock = clock;
    }

    public Node node() {
        return identity.node();
    }

    /// How often this datanode has registered. If it changes, the metasrv may have forgotten what
    /// earlier heartbeats reported.
    long registrations() {
        return registrations;
    }

    boolean isOpen() {
        var now = peer;
        return now != null && now.isOpen();
    }

    /// Connects and registers. Tries every metasrv once.
    ///
    /// @throws TerraneException.Unavailable if none of them leads, or the leader cannot accept this
    ///   datanode yet: another process has its peer id, or the shared storage is not available
    public DatanodeRequest.Registered connect() throws InterruptedException {
        disconnect();
        var candidates = new ArrayList<Address>();
        leader.ifPresent(candidates::add);
        candidates.addAll(others());
        try {
            return registerWithOneOf(candidates, Optional.empty());
        } catch (TerraneException.Unavailable e) {
            leader = Optional.empty();
            throw e;
        }
    }

    /// All metasrvs but the last leader. If its process has ended, the first of these mostly leads
    /// next.
    private List<Address> others() {
        var others = new ArrayList<>(metasrvs);
        leader.ifPresent(others::remove);
        return others;
    }

    /// Looks for another leader, while the connected metasrv does not reply. Sends nothing to that
    /// one, which may be slow and would become slower.
    ///
    /// @return whether this datanode has registered with another metasrv; if not, nothing has
    ///   changed
    boolean tryOtherMetasrvs() throws InterruptedException {
        var silent = peer;
        var candidates = others();
        // Any of them may win the election. Datanodes begin with different ones, to share the work.
        Collections.rotate(candidates, Long.hashCode(identity.node().peer().value()));
        try {
            registerWithOneOf(candidates, leader);
        } catch (TerraneException.Unavailable e) {
            LOG.log(
                    Level.INFO,
                    "the metasrv does not reply, and no other one leads: {0}",
                    e.getMessage());
            return false;
        }
        if (silent != null) {
            silent.close();
        }
        return true;
    }

    /// @param candidates a leader that one of them names is tried next
    /// @param avoid if a metasrv names this one as the leader, there is no other
    private DatanodeRequest.Registered registerWithOneOf(
            List<Address> candidates, Optional<Address> avoid) throws InterruptedException {
        TerraneException last = null;
        TerraneException.@Nullable Unavailable fromLeader = null;
        for (int i = 0; i < candidates.size() && i < metasrvs.size() * 2; i++) {
            try {
                return register(candidates.get(i));
            } catch (TerraneException.NotLeader e) {
                last = e;
                if (avoid.isPresent() && e.metasrv().equals(avoid)) {
                    break;
                }
                int current = i;
                e.metasrv().ifPresent(named -> putNext(candidates, current, named));
            } catch (TerraneException.Unavailable e) {
                last = e;
                // Only a leader replies with these codes, so this says more than the other replies.
                fromLeader = isFromLeader(e.code()) ? e : fromLeader;
            } catch (TerraneException.Uncertain e) {
                last = e;
            }
        }
        if (fromLeader != null) {
            throw fromLeader;
        }
        throw new TerraneException.Unavailable(
                ErrorCode.NO_METASRV_LEADER,
                "no metasrv leads: tried=%s last=%s"
                        .formatted(candidates, last == null ? "none" : last.getMessage()),
                Duration.ofMillis(100),
                last);
    }

    private static void putNext(List<Address> candidates, int current, Address named) {
        if (!candidates.subList(0, current + 1).contains(named)) {
            candidates.remove(named);
            candidates.add(current + 1, named);
        }
    }

    private static boolean isFromLeader(ErrorCode code) {
        return code == ErrorCode.NOT_READY || code == ErrorCode.STORAGE_UNAVAILABLE;
    }

    private DatanodeRequest.Registered register(Address address) throws InterruptedException {
        var known = asked.remove(address);
        var timeout = leader.equals(Optional.of(address)) ? RECONNECT_TIMEOUT : CONNECT_TIMEOUT;
        var candidate =
                known != null && known.isOpen()
                        ? known
                        : RpcPeer.start(transport.dial(address, timeout), instructions, clock);
        try {
            var registered =
                    candidate.call(
                            new DatanodeRequest.Register(
                                    identity.node(),
                                    identity.rpc(),
                                    identity.http(),
                                    identity.version()),
                            registerTimeout);
            refuseOtherCluster(address, registered.cluster());
            prove(candidate, registered);
            cluster = Optional.of(registered.cluster());
            registerTimeout = registered.lease().multipliedBy(5).dividedBy(6);
            peer = candidate;
            leader = Optional.of(address);
            registrations++;
            LOG.log(Level.INFO, "registered: node={0} metasrv={1}", identity.node(), address);
            return registered;
        } catch (TerraneException.NotLeader e) {
            asked.put(address, candidate);
            throw e;
        } catch (TerraneException | InterruptedException e) {
            candidate.close();
            throw e;
        }
    }

    private void refuseOtherCluster(Address metasrv, ClusterId its) {
        if (cluster.isPresent() && !cluster.get().equals(its)) {
            throw TerraneException.rejected(
                    ErrorCode.FOREIGN_STORAGE,
                    "the metasrv at %s belongs to another cluster than this datanode; if it has"
                            + " lost its folder, stop it and run 'terrane recover catalog':"
                            + " its_cluster=%s this_cluster=%s",
                    metasrv,
                    its,
                    cluster.get());
        }
    }

    private void prove(RpcPeer candidate, DatanodeRequest.Registered registered)
            throws InterruptedException {
        if (registered.storageProbe().isEmpty()) {
            return;
        }
        proof.checkOwner(registered.cluster());
        var nonce = proof.read(registered.storageProbe());
        if (nonce.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "this datanode does not see the cluster's shared storage, check its storage"
                            + " settings: object=%s",
                    registered.storageProbe());
        }
        candidate.call(
                new DatanodeRequest.ProveStorage(identity.node(), nonce.get()), registerTimeout);
    }

    /// Sends a request to the metasrv leader and waits for the reply.
    ///
    /// @throws TerraneException.Unavailable while there is no connection
    public <R extends Reply> R call(Request<R> request, Duration timeout)
            throws InterruptedException {
        return connected().call(request, timeout);
    }

    /// Sends a request and returns at once.
    <R extends Reply> ReplyFuture<R> callAsync(Request<R> request, Duration timeout)
            throws InterruptedException {
        return connected().callAsync(request, timeout);
    }

    private RpcPeer connected() {
        var now = peer;
        if (now == null) {
            throw TerraneException.unavailable(
                    ErrorCode.NO_METASRV_LEADER, "not connected to a metasrv");
        }
        return now;
    }

    @Override
    public void close() {
        disconnect();
        closeAsked();
    }

    /// Closes the connections to metasrvs that did not lead.
    void closeAsked() {
        asked.values().forEach(RpcPeer::close);
        asked.clear();
    }

    /// Closes the connection to the leader.
    void disconnect() {
        var before = peer;
        peer = null;
        if (before != null) {
            before.close();
        }
    }
}
