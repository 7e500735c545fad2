package terrane.metasrv;

import static org.awaitility.Awaitility.await;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Randomness;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.metasrv.heartbeat.StorageProbe;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.metasrv.raft.FormationDriver;
import terrane.metasrv.raft.MemberFolder;
import terrane.metasrv.raft.RaftAddresses;
import terrane.metasrv.raft.RaftCatalogStore;
import terrane.metasrv.raft.RaftPace;
import terrane.metasrv.wal.WalTopics;
import terrane.wire.Reply;
import terrane.wire.TcpTransport;
import terrane.wire.message.FrontendRequest;
import terrane.wire.rpc.RequestHandler;
import terrane.wire.rpc.RpcPeer;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;

/// A single metasrv with real Raft and real connections. Its shared storage and its log are in
/// memory.
final class LoneMetasrv implements AutoCloseable {
    static final Duration LEASE = Duration.ofMillis(1500);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(40);

    final Clock clock = new SystemClock();
    private final TcpTransport transport = new TcpTransport(clock);
    private final Map<String, String> storage = new ConcurrentHashMap<>();
    private final MetasrvServer.Config config;
    private MetasrvServer server;

    LoneMetasrv(Path directory) {
        var loopback = new Address("127.0.0.1", 0);
        var raft = RaftAddresses.next();
        config =
                new MetasrvServer.Config(
                        List.of(new Member("m0", loopback, loopback, raft)),
                        "m0",
                        loopback,
                        raft,
                        directory,
                        LeaseConfig.of(LEASE),
                        Duration.ofHours(1),
                        "test");
        form();
        server = start();
    }

    private void form() {
        try {
            var folder = MemberFolder.open(config.directory(), Randomness.system());
            FormationDriver.await(config.raft(), folder, _ -> Optional.empty(), clock);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the cluster is formed", e);
        }
    }

    private MetasrvServer start() {
        var started =
                MetasrvServer.start(
                        config,
                        new MetasrvServer.Dependencies(
                                (settings, time, changed) ->
                                        RaftCatalogStore.start(
                                                settings,
                                                Optional.empty(),
                                                RaftPace.SEPARATE_PROCESSES,
                                                time,
                                                changed),
                                transport,
                                new MemoryProbe(storage),
                                new MemoryTopics(),
                                clock,
                                Randomness.system()));
        await().atMost(Duration.ofSeconds(30))
                .until(() ->
                        started.leading().isPresent()
                                && !started.store()
                                        .read(catalog -> catalog.walPartitions())
                                        .isEmpty());
        return started;
    }

    void restart() {
        server.close();
        server = start();
    }

    MetasrvServer server() {
        return server;
    }

    <R extends Reply> R send(FrontendRequest<R> request) throws InterruptedException {
        try (var peer =
                RpcPeer.start(
                        transport.dial(server.rpc(), CALL_TIMEOUT), RequestHandler.none(), clock)) {
            return peer.call(request, CALL_TIMEOUT);
        }
    }

    /// A datanode that has registered, has passed the storage check and sends heartbeats.
    ScriptedDatanode datanode(long peerId, long incarnation) throws InterruptedException {
        var datanode = unregisteredDatanode(peerId, incarnation);
        var registered = datanode.register();
        if (!registered.storageProbe().isEmpty()) {
            datanode.prove(Objects.requireNonNull(storage.get(registered.storageProbe())));
        }
        datanode.startHeartbeats();
        return datanode;
    }

    ScriptedDatanode unregisteredDatanode(long peerId, long incarnation)
            throws InterruptedException {
        return new ScriptedDatanode(peerId, incarnation, transport, server.rpc(), clock);
    }

    @Override
    public void close() {
        server.close();
        transport.close();
    }

    private record MemoryProbe(Map<String, String> objects) implements StorageProbe {
        @Override
        public String write(String nonce) {
            objects.put("probe/" + nonce, nonce);
            return "probe/" + nonce;
        }
    }

    private record MemoryTopics() implements WalTopics {
        @Override
        public List<WalPartition> prepare(ClusterId cluster) {
            return List.of(new WalPartition("wal-0", 0), new WalPartition("wal-1", 0));
        }

        @Override
        public Optional<String> topicId(String topic) {
            return Optional.of("id-of-" + topic);
        }

        @Override
        public void prune(SortedMap<WalPartition, WalOffset> floors) {}

        @Override
        public void close() {}
    }
}
