package terrane.cli.local;

import terrane.cli.config.Settings;
import terrane.cli.role.BrokerMain;
import terrane.cli.role.BrokerRole;
import terrane.cli.role.ConfiguredTopics;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.time.Clock;
import terrane.core.time.Durations;
import terrane.engine.wal.broker.BrokerProcess;
import terrane.metasrv.raft.CatalogBackup;
import terrane.metasrv.raft.CatalogStore.Member;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Three metasrvs, each in a JVM of its own, and the broker that they need, without datanodes and
/// frontends. They begin with a given catalog.
public final class MetasrvGroup implements AutoCloseable {
    private static final int METASRVS = 3;

    private final DataFolder data;
    private final ClusterShape shape;
    private final List<Member> members;
    private final List<ChildProcessNode> nodes = new ArrayList<>();
    private Optional<BrokerProcess> broker = Optional.empty();

    private MetasrvGroup(DataFolder data, ClusterShape shape, List<Member> members) {
        this.data = data;
        this.shape = shape;
        this.members = members;
    }

    /// Blocks until all of them run. They may elect their leader later.
    ///
    /// @param heap of each metasrv, as in `-Xmx`
    /// @param events receives a line when a metasrv dies
    /// @throws TerraneException.Rejected if a port or the folder is in use
    public static MetasrvGroup start(
            Path folder,
            int portOffset,
            String heap,
            Duration lease,
            Catalog catalog,
            Clock clock,
            Consumer<String> events)
            throws InterruptedException {
        var data = DataFolder.open(folder);
        var shape = new ClusterShape(METASRVS, 1, portOffset);
        try {
            shape.checkPortsAreFree();
            var settings =
                    NodeSettings.of(
                            shape, data, List.of("lease.duration=" + Durations.format(lease)));
            var group = new MetasrvGroup(data, shape, settings.metasrv(0).members());
            try {
                group.startAll(settings, heap, catalog, clock, events);
                return group;
            } catch (InterruptedException | RuntimeException e) {
                group.close();
                throw e;
            }
        } catch (TerraneException.Rejected e) {
            data.close();
            throw e;
        }
    }

    private void startAll(
            NodeSettings settings,
            String heap,
            Catalog catalog,
            Clock clock,
            Consumer<String> events)
            throws InterruptedException {
        broker =
                Optional.of(
                        BrokerProcess.start(
                                BrokerRole.settings(settings.broker()),
                                BrokerMain.class.getName(),
                                data.folder("broker.log"),
                                clock));
        try (var topics = ConfiguredTopics.open(settings.metasrv(0), clock)) {
            var names = catalog.walPartitions().stream().map(WalPartition::topic).toList();
            topics.create(catalog.cluster().orElseThrow(), names);
        }
        for (int i = 0; i < METASRVS; i++) {
            CatalogBackup.copy(catalog, data.folder("metasrv-" + i));
            nodes.add(ChildProcessNode.start(program(i, heap, settings.metasrv(i)), clock, events));
        }
        for (var node : nodes) {
            node.awaitReady();
        }
    }

    private ChildProcessNode.Program program(int i, String heap, Settings settings) {
        return new ChildProcessNode.Program(
                "metasrv",
                "metasrv " + i,
                heap,
                settings,
                shape.metasrvHttp(i),
                data.folder("metasrv-%d.log".formatted(i)));
    }

    /// The addresses for datanodes.
    public List<Address> rpcs() {
        return members.stream().map(Member::rpc).toList();
    }

    /// The addresses of the admin API.
    public List<Address> https() {
        return shape.metasrvHttps();
    }

    /// The processor time that a metasrv has used so far.
    public Duration cpuTime(int metasrv) {
        return nodes.get(metasrv)
                .cpuTime()
                .orElseThrow(() ->
                        TerraneException.unavailable(
                                ErrorCode.NOT_READY, "metasrv %d has ended", metasrv));
    }

    /// Stops a metasrv without closing its connections. The caller must kill it later.
    public void freeze(int metasrv) throws InterruptedException {
        nodes.get(metasrv).freeze();
    }

    /// Kills a metasrv as `kill -9` does. It is not restarted.
    public void kill(int metasrv) {
        nodes.get(metasrv).kill();
    }

    @Override
    public void close() {
        nodes.forEach(ChildProcessNode::close);
        broker.ifPresent(BrokerProcess::close);
        data.close();
    }
}
