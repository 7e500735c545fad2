package terrane.sim.cluster;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.recovery.CopyMode;
import terrane.engine.recovery.RecoveryStore;
import terrane.engine.storage.ObjectStore;
import terrane.metasrv.LeaseConfig;
import terrane.metasrv.MetasrvLeader;
import terrane.metasrv.MetasrvServer;
import terrane.metasrv.heartbeat.StorageProbe;
import terrane.metasrv.recovery.RecoveryConfig;
import terrane.sim.log.SimTopics;
import terrane.sim.net.SimTransport;
import terrane.sim.raft.SimCatalogStore;
import terrane.sim.storage.SimObjectStore;
import terrane.sim.world.SimProcess;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/// A machine with a metasrv.
public final class MetasrvHost extends SimHost {
    private final SimEnvironment environment;
    private @Nullable MetasrvServer server;

    MetasrvHost(SimEnvironment environment, String name, long number) {
        super(environment.world(), name, number);
        this.environment = environment;
    }

    /// Returns the leader's part of this metasrv; empty while it does not believe that it leads.
    Optional<MetasrvLeader> leading() {
        var there = server;
        return there == null ? Optional.empty() : there.leading();
    }

    @Override
    void run(SimProcess started) {
        if (!environment.raft().hasFolders()) {
            throw TerraneException.rejected(ErrorCode.CATALOG_LOST, "the folder is empty");
        }
        var records = new RecoveryStore(new SimObjectStore(environment.storage(), started));
        var member = SimEnvironment.member(name());
        var config =
                new MetasrvServer.Config(
                        environment.members(),
                        name(),
                        member.rpc(),
                        member.raft(),
                        environment.folder(),
                        LeaseConfig.of(environment.lease()),
                        Duration.ofHours(1),
                        "sim");
        var randomness = environment.world().random();
        server =
                MetasrvServer.start(
                        config,
                        new MetasrvServer.Dependencies(
                                (raft, _, changed) ->
                                        new SimCatalogStore(
                                                environment.raft(),
                                                started,
                                                raft.members(),
                                                changed),
                                new SimTransport(environment.network(), started),
                                new Probe(
                                        new SimObjectStore(environment.storage(), started),
                                        randomness),
                                new SimTopics(
                                        environment.broker(), started, environment.partitions()),
                                Optional.of(new RecoveryConfig(records, CopyMode.ALL, () -> {})),
                                started.clock(),
                                randomness));
    }

    @Override
    void stopped() {
        server = null;
    }

    /// As in production, but on the simulated storage.
    private record Probe(ObjectStore store, Randomness randomness) implements StorageProbe {
        @Override
        public String write(String nonce) throws InterruptedException {
            var name = "probe/" + randomness.nextUuid();
            var created = store.create(name, nonce.getBytes(StandardCharsets.UTF_8));
            if (created != ObjectStore.CreateResult.CREATED) {
                throw TerraneException.unavailable(
                        ErrorCode.STORAGE_UNAVAILABLE, "cannot write to the shared storage");
            }
            return name;
        }
    }
}
