package terrane.sim.cluster;

import terrane.core.ProcedureId;
import terrane.core.TerraneException;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.RegionRecord;
import terrane.core.migration.MigrationPlan;
import terrane.core.table.TableName;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.sim.log.SimBroker;
import terrane.sim.repartition.RepartitionOrders;
import terrane.sim.storage.SimStorage;
import terrane.sim.world.SimRandom;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Injects faults of the given kinds at random moments, each for a random time.
public final class Nemesis {
    private static final Duration FIRST_DELAY_MAX = Duration.ofSeconds(2);
    private static final Duration FAULT_INTERVAL_MIN = Duration.ofMillis(50);
    private static final Duration FAULT_INTERVAL_MAX = Duration.ofSeconds(4);

    /// Three times the lease.
    private static final Duration LENGTH_MAX = Duration.ofSeconds(9);

    /// Less than a producer's delivery timeout.
    private static final Duration LEASE_AND_MORE = Duration.ofMillis(5_800);

    /// Short enough that the client still waits when the reply comes.
    private static final Duration SHORT = Duration.ofMillis(1_200);

    private static final Duration SOON = Duration.ofMillis(300);

    /// [terrane.core.lease.LeaseTerms] allows 1 % and a constant between two machines; each gets
    /// half of it.
    private static final long DRIFT_PPM_MAX = 4_900;

    private static final long DRIFT_BEYOND_PPM = 300_000;

    private final SimCluster cluster;
    private final Workload work;
    private final FrontendClient clients;
    private final List<FaultKind> kinds;
    private final UnreadableRecordFault unreadableRecordFault;
    private final SnapshotClient snapshots;
    private final Map<FaultKind, Integer> injected = new EnumMap<>(FaultKind.class);
    private long unawareUntilNanos;
    private boolean stopped;
    private boolean injectsOnlyMissing;

    public Nemesis(SimCluster cluster, Workload work, Set<FaultKind> kinds) {
        this.cluster = cluster;
        this.work = work;
        this.clients = new FrontendClient(cluster);
        this.kinds = List.copyOf(new TreeSet<>(kinds));
        this.snapshots = new SnapshotClient(cluster, clients);
        this.unreadableRecordFault =
                new UnreadableRecordFault(
                        cluster,
                        Set.of(FaultKind.MIGRATE, FaultKind.UNREADABLE_RECORD).containsAll(kinds));
    }

    private SimRandom random() {
        return cluster.world().random();
    }

    /// Starts injecting; the kinds do not wait for each other.
    public void start() {
        if (kinds.contains(FaultKind.UNREADABLE_RECORD)) {
            unreadableRecordFault.start();
        }
        for (var kind : kinds) {
            cluster.world()
                    .after(random().between(Duration.ZERO, FIRST_DELAY_MAX), () -> next(kind));
        }
    }

    /// Ends the kinds that have been injected, because they can keep another from taking effect: a
    /// metasrv that is deposed before it has waited for a lease has no region claimed.
    public void injectOnlyMissing() {
        injectsOnlyMissing = true;
    }

    public void stop() {
        stopped = true;
        unreadableRecordFault.stop();
        cluster.healAll();
    }

    public Map<FaultKind, Integer> injected() {
        return injected;
    }

    private void next(FaultKind kind) {
        if (stopped || (injectsOnlyMissing && injected.containsKey(kind))) {
            return;
        }
        var length =
                random().between(
                                Duration.ofMillis(1),
                                random().percent(50) ? Duration.ofSeconds(1) : LENGTH_MAX);
        if (inject(kind, length)) {
            countInjected(kind, length);
        }
        cluster.world()
                .after(random().between(FAULT_INTERVAL_MIN, FAULT_INTERVAL_MAX), () -> next(kind));
    }

    private void countInjected(FaultKind kind, Object what) {
        injected.merge(kind, 1, Integer::sum);
        cluster.world().trace().log(cluster.world().nowNanos(), kind + " " + what);
    }

    /// @return whether the fault was injected
    private boolean inject(FaultKind kind, Duration length) {
        return switch (kind) {
            case MIGRATE -> migrate();
            case COMPACT -> compact();
            case REPARTITION -> repartition();
            case SNAPSHOT -> takeOrDropSnapshot();
            case CANCEL -> cancel();
            case RECREATE_TABLE -> work.remade();
            case DRAIN -> drain();
            case RESTART_DATANODE -> random().pick(cluster.datanodes()).restart(length);
            case KILL_DATANODE -> kill(cluster.datanodes(), length);
            case KILL_METASRV -> kill(cluster.metasrvs(), length);
            case KILL_FRONTEND -> kill(cluster.frontends(), length);
            case PAUSE_DATANODE -> pause(cluster.datanodes(), length, false);
            case PAUSE_METASRV -> pause(cluster.metasrvs(), length, false);
            case PAUSE_FRONTEND -> pause(cluster.frontends(), length, false);
            case SUSPEND -> pause(cluster.hosts(), length, true);
            case PAUSE_ANYWHERE -> atNextClockRead(host -> host.pause(length, false));
            case KILL_ANYWHERE -> atNextClockRead(host -> host.kill(length));
            case KILL_AFTER_FENCE -> atNextFence(kind, by -> killSoon(by));
            case FENCE_UNACKNOWLEDGED -> atNextFence(kind, this::hideAcknowledgements);
            case FENCE_LATE -> fenceLate();
            case CUT_BOTH_WAYS -> cut(length, true);
            case CUT_ONE_WAY -> cut(length, false);
            case SPLIT -> split(length);
            case LOSE_LEASE -> loseLease();
            case APPEND_AFTER_LEASE -> appendAfterLease();
            case BREAK_CONNECTION -> cluster.network().breakOne();
            case SLOW_NETWORK -> slowNetwork(length);
            case CLOCK_DRIFT -> drift(DRIFT_PPM_MAX);
            case CLOCK_DRIFT_TOO_LARGE -> drift(DRIFT_BEYOND_PPM);
            case DEPOSE_METASRV -> depose();
            case METASRV_LEADER_UNAWARE -> leaderUnaware();
            case RAFT_UNKNOWN ->
                    during(length, on -> cluster.raft().setUnknownPercent(on ? 20 : 0));
            case UNREADABLE_RECORD -> insertUnreadableRecord();
            case BROKER_DOWN -> during(length, cluster.broker()::setDown);
            case BROKER_SLOW ->
                    during(
                            length,
                            on -> cluster.broker().setSlowness(Duration.ofMillis(on ? 800 : 0)));
            case BROKER_CUT -> cutFrom(SimBroker.HOST, length);
            case LOG_GAPS -> during(length, on -> cluster.broker().setGapPercent(on ? 20 : 0));
            case STORAGE_FAULTS ->
                    during(length, on -> cluster.storage().setFaultPercent(on ? 30 : 0));
            case STORAGE_DOWN -> during(length, cluster.storage()::setDown);
            case STORAGE_CUT -> cutFrom(SimStorage.HOST, length);
            case STORAGE_SLUGGISH ->
                    during(
                            length,
                            on -> cluster.storage().setSlowness(Duration.ofMillis(on ? 500 : 0)));
            case STORAGE_SLOW ->
                    during(
                            length,
                            on -> cluster.storage().setSlowness(Duration.ofMillis(on ? 4_000 : 0)));
        };
    }

    private interface Switch {
        void turn(boolean on);
    }

    private boolean during(Duration length, Switch fault) {
        fault.turn(true);
        cluster.world().after(length, () -> fault.turn(false));
        return true;
    }

    private boolean kill(List<? extends SimHost> among, Duration restartAfter) {
        var host = random().pick(among);
        if (host.process() == null) {
            return false;
        }
        host.kill(restartAfter);
        return true;
    }

    private boolean pause(List<? extends SimHost> among, Duration length, boolean suspend) {
        var host = random().pick(among);
        if (!host.isRunning()) {
            return false;
        }
        host.pause(length, suspend);
        return true;
    }

    private interface HostAction {
        void run(SimHost host);
    }

    /// At one of its next reads of the clock, a random process runs the action; only the first
    /// time.
    private boolean atNextClockRead(HostAction action) {
        var host = random().pick(cluster.hosts());
        var process = host.process();
        if (process == null || process.isPaused()) {
            return false;
        }
        process.atClockReads(
                20_000,
                () -> {
                    process.atClockReads(0, () -> {});
                    action.run(host);
                });
        return true;
    }

    private interface FenceAction {
        void run(SimHost by);
    }

    /// @return false, because the fault has not been injected yet
    private boolean atNextFence(FaultKind kind, FenceAction action) {
        cluster.invariantChecker()
                .onNextFence((_, by) ->
                        cluster.world()
                                .after(
                                        Duration.ZERO,
                                        () -> {
                                            countInjected(kind, by.host());
                                            action.run(cluster.host(by.host()));
                                        }));
        return false;
    }

    private void killSoon(SimHost host) {
        var before = random().between(Duration.ZERO, SOON);
        cluster.world().after(before, () -> host.kill(random().between(Duration.ZERO, SOON)));
    }

    /// @return false, because the fault has not been injected yet
    private boolean fenceLate() {
        cluster.broker()
                .delayNext(
                        record -> WalRecordCodec.decode(record).record() instanceof WalRecord.Fence,
                        by -> countInjected(FaultKind.FENCE_LATE, by.host()));
        return false;
    }

    /// @return false, because the fault counts only when the region waits
    private boolean insertUnreadableRecord() {
        unreadableRecordFault.insert(() -> countInjected(FaultKind.UNREADABLE_RECORD, "waits"));
        return false;
    }

    /// @return false, because it counts only when the snapshot is taken
    private boolean takeOrDropSnapshot() {
        snapshots.takeOrDrop(name -> countInjected(FaultKind.SNAPSHOT, name));
        return false;
    }

    private boolean leaderUnaware() {
        var leader = cluster.metasrvLeader().filter(SimHost::isRunning);
        long now = cluster.world().nowNanos();
        if (leader.isEmpty() || now < unawareUntilNanos) {
            return false; // the next leader has to come so far as to move regions
        }
        unawareUntilNanos = now + LENGTH_MAX.toNanos();
        var datanode = random().pick(cluster.datanodes()).name();
        for (var metasrv : cluster.metasrvs()) {
            if (metasrv != leader.get()) {
                cutFor(datanode, metasrv.name(), LENGTH_MAX);
                cutFor(metasrv.name(), datanode, LENGTH_MAX);
            }
        }
        return depose();
    }

    private void hideAcknowledgements(SimHost source) {
        var process = source.process();
        if (process != null) {
            cluster.network().breakAll(process);
        }
        cutFor(SimBroker.HOST, source.name(), SimCluster.LEASE);
        var frontend = random().pick(cluster.frontends()).name();
        for (var metasrv : cluster.metasrvs()) {
            cutFor(metasrv.name(), frontend, SimCluster.LEASE);
        }
    }

    private boolean cut(Duration length, boolean bothWays) {
        var one = random().pick(cluster.hosts()).name();
        var others = new ArrayList<String>();
        cluster.hosts().forEach(host -> others.add(host.name()));
        others.add(SimBroker.HOST);
        others.add(SimStorage.HOST);
        others.remove(one);
        boolean all = random().percent(40);
        var from = all ? others : List.of(random().pick(others));
        for (var other : from) {
            cutFor(one, other, length);
            if (bothWays) {
                cutFor(other, one, length);
            }
        }
        return true;
    }

    private boolean split(Duration length) {
        var left = new ArrayList<String>();
        var right = new ArrayList<String>();
        cluster.hosts().forEach(host -> (random().percent(40) ? left : right).add(host.name()));
        for (var one : left) {
            for (var other : right) {
                cutFor(one, other, length);
                cutFor(other, one, length);
            }
        }
        return !left.isEmpty() && !right.isEmpty();
    }

    /// The datanode's appends land, if at all, when another may lead. Its clients are still
    /// connected and would see a wrong acknowledgement.
    private boolean loseLease() {
        var host = cutFromMetasrvs();
        cutFor(host, SimBroker.HOST, random().between(SimCluster.LEASE, LEASE_AND_MORE));
        return true;
    }

    private boolean appendAfterLease() {
        var host = cutFromMetasrvs();
        var length = random().between(SHORT, SHORT.multipliedBy(2));
        cluster.world()
                .after(
                        random().between(SimCluster.LEASE.minus(SHORT), SimCluster.LEASE),
                        () -> cutFor(host, SimBroker.HOST, length));
        return true;
    }

    private String cutFromMetasrvs() {
        var host = random().pick(cluster.datanodes()).name();
        var length = random().between(Duration.ofSeconds(6), LENGTH_MAX);
        for (var metasrv : cluster.metasrvs()) {
            cutFor(host, metasrv.name(), length);
            cutFor(metasrv.name(), host, length);
        }
        return host;
    }

    private void cutFor(String from, String to, Duration length) {
        cluster.network().cut(from, to);
        cluster.world().after(length, () -> cluster.network().heal(from, to));
    }

    private boolean cutFrom(String service, Duration length) {
        var host = random().pick(cluster.datanodes()).name();
        boolean mute = random().percent(50);
        boolean deaf = !mute || random().percent(50);
        if (mute) {
            cutFor(host, service, length);
        }
        if (deaf) {
            cutFor(service, host, length);
        }
        return true;
    }

    private boolean slowNetwork(Duration length) {
        return during(
                length,
                on ->
                        cluster.network()
                                .slow(on ? 20 : 0, on ? Duration.ofMillis(700) : Duration.ZERO));
    }

    private boolean drift(long ppmMax) {
        random().pick(cluster.hosts()).drift(random().between(-ppmMax, ppmMax));
        return true;
    }

    private boolean depose() {
        boolean led = cluster.raft().leader() != null;
        cluster.raft().depose();
        return led;
    }

    private boolean repartition() {
        var name = TableName.of(random().pick(List.of(TestTables.LOG, TestTables.GAUGE)));
        var order =
                cluster.catalog(catalog -> catalog.table(name))
                        .flatMap(found -> found)
                        .map(record -> new RepartitionOrders(random()).any(record.table()));
        order.ifPresent(each ->
                send(
                        new FrontendRequest.Repartition(
                                ProcedureId.random(random()), each, MigrationPlan.Limits.DEFAULT)));
        return order.isPresent() && cluster.manifests().hasInherited();
    }

    /// Asks for a migration of a random region from its leader to another datanode.
    private boolean migrate() {
        var regions = cluster.catalog(catalog -> List.copyOf(catalog.regions())).orElse(List.of());
        if (regions.isEmpty()) {
            return false;
        }
        RegionRecord region = random().pick(regions);
        if (!(region.leadership() instanceof Leadership.Led led)) {
            return false;
        }
        var targets =
                cluster.datanodes().stream()
                        .map(DatanodeHost::peer)
                        .filter(peer -> !peer.equals(led.leader().peer()))
                        .toList();
        var request =
                new FrontendRequest.MigrateRegion(
                        region.id(),
                        led.leader().peer(),
                        random().pick(targets),
                        MigrationPlan.Limits.DEFAULT,
                        Optional.empty());
        send(request);
        return true;
    }

    /// Orders a drain from the metasrv leader, or its end. It may be refused, or lost with the
    /// leader.
    private boolean drain() {
        var peer = random().pick(cluster.datanodes()).peer();
        var metasrv = cluster.metasrvLeader().filter(SimHost::isRunning);
        var leader = metasrv.flatMap(MetasrvHost::leading);
        if (leader.isEmpty()) {
            return false;
        }
        boolean isDrained = cluster.catalog(catalog -> catalog.isDraining(peer)).orElse(false);
        var drains = leader.get().drains();
        Objects.requireNonNull(metasrv.get().process())
                .spawn(
                        "drain",
                        () -> {
                            try {
                                if (isDrained) {
                                    drains.undrain(peer);
                                } else {
                                    drains.drain(peer, "operator", "");
                                }
                            } catch (TerraneException e) {
                                // Another metasrv leads, or no other datanode can take the regions.
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        });
        return true;
    }

    /// Flushes more often than it compacts, or there would be nothing to merge.
    private boolean compact() {
        var regions = cluster.catalog(catalog -> List.copyOf(catalog.regions())).orElse(List.of());
        if (regions.isEmpty()) {
            return false;
        }
        var region = random().pick(regions).id();
        send(
                random().percent(70)
                        ? new FrontendRequest.FlushRegion(region)
                        : new FrontendRequest.CompactRegion(region));
        return true;
    }

    /// Asks to cancel a migration in progress; it may have ended by then.
    private boolean cancel() {
        var underWay =
                cluster.catalog(catalog ->
                                catalog.procedures().stream()
                                        .filter(Procedure.Migrating.class::isInstance)
                                        .filter(procedure -> !procedure.finished())
                                        .map(Procedure::id)
                                        .toList())
                        .orElse(List.of());
        if (underWay.isEmpty()) {
            return false;
        }
        send(new FrontendRequest.CancelProcedure(random().pick(underWay)));
        return true;
    }

    private void send(FrontendRequest<?> request) {
        var frontend = random().pick(cluster.frontends());
        clients.process().spawn("operator", () -> send(frontend, request));
    }

    private void send(FrontendHost frontend, FrontendRequest<?> request) {
        try {
            clients.call(
                    frontend,
                    parts -> parts.metasrv().call(request, Duration.ofSeconds(5)),
                    Duration.ofSeconds(6));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
