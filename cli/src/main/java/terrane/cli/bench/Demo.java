package terrane.cli.bench;

import terrane.cli.client.AdminClient;
import terrane.cli.client.ProcedureView;
import terrane.cli.client.SqlClient;
import terrane.cli.command.MigrationWatch;
import terrane.cli.command.ProcedurePrinter;
import terrane.cli.local.LocalCluster;
import terrane.cli.output.Screen;
import terrane.core.ErrorCode;
import terrane.core.PeerId;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Writes to a cluster without pause and moves a region of it back and forth.
final class Demo {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /// The first rows create the tables; on a busy machine that takes some seconds.
    private static final Duration FIRST_ROWS_TIMEOUT = Duration.ofSeconds(60);

    private final LocalCluster cluster;
    private final Screen screen;
    private final Clock clock;
    private final int moves;
    private final Duration writeTime;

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
            screen.line("moving region %s of the table cpu".formatted(mover.region()));
            var ended = moveRegion(mover, new MigrationWatch(admin, screen, clock), writers);
            writers.stop();
            double seconds = (clock.nanos() - began) / 1e9;
            return new DemoReport(
                    ended,
                    List.of(
                            count(sql, DemoWriters.CPU_TABLE, writers.cpuCounter()),
                            count(sql, DemoWriters.MACHINE_TABLE, writers.machineCounter())),
                    seconds);
        }
    }

    private void awaitFirstRows(DemoWriters writers) throws InterruptedException {
        long deadline = clock.nanosAfter(FIRST_ROWS_TIMEOUT);
        while (writers.cpuCounter().rows() == 0 || writers.machineCounter().rows() == 0) {
            var error = writers.cpuCounter().firstError().or(writers.machineCounter()::firstError);
            if (error.isPresent() || clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.NOT_READY,
                        "cannot write the first rows: %s",
                        error.orElse("no reply in " + FIRST_ROWS_TIMEOUT.toSeconds() + " s"));
            }
            clock.sleep(CHECK_INTERVAL);
        }
    }

    private List<ProcedureView> moveRegion(
            RegionMover mover, MigrationWatch watch, DemoWriters writers)
            throws InterruptedException {
        var ended = new ArrayList<ProcedureView>();
        var pause = writeTime.dividedBy(moves + 1L);
        for (int i = 1; i <= moves; i++) {
            showWrites(writers, pause);
            var migration = watch.follow(startMove(mover));
            ended.add(migration);
            screen.line(
                    "move %d of %d: %s, %s"
                            .formatted(
                                    i,
                                    moves,
                                    ProcedurePrinter.migrationResult(migration, i == 1),
                                    ProcedurePrinter.agreement(migration)));
        }
        showWrites(writers, pause);
        return ended;
    }

    private void showWrites(DemoWriters writers, Duration duration) throws InterruptedException {
        long deadline = clock.nanosAfter(duration);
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
