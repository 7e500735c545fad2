package terrane.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A cluster of three metasrvs, three datanodes with the peer ids 0 to 2, a frontend and a broker,
/// each in its own process.
public final class TestCluster implements AutoCloseable {
    public static final int METASRVS = 3;
    public static final int DATANODES = 3;

    private static final List<String> PROTOCOLS =
            List.of("grpc", "mysql", "postgres", "otlp.grpc", "otlp.http");

    /// Names of the processes.
    public static final List<String> CHILDREN =
            List.of(
                    "broker",
                    "metasrv-0",
                    "metasrv-1",
                    "metasrv-2",
                    "datanode-0",
                    "datanode-1",
                    "datanode-2",
                    "frontend-0");

    /// Several times a lease, an election and a replay on a busy machine.
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(60);

    private final Path folder;
    private final ClusterPlan plan;
    private final Child broker;
    private final List<Child> metasrvs;
    private final List<Child> datanodes;
    private volatile Child frontend;
    private final List<String> members = new ArrayList<>();
    private final List<String> metasrvHttp = new ArrayList<>();
    private final Map<Integer, String> datanodeHttp = new HashMap<>();
    private volatile String frontendHttp;
    private final Map<String, String> frontendPorts = new HashMap<>();
    private final String kafka;
    private final HttpCalls calls = new HttpCalls(Duration.ofSeconds(90));

    private TestCluster(Path folder, ClusterPlan plan, List<Integer> ports) {
        this.folder = folder;
        this.plan = plan;
        var next = ports.iterator();
        this.broker = broker(next.next(), next.next());
        int brokerPort = ports.getFirst();
        for (int i = 0; i < METASRVS; i++) {
            var address = new Metasrv(i, next.next(), next.next(), next.next());
            members.add(address.member(host("metasrv-" + i)));
            metasrvHttp.add(address.http(host("metasrv-" + i)));
        }
        kafka = host("broker") + ":" + brokerPort;
        var everybody = sharedSettings();
        this.metasrvs = new ArrayList<>();
        for (int i = 0; i < METASRVS; i++) {
            metasrvs.add(metasrv(i, everybody));
        }
        this.datanodes = new ArrayList<>();
        for (int i = 0; i < DATANODES; i++) {
            datanodes.add(datanode(i, next.next(), next.next(), everybody));
        }
        this.frontendHttp = host("frontend-0") + ":" + next.next();
        for (var protocol : PROTOCOLS) {
            frontendPorts.put(protocol, host("frontend-0") + ":" + next.next());
        }
        this.frontend = frontend("frontend-0", frontendHttp, frontendPorts, everybody);
    }

    /// Returns the settings that all roles share, with the present metasrvs.
    private List<String> sharedSettings() {
        var settings = new ArrayList<>(plan.storage().settings(folder));
        settings.add("kafka.bootstrap.servers=" + kafka);
        settings.add("security=none"); // some of these clusters listen on a network of their own
        settings.add("metasrv.members=" + String.join(",", members));
        return settings;
    }

    /// Id and ports of a metasrv.
    private record Metasrv(int id, int rpc, int httpPort, int raft) {
        String member(String host) {
            return "%d:%s:%d:%d:%d".formatted(id, host, rpc, httpPort, raft);
        }

        String http(String host) {
            return host + ":" + httpPort;
        }
    }

    private String host(String child) {
        return plan.place().host(child);
    }

    private Path folder(String child) {
        return plan.place().folder(child, folder.resolve(child));
    }

    private Child child(String name, String role, int heapMegabytes, List<String> settings) {
        settings.addAll(plan.settings(role));
        int heap = plan.heaps().getOrDefault(role, heapMegabytes);
        return new Child(folder, name, role, heap, plan.place().enter(name), settings);
    }

    private Child broker(int port, int controller) {
        var settings = new ArrayList<String>();
        settings.add("broker.folder=" + folder("broker"));
        settings.add("broker.bind=" + host("broker"));
        settings.add("broker.port=" + port);
        settings.add("broker.controller.port=" + controller);
        return child("broker", "broker", 400, settings);
    }

    private Child metasrv(int id, List<String> everybody) {
        var settings = new ArrayList<>(everybody);
        settings.add("metasrv.id=" + id);
        settings.add("metasrv.bind=" + host("metasrv-" + id));
        settings.add("metasrv.folder=" + folder("metasrv-" + id));
        return child("metasrv-" + id, "metasrv", 160, settings);
    }

    private Child datanode(int id, int rpc, int http, List<String> everybody) {
        return datanode("datanode-" + id, id, rpc, http, everybody);
    }

    private Child datanode(String name, int id, int rpc, int http, List<String> everybody) {
        return child(name, "datanode", 300, datanodeSettings(name, id, rpc, http, everybody));
    }

    private List<String> datanodeSettings(
            String name, int id, int rpc, int http, List<String> everybody) {
        var settings = new ArrayList<>(everybody);
        var host = host(name);
        datanodeHttp.put(id, host + ":" + http);
        settings.add("datanode.id=" + id);
        settings.add("datanode.rpc.bind=" + host + ":" + rpc);
        settings.add("datanode.http.bind=" + host + ":" + http);
        settings.add("datanode.folder=" + folder(name));
        settings.add("datanode.duckdb.memory=256MiB");
        settings.add("datanode.memtable.size=256MiB");
        return settings;
    }

    private Child frontend(
            String name, String http, Map<String, String> ports, List<String> everybody) {
        return child(name, "frontend", 300, frontendSettings(name, http, ports, everybody));
    }

    private List<String> frontendSettings(
            String name, String http, Map<String, String> ports, List<String> everybody) {
        var settings = new ArrayList<>(everybody);
        settings.add("frontend.http.bind=" + http);
        PROTOCOLS.forEach(each ->
                settings.add(
                        "frontend.%s.bind=%s".formatted(each, ports.getOrDefault(each, "none"))));
        settings.add("frontend.folder=" + folder(name));
        settings.add("frontend.duckdb.memory=256MiB");
        // Longer than any fault in these tests, so that held writes need not fail.
        settings.add("frontend.write.timeout=60s");
        settings.add("frontend.drain=1ms"); // there is no load balancer
        return settings;
    }

    /// Starts a cluster with the usual settings on an empty folder, and waits until it is ready.
    ///
    /// @param name name of the folder that keeps the logs
    public static TestCluster start(String name, StorageChoice storage)
            throws IOException, InterruptedException {
        return start(ClusterPlan.usual(name, storage));
    }

    /// Starts a cluster as planned, and waits until it is ready.
    public static TestCluster start(ClusterPlan plan) throws IOException, InterruptedException {
        return started(create(plan));
    }

    /// The same with the program of an earlier release in every process; see [Child#useThisBuild].
    public static TestCluster startRelease(ClusterPlan plan, String classPath) throws IOException {
        var cluster = create(plan);
        cluster.children().forEach(child -> child.useRelease(classPath));
        return started(cluster);
    }

    private static TestCluster create(ClusterPlan plan) throws IOException {
        return new TestCluster(emptyFolder(plan.name()), plan, Ports.free(23));
    }

    private static TestCluster started(TestCluster cluster) throws IOException {
        boolean started = false;
        try {
            cluster.startAll();
            started = true;
        } finally {
            if (!started) {
                cluster.close();
            }
        }
        return cluster;
    }

    /// Creates an empty folder below the build's.
    public static Path emptyFolder(String name) throws IOException {
        var folder = Path.of("target", "e2e", name).toAbsolutePath();
        if (Files.exists(folder)) {
            try (var paths = Files.walk(folder)) {
                for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
        return Files.createDirectories(folder);
    }

    private void startAll() throws IOException {
        broker.start();
        startMetasrvs();
        broker.awaitReady();
        for (var datanode : datanodes) {
            datanode.start();
        }
        frontend.start();
        datanodes.forEach(Child::awaitReady);
        frontend.awaitReady();
    }

    /// Whether one of the processes is starting, which takes both processors of a small machine.
    public boolean isStarting() {
        return children().stream().anyMatch(Child::isStarting);
    }

    /// Shuts all roles down, the broker last, and starts them again with their data.
    public void restartAll() throws IOException, InterruptedException {
        var clients = new ArrayList<>(metasrvs);
        clients.addAll(datanodes);
        clients.add(frontend);
        clients.forEach(Child::terminate);
        for (var client : clients) {
            client.awaitEnd();
        }
        broker.terminate();
        broker.awaitEnd();
        startAll();
    }

    /// Kills all roles at once, and starts them again with their data.
    public void killAllAndRestart() throws IOException, InterruptedException {
        for (var child : children()) {
            child.kill();
        }
        startAll();
    }

    /// Starts a role that must refuse to start, and waits until it has ended.
    ///
    /// @return its log
    public String startExpectingRefusal(Child child) throws IOException, InterruptedException {
        child.start();
        child.awaitEnd();
        return child.output();
    }

    /// Starts a killed role without waiting until it is ready.
    public void startWithoutWaiting(Child child) throws IOException {
        child.start();
    }

    /// Waits until a role is ready.
    public void awaitReady(Child child) {
        child.awaitReady();
    }

    /// Ends a role in order.
    public void shutDown(Child child) throws InterruptedException {
        child.terminate();
        child.awaitEnd();
    }

    /// Starts a killed role, and waits until it is ready.
    public void restart(Child child) throws IOException {
        child.start();
        child.awaitReady();
    }

    public Child broker() {
        return broker;
    }

    public Child metasrv(int index) {
        return metasrvs.get(index);
    }

    public Child datanode(int peer) {
        return datanodes.get(peer);
    }

    public Child frontend() {
        return frontend;
    }

    /// Writes the settings that all roles share into a file for `--config`.
    public Path configFile() throws IOException {
        return Files.write(folder.resolve("terrane.conf"), sharedSettings());
    }

    /// Returns the folder with the logs, and with `storage` if that is a folder.
    public Path folder() {
        return folder;
    }

    /// Returns the settings `storage.*`.
    public List<String> storageSettings() {
        return plan.storage().settings(folder);
    }

    /// Returns `host:port` of the frontend's HTTP server.
    public String frontendHttp() {
        return frontendHttp;
    }

    /// Returns `host:port` for the clients of `grpc`, `mysql`, `postgres`, `otlp.grpc` or
    /// `otlp.http`.
    public String frontendPort(String protocol) {
        return Objects.requireNonNull(frontendPorts.get(protocol));
    }

    /// Returns `host:port` of the broker, for Kafka clients.
    public String kafka() {
        return kafka;
    }

    /// Returns `host:port` of each metasrv's HTTP server.
    public List<String> metasrvHttp() {
        return List.copyOf(metasrvHttp);
    }

    /// Returns `host:port` of the datanode's HTTP server.
    public String datanodeHttp(int peer) {
        return Objects.requireNonNull(datanodeHttp.get(peer));
    }

    public HttpCalls calls() {
        return calls;
    }

    /// Returns the metasrv's entry in `metasrv.members`.
    public String metasrvMember(int index) {
        return members.get(index);
    }

    /// Returns the folder with the metasrv's log.
    public Path metasrvFolder(int index) {
        return folder(metasrvs.get(index).name());
    }

    /// Returns the folder with the datanode's caches.
    public Path datanodeFolder(int peer) {
        return folder(datanodes.get(peer).name());
    }

    /// Ends the frontend in order and starts it again. Clients go to another one as soon as
    /// `/ready` says that this one ends, as behind a load balancer, and come back when it is ready.
    public void restartFrontend() throws IOException, InterruptedException {
        var http = frontendHttp;
        var otherHttp = host("frontend-0") + ":" + Ports.free(1).getFirst();
        try (var other = frontend("frontend-next", otherHttp, Map.of(), sharedSettings())) {
            restart(other);
            frontend.terminate();
            awaitReady(http, false);
            frontendHttp = otherHttp;
            frontend.awaitEnd();
            restart(frontend);
            awaitReady(http, true);
            frontendHttp = http;
            shutDown(other);
        }
    }

    /// A frontend beside the cluster's own.
    ///
    /// @param http `host:port`, as is `otlpGrpc`
    public record AddedFrontend(Child process, String http, String otlpGrpc)
            implements AutoCloseable {
        @Override
        public void close() {
            process.close();
        }
    }

    /// Starts one more frontend, and waits until it is ready. The caller must close it.
    ///
    /// @param settings override those of the other frontend
    public AddedFrontend addFrontend(String name, String... settings) throws IOException {
        var ports = Ports.free(2).stream().map(port -> host("frontend-0") + ":" + port).toList();
        var all =
                frontendSettings(
                        name, ports.get(0), Map.of("otlp.grpc", ports.get(1)), sharedSettings());
        all.addAll(List.of(settings));
        var added = child(name, "frontend", 300, all);
        restart(added);
        return new AddedFrontend(added, ports.get(0), ports.get(1));
    }

    /// Waits until the role at this address says that the next process may be restarted.
    public void awaitNextMayRestart(String http) {
        awaitReady(http, true);
    }

    private void awaitReady(String http, boolean ready) {
        await("/ready of " + http + " is " + ready)
                .atMost(LEADER_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> isReady(http) == ready);
    }

    private boolean isReady(String http) throws InterruptedException {
        try {
            return calls.get("http://" + http + "/ready").isSuccess();
        } catch (IOException e) {
            return false; // it does not listen
        }
    }

    /// Starts another datanode with the same peer id, which replaces the first in this cluster. The
    /// caller must close the first.
    public void replaceDatanode(int peer) throws IOException {
        datanodes.set(peer, claimDatanodeId(peer));
        datanodes.get(peer).awaitReady();
    }

    /// Starts another datanode with the same peer id, but its own folder and ports, without
    /// waiting. The caller must close it.
    public Child claimDatanodeId(int peer) throws IOException {
        var ports = Ports.free(2);
        var name = datanodes.get(peer).name() + "-next";
        var next = datanode(name, peer, ports.get(0), ports.get(1), sharedSettings());
        next.start();
        return next;
    }

    /// Starts one more datanode without waiting. The caller must close it.
    ///
    /// @param settings override those of the other datanodes
    public Child addDatanode(int peer, String... settings) throws IOException {
        var ports = Ports.free(2);
        var name = "datanode-" + peer;
        var all = datanodeSettings(name, peer, ports.get(0), ports.get(1), sharedSettings());
        all.addAll(plan.settings("datanode"));
        all.addAll(List.of(settings));
        var added = new Child(folder, name, "datanode", 300, plan.place().enter(name), all);
        added.start();
        return added;
    }

    /// Starts a metasrv with a new id and new ports that waits to be joined. It replaces the one at
    /// `index`.
    public void joinMetasrv(int index, int id) throws IOException {
        var ports = Ports.free(3);
        var address = new Metasrv(id, ports.get(0), ports.get(1), ports.get(2));
        var host = host("metasrv-" + id);
        members.set(index, address.member(host));
        metasrvHttp.set(index, address.http(host));
        var settings = sharedSettings();
        settings.add("metasrv.join=true");
        metasrvs.set(index, metasrv(id, settings));
        restart(metasrvs.get(index));
    }

    /// Shuts all metasrvs down. When they start again, they get the present members, and none has
    /// to join.
    public void stopMetasrvs() throws InterruptedException {
        metasrvs.forEach(Child::terminate);
        for (int i = 0; i < METASRVS; i++) {
            metasrvs.get(i).awaitEnd();
            int id = Integer.parseInt(members.get(i).split(":", 2)[0]);
            metasrvs.set(i, metasrv(id, sharedSettings()));
        }
    }

    public void startMetasrvs() throws IOException {
        for (var metasrv : metasrvs) {
            metasrv.start();
        }
        metasrvs.forEach(Child::awaitReady);
    }

    /// Waits until a metasrv says that it leads, and returns its index. The others may not have
    /// noticed yet that the former leader is gone.
    public int metasrvLeader() {
        return await("a metasrv leads")
                .atMost(LEADER_TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(this::findMetasrvLeader, leader -> leader >= 0);
    }

    private int findMetasrvLeader() throws InterruptedException {
        for (var http : metasrvHttp) {
            try {
                var answer = calls.get("http://" + http + "/admin/leader");
                if (answer.isSuccess() && answer.body().equals(http)) {
                    return metasrvHttp.indexOf(http);
                }
            } catch (IOException e) {
                // This metasrv is down; ask the next one.
            }
        }
        return -1;
    }

    /// Returns all processes.
    public List<Child> children() {
        var all = new ArrayList<>(metasrvs);
        all.addAll(datanodes);
        all.add(frontend);
        all.add(broker);
        return all;
    }

    /// Runs statements that must succeed.
    public String sql(String sql) throws IOException, InterruptedException {
        var answer = calls.sql(frontendHttp, sql, Map.of());
        assertThat(answer.status()).as("%s: %s", sql, answer.body()).isEqualTo(200);
        return answer.body();
    }

    @Override
    public void close() throws IOException {
        children().forEach(Child::close);
        calls.close();
        plan.place().close();
    }
}
