package terrane.cli.local;

import terrane.cli.client.MetricsClient;
import terrane.cli.config.Settings;
import terrane.cli.local.ParallelStart.Start;
import terrane.cli.process.Logs;
import terrane.cli.role.BrokerMain;
import terrane.cli.role.BrokerRole;
import terrane.cli.role.DatanodeRole;
import terrane.cli.role.FrontendRole;
import terrane.cli.role.MetasrvRole;
import terrane.cli.role.ServerRole;
import terrane.cli.role.SharedResources;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.engine.storage.ObjectStore;
import terrane.engine.wal.broker.BrokerProcess;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Starts and stops a whole cluster on this machine.
public final class LocalCluster implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LocalCluster.class.getName());

    /// A region with an unreadable record never opens, and the others must not wait for it.
    private static final Duration REGIONS_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final Plan plan;
    private final DataFolder data;
    private final NodeSettings settings;
    private final SharedResources resources;
    private final Consumer<String> events;
    private final List<RunningNode> nodes = new ArrayList<>(); // guarded by itself
    private Optional<BrokerProcess> broker = Optional.empty();
    private Optional<BackgroundWarmUp> warmUp = Optional.empty();
    private Optional<Thread> heapTrimmer = Optional.empty();

    /// @param processes whether every node gets a JVM of its own, instead of one for all
    /// @param settings for all nodes, each as `key=value`
    /// @param storeWrapper for the shared storage of the nodes in this process
    public record Plan(
            Path folder,
            RequestedShape shape,
            boolean processes,
            List<String> settings,
            UnaryOperator<ObjectStore> storeWrapper) {
        public Plan(Path folder, RequestedShape shape, boolean processes, List<String> settings) {
            this(folder, shape, processes, settings, store -> store);
        }

        public Plan withStoreWrapper(UnaryOperator<ObjectStore> wrapper) {
            return new Plan(folder, shape, processes, settings, wrapper);
        }

        public Plan {
            settings = List.copyOf(settings);
        }
    }

    /// The shape that the user asked for. Empty parts keep the value of the folder's cluster, or
    /// get the default in a new folder.
    public record RequestedShape(
            Optional<Integer> metasrvs, Optional<Integer> datanodes, Optional<Integer> portOffset) {
        ClusterShape resolve(Optional<ClusterShape> existing) {
            return new ClusterShape(
                    metasrvs.or(() -> existing.map(ClusterShape::metasrvs)).orElse(3),
                    datanodes.or(() -> existing.map(ClusterShape::datanodes)).orElse(3),
                    portOffset.or(() -> existing.map(ClusterShape::portOffset)).orElse(0));
        }
    }

    private record RunningNode(String name, String role, LocalNode node) {}

    private final ClusterShape shape;

    private LocalCluster(
            Plan plan,
            DataFolder data,
            NodeSettings settings,
            ClusterShape shape,
            Consumer<String> events) {
        this.plan = plan;
        this.data = data;
        this.shape = shape;
        this.events = events;
        this.settings = settings;
        this.resources =
                SharedResources.open(Settings.defaults())
                        .withAllMetasrvs()
                        .withStoreWrapper(plan.storeWrapper());
    }

    /// Starts all nodes and blocks until they serve.
    ///
    /// @param events receives a line when the start takes long, or a node dies or is restarted
    /// @throws TerraneException.Rejected if a port or the folder is in use, or an option or a
    ///   setting is wrong
    /// @throws TerraneException.Unavailable if a node does not serve in time
    public static LocalCluster start(Plan plan, Consumer<String> events)
            throws InterruptedException {
        plan.shape().resolve(Optional.empty()); // refuses a wrong shape before it creates a folder
        var data = DataFolder.open(plan.folder());
        LocalCluster cluster;
        try {
            var shape = shape(plan, data);
            var settings = NodeSettings.of(shape, data, plan.settings());
            StoredStateCheck.run(plan.folder(), shape, settings);
            shape.checkPortsAreFree();
            data.save(shape);
            Logs.toFile(data.folder("logs").resolve("terrane.log"));
            cluster = new LocalCluster(plan, data, settings, shape, events);
        } catch (InterruptedException | RuntimeException e) {
            data.close();
            throw e;
        }
        try {
            cluster.startAll();
            cluster.awaitRegions();
            return cluster;
        } catch (InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /// Prepares the nodes of this process for their first queries, in the background. From then on
    /// the process returns its heap when it is idle.
    void warmUp() {
        if (!plan.processes()) {
            var scratch = data.folder("datanode-0").resolve("warm-up");
            var cluster =
                    new BackgroundWarmUp.Cluster(
                            roles(DatanodeRole.class).stream().map(DatanodeRole::datanode).toList(),
                            roles(FrontendRole.class).getFirst().server());
            var begun = new BackgroundWarmUp(resources.warmUp(), scratch, cluster, clock());
            warmUp = Optional.of(begun);
            heapTrimmer =
                    Optional.of(
                            Threads.virtual("heap-trimmer", () -> HeapTrimmer.run(begun, clock())));
        }
    }

    /// Those of a kind that run in this process.
    private <R extends ServerRole> List<R> roles(Class<R> kind) {
        var roles = new ArrayList<R>();
        synchronized (nodes) {
            for (var running : nodes) {
                if (running.node() instanceof InProcessNode node && kind.isInstance(node.role())) {
                    roles.add(kind.cast(node.role()));
                }
            }
        }
        return roles;
    }

    /// Stops all nodes, and starts them again with their data and on their ports.
    public LocalCluster restart() throws InterruptedException {
        close();
        return start(plan, events);
    }

    /// The addresses of the metasrvs cannot change, because they are in the Raft log.
    private static ClusterShape shape(Plan plan, DataFolder data) {
        var existing = data.shape();
        var shape = plan.shape().resolve(existing);
        existing.ifPresent(previous -> {
            refuseChange(plan, "--metasrvs", previous.metasrvs(), shape.metasrvs());
            refuseChange(plan, "--port-offset", previous.portOffset(), shape.portOffset());
        });
        return shape;
    }

    private static void refuseChange(Plan plan, String option, int previous, int requested) {
        if (previous != requested) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the cluster in %s was created with %s %d, which cannot change; omit the"
                            + " option, or choose another folder with --data",
                    plan.folder(),
                    option,
                    previous);
        }
    }

    private void startAll() throws InterruptedException {
        var starts = new ArrayList<Start>();
        starts.add(new Start("broker", this::startBroker));
        for (int i = 0; i < shape.metasrvs(); i++) {
            starts.add(metasrv(i));
        }
        for (int i = 0; i < shape.datanodes(); i++) {
            starts.add(datanode(i));
        }
        starts.add(frontend());
        new ParallelStart(ParallelStart.Intervals.DEFAULT, events, clock())
                .run(starts, this::killAll);
    }

    /// After a restart each region gets a leader by a procedure, which replays its log. Requests
    /// would wait for seconds meanwhile.
    private void awaitRegions() throws InterruptedException {
        long deadline = clock().nanosAfter(REGIONS_TIMEOUT);
        var metasrvs = IntStream.range(0, shape.metasrvs()).mapToObj(shape::metasrvHttp).toList();
        try (var metrics = new MetricsClient(metasrvs)) {
            for (var now = metrics.read();
                    now.getOrDefault("terrane_procedures_running", 0.0) > 0;
                    now = metrics.read()) {
                if (now.getOrDefault("terrane_regions_quarantined", 0.0) > 0) {
                    events.accept(
                            "some regions cannot open; /admin/quarantine says why. If the broker"
                                    + " has lost its folder, stop this and run: terrane recover wal"
                                    + " --data "
                                    + plan.folder());
                    return;
                }
                if (clock().passed(deadline)) {
                    events.accept("some regions may not be open yet; see: terrane procedure list");
                    return;
                }
                clock().sleep(CHECK_INTERVAL);
            }
        } catch (TerraneException e) {
            events.accept("cannot tell whether all regions are open: " + e.text());
        }
    }

    private void killAll() {
        synchronized (nodes) {
            nodes.forEach(running -> running.node().kill());
        }
    }

    private Void startBroker() throws InterruptedException {
        var log = data.folder("logs").resolve("broker.log");
        var broker =
                BrokerProcess.start(
                        BrokerRole.settings(settings.broker()),
                        BrokerMain.class.getName(),
                        log,
                        resources.clock());
        synchronized (nodes) {
            this.broker = Optional.of(broker);
        }
        return null;
    }

    private Start metasrv(int i) {
        var program =
                program(
                        "metasrv",
                        "metasrv " + i,
                        "128m",
                        settings.metasrv(i),
                        shape.metasrvHttp(i));
        return node(program, MetasrvRole::start);
    }

    private Start datanode(int i) {
        var program =
                program(
                        "datanode",
                        "datanode " + i,
                        "640m",
                        settings.datanode(i),
                        shape.datanodeHttp(i));
        return node(program, shared -> DatanodeRole.start(shared, shape.datanodes()));
    }

    private Start frontend() {
        var program =
                program("frontend", "frontend", "384m", settings.frontend(), shape.frontendHttp());
        return node(program, FrontendRole::start);
    }

    private ChildProcessNode.Program program(
            String role, String name, String heap, Settings settings, Address http) {
        var log = data.folder("logs").resolve(name.replace(' ', '-') + ".log");
        return new ChildProcessNode.Program(role, name, heap, settings, http, log);
    }

    private Start node(ChildProcessNode.Program program, ServerRole.Starter starter) {
        return new Start(program.name(), body(program, starter));
    }

    private Callable<Void> body(ChildProcessNode.Program program, ServerRole.Starter starter) {
        return () -> {
            if (plan.processes()) {
                var node = ChildProcessNode.start(program, resources.clock(), events);
                add(new RunningNode(program.name(), program.role(), node));
                node.awaitReady();
            } else {
                var role = starter.start(resources.with(program.settings()));
                var node = InProcessNode.of(program.name(), role, events);
                add(new RunningNode(program.name(), program.role(), node));
                LOG.log(System.Logger.Level.INFO, "started: {0}", role.describe());
            }
            return null;
        };
    }

    private void add(RunningNode node) {
        synchronized (nodes) {
            nodes.add(node);
        }
    }

    /// Empties the caches of the datanodes that run in this process.
    public void dropCaches() {
        roles(DatanodeRole.class).forEach(role -> role.datanode().dropCaches());
    }

    /// The processor time so far by role, summed over its nodes. Nodes that run in this process
    /// cannot be told apart from each other and from their client, and count as `process`.
    public Map<String, Duration> cpuTimes() {
        var times = new TreeMap<String, Duration>();
        synchronized (nodes) {
            for (var running : nodes) {
                if (running.node() instanceof ChildProcessNode child) {
                    child.cpuTime()
                            .ifPresent(time -> times.merge(running.role(), time, Duration::plus));
                } else {
                    ProcessHandle.current()
                            .info()
                            .totalCpuDuration()
                            .ifPresent(time -> times.put("process", time));
                }
            }
        }
        broker.flatMap(running -> running.handle().info().totalCpuDuration())
                .ifPresent(time -> times.put("broker", time));
        return times;
    }

    public ClusterShape shape() {
        return shape;
    }

    public Clock clock() {
        return resources.clock();
    }

    /// Returns a line for each node, with its name, its address and its process.
    public List<String> describe() {
        var lines = new ArrayList<String>();
        for (int i = 0; i < shape.metasrvs(); i++) {
            lines.add(line("metasrv " + i, "http://" + shape.metasrvHttp(i)));
        }
        for (int i = 0; i < shape.datanodes(); i++) {
            lines.add(line("datanode " + i, "http://" + shape.datanodeHttp(i) + "/metrics"));
        }
        lines.add(line("frontend", "http://" + shape.frontendHttp()));
        lines.add(
                line(
                        "broker",
                        shape.broker() + broker.map(b -> "  pid " + b.handle().pid()).orElse("")));
        return lines;
    }

    private String line(String name, String address) {
        return "  %-11s %s  %s".formatted(name, address, note(name)).stripTrailing();
    }

    private String note(String name) {
        synchronized (nodes) {
            return nodes.stream()
                    .filter(running -> running.name().equals(name))
                    .map(running -> running.node().note())
                    .findFirst()
                    .orElse("");
        }
    }

    /// Stops the frontend first, so that it can complete its requests, and the broker last.
    @Override
    public void close() {
        heapTrimmer.ifPresent(Thread::interrupt);
        warmUp.ifPresent(BackgroundWarmUp::close);
        closeAll("frontend");
        closeAll("datanode");
        closeAll("metasrv");
        broker.ifPresent(BrokerProcess::close);
        resources.close();
        data.close();
    }

    private void closeAll(String role) {
        List<RunningNode> closing;
        synchronized (nodes) {
            closing = nodes.stream().filter(running -> running.role().equals(role)).toList();
            nodes.removeAll(closing);
        }
        try (var tasks = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, closing.size())
                    .forEach(i -> tasks.execute(() -> close(closing.get(i))));
        }
    }

    /// Logs a failure, so that the other nodes are closed too.
    private static void close(RunningNode running) {
        try {
            running.node().close();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot stop the node: " + running.name(), e);
        }
    }
}
