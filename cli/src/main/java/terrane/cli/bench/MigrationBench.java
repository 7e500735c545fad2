package terrane.cli.bench;

import terrane.cli.bench.BenchClusterOptions.BenchCluster;
import terrane.cli.bench.WriteWindows.Span;
import terrane.cli.client.AdminClient;
import terrane.cli.client.SqlClient;
import terrane.core.PeerId;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Moves one region around all datanodes while clients write to it, and measures the write gaps.
///
/// The writers' own acknowledgements give the gap of a move, because each names its epoch: it is
/// the time from a writer's last acknowledgement under the old epoch to its first under the new
/// one, for the slowest writer. For comparison the report has the time between two acknowledgements
/// of the slowest writer at moments without a move, which lie in the pauses between the moves.
///
/// Writers that send less than the cluster can take show what else a move costs: [WriteWindows]
/// compares times with a move and without. So do two equal queries, one just before and one just
/// after each move.
public final class MigrationBench {
    private static final String TABLE = "bench_migration";

    /// The time between two moves. The moment without a move is in its middle.
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final BenchCluster cluster;
    private final AdminClient admin;
    private final SqlClient sql;
    private final Clock clock;
    private final List<Move> moves = new ArrayList<>();
    private final List<Long> quietMoments = new ArrayList<>();
    private final List<Long> queriesBefore = new ArrayList<>();
    private final List<Long> queriesAfter = new ArrayList<>();
    private long failedMoves;

    /// @param beganNanos when the client asked for it
    /// @param epoch of the new leader
    /// @param fresh whether the target never had the region before
    private record Move(long beganNanos, long epoch, boolean fresh) {}

    /// What the writers do.
    ///
    /// @param rows in each request
    /// @param percent of the rows that they could write in a second; 100 for as many as possible
    record Load(int writers, int rows, int percent) {}

    MigrationBench(BenchCluster cluster, AdminClient admin, SqlClient sql) {
        this.cluster = cluster;
        this.admin = admin;
        this.sql = sql;
        this.clock = cluster.clock();
    }

    /// @param warmUp how long to write before the first move
    MigrationReport run(Duration warmUp, int migrations, Load load) throws InterruptedException {
        sql.run("DROP TABLE IF EXISTS " + TABLE + " NOW", "public");
        sql.run(createTable(TABLE, ""), "public");
        try (var writers =
                new BenchWriters(cluster.frontend(), TABLE, load.writers(), load.rows(), clock)) {
            writers.start();
            clock.sleep(warmUp.dividedBy(2));
            double rowsPerSecond = writers.measure(warmUp.dividedBy(2), clock);
            if (load.percent() < 100) {
                writers.limit(rowsPerSecond * load.percent() / 100, load.rows());
            }
            moveRegion(migrations);
            clock.sleep(PAUSE);
            writers.stop();
            return report(writers);
        }
    }

    /// The table is in append mode, because otherwise it hides rows that were written twice.
    ///
    /// @param partitions the clause, or nothing
    public static String createTable(String table, String partitions) {
        return ("CREATE TABLE %s (%s STRING, greptime_timestamp TIMESTAMP(3) TIME INDEX,"
                        + " PRIMARY KEY (%s)) %s WITH (append_mode = 'true')")
                .formatted(
                        table,
                        String.join(" STRING, ", TsbsCpuData.TAGS),
                        String.join(", ", TsbsCpuData.TAGS),
                        partitions);
    }

    private void moveRegion(int migrations) throws InterruptedException {
        var mover = new RegionMover(admin, sql, TABLE);
        var datanodes = RegionMover.datanodes(sql);
        var source = mover.leader();
        Set<PeerId> visited = new HashSet<>(Set.of(source));
        for (int i = 0; i < migrations; i++) {
            recordQuietMoment();
            var target = RegionMover.next(datanodes, source);
            queriesBefore.add(query());
            if (move(mover, source, target, visited.add(target))) {
                source = target;
                // No query runs in a window without a handover, so none must run in this one.
                clock.sleep(Duration.ofNanos(WriteWindows.WINDOW_NANOS));
                queriesAfter.add(query());
            } else {
                failedMoves++;
                source = mover.leader();
            }
        }
    }

    /// Returns how long a query takes that reads the rows of one host.
    private long query() throws InterruptedException {
        long began = clock.nanos();
        sql.query("SELECT max(usage_user) FROM " + TABLE + " WHERE hostname = 'host_0'");
        return clock.nanos() - began;
    }

    private void recordQuietMoment() throws InterruptedException {
        clock.sleep(PAUSE.dividedBy(2));
        quietMoments.add(clock.nanos());
        clock.sleep(PAUSE.dividedBy(2));
    }

    /// @return whether the region is on the target
    private boolean move(RegionMover mover, PeerId source, PeerId target, boolean fresh)
            throws InterruptedException {
        long began = clock.nanos();
        var id = mover.move(source, target);
        if (id.isEmpty()) {
            return false;
        }
        var procedure = mover.await(id.get(), clock);
        var epoch = procedure.json().path("certificate").path("target_epoch");
        moves.add(new Move(began, epoch.asLong(0), fresh));
        return procedure.isDone();
    }

    private MigrationReport report(BenchWriters writers) throws InterruptedException {
        var timelines = writers.timelines();
        var gaps = WriteGaps.byEpoch(timelines);
        var fresh = new ArrayList<Long>();
        var others = new ArrayList<Long>();
        for (var move : moves) {
            var gap = gaps.get(move.epoch());
            if (gap != null) {
                (move.fresh() ? fresh : others).add(gap);
            }
        }
        return new MigrationReport(
                windows(timelines),
                new MigrationReport.Queries(
                        LatencySummary.of(queriesBefore), LatencySummary.of(queriesAfter)),
                LatencySummary.of(others),
                LatencySummary.of(WriteGaps.around(quietMoments, timelines)),
                LatencySummary.of(fresh),
                LatencySummary.of(writers.latencyNanos()),
                moves.size(),
                failedMoves,
                writers.count(sql, TABLE));
    }

    /// A move lasts until the last writer has been acknowledged by the new leader.
    private MigrationReport.Windows windows(List<AckTimeline> timelines) {
        var ends = WriteGaps.lastArrivals(timelines);
        var moving = new ArrayList<Span>();
        for (var move : moves) {
            var end = ends.get(move.epoch());
            if (end != null) {
                moving.add(new Span(move.beganNanos(), end));
            }
        }
        var quiet =
                quietMoments.stream()
                        .map(at -> new Span(at, at + PAUSE.dividedBy(2).toNanos()))
                        .toList();
        return new MigrationReport.Windows(
                WriteWindows.of(moving, timelines),
                WriteWindows.of(quiet, timelines),
                LatencySummary.of(WriteGaps.inWindows(WriteGaps.handovers(timelines), timelines)),
                LatencySummary.of(WriteGaps.inWindows(quietMoments, timelines)));
    }
}
