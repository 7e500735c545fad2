package terrane.cli.bench;

import terrane.cli.client.MetricsClient;
import terrane.cli.local.MetasrvGroup;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.lease.LeaseTerms;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.wire.TcpTransport;
import terrane.wire.Transport;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// Starts metasrvs in processes of their own, and simulated datanodes in this one. Measures what
/// the heartbeats cost, and then kills the metasrv leader.
final class MetasrvBench {
    /// Twice what 100,000 regions need.
    private static final String HEAP = "1g";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /// How precisely the length of a change is measured.
    private static final Duration LEASE_CHECK_INTERVAL = Duration.ofMillis(40);

    private final Load load;
    private final Consumer<String> progress;
    private final Clock clock = new SystemClock();
    private final Randomness randomness = Randomness.system();
    private final Duration lease;

    /// @param regions of all datanodes together
    /// @param freezes whether the leader falls silent, instead of being killed
    record Load(
            int datanodes,
            int regions,
            Duration warmUp,
            Duration duration,
            Duration lease,
            boolean freezes,
            int portOffset) {}

    MetasrvBench(Load load, Consumer<String> progress) {
        this.load = load;
        this.lease = load.lease();
        this.progress = progress;
    }

    MetasrvReport run(Path folder) throws InterruptedException {
        progress.accept("planning the balance of such a cluster");
        var plan = PlanBench.run(load.datanodes(), load.regions(), clock);
        progress.accept("a plan takes %.1f ms".formatted(plan.p50()));
        try (var status = new SimulatedStatus(clock)) {
            return run(folder, plan, status);
        }
    }

    private MetasrvReport run(Path folder, LatencySummary plan, SimulatedStatus status)
            throws InterruptedException {
        progress.accept("creating the catalog");
        var catalog =
                LargeCatalog.create(
                        load.datanodes(),
                        load.regions(),
                        status.address(),
                        clock.now(),
                        randomness);
        var datanodes = new ArrayList<SimulatedDatanode>();
        progress.accept("starting three metasrvs and a broker");
        try (var transport = new TcpTransport(clock);
                var group =
                        MetasrvGroup.start(
                                folder,
                                load.portOffset(),
                                HEAP,
                                lease,
                                catalog.catalog(),
                                clock,
                                progress)) {
            try {
                start(catalog, status.address(), transport, group.rpcs(), datanodes);
                var report = measure(plan, group, datanodes);
                progress.accept(
                        "the metasrvs read /metrics %d times".formatted(status.readCount()));
                return report;
            } finally {
                datanodes.forEach(SimulatedDatanode::close);
            }
        }
    }

    /// Starts the datanodes one after the other, so that their heartbeats do not come together.
    private void start(
            LargeCatalog catalog,
            Address http,
            Transport transport,
            List<Address> metasrvs,
            List<SimulatedDatanode> datanodes)
            throws InterruptedException {
        var terms = new LeaseTerms(lease);
        var first = catalog.catalog().tables().iterator().next().table().id();
        for (var led : catalog.regions().entrySet()) {
            var datanode =
                    new SimulatedDatanode(
                            led.getKey(),
                            led.getValue(),
                            first,
                            http,
                            transport,
                            metasrvs,
                            terms,
                            clock);
            datanodes.add(datanode);
        }
        progress.accept("starting %d simulated datanodes".formatted(datanodes.size()));
        for (var datanode : datanodes) {
            datanode.start();
            clock.sleep(terms.heartbeatInterval().dividedBy(datanodes.size()));
        }
        long deadline = clock.nanosAfter(START_TIMEOUT);
        while (countWithoutLease(datanodes) > 0) {
            if (clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.TIMED_OUT,
                        "regions have no lease after %s; give --data to keep the logs of the"
                                + " metasrvs, and look there: regions=%d",
                        START_TIMEOUT,
                        countWithoutLease(datanodes));
            }
            clock.sleep(CHECK_INTERVAL);
        }
    }

    private static long countWithoutLease(List<SimulatedDatanode> datanodes) {
        long count = 0;
        for (var datanode : datanodes) {
            for (int region = 0; region < datanode.regionCount(); region++) {
                count += datanode.leaseLeft(region).isZero() ? 1 : 0;
            }
        }
        return count;
    }

    private MetasrvReport measure(
            LatencySummary plan, MetasrvGroup group, List<SimulatedDatanode> datanodes)
            throws InterruptedException {
        progress.accept("every region has its lease; warming up for " + load.warmUp());
        clock.sleep(load.warmUp());
        int leader = leader(group);
        progress.accept(
                "measuring metasrv %d, the leader, for %s".formatted(leader, load.duration()));
        var before = cpuTimes(group);
        long began = clock.nanos();
        clock.sleep(load.duration());
        long elapsed = clock.nanos() - began;
        var after = cpuTimes(group);
        double followers = 0;
        for (int i = 0; i < after.size(); i++) {
            followers += i == leader ? 0 : part(before.get(i), after.get(i), elapsed);
        }
        double leading = part(before.get(leader), after.get(leader), elapsed);
        progress.accept(load.freezes() ? "freezing the leader" : "killing the leader");
        var change = change(group, leader, datanodes);
        return new MetasrvReport(
                datanodes.size(),
                datanodes.stream().mapToInt(SimulatedDatanode::regionCount).sum(),
                leading,
                followers / (after.size() - 1),
                change,
                plan);
    }

    private static double part(Duration before, Duration after, long elapsedNanos) {
        return (double) after.minus(before).toNanos() / elapsedNanos;
    }

    private static List<Duration> cpuTimes(MetasrvGroup group) {
        var times = new ArrayList<Duration>();
        for (int i = 0; i < group.rpcs().size(); i++) {
            times.add(group.cpuTime(i));
        }
        return times;
    }

    private int leader(MetasrvGroup group) throws InterruptedException {
        long deadline = clock.nanosAfter(CHANGE_TIMEOUT);
        while (!clock.passed(deadline)) {
            var found = findLeader(group.https());
            if (found.isPresent()) {
                return found.getAsInt();
            }
            clock.sleep(CHECK_INTERVAL);
        }
        throw TerraneException.unavailable(ErrorCode.NO_METASRV_LEADER, "no metasrv leads");
    }

    private static OptionalInt findLeader(List<Address> metasrvs) throws InterruptedException {
        for (int i = 0; i < metasrvs.size(); i++) {
            try (var metrics = new MetricsClient(List.of(metasrvs.get(i)))) {
                if (metrics.read().getOrDefault("terrane_metasrv_leads", 0.0) == 1) {
                    return OptionalInt.of(i);
                }
            }
        }
        return OptionalInt.empty();
    }

    private MetasrvReport.LeaderChange change(
            MetasrvGroup group, int leader, List<SimulatedDatanode> datanodes)
            throws InterruptedException {
        if (!load.freezes()) {
            group.kill(leader);
            return awaitRenewal(datanodes);
        }
        try {
            group.freeze(leader);
            return awaitRenewal(datanodes);
        } finally {
            group.kill(leader);
        }
    }

    /// Waits until every datanode has a lease that it has requested from now on. Each heartbeat
    /// renews all leases of its datanode, so one region shows how long they last.
    private MetasrvReport.LeaderChange awaitRenewal(List<SimulatedDatanode> datanodes)
            throws InterruptedException {
        long failed = clock.nanos();
        long deadline = clock.nanosAfter(CHANGE_TIMEOUT);
        boolean[] hasLost = new boolean[datanodes.size()];
        var leastLeft = lease;
        int renewed = 0;
        while (renewed < datanodes.size() && !clock.passed(deadline)) {
            clock.sleep(LEASE_CHECK_INTERVAL);
            renewed = 0;
            for (int i = 0; i < hasLost.length; i++) {
                long now = clock.nanos();
                var left = datanodes.get(i).leaseLeft(0);
                hasLost[i] |= left.isZero();
                leastLeft = left.compareTo(leastLeft) < 0 ? left : leastLeft;
                renewed += left.isPositive() && now + left.minus(lease).toNanos() > failed ? 1 : 0;
            }
        }
        var length = Duration.ofNanos(clock.nanos() - failed);
        int lost = 0;
        for (boolean each : hasLost) {
            lost += each ? 1 : 0;
        }
        return new MetasrvReport.LeaderChange(
                length.toMillis(),
                leastLeft.toMillis(),
                lost,
                datanodes.size() - renewed,
                countWithoutLease(datanodes));
    }
}
