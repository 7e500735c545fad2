package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.sim.table.Fault.CUT;
import static terrane.sim.table.Fault.DEAF;
import static terrane.sim.table.Fault.MUTE;
import static terrane.sim.table.Fault.PAUSE_LONG;
import static terrane.sim.table.Fault.RESTART;
import static terrane.sim.table.FaultMoment.CATCHING_UP;
import static terrane.sim.table.FaultMoment.FENCE_SENT;
import static terrane.sim.table.FaultMoment.OPENING;
import static terrane.sim.table.FaultMoment.RECLAIMING;
import static terrane.sim.table.FaultTarget.BROKER;
import static terrane.sim.table.FaultTarget.FRONTEND;
import static terrane.sim.table.FaultTarget.METASRV_FOLLOWER;
import static terrane.sim.table.FaultTarget.METASRV_LEADER;
import static terrane.sim.table.FaultTarget.SOURCE;
import static terrane.sim.table.FaultTarget.TARGET;

import terrane.e2e.load.Load;
import terrane.sim.table.ExpectedEnds;
import terrane.sim.table.FaultCase;
import terrane.sim.table.MigrationEnd;
import terrane.sim.table.RealProcessResult;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Runs cells of the fault table with real processes, one after the other under one load.
final class RealProcessCases {
    /// These run with every build: faults of both ends of a migration, the metasrv leader and the
    /// broker.
    static final List<FaultCase> ALWAYS =
            List.of(
                    new FaultCase(FENCE_SENT, SOURCE, RESTART),
                    new FaultCase(FENCE_SENT, SOURCE, PAUSE_LONG),
                    new FaultCase(FENCE_SENT, TARGET, RESTART),
                    new FaultCase(FENCE_SENT, METASRV_LEADER, RESTART),
                    new FaultCase(FENCE_SENT, BROKER, RESTART));

    /// These run only in the soak.
    static final List<FaultCase> SOAK =
            List.of(
                    new FaultCase(OPENING, TARGET, RESTART),
                    new FaultCase(OPENING, METASRV_LEADER, RESTART),
                    new FaultCase(CATCHING_UP, SOURCE, RESTART),
                    new FaultCase(CATCHING_UP, TARGET, PAUSE_LONG),
                    new FaultCase(RECLAIMING, TARGET, RESTART),
                    new FaultCase(RECLAIMING, METASRV_LEADER, RESTART),
                    new FaultCase(OPENING, SOURCE, RESTART),
                    new FaultCase(OPENING, METASRV_LEADER, PAUSE_LONG),
                    new FaultCase(CATCHING_UP, METASRV_LEADER, RESTART),
                    new FaultCase(OPENING, TARGET, PAUSE_LONG),
                    new FaultCase(OPENING, SOURCE, PAUSE_LONG),
                    new FaultCase(OPENING, BROKER, RESTART),
                    new FaultCase(OPENING, BROKER, PAUSE_LONG),
                    new FaultCase(OPENING, FRONTEND, RESTART),
                    new FaultCase(CATCHING_UP, SOURCE, PAUSE_LONG),
                    new FaultCase(CATCHING_UP, TARGET, RESTART),
                    new FaultCase(CATCHING_UP, METASRV_LEADER, PAUSE_LONG),
                    new FaultCase(CATCHING_UP, METASRV_FOLLOWER, RESTART),
                    new FaultCase(CATCHING_UP, BROKER, RESTART),
                    new FaultCase(CATCHING_UP, FRONTEND, RESTART),
                    new FaultCase(FENCE_SENT, TARGET, PAUSE_LONG),
                    new FaultCase(FENCE_SENT, METASRV_LEADER, PAUSE_LONG),
                    new FaultCase(FENCE_SENT, METASRV_FOLLOWER, PAUSE_LONG),
                    new FaultCase(FENCE_SENT, BROKER, PAUSE_LONG),
                    new FaultCase(FENCE_SENT, FRONTEND, RESTART),
                    new FaultCase(RECLAIMING, TARGET, PAUSE_LONG),
                    new FaultCase(RECLAIMING, BROKER, RESTART));

    /// These cut the network, and so need a network namespace for each process.
    static final List<FaultCase> CUTS =
            List.of(
                    new FaultCase(CATCHING_UP, SOURCE, CUT),
                    new FaultCase(CATCHING_UP, TARGET, MUTE),
                    new FaultCase(FENCE_SENT, SOURCE, CUT),
                    new FaultCase(FENCE_SENT, SOURCE, MUTE),
                    new FaultCase(FENCE_SENT, TARGET, CUT),
                    new FaultCase(FENCE_SENT, METASRV_LEADER, CUT),
                    new FaultCase(FENCE_SENT, METASRV_LEADER, DEAF),
                    new FaultCase(RECLAIMING, TARGET, MUTE));

    private final StagedFaults faults;
    private final Load load;
    private final Map<FaultCase, MigrationEnd> ended = new LinkedHashMap<>();

    RealProcessCases(StagedFaults faults, Load load) {
        this.faults = faults;
        this.load = load;
    }

    /// Injects the fault, waits until the cluster has recovered, and checks what the clients saw
    /// and how the migration ended.
    void run(FaultCase cell) throws Exception {
        long began = System.nanoTime();
        var end = faults.inject(cell, ended.size() % 4);
        if (isNoticedByClients(cell)) {
            load.allowOutage(began);
        }
        load.awaitProgress();
        load.check();
        var took = Duration.ofNanos(System.nanoTime() - began);
        System.out.printf("%s: %s, recovered after %d ms%n", cell, end, took.toMillis());
        assertThat(end).as("%s", cell).isIn(expectedEnds(cell));
        ended.put(cell, end);
    }

    /// To hold a migration in HandingOver, the test stops the broker. That alone can make the
    /// metasrv reclaim the region.
    private static Set<MigrationEnd> expectedEnds(FaultCase cell) {
        var ends = EnumSet.copyOf(ExpectedEnds.of(cell));
        if (cell.moment() == FENCE_SENT) {
            ends.add(MigrationEnd.RECLAIMED);
        }
        return ends;
    }

    /// There is one frontend and one broker. Clients notice when either fails, or when another
    /// process is cut off from them.
    private static boolean isNoticedByClients(FaultCase cell) {
        return cell.role() == BROKER || cell.role() == FRONTEND || CUTS.contains(cell);
    }

    /// Saves the results for `docs/testing/fault-table.md`, if the document is to be written.
    void save() throws IOException {
        RealProcessResult.save(ended);
    }
}
