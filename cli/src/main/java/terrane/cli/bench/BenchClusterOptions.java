package terrane.cli.bench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.bench.query.RemoteStorage;
import terrane.cli.local.ClusterOptions;
import terrane.cli.local.LocalCluster;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.engine.storage.ObjectStore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Options that say which cluster a benchmark measures: one that runs already, or a new one with an
/// embedded broker that acknowledges after fsync.
public final class BenchClusterOptions {
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Option(
            names = "--frontend",
            paramLabel = "HOST:PORT",
            description = "measure a running cluster; the HTTP address of its frontend")
    private @Nullable String frontend;

    @Option(
            names = "--metasrv",
            paramLabel = "HOST:PORT",
            split = ",",
            description = "with --frontend: the HTTP addresses of the cluster's metasrvs")
    private List<String> metasrvs = new ArrayList<>();

    /// The cluster to measure. Closing it ends the cluster only if the benchmark started it.
    public static final class BenchCluster implements AutoCloseable {
        private final Address frontend;
        private final List<Address> metasrvs;
        private final Clock clock;
        private final Optional<Path> temporary;
        private Optional<LocalCluster> started;
        private Optional<RemoteStorage> storage = Optional.empty();

        /// @param temporary the folder to delete afterwards
        private BenchCluster(
                Address frontend,
                List<Address> metasrvs,
                Clock clock,
                Optional<LocalCluster> started,
                Optional<Path> temporary) {
            this.frontend = frontend;
            this.metasrvs = metasrvs;
            this.clock = clock;
            this.started = started;
            this.temporary = temporary;
        }

        /// Whether the benchmark has started it.
        public boolean isStarted() {
            return started.isPresent();
        }

        public Address frontend() {
            return frontend;
        }

        public List<Address> metasrvs() {
            return metasrvs;
        }

        public Clock clock() {
            return clock;
        }

        /// See [LocalCluster#cpuTimes]; empty unless the benchmark has started it.
        public Map<String, Duration> cpuTimes() {
            return started.map(LocalCluster::cpuTimes).orElse(Map.of());
        }

        /// Empties the caches of the datanodes, if this comes from [#openCold].
        void dropCachesIfCold() {
            storage.flatMap(_ -> started).ifPresent(LocalCluster::dropCaches);
        }

        /// What the cluster has fetched so far; empty unless this comes from [#openCold].
        Optional<RemoteStorage.Fetched> fetched() {
            return storage.map(RemoteStorage::fetched);
        }

        /// Stops the cluster and starts it again with its data. See [#canRestart].
        void restart() throws InterruptedException {
            var running = started.orElseThrow();
            started = Optional.empty(); // if it does not start, there is nothing to close
            started = Optional.of(running.restart());
        }

        @Override
        public void close() {
            started.ifPresent(LocalCluster::close);
            temporary.ifPresent(TemporaryFolder::delete);
        }
    }

    /// Whether the benchmark starts the cluster, and in JVMs that end with it.
    boolean canRestart() {
        return frontend == null && options.plan(options.folder()).processes();
    }

    /// Starts a cluster whose shared storage is as slow as a remote one.
    BenchCluster openCold() throws InterruptedException {
        if (frontend != null || canRestart()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "--cold needs the cluster in the benchmark's own process; leave out --frontend"
                            + " and --processes");
        }
        var storage = new RemoteStorage(new SystemClock());
        var cluster = start(storage::wrap);
        cluster.storage = Optional.of(storage);
        return cluster;
    }

    public BenchCluster open() throws InterruptedException {
        var running = frontend;
        if (running != null) {
            return new BenchCluster(
                    Address.parse("--frontend", running),
                    metasrvs.stream().map(text -> Address.parse("--metasrv", text)).toList(),
                    new SystemClock(),
                    Optional.empty(),
                    Optional.empty());
        }
        return start(store -> store);
    }

    private BenchCluster start(UnaryOperator<ObjectStore> storeWrapper)
            throws InterruptedException {
        var temporary =
                options.givenFolder().isPresent()
                        ? Optional.<Path>empty()
                        : Optional.of(TemporaryFolder.create("terrane-bench-"));
        var folder = temporary.orElseGet(options::folder);
        var started =
                LocalCluster.start(
                        options.plan(folder).withStoreWrapper(storeWrapper), System.err::println);
        return new BenchCluster(
                started.shape().frontendHttp(),
                started.shape().metasrvHttps(),
                started.clock(),
                Optional.of(started),
                temporary);
    }
}
