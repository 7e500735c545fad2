package terrane.sim;

import static terrane.sim.cluster.FaultKind.*;

import terrane.sim.cluster.FaultKind;
import terrane.sim.cluster.SimCluster.Shape;
import terrane.sim.cluster.SimulationRun;
import terrane.sim.cluster.SimulationRun.Scenario;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Scenarios that bring about certain moments more often than the basic ones do. Each was made for
/// a safety check: see `docs/testing/mutations.md`.
final class TargetedScenarios {
    private static final Duration LONG = Duration.ofSeconds(40);

    /// Appends are in flight when the lease expires.
    private static final Scenario EXPIRING = scenario("expiring", MIGRATE, APPEND_AFTER_LEASE);

    /// Fences take long, and their acknowledgements are lost.
    private static final Scenario PASSING =
            scenario("passing", MIGRATE, BROKER_SLOW, FENCE_UNACKNOWLEDGED);

    /// Leaders are killed as soon as they have fenced, and come back as another incarnation.
    private static final Scenario ENDING =
            scenario("ending", MIGRATE, KILL_AFTER_FENCE, KILL_DATANODE, SLOW_NETWORK);

    /// Replies take long, and leases are not renewed.
    private static final Scenario LATE = scenario("late", MIGRATE, LOSE_LEASE, SLOW_NETWORK, SPLIT);

    /// Records of former leaders, fences too, land while a successor reads a slow log.
    private static final Scenario STALE =
            scenario("stale", MIGRATE, LOSE_LEASE, BROKER_SLOW, FENCE_LATE);

    /// A deposed metasrv does not know yet that another one leads.
    private static final Scenario UNAWARE = scenario("unaware", MIGRATE, METASRV_LEADER_UNAWARE);

    /// Writes of several clients share a record, whose reply may be lost.
    private static final Scenario COALESCING =
            scenario(SimulationRun.COALESCING, MIGRATE, KILL_DATANODE, BREAK_CONNECTION);

    /// Flushes are in progress while regions move.
    private static final Scenario FLUSHES = flushing("flushes", MIGRATE, STORAGE_SLUGGISH);

    /// Leaders without a lease flush rows that no client will see acknowledged.
    private static final Scenario CLAIMS =
            flushing("claims", MIGRATE, LOSE_LEASE, PAUSE_DATANODE, STORAGE_SLUGGISH);

    /// Long enough for the log to be pruned and for expired files to be dropped, which a datanode
    /// does once a minute. Targets have to wait for the manifest.
    private static final Scenario PRUNED =
            new Scenario(
                    "pruned",
                    Set.of(MIGRATE, STORAGE_CUT),
                    Duration.ofSeconds(100),
                    Shape.FLUSHING);

    /// Snapshots keep files that merges replace, while datanodes delete what no region needs.
    private static final Scenario SNAPSHOTS =
            new Scenario(
                    "snapshots",
                    Set.of(MIGRATE, COMPACT, SNAPSHOT, KILL_DATANODE, STORAGE_FAULTS),
                    LONG,
                    Shape.CLEANING);

    /// Clocks run up to a third too fast or too slow, and leaders are cut off for a while.
    static final Scenario DRIFTING =
            scenario("drifting", MIGRATE, CLOCK_DRIFT_TOO_LARGE, APPEND_AFTER_LEASE);

    /// A table is created and dropped again and again, and migrations are cancelled.
    static final Scenario RECREATED =
            scenario(
                    "recreated",
                    MIGRATE,
                    CANCEL,
                    RECREATE_TABLE,
                    KILL_DATANODE,
                    RAFT_UNKNOWN,
                    BREAK_CONNECTION,
                    STORAGE_SLUGGISH);

    /// An unreadable record stops a region, until an operator gives the record up.
    private static final Scenario UNREADABLE = scenario("unreadable", MIGRATE, UNREADABLE_RECORD);

    /// The same, with a follower for each region and changes of the metasrv leader.
    private static final Scenario UNREADABLE_FOLLOWED =
            new Scenario(
                    "unreadable-followed",
                    Set.of(MIGRATE, UNREADABLE_RECORD, DEPOSE_METASRV),
                    LONG,
                    Shape.FOLLOWED);

    /// Datanodes are drained and restarted while leaders, targets and metasrvs die.
    private static final Scenario DRAINS =
            scenario(
                    "drains",
                    DRAIN,
                    RESTART_DATANODE,
                    KILL_DATANODE,
                    KILL_METASRV,
                    DEPOSE_METASRV,
                    PAUSE_DATANODE);

    /// The same with a follower for each region, and migrations that operators order meanwhile.
    private static final Scenario DRAINS_FOLLOWED =
            new Scenario(
                    "drains-followed",
                    Set.of(MIGRATE, DRAIN, RESTART_DATANODE, KILL_ANYWHERE),
                    LONG,
                    Shape.FOLLOWED);

    /// All but [#DRIFTING], which breaks the assumption about clocks.
    static final List<Scenario> ALL =
            List.of(
                    EXPIRING,
                    PASSING,
                    ENDING,
                    LATE,
                    STALE,
                    UNAWARE,
                    COALESCING,
                    FLUSHES,
                    CLAIMS,
                    PRUNED,
                    SNAPSHOTS,
                    RECREATED,
                    UNREADABLE,
                    UNREADABLE_FOLLOWED,
                    DRAINS,
                    DRAINS_FOLLOWED);

    private TargetedScenarios() {}

    private static Scenario scenario(String name, FaultKind... kinds) {
        return new Scenario(name, Set.of(kinds), LONG, Shape.USUAL);
    }

    private static Scenario flushing(String name, FaultKind... kinds) {
        return new Scenario(name, Set.of(kinds), LONG, Shape.FLUSHING);
    }
}
