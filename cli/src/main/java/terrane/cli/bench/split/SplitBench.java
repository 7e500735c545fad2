package terrane.cli.bench.split;

import terrane.cli.bench.BenchClusterOptions.BenchCluster;
import terrane.cli.bench.BenchWriters;
import terrane.cli.bench.LatencySummary;
import terrane.cli.bench.MigrationBench;
import terrane.cli.bench.RegionMover;
import terrane.cli.client.AdminClient;
import terrane.cli.client.ProcedureView;
import terrane.cli.client.RepartitionRequest;
import terrane.cli.client.SqlClient;
import terrane.core.ErrorCode;
import terrane.core.PeerId;
import terrane.core.TerraneException;
import terrane.core.migration.MigrationPlan;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Moves the only region of a table, splits it and merges the halves, round after round, while
/// clients write. All three are measured in the same way and under the same load.
public final class SplitBench {
    private static final String TABLE = "bench_split";

    /// Before and after each procedure. The writers meet its last change of leader in this time.
    private static final Duration PAUSE = Duration.ofMillis(200);

    private static final MigrationPlan.Limits LIMITS =
            new MigrationPlan.Limits(Duration.ofMinutes(1), Optional.empty(), false);

    /// @param tableRounds after how many rounds the table is counted and replaced
    /// @param rows in each request
    /// @param percent of the rows that the writers could write in a second
    /// @param warmUp how long they write as much as they can, before the first round
    public record Plan(
            int rounds, int tableRounds, int writers, int rows, int percent, Duration warmUp) {}

    private enum Kind {
        MIGRATION,
        SPLIT,
        MERGE
    }

    /// A procedure that has succeeded.
    ///
    /// @param endedNanos when the benchmark saw that
    private record Step(Kind kind, String id, long beganNanos, long endedNanos) {}

    /// The gaps of a step in nanoseconds, as [SplitReport] describes them; 0 if there was none.
    private record Sample(Kind kind, long atChange, long longest, long reported) {}

    private final BenchCluster cluster;
    private final AdminClient admin;
    private final SqlClient sql;
    private final Clock clock;
    private final Plan plan;
    private final List<Sample> samples = new ArrayList<>();
    private final List<Long> quiet = new ArrayList<>();
    private BenchWriters.RowCount count = new BenchWriters.RowCount(0, 0, 0, 0, "");
    private String failure = "";
    private int rounds;
    private long roundRows;
    private long roundNanos;

    private SplitBench(BenchCluster cluster, AdminClient admin, SqlClient sql, Plan plan) {
        this.cluster = cluster;
        this.admin = admin;
        this.sql = sql;
        this.clock = cluster.clock();
        this.plan = plan;
    }

    /// Ends early at the first fault, and then keeps the table.
    ///
    /// @param progress receives a line now and then
    public static SplitReport run(BenchCluster cluster, Plan plan, Consumer<String> progress)
            throws InterruptedException {
        if (cluster.metasrvs().isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "with --frontend, name the cluster's metasrvs too: --metasrv"
                            + " host:port,host:port");
        }
        try (var admin = new AdminClient(cluster.metasrvs(), cluster.clock());
                var sql = new SqlClient(cluster.frontend())) {
            return new SplitBench(cluster, admin, sql, plan).measure(progress);
        }
    }

    private SplitReport measure(Consumer<String> progress) throws InterruptedException {
        var datanodes = RegionMover.datanodes(sql);
        if (datanodes.size() < 2) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "splits are compared with migrations, which need two datanodes or more:"
                            + " datanodes=%d",
                    datanodes.size());
        }
        double maxRate = measureMaxRate();
        while (rounds < plan.rounds() && isClean()) {
            progress.accept("round %d of %d".formatted(rounds + 1, plan.rounds()));
            runTable(maxRate * plan.percent() / 100, datanodes);
        }
        if (isClean()) {
            dropTable();
        }
        return new SplitReport(
                maxRate,
                roundRows * 1e9 / Math.max(1, roundNanos),
                rounds,
                failure,
                gaps(Sample::atChange),
                gaps(Sample::longest),
                gaps(Sample::reported),
                LatencySummary.of(quiet),
                count);
    }

    private boolean isClean() {
        return failure.isEmpty() && SplitReport.isClean(count);
    }

    private void dropTable() throws InterruptedException {
        sql.run("DROP TABLE IF EXISTS " + TABLE + " NOW", "public");
    }

    private BenchWriters newTable() throws InterruptedException {
        dropTable();
        sql.run(MigrationBench.createTable(TABLE, ""), "public");
        return new BenchWriters(cluster.frontend(), TABLE, plan.writers(), plan.rows(), clock);
    }

    /// The first request adds the fields to the table. Each request ends in time.
    private void start(BenchWriters writers) throws InterruptedException {
        writers.start();
        while (writers.rows() == 0 && writers.failedRequests() == 0) {
            clock.sleep(PAUSE.dividedBy(10));
        }
    }

    private double measureMaxRate() throws InterruptedException {
        try (var writers = newTable()) {
            start(writers);
            clock.sleep(plan.warmUp().dividedBy(2));
            double rate;
            do {
                rate = writers.measure(plan.warmUp().dividedBy(2), clock);
            } while (rate == 0 && writers.failedRequests() == 0);
            writers.stop();
            count = count.plus(writers.count(sql, TABLE));
            return rate;
        }
    }

    private void runTable(double rowsPerSecond, NavigableSet<Long> datanodes)
            throws InterruptedException {
        try (var writers = newTable()) {
            if (plan.percent() < 100) {
                writers.limit(rowsPerSecond, plan.rows());
            }
            start(writers);
            var steps = new ArrayList<Step>();
            var pauses = new ArrayList<Long>();
            long began = clock.nanos();
            long rowsBefore = writers.rows();
            int end = Math.min(plan.rounds(), rounds + plan.tableRounds());
            clock.sleep(PAUSE);
            while (rounds < end && failure.isEmpty()) {
                var mover = new RegionMover(admin, sql, TABLE);
                var source = mover.leader();
                pauses.add(clock.nanos());
                clock.sleep(PAUSE);
                runRound(mover, source, RegionMover.next(datanodes, source), steps);
            }
            roundRows += writers.rows() - rowsBefore;
            roundNanos += clock.nanos() - began;
            writers.stop();
            count = count.plus(writers.count(sql, TABLE));
            pauses.forEach(from ->
                    quiet.add(writers.longestGap(from, from + PAUSE.dividedBy(2).toNanos())));
            var procedures = admin.procedures();
            steps.forEach(step -> samples.add(sample(step, writers, procedures)));
        }
    }

    private void runRound(RegionMover mover, PeerId source, PeerId target, List<Step> steps)
            throws InterruptedException {
        var moved =
                perform(
                        Kind.MIGRATION,
                        mover,
                        steps,
                        () ->
                                mover.move(source, target)
                                        .orElseThrow(() ->
                                                TerraneException.rejected(
                                                        ErrorCode.ALREADY_MIGRATING,
                                                        "something else has moved the region; turn"
                                                                + " the balancer off")));
        if (moved.isEmpty()) {
            return;
        }
        var split =
                perform(
                        Kind.SPLIT,
                        mover,
                        steps,
                        () ->
                                admin.repartition(
                                        RepartitionRequest.split(mover.region().toString()),
                                        LIMITS));
        if (split.isEmpty()) {
            return;
        }
        var halves = split.get().children();
        var merge =
                RepartitionRequest.merge(halves.getFirst().toString(), halves.getLast().toString());
        if (perform(Kind.MERGE, mover, steps, () -> admin.repartition(merge, LIMITS)).isPresent()) {
            rounds++;
        }
    }

    @FunctionalInterface
    private interface Submission {
        /// Returns the id of the procedure.
        String submit() throws InterruptedException;
    }

    /// @return the procedure as it ended; empty if it has failed
    private Optional<ProcedureView> perform(
            Kind kind, RegionMover mover, List<Step> steps, Submission submission)
            throws InterruptedException {
        long began = clock.nanos();
        ProcedureView ended;
        try {
            ended = mover.await(submission.submit(), clock);
        } catch (TerraneException e) {
            failure = "%s: %s".formatted(kind.name().toLowerCase(Locale.ROOT), e.text());
            return Optional.empty();
        }
        if (!ended.isDone() || !ended.agreed().orElse(true)) {
            failure = ended.json().toString();
            return Optional.empty();
        }
        steps.add(new Step(kind, ended.id(), began, clock.nanos()));
        clock.sleep(PAUSE);
        return Optional.of(ended);
    }

    private static Sample sample(Step step, BenchWriters writers, List<ProcedureView> procedures) {
        double reportedMillis =
                procedures.stream()
                        .filter(each -> each.id().equals(step.id()))
                        .flatMap(own ->
                                Stream.concat(Stream.of(own), own.movesAmong(procedures).stream()))
                        .flatMap(each -> each.writeGapMillis().stream())
                        .reduce(0.0, Math::max);
        long atChange =
                writers.longestGapAtLeaderChange(
                        step.beganNanos(), step.endedNanos() + PAUSE.toNanos());
        return new Sample(
                step.kind(),
                atChange,
                Math.max(atChange, writers.longestGap(step.beganNanos(), step.endedNanos())),
                Math.round(reportedMillis * 1e6));
    }

    private SplitReport.Gaps gaps(ToLongFunction<Sample> gap) {
        return SplitReport.Gaps.of(
                summary(Kind.MIGRATION, gap), summary(Kind.SPLIT, gap), summary(Kind.MERGE, gap));
    }

    private LatencySummary summary(Kind kind, ToLongFunction<Sample> gap) {
        return LatencySummary.of(
                samples.stream()
                        .filter(sample -> sample.kind() == kind)
                        .mapToLong(gap)
                        .filter(nanos -> nanos > 0)
                        .boxed()
                        .toList());
    }
}
