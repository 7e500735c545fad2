package terrane.sim;

import static terrane.sim.cluster.FaultKind.*;
import static terrane.sim.cluster.FaultKind.REPARTITION;

import terrane.sim.cluster.FaultKind;
import terrane.sim.cluster.SimCluster.Shape;
import terrane.sim.cluster.SimulationRun;
import terrane.sim.cluster.SimulationRun.Scenario;
import terrane.sim.world.SimRandom;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The scenarios: which faults a simulated cluster meets, and for how long. Each runs until every
/// kind of fault has been injected.
public final class Scenarios {
    private static final Duration LONG = Duration.ofSeconds(25);

    public static final Scenario CALM =
            new Scenario("calm", Set.of(), Duration.ofSeconds(5), Shape.USUAL);
    public static final Scenario MOVES = scenario("moves", MIGRATE);
    public static final Scenario CRASHES =
            scenario("crashes", MIGRATE, KILL_DATANODE, KILL_METASRV, KILL_FRONTEND, KILL_ANYWHERE);
    public static final Scenario PAUSES =
            scenario(
                    "pauses",
                    MIGRATE,
                    PAUSE_DATANODE,
                    PAUSE_METASRV,
                    PAUSE_FRONTEND,
                    PAUSE_ANYWHERE,
                    SUSPEND,
                    CLOCK_DRIFT);
    public static final Scenario NETWORK =
            scenario(
                    "network",
                    MIGRATE,
                    CUT_BOTH_WAYS,
                    CUT_ONE_WAY,
                    SPLIT,
                    BREAK_CONNECTION,
                    SLOW_NETWORK);
    public static final Scenario METASRV =
            scenario("metasrv", MIGRATE, DEPOSE_METASRV, RAFT_UNKNOWN, KILL_METASRV, PAUSE_METASRV);
    public static final Scenario LOG =
            scenario("log", MIGRATE, BROKER_DOWN, BROKER_SLOW, BROKER_CUT, LOG_GAPS, KILL_DATANODE);
    public static final Scenario STORAGE =
            scenario("storage", MIGRATE, STORAGE_FAULTS, STORAGE_DOWN, STORAGE_SLOW, KILL_DATANODE);

    public static final Scenario LEASES =
            scenario("leases", MIGRATE, LOSE_LEASE, SPLIT, PAUSE_ANYWHERE, DEPOSE_METASRV);

    /// Long enough for the log to be pruned.
    public static final Scenario PRUNING =
            new Scenario(
                    "pruning",
                    EnumSet.of(
                            MIGRATE,
                            COMPACT,
                            KILL_DATANODE,
                            STORAGE_SLOW,
                            LOG_GAPS,
                            PAUSE_DATANODE),
                    Duration.ofSeconds(100),
                    Shape.USUAL);

    /// Only their age has rows flushed, while their regions keep changing hands.
    private static final Scenario AGING =
            new Scenario(
                    "aging",
                    Set.of(MIGRATE, KILL_DATANODE),
                    Duration.ofSeconds(60),
                    Shape.USUAL.aging(Duration.ofSeconds(12)));

    /// The log is pruned behind idle regions, which move, fail over and are written again.
    private static final Scenario IDLING = idling("idling", Shape.USUAL, PAUSE_ANYWHERE);

    /// The scenarios of flushes by age and of idle regions.
    public static final List<Scenario> BY_AGE =
            List.of(
                    AGING,
                    IDLING,
                    idling("idling-followed", Shape.FOLLOWED, STORAGE_SLUGGISH),
                    idling("idling-drifting", Shape.READING_BACK, CLOCK_DRIFT_TOO_LARGE));

    private static final List<Scenario> BASIC =
            List.of(MOVES, CRASHES, PAUSES, NETWORK, METASRV, LOG, STORAGE, PRUNING, LEASES);

    /// Kinds that only [TargetedScenarios] use: they break an assumption, or need a scenario that
    /// brings about their moment.
    private static final Set<FaultKind> TARGETED_ONLY =
            Set.of(
                    REPARTITION,
                    CANCEL,
                    SNAPSHOT,
                    DRAIN,
                    RESTART_DATANODE,
                    RECREATE_TABLE,
                    UNREADABLE_RECORD,
                    CLOCK_DRIFT_TOO_LARGE,
                    KILL_AFTER_FENCE,
                    FENCE_UNACKNOWLEDGED,
                    FENCE_LATE,
                    METASRV_LEADER_UNAWARE,
                    APPEND_AFTER_LEASE,
                    STORAGE_CUT,
                    STORAGE_SLUGGISH);

    private static final String MIXED = "mixed";
    private static final String READING_BACK = "-reading-back";
    private static final String FOLLOWED = "-followed";
    private static final String NUMBERED = "-numbered";
    private static final String REPARTITIONING = "-repartitioning";
    private static final int MIXED_KINDS = 7;

    /// Nine basic scenarios and two mixed ones take turns.
    private static final int TURNS = 11;

    private Scenarios() {}

    /// Data files are merged in all of them.
    private static Scenario scenario(String name, FaultKind... kinds) {
        var all = EnumSet.of(COMPACT, kinds);
        return new Scenario(name, all, LONG, Shape.USUAL);
    }

    private static Scenario idling(String name, Shape shape, FaultKind kind) {
        return new Scenario(
                name,
                Set.of(MIGRATE, KILL_DATANODE, LOSE_LEASE, STORAGE_FAULTS, kind),
                Duration.ofSeconds(70),
                shape.aging(Duration.ofSeconds(4)));
    }

    /// Returns the scenario of a seed.
    public static Scenario of(long seed) {
        int turn = (int) Math.floorMod(seed, (long) TURNS);
        return turn < BASIC.size() ? BASIC.get(turn) : mixed(seed);
    }

    /// Returns the scenario of a seed, for a cluster with `datanode.ack=readback`.
    public static Scenario readingBack(long seed) {
        return readingBack(of(seed));
    }

    static Scenario readingBack(Scenario usual) {
        return new Scenario(
                usual.name() + READING_BACK, usual.kinds(), usual.faults(), Shape.READING_BACK);
    }

    /// Returns the scenario of a seed, for a cluster whose regions all have a follower.
    public static Scenario followed(long seed) {
        var usual = of(seed);
        return new Scenario(usual.name() + FOLLOWED, usual.kinds(), usual.faults(), Shape.FOLLOWED);
    }

    /// Returns the scenario of a seed, for a cluster whose records name series by numbers. Usual
    /// clusters, those with followers and those that read back take turns.
    public static Scenario numbered(long seed) {
        return numbered(
                switch (Math.floorMod(seed, 3)) {
                    case 0 -> of(seed);
                    case 1 -> followed(seed);
                    default -> readingBack(seed);
                });
    }

    static Scenario numbered(Scenario usual) {
        return new Scenario(
                usual.name() + NUMBERED, usual.kinds(), usual.faults(), usual.shape().numbering());
    }

    /// As [#numbered(long)], with frontends that send the numbers. Under every other seed, regions
    /// split and merge.
    public static Scenario byNumber(long seed) {
        return byNumber(seed % 2 == 0 ? numbered(seed) : repartitioning(numbered(seed)));
    }

    private static Scenario byNumber(Scenario usual) {
        return new Scenario(
                usual.name() + SimulationRun.BY_NUMBER,
                usual.kinds(),
                usual.faults(),
                usual.shape().numbering());
    }

    /// Migrations, compactions, and five other kinds of fault that the seed selects.
    public static Scenario mixed(long seed) {
        var random = new SimRandom(seed);
        var kinds = EnumSet.of(MIGRATE, COMPACT);
        var others =
                EnumSet.complementOf(kinds).stream()
                        .filter(kind -> !TARGETED_ONLY.contains(kind))
                        .toList();
        while (kinds.size() < MIXED_KINDS) {
            kinds.add(random.pick(others));
        }
        return new Scenario(MIXED, kinds, LONG, Shape.USUAL);
    }

    /// Returns the scenario of a seed, in which regions also split and merge. The kinds of cluster
    /// take turns.
    public static Scenario repartitioning(long seed) {
        return repartitioning(
                switch (Math.floorMod(seed, 4)) {
                    case 0 -> of(seed);
                    case 1 -> followed(seed);
                    case 2 -> readingBack(seed);
                    default -> numbered(of(seed));
                });
    }

    static Scenario repartitioning(Scenario usual) {
        var kinds = EnumSet.of(REPARTITION);
        kinds.addAll(usual.kinds());
        return new Scenario(
                usual.name() + REPARTITIONING, kinds, usual.faults(), usual.shape().cleaningSoon());
    }

    /// As [#repartitioning(long)], with a log that has partitions by batch.
    public static Scenario byBatch(long seed) {
        return byBatch(repartitioning(seed));
    }

    private static Scenario byBatch(Scenario usual) {
        return new Scenario(
                usual.name() + SimulationRun.BY_BATCH,
                usual.kinds(),
                usual.faults(),
                usual.shape());
    }

    /// Returns the scenario of a seed, in which clients also read from followers. Under every other
    /// seed, regions split and merge.
    public static Scenario readingFollowers(long seed) {
        var reading = readingFollowers(of(seed));
        return seed % 2 == 0 ? reading : repartitioning(reading);
    }

    /// Files are deleted soon, so that a follower with an old manifest would miss them.
    private static Scenario readingFollowers(Scenario usual) {
        return new Scenario(
                usual.name() + SimulationRun.READING_FOLLOWERS,
                usual.kinds(),
                usual.faults(),
                Shape.FOLLOWED.cleaningSoon());
    }

    public static Scenario named(String name, long seed) {
        if (name.endsWith(SimulationRun.BY_BATCH)) {
            return byBatch(
                    named(
                            name.substring(0, name.length() - SimulationRun.BY_BATCH.length()),
                            seed));
        }
        if (name.endsWith(SimulationRun.READING_FOLLOWERS)) {
            int usual = name.length() - SimulationRun.READING_FOLLOWERS.length();
            return readingFollowers(named(name.substring(0, usual), seed));
        }
        if (name.endsWith(REPARTITIONING)) {
            return repartitioning(
                    named(name.substring(0, name.length() - REPARTITIONING.length()), seed));
        }
        if (name.endsWith(SimulationRun.BY_NUMBER)) {
            return byNumber(
                    named(
                            name.substring(0, name.length() - SimulationRun.BY_NUMBER.length()),
                            seed));
        }
        if (name.endsWith(NUMBERED)) {
            return numbered(named(name.substring(0, name.length() - NUMBERED.length()), seed));
        }
        if (name.endsWith(READING_BACK)) {
            int usual = name.length() - READING_BACK.length();
            return readingBack(named(name.substring(0, usual), seed));
        }
        return name.equals(MIXED)
                ? mixed(seed)
                : Stream.of(
                                List.of(CALM, TargetedScenarios.DRIFTING),
                                BASIC,
                                BY_AGE,
                                TargetedScenarios.ALL)
                        .flatMap(List::stream)
                        .filter(scenario -> scenario.name().equals(name))
                        .findFirst()
                        .orElseThrow(
                                () -> new IllegalArgumentException("unknown scenario " + name));
    }
}
