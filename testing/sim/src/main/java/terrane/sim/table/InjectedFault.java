package terrane.sim.table;

import terrane.sim.cluster.SimCluster;
import terrane.sim.cluster.SimHost;
import terrane.sim.log.SimBroker;
import terrane.sim.storage.SimStorage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// A fault in progress.
public final class InjectedFault {
    /// Less than a lease (3 s).
    static final Duration SHORT = Duration.ofSeconds(1);

    /// More than a lease and the time to notice that it has expired.
    static final Duration LONG = Duration.ofSeconds(5);

    private static final Duration RESTART = Duration.ofMillis(300);

    /// By then a successor has fenced, and the producer still retries.
    private static final Duration LOG_CUT = Duration.ofMillis(4_500);

    /// The test restarts the process when the fault ends.
    private static final Duration UNTIL_STARTED = Duration.ofHours(1);

    /// A slow process gets a tenth of the CPU: it waits for up to this long, and then runs for
    /// [#RUNNING].
    private static final Duration STARVED_MAX = Duration.ofMillis(60);

    private static final Duration RUNNING = Duration.ofMillis(3);

    private static final Duration BROKER_SLOW = Duration.ofMillis(800);
    private static final Duration STORE_SLOW = Duration.ofSeconds(2);

    private final SimCluster cluster;
    private final Function<FaultTarget, SimHost> datanodes;
    private final Fault fault;
    private final List<SimHost> killed = new ArrayList<>();
    private boolean ended;

    private InjectedFault(
            SimCluster cluster, Function<FaultTarget, SimHost> datanodes, Fault fault) {
        this.cluster = cluster;
        this.datanodes = datanodes;
        this.fault = fault;
    }

    static InjectedFault inject(ObservedMigration migration, FaultTarget role, Fault fault) {
        return inject(
                migration.cluster(),
                datanode ->
                        migration.host(
                                datanode == FaultTarget.SOURCE
                                        ? migration.source()
                                        : migration.claimant()),
                role,
                fault);
    }

    /// Injects the fault.
    ///
    /// @param datanodes gives the source and the target
    /// @throws IllegalStateException if the process does not run
    public static InjectedFault inject(
            SimCluster cluster,
            Function<FaultTarget, SimHost> datanodes,
            FaultTarget role,
            Fault fault) {
        var injected = new InjectedFault(cluster, datanodes, fault);
        switch (role) {
            case BROKER -> injected.hitBroker();
            case STORE -> injected.hitStore();
            case SOURCE, TARGET, METASRV_LEADER, METASRV_FOLLOWER, FRONTEND ->
                    injected.hit(injected.host(role));
        }
        return injected;
    }

    /// Returns how long the fault lasts.
    public Duration length() {
        return fault == Fault.PAUSE_SHORT || fault == Fault.RESTART ? SHORT : LONG;
    }

    /// Ends the fault, and restarts killed processes.
    public void end() {
        ended = true;
        cluster.healAll();
        killed.forEach(SimHost::start);
    }

    private SimHost host(FaultTarget role) {
        var host =
                switch (role) {
                    case SOURCE, TARGET -> datanodes.apply(role);
                    case METASRV_LEADER -> cluster.metasrvLeader().orElseThrow();
                    case METASRV_FOLLOWER -> follower();
                    case FRONTEND -> cluster.frontends().getFirst();
                    case BROKER, STORE -> throw new IllegalArgumentException(role.toString());
                };
        if (!host.isRunning()) {
            throw new IllegalStateException(host.name() + " does not run");
        }
        return host;
    }

    private SimHost follower() {
        var leader = cluster.metasrvLeader().orElseThrow();
        return cluster.world()
                .random()
                .pick(cluster.metasrvs().stream().filter(host -> host != leader).toList());
    }

    private void hit(SimHost host) {
        switch (fault) {
            case KILL -> {
                host.kill(UNTIL_STARTED);
                killed.add(host);
            }
            case RESTART -> host.kill(RESTART);
            case PAUSE_SHORT, PAUSE_LONG -> host.pause(length(), false);
            case SUSPEND -> host.pause(length(), true);
            case CUT -> cut(host.name(), true, true);
            case DEAF -> cut(host.name(), true, false);
            case MUTE -> cut(host.name(), false, true);
            case NO_LEASE -> takeLease(host);
            case SLOW -> starve(host);
        }
    }

    private void cut(String one, boolean deaf, boolean mute) {
        var others = new ArrayList<String>();
        cluster.hosts().forEach(host -> others.add(host.name()));
        others.addAll(List.of(SimBroker.HOST, SimStorage.HOST));
        others.remove(one);
        for (var other : others) {
            if (deaf) {
                cluster.network().cut(other, one);
            }
            if (mute) {
                cluster.network().cut(one, other);
            }
        }
    }

    private void takeLease(SimHost host) {
        for (var metasrv : cluster.metasrvs()) {
            cluster.network().cut(host.name(), metasrv.name());
            cluster.network().cut(metasrv.name(), host.name());
        }
        cluster.network().cut(host.name(), SimBroker.HOST);
        cluster.world().after(LOG_CUT, () -> cluster.network().heal(host.name(), SimBroker.HOST));
    }

    private void starve(SimHost host) {
        if (!ended) {
            var starved = cluster.world().random().between(RUNNING, STARVED_MAX);
            host.pause(starved, false);
            cluster.world().after(starved.plus(RUNNING), () -> starve(host));
        }
    }

    private void hitBroker() {
        switch (fault) {
            case KILL, PAUSE_SHORT -> cluster.broker().setDown(true);
            case DEAF -> cut(SimBroker.HOST, true, false);
            case MUTE -> cut(SimBroker.HOST, false, true);
            case SLOW -> cluster.broker().setSlowness(BROKER_SLOW);
            case RESTART, PAUSE_LONG, SUSPEND, CUT, NO_LEASE ->
                    throw new IllegalArgumentException("" + fault);
        }
    }

    private void hitStore() {
        switch (fault) {
            case KILL, PAUSE_SHORT -> cluster.storage().setDown(true);
            case DEAF -> cut(SimStorage.HOST, true, false);
            case MUTE -> cut(SimStorage.HOST, false, true);
            case SLOW -> cluster.storage().setSlowness(STORE_SLOW);
            case RESTART, PAUSE_LONG, SUSPEND, CUT, NO_LEASE ->
                    throw new IllegalArgumentException("" + fault);
        }
    }
}
