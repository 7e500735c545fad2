package terrane.cli.cases;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

import terrane.core.Address;
import terrane.core.FormatLevel;
import terrane.core.PeerId;
import terrane.core.Randomness;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.NodeRecord;
import terrane.core.http.BrowserRequestCheck;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.datanode.AckMode;
import terrane.datanode.Datanode;
import terrane.datanode.DatanodeConfig;
import terrane.datanode.DatanodeDependencies;
import terrane.datanode.HostPlatform;
import terrane.datanode.write.NumberedTables;
import terrane.duckdb.DuckDatabase;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageConfig;
import terrane.engine.storage.StorageMark;
import terrane.frontend.FrontendConfig;
import terrane.frontend.FrontendParts;
import terrane.frontend.FrontendServer;
import terrane.metasrv.LeaseConfig;
import terrane.metasrv.MetasrvServer;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.wire.LocalTransport;
import terrane.wire.TcpTransport;
import terrane.wire.Transport;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/// A metasrv, two datanodes and a frontend in this JVM. Only Kafka and Raft are replaced, by
/// [CaseWal] and [CaseCatalogStore]. All tests of a run share one cluster, which [Shared] passes to
/// their parameters.
final class CaseCluster implements AutoCloseable {
    private static final int DATANODES = 2;
    private static final Address ANY_PORT = new Address("127.0.0.1", 0);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /// Long enough that no region fails over on a busy machine.
    private static final Duration LEASE = Duration.ofSeconds(20);

    private final Clock clock = new SystemClock();
    private final Randomness randomness = Randomness.system();
    private final Transport transport = new LocalTransport(new TcpTransport(clock), clock);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Logger log = Logger.getLogger("");
    private final Logger requestLog = Logger.getLogger("terrane.wire");
    private final HiddenFailures failures = new HiddenFailures();
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final Path folder;
    private final FrontendServer frontend;

    /// Starts the cluster for the first test that needs it. JUnit closes it after the last test.
    static final class Shared implements ParameterResolver, AfterEachCallback {
        @Override
        public void afterEach(ExtensionContext context) {
            var cluster =
                    context.getRoot()
                            .getStore(ExtensionContext.Namespace.GLOBAL)
                            .get(CaseCluster.class, CaseCluster.class);
            if (cluster != null) {
                cluster.failures.check();
            }
        }

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == CaseCluster.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot()
                    .getStore(ExtensionContext.Namespace.GLOBAL)
                    .computeIfAbsent(CaseCluster.class, _ -> start());
        }

        private static CaseCluster start() {
            try {
                return new CaseCluster();
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException("the cluster did not start", e);
            }
        }
    }

    private CaseCluster() throws IOException, InterruptedException {
        var level = log.getLevel();
        log.setLevel(Level.WARNING);
        closers.push(() -> log.setLevel(level));
        requestLog.addHandler(failures);
        closers.push(() -> requestLog.removeHandler(failures));
        closers.push(transport::close);
        folder = Files.createTempDirectory("terrane-cases");
        var store = ObjectStore.open(new StorageConfig.Folder(folder.resolve("storage")));
        closers.push(store::close);
        var metasrv = startMetasrv(store);
        var metasrvs = List.of(metasrv.rpc());
        var wal = new CaseWal(clock);
        for (int id = 1; id <= DATANODES; id++) {
            startDatanode(id, metasrvs, wal, store);
        }
        frontend = new FrontendServer(frontendConfig(metasrvs), transport, clock, randomness);
        closers.push(frontend::close);
        closers.push(http::close);
        awaitReady(metasrv);
        // So the cases also pass through numbered records.
        var cluster = metasrv.store().read(Catalog::cluster).orElseThrow();
        new StorageMark(cluster, FormatLevel.CURRENT).write(store);
    }

    private FrontendConfig frontendConfig(List<Address> metasrvs) throws InterruptedException {
        var limits = new DuckDatabase.Limits(folder.resolve("frontend"), 512L << 20, 2);
        var usual = FrontendConfig.of(ANY_PORT, metasrvs, limits);
        var files = ObjectStore.open(new StorageConfig.Folder(copyFolder()));
        closers.push(files::close);
        return new FrontendConfig(
                usual.bind(),
                usual.ports(),
                usual.advertised(),
                usual.tls(),
                usual.protection(),
                usual.browsers(),
                usual.metasrvs(),
                usual.database(),
                Optional.of(new CaseCopyStorage(files)),
                usual.writes(),
                usual.queryTimeout(),
                usual.slowQuery(),
                usual.hasDirectScan(),
                usual.monitoring(),
                usual.drain());
    }

    /// Where the files of COPY are.
    Path copyFolder() {
        return folder.resolve("copy");
    }

    private MetasrvServer startMetasrv(ObjectStore store) {
        var self = new Member("1", ANY_PORT, ANY_PORT, ANY_PORT);
        var metasrv =
                MetasrvServer.start(
                        new MetasrvServer.Config(
                                List.of(self),
                                self.id(),
                                ANY_PORT,
                                ANY_PORT,
                                folder.resolve("metasrv"),
                                LeaseConfig.of(LEASE),
                                Duration.ofHours(1),
                                FormatLevel.PROGRAM_VERSION),
                        new MetasrvServer.Dependencies(
                                (_, _, _) -> new CaseCatalogStore(self, clock),
                                transport,
                                nonce -> {
                                    var name = "probe/" + randomness.nextUuid();
                                    var _ =
                                            store.create(
                                                    name, nonce.getBytes(StandardCharsets.UTF_8));
                                    return name;
                                },
                                new CaseWal.Topics(),
                                clock,
                                randomness));
        closers.push(metasrv::close);
        return metasrv;
    }

    private void startDatanode(int id, List<Address> metasrvs, CaseWal wal, ObjectStore store)
            throws InterruptedException {
        var config =
                new DatanodeConfig(
                        new PeerId(id),
                        ANY_PORT,
                        ANY_PORT,
                        ANY_PORT,
                        new BrowserRequestCheck(ANY_PORT, List.of(), List.of()),
                        metasrvs,
                        folder.resolve("datanode-" + id),
                        AckMode.LEASE,
                        NumberedTables.ALL,
                        DatanodeConfig.Limits.SMALL,
                        DatanodeConfig.Cleanup.DEFAULT,
                        DatanodeConfig.FlushLimits.DEFAULT);
        var datanode =
                Datanode.start(
                        config,
                        new DatanodeDependencies(
                                transport,
                                wal,
                                store,
                                clock,
                                randomness,
                                HostPlatform.system(clock)));
        closers.push(datanode::close);
    }

    private void awaitReady(MetasrvServer metasrv) throws InterruptedException {
        var store = metasrv.store();
        long deadline = clock.nanosAfter(START_TIMEOUT);
        while (!clock.passed(deadline)) {
            long version = store.read(catalog -> catalog.version());
            long fit =
                    store.read(catalog -> catalog.nodes().stream().filter(NodeRecord::fit).count());
            if (fit == DATANODES && frontend.awaitReady(clock.until(deadline))) {
                return;
            }
            var _ = store.awaitChange(version, clock.until(deadline));
        }
        throw new IllegalStateException("the cluster is not ready: waited=" + START_TIMEOUT);
    }

    /// Of the frontend's HTTP server.
    Address address() {
        return frontend.address();
    }

    FrontendParts frontend() {
        return FrontendParts.of(frontend);
    }

    /// Creates a database, which the session drops when it is closed.
    CaseSession open(String database) throws IOException, InterruptedException {
        return CaseSession.open(http, frontend.address(), database);
    }

    @Override
    public void close() throws IOException {
        log.setLevel(Level.SEVERE); // the metasrv warns of each datanode that ends
        closers.forEach(Runnable::run);
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
