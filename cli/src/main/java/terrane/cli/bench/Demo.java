package terrane.cli.bench;

import terrane.cli.client.AdminClient;
import terrane.cli.client.ProcedureView;
import terrane.cli.client.RepartitionRequest;
import terrane.cli.client.SqlClient;
import terrane.cli.command.MigrationWatch;
import terrane.cli.command.ProcedurePrinter;
import terrane.cli.command.RepartitionPrinter;
import terrane.cli.local.LocalCluster;
import terrane.cli.output.Screen;
import terrane.core.ErrorCode;
import terrane.core.PeerId;
import terrane.core.TerraneException;
import terrane.core.migration.MigrationPlan;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Writes to a cluster without pause, moves a region of it back and forth, and splits it.
///
/// The first move in a JVM loads and links some 230 classes in all three roles, many of them while
/// writers wait. So the demo rehearses with another table, in pauses that it makes anyway.
final class Demo {
    /// A rehearsal does not begin in a shorter pause, because it would still run after it.
    private static final Duration REHEARSAL_TIMEOUT = Duration.ofSeconds(1);

    /// More would only take processor time from the JIT compiler.
    private static final int REHEARSED_MOVES_MAX = 4;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /// The first rows create the tables; on a busy machine that takes some seconds.
    private static final Duration FIRST_ROWS_TIMEOUT = Duration.ofSeconds(60);

    private final LocalCluster cluster;
    private final Screen screen;
    private final Clock clock;
    private final int moves;
    private final Duration writeTime;

    /// The last move of the rehearsal, as it was when the demo stopped waiting for it.
    private Optional<ProcedureView> rehearsal = Optional.empty();

    /// @param writeTime how long to write between the moves, all pauses together
    Demo(LocalCluster cluster, Screen screen, int moves, Duration writeTime) {
        this.cluster = cluster;
        this.screen = screen;
        this.clock = cluster.clock();
        this.moves = moves;
        this.writeTime = writeTime;
    }

    DemoReport run() throws InterruptedException {
        var frontend = cluster.shape().frontendHttp();
        try (var sql = new SqlClient(frontend);
                var admin = new AdminClient(cluster.shape().metasrvHttps(), clock);
                var writers = DemoWriters.start(frontend, clock)) {
            long began = clock.nanos();
            awaitFirstRows(writers);
            var mover = new RegionMover(admin, sql, DemoWriters.CPU_TABLE);
            screen.line(
                    "writing to the tables cpu (generated load) and machine (this machine's"
                            + " metrics)");
            screen.line(
                    "moves and splits are rehearsed with a third table, so that the JVM has loaded"
                            + " their code");
            screen.line("moving region %s of the table cpu".formatted(mover.region()));
            var watch = new MigrationWatch(admin, screen, clock);
            var rehearsed = new RegionMover(admin, sql, DemoWriters.REHEARSAL_TABLE);
            var ended = moveRegion(mover, rehearsed, watch, writers);
            var splits = new ArrayList<ProcedureView>();
            if (admin.canRepartition()) {
                splits.add(splitRegion(admin, mover, rehearsed, watch, writers));
            } else {
                showWrites(writers, pauseDeadline());
                screen.line("no split: the cluster in this folder needs 'terrane upgrade' first");
            }
            writers.stop();
            double seconds = (clock.nanos() - began) / 1e9;
            return new DemoReport(
                    ended,
                    splits,
                    List.of(
                            count(sql, DemoWriters.CPU_TABLE, writers.cpuCounter()),
                            count(sql, DemoWriters.MACHINE_TABLE, writers.machineCounter()),
                            count(sql, DemoWriters.REHEARSAL_TABLE, writers.rehearsalCounter())),
                    seconds);
        }
    }

    private void awaitFirstRows(DemoWriters writers) throws InterruptedException {
        long deadline = clock.nanosAfter(FIRST_ROWS_TIMEOUT);
        var counters =
                List.of(writers.cpuCounter(), writers.machineCounter(), writers.rehearsalCounter());
        while (counters.stream().anyMatch(counter -> counter.rows() == 0)) {
            var error =
                    counters.stream().flatMap(counter -> counter.firstError().stream()).findFirst();
            if (error.isPresent() || clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.NOT_READY,
                        "cannot write the first rows: %s",
                        error.orElse("no reply in " + FIRST_ROWS_TIMEOUT.toSeconds() + " s"));
            }
            clock.sleep(CHECK_INTERVAL);
        }
    }

    /// When a pause ends that begins now.
    private long pauseDeadline() {
        return clock.nanosAfter(writeTime.dividedBy(moves + 1L));
    }

    private List<ProcedureView> moveRegion(
            RegionMover mover, RegionMover rehearsed, MigrationWatch watch, DemoWriters writers)
            throws InterruptedException {
        var ended = new ArrayList<ProcedureView>();
        for (int i = 1; i <= moves; i++) {
            long deadline = pauseDeadline();
            if (i == 1) {
                rehearseMoves(rehearsed, writers, deadline);
            }
            showWrites(writers, deadline);
            var migration = watch.follow(startMove(mover));
            ended.add(migration);
            screen.line(
                    "move %d of %d: %s, %s"
                            .formatted(
                                    i,
                                    moves,
                                    ProcedurePrinter.migrationResult(
                                            migration,
                                            i == 1
                                                    && rehearsal
                                                            .filter(ProcedureView::isDone)
                                                            .isEmpty()),
                                    ProcedurePrinter.agreement(migration)));
        }
        return ended;
    }

    private boolean hasTimeToRehearse(long deadline) {
        return clock.until(deadline).compareTo(REHEARSAL_TIMEOUT) >= 0;
    }

    private void rehearseMoves(RegionMover rehearsed, DemoWriters writers, long deadline)
            throws InterruptedException {
        for (int i = 0; i < REHEARSED_MOVES_MAX && hasTimeToRehearse(deadline); i++) {
            screen.progress("  rehearsing a move");
            rehearsal = Optional.of(rehearsed.await(startMove(rehearsed), clock, deadline));
        }
        writers.rehearse(false);
    }

    private ProcedureView splitRegion(
            AdminClient admin,
            RegionMover mover,
            RegionMover rehearsed,
            MigrationWatch watch,
            DemoWriters writers)
            throws InterruptedException {
        long deadline = pauseDeadline();
        boolean isMoving =
                rehearsal.isPresent() && admin.procedure(rehearsal.get().id()).isRunning();
        if (hasTimeToRehearse(deadline) && !isMoving) {
            screen.progress("  rehearsing a split");
            writers.rehearse(true);
            rehearsed.await(startSplit(admin, rehearsed), clock, deadline);
            writers.rehearse(false);
        }
        showWrites(writers, deadline);
        var split = watch.follow(startSplit(admin, mover));
        screen.line(
                RepartitionPrinter.result(split)
                        + RepartitionPrinter.agreement(split)
                                .map(words -> ", " + words)
                                .orElse(""));
        return split;
    }

    private static String startSplit(AdminClient admin, RegionMover mover)
            throws InterruptedException {
        return admin.repartition(
                RepartitionRequest.split(mover.region().toString()), MigrationPlan.Limits.DEFAULT);
    }

    private void showWrites(DemoWriters writers, long deadline) throws InterruptedException {
        while (!clock.passed(deadline)) {
            screen.progress(String.format(Locale.ROOT, "  %,d rows written", writers.rows()));
            clock.sleep(CHECK_INTERVAL);
        }
        screen.erase();
    }

    /// Moves the region between datanodes 0 and 1, wherever it was created.
    ///
    /// @return the id of the procedure
    private static String startMove(RegionMover mover) throws InterruptedException {
        var source = mover.leader();
        var target = new PeerId(source.value() == 0 ? 1 : 0);
        return mover.move(source, target)
                .orElseThrow(() ->
                        TerraneException.unavailable(
                                ErrorCode.NOT_READY,
                                "region %s moved to datanode %s before the demo moved it; run the"
                                        + " demo again",
                                mover.region(),
                                target));
    }

    private static DemoReport.TableCount count(SqlClient sql, String table, WriteCounter counter)
            throws InterruptedException {
        var rows = sql.query("SELECT count(*) FROM " + table);
        return new DemoReport.TableCount(
                table,
                counter.rows(),
                rows.rows().getFirst().getFirst().asLong(),
                counter.failures(),
                counter.firstError().orElse(""));
    }
}
