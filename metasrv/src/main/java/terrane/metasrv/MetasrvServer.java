package terrane.metasrv;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.PeerId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.table.TableRoute;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.metasrv.admin.MetasrvStatus;
import terrane.metasrv.frontend.ClusterInfo;
import terrane.metasrv.frontend.QuarantineReporter;
import terrane.metasrv.heartbeat.StorageProbe;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.placement.BalanceDriver;
import terrane.metasrv.placement.DrainManager;
import terrane.metasrv.placement.MaintenanceManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.metasrv.raft.RaftCatalogStore;
import terrane.metasrv.recovery.RecoveryConfig;
import terrane.metasrv.repartition.RepartitionManager;
import terrane.metasrv.wal.WalSetup;
import terrane.metasrv.wal.WalTopics;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.Transport;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.NodeReport;
import terrane.wire.rpc.RequestHandler;
import terrane.wire.rpc.RequestQueue;
import terrane.wire.rpc.RpcPeer;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Supplier;

/// One metasrv: a member of the Raft group. While it leads the group, a [MetasrvLeader] answers the
/// requests of datanodes and frontends; otherwise it refuses them and names the leader.
public final class MetasrvServer implements MetasrvStatus, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MetasrvServer.class.getName());

    /// Raft reports most changes of leadership at once. A leader that has lost its majority without
    /// such a report notices it at most this late. No safety argument depends on it.
    private static final Duration QUIET_INTERVAL = Duration.ofMillis(500);

    /// For a lease after such a report, and while datanodes wait for an election.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /// Phi grows without limit while a datanode is silent; monitoring cannot draw infinity.
    private static final double REPORTED_PHI_MAX = 1_000;

    private final Config config;
    private final CatalogStore store;
    private final MetasrvLeader.Dependencies leaderDependencies;
    private final Clock clock;
    private final Randomness randomness;
    private final ElectionWait electionWait;
    private final Transport.Listener listener;
    private final Thread leadershipThread;
    private final ArrayBlockingQueue<Boolean> leadershipChanges;
    private final FrontendAdmission frontendAdmission;
    private volatile @Nullable MetasrvLeader leader;
    private volatile long leadingSinceNanos;
    private volatile Supplier<Optional<TerraneException>> walFailure = Optional::empty;

    /// @param members all metasrvs with the addresses under which others reach them, 1 or 3; the
    ///   same on every metasrv
    /// @param self the id of this metasrv
    /// @param bindRpc listens for requests of datanodes and frontends
    /// @param bindRaft listens for the other metasrvs
    /// @param directory of the Raft log and its snapshots
    /// @param dropKeep how long a dropped table can come back
    /// @param logicalBytesMax of memory for logical tables
    /// @param version of this program, for people
    public record Config(
            List<Member> members,
            String self,
            Address bindRpc,
            Address bindRaft,
            Path directory,
            LeaseConfig leases,
            Duration dropKeep,
            long logicalBytesMax,
            String version) {
        public Config {
            members = List.copyOf(members);
        }

        /// Without a limit for logical tables.
        public Config(
                List<Member> members,
                String self,
                Address bindRpc,
                Address bindRaft,
                Path directory,
                LeaseConfig leases,
                Duration dropKeep,
                String version) {
            this(
                    members,
                    self,
                    bindRpc,
                    bindRaft,
                    directory,
                    leases,
                    dropKeep,
                    Long.MAX_VALUE,
                    version);
        }

        public RaftCatalogStore.Config raft() {
            return new RaftCatalogStore.Config(members, self, bindRaft, directory);
        }
    }

    /// The services that a metasrv uses. Closing the server closes none of them.
    ///
    /// @param storeOpener opens this metasrv's copy of the catalog, which the server does close
    public record Dependencies(
            CatalogStore.Opener storeOpener,
            Transport transport,
            StorageProbe storage,
            WalTopics topics,
            Optional<RecoveryConfig> recovery,
            Clock clock,
            Randomness randomness) {

        /// For a metasrv that keeps nothing for recoveries.
        public Dependencies(
                CatalogStore.Opener storeOpener,
                Transport transport,
                StorageProbe storage,
                WalTopics topics,
                Clock clock,
                Randomness randomness) {
            this(storeOpener, transport, storage, topics, Optional.empty(), clock, randomness);
        }
    }

    private MetasrvServer(
            Config config,
            Dependencies dependencies,
            CatalogStore store,
            ArrayBlockingQueue<Boolean> leadershipChanges) {
        this.config = config;
        this.store = store;
        this.leadershipChanges = leadershipChanges;
        this.clock = dependencies.clock();
        this.randomness = dependencies.randomness();
        this.leaderDependencies =
                new MetasrvLeader.Dependencies(
                        config.leases(),
                        config.dropKeep(),
                        config.logicalBytesMax(),
                        dependencies.storage(),
                        dependencies.topics(),
                        dependencies.recovery(),
                        new ClusterInfo.ThisMetasrv(config.self(), config.version(), clock.now()));
        this.frontendAdmission = new FrontendAdmission(store);
        this.electionWait = new ElectionWait(store, config.leases().duration(), clock);
        this.listener = dependencies.transport().listen(config.bindRpc(), this::serve);
        this.leadershipThread = Threads.virtual("leadership", this::followLeadership);
    }

    /// Joins the Raft group. The server answers requests as soon as it leads.
    public static MetasrvServer start(Config config, Dependencies dependencies) {
        var leadershipChanges = new ArrayBlockingQueue<Boolean>(1);
        var store =
                dependencies
                        .storeOpener()
                        .open(
                                config.raft(),
                                dependencies.clock(),
                                () -> leadershipChanges.offer(true));
        return new MetasrvServer(config, dependencies, store, leadershipChanges);
    }

    public Config config() {
        return config;
    }

    public CatalogStore store() {
        return store;
    }

    /// The address that it listens on, with the real port if the configured one is 0.
    public Address rpc() {
        return listener.address();
    }

    /// Empty while this metasrv does not lead.
    public Optional<MetasrvLeader> leading() {
        var current = leader;
        return current != null
                        && store.leadingTerm().equals(java.util.OptionalLong.of(current.term()))
                ? Optional.of(current)
                : Optional.empty();
    }

    private void serve(Transport.Channel channel) {
        try (var peer = RpcPeer.start(channel, this::answer, Optional.of(this::offer), clock)) {
            peer.awaitClosed();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// The leader answers the heartbeats of all datanodes together.
    private boolean offer(Request<?> request, RequestQueue.Replier replier) {
        return request instanceof DatanodeRequest.Heartbeat heartbeat
                && leading()
                        .filter(now -> now.datanodeService().offer(heartbeat, replier))
                        .isPresent();
    }

    private Reply answer(Request<?> request, RpcPeer from) throws InterruptedException {
        if (request instanceof DatanodeRequest.Register register
                && leading().isEmpty()
                && store.read(catalog -> catalog.fit(register.node()))) {
            leadershipChanges.offer(true);
            var other = electionWait.await();
            if (other.isPresent()) {
                throw notLeader(other);
            }
        }
        var leading = leading().orElseThrow(this::notLeader);
        return switch (request) {
            case DatanodeRequest<?> r -> leading.datanodeService().answer(r, from);
            case FrontendRequest<?> r -> answerFrontend(leading, r, from);
            default -> throw RequestHandler.unsupported(request);
        };
    }

    private Reply answerFrontend(MetasrvLeader leading, FrontendRequest<?> request, RpcPeer from)
            throws InterruptedException {
        frontendAdmission.check(request, from);
        var reply = leading.frontendService().answer(request);
        var failure =
                request instanceof FrontendRequest.Heartbeat
                        ? walFailure.get()
                        : Optional.<TerraneException>empty();
        if (failure.isPresent()) {
            throw new TerraneException.Rejected(failure.get().code(), failure.get().text(), null);
        }
        return reply;
    }

    /// Frontends do not reach Kafka. So the reply to their heartbeats tells them from now on why
    /// the log cannot work, for their `/ready`.
    ///
    /// @param failure returns at once
    public void tellFrontends(Supplier<Optional<TerraneException>> failure) {
        walFailure = failure;
    }

    @Override
    public Duration leadingFor() {
        return leading().isPresent()
                ? Duration.ofNanos(clock.nanos() - leadingSinceNanos)
                : Duration.ZERO;
    }

    private TerraneException.NotLeader notLeader() {
        return notLeader(
                store.leader()
                        .filter(member -> !member.id().equals(config.self()))
                        .map(Member::rpc));
    }

    private static TerraneException.NotLeader notLeader(Optional<Address> leader) {
        return new TerraneException.NotLeader(
                ErrorCode.NO_METASRV_LEADER,
                leader.map(address -> "this metasrv does not lead: leader=" + address)
                        .orElse("no metasrv leads at the moment"),
                null,
                leader.orElse(null));
    }

    private void followLeadership() {
        try {
            long quietNanos = clock.nanosAfter(config.leases().duration());
            while (true) {
                updateLeaderOrLog();
                boolean isQuiet = clock.passed(quietNanos) && !electionWait.isWaiting();
                var wait = isQuiet ? clock.untilTick(QUIET_INTERVAL) : CHECK_INTERVAL;
                if (clock.poll(leadershipChanges, wait) != null) {
                    quietNanos = clock.nanosAfter(config.leases().duration());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            end();
        }
    }

    /// Keeps the thread alive after any error: a metasrv that leads the Raft group and does not
    /// know it would serve no requests, and no other metasrv could lead.
    private void updateLeaderOrLog() throws InterruptedException {
        try {
            updateLeader();
            electionWait.check(leader != null);
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "cannot begin or end a leadership; tries again", e);
        }
    }

    /// Creates or closes the [MetasrvLeader] if the leadership has begun or ended.
    private void updateLeader() throws InterruptedException {
        var term = store.leadingTerm();
        var current = leader;
        if (current != null && (term.isEmpty() || term.getAsLong() != current.term())) {
            end();
        }
        if (leader != null || term.isEmpty()) {
            return;
        }
        try {
            leadingSinceNanos = clock.nanos();
            leader =
                    MetasrvLeader.begin(
                            term.getAsLong(), store, leaderDependencies, clock, randomness);
            LOG.log(
                    Level.INFO,
                    "this metasrv is the leader: id={0} term={1}",
                    config.self(),
                    term.getAsLong());
        } catch (TerraneException e) {
            LOG.log(
                    Level.INFO,
                    "this metasrv lost the leadership before it could begin: {0}",
                    e.text());
        }
    }

    private void end() {
        var current = leader;
        leader = null; // first, so that it gets no more requests
        if (current != null) {
            LOG.log(Level.INFO, "this metasrv is no longer the leader: term={0}", current.term());
            current.close();
        }
    }

    @Override
    public Optional<RegionMigrationManager> migrations() {
        return leading().map(MetasrvLeader::migrations);
    }

    @Override
    public Optional<WalSetup> walSetup() {
        return leading().map(MetasrvLeader::walSetup);
    }

    @Override
    public Optional<RepartitionManager> repartitions() {
        return leading().map(MetasrvLeader::repartitions);
    }

    @Override
    public Optional<DrainManager> drains() {
        return leading().map(MetasrvLeader::drains);
    }

    @Override
    public Optional<MaintenanceManager> maintenance() {
        return leading().map(MetasrvLeader::maintenance);
    }

    @Override
    public List<NodeReport> nodes() {
        return leading()
                .map(leader -> leader.frontendService().clusterInfo().nodes())
                .orElse(List.of());
    }

    @Override
    public Optional<BalanceDriver> balanceDriver() {
        return leading().map(MetasrvLeader::balanceDriver);
    }

    @Override
    public List<ClusterInfo.DatanodeInfo> datanodes() {
        return leading()
                .map(leader -> leader.frontendService().clusterInfo().datanodes())
                .orElse(List.of());
    }

    @Override
    public Map<RegionId, TableRoute.Leader> followers() {
        return leading()
                .map(leader -> leader.procedures().followers().addresses())
                .orElse(Map.of());
    }

    @Override
    public Optional<QuarantineReporter> quarantineReporter() {
        return leading().map(leader -> leader.frontendService().quarantineReporter());
    }

    @Override
    public Address http() {
        return config.members().stream()
                .filter(member -> member.id().equals(config.self()))
                .findFirst()
                .orElseThrow()
                .http();
    }

    @Override
    public String metrics() {
        var text = new StringBuilder();
        var leader = leading();
        gauge(text, "terrane_metasrv_leads", "1 on the leader", leader.isPresent() ? 1 : 0);
        store.read(catalog -> {
            gauge(text, "terrane_catalog_version", "changes so far", catalog.version());
            gauge(text, "terrane_tables", "tables", catalog.tables().size());
            gauge(text, "terrane_regions", "regions", catalog.regions().size());
            gauge(
                    text,
                    "terrane_procedures_running",
                    "procedures that have not ended",
                    catalog.procedures().stream()
                            .filter(procedure -> !procedure.finished())
                            .count());
            return catalog.version();
        });
        leader.ifPresent(leading -> appendLeaderMetrics(text, leading));
        return text.toString();
    }

    private static void appendLeaderMetrics(StringBuilder text, MetasrvLeader leader) {
        gauge(
                text,
                "terrane_nodes_alive",
                "cluster members that are up, as the leader sees them",
                leader.frontendService().clusterInfo().nodes().stream()
                        .filter(NodeReport::alive)
                        .count());
        var quarantine = leader.frontendService().quarantineReporter();
        gauge(
                text,
                "terrane_regions_quarantined",
                "regions without a leader because of an unreadable record",
                quarantine.quarantined().size());
        gauge(
                text,
                "terrane_copies_stalled",
                "replicas that stopped at an unreadable record while their region has a leader",
                quarantine.stalled().size());
        gauge(
                text,
                "terrane_records_given_up",
                "unreadable records that operators have skipped",
                quarantine.skipped().stream().mapToLong(region -> region.offsets().size()).sum());
        appendPhi(text, leader.procedures().phi());
        appendOrders(text, leader);
    }

    /// What operators have ordered: one value for each drain and each maintenance mode.
    private static void appendOrders(StringBuilder text, MetasrvLeader leader) {
        text.append(
                """
                # HELP terrane_drain_regions_left regions that a drained datanode still leads
                # TYPE terrane_drain_regions_left gauge
                """);
        for (var drain : leader.drains().reports()) {
            text.append(
                    "terrane_drain_regions_left{peer_id=\"%s\",state=\"%s\"} %d\n"
                            .formatted(drain.drain().peer(), drain.state(), drain.regionsLeft()));
        }
        text.append(
                """
                # HELP terrane_maintenance_seconds_left how long a maintenance mode still lasts
                # TYPE terrane_maintenance_seconds_left gauge
                """);
        for (var mode : leader.maintenance().modes()) {
            text.append(
                    "terrane_maintenance_seconds_left{id=\"%s\",owner=\"%s\",failover=\"%s\"} %d\n"
                            .formatted(
                                    label(mode.id()),
                                    label(mode.owner()),
                                    mode.failover(),
                                    mode.left().toSeconds()));
        }
    }

    /// Escapes a value as Prometheus' text format demands.
    private static String label(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    private static void appendPhi(StringBuilder text, Map<PeerId, Double> phiByPeer) {
        text.append(
                """
                # HELP terrane_node_phi how likely a silent datanode has failed; see failover.phi
                # TYPE terrane_node_phi gauge
                """);
        phiByPeer.forEach((peer, phi) ->
                text.append(
                        String.format(
                                Locale.ROOT,
                                "terrane_node_phi{peer_id=\"%s\"} %.3f\n",
                                peer,
                                Math.min(phi, REPORTED_PHI_MAX))));
    }

    private static void gauge(StringBuilder text, String name, String help, long value) {
        text.append(
                "# HELP %s %s\n# TYPE %s gauge\n%s %d\n".formatted(name, help, name, name, value));
    }

    @Override
    public void close() {
        leadershipThread.interrupt();
        listener.close();
        end();
        store.close();
    }
}
