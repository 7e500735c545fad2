package terrane.cli.command;

import terrane.cli.client.AdminClient;
import terrane.cli.client.ProcedureView;
import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.core.TerraneException;
import terrane.core.migration.WriteGapWait;
import terrane.core.time.Clock;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.time.Duration;

/// Shows the progress of a procedure until it has ended.
public final class MigrationWatch {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /// Longer than a cluster needs to recover by itself.
    private static final Duration METASRV_TIMEOUT = Duration.ofMinutes(2);

    private final AdminClient admin;
    private final Screen screen;
    private final Clock clock;

    public MigrationWatch(AdminClient admin, Screen screen, Clock clock) {
        this.admin = admin;
        this.screen = screen;
        this.clock = clock;
    }

    /// Follows a procedure for a command, and prints each stage and the result.
    ///
    /// @param json print only the final description of the procedure
    /// @return the exit code: OK if the procedure is done and the datanodes do not disagree
    static int run(AdminClient admin, String id, boolean json, Clock clock)
            throws InterruptedException {
        var output = Screen.standard();
        var screen = json ? Screen.hidden() : output;
        screen.line("procedure " + id);
        var ended = new MigrationWatch(admin, screen, clock).follow(id, true);
        if (json) {
            output.line(ended.json().toString());
        } else if (ended.isRepartition()) {
            for (var move : ended.movesAmong(admin.procedures())) {
                output.line("moved " + ProcedurePrinter.migrationResult(move));
            }
            output.line(RepartitionPrinter.result(ended));
            RepartitionPrinter.agreement(ended).ifPresent(output::line);
        } else {
            output.line(ProcedurePrinter.migrationResult(ended));
            ProcedurePrinter.certificate(ended)
                    .ifPresent(text -> output.line("certificate: " + text));
        }
        boolean disagreed = ended.agreed().filter(agreed -> !agreed).isPresent();
        return ended.isDone() && !disagreed ? ExitCode.OK : ExitCode.FAILED;
    }

    /// Follows several procedures, and prints a line for each.
    ///
    /// @param ids of the procedures
    /// @param json print only the final descriptions, in one array
    /// @return the exit code: OK if all regions have moved
    static int runAll(AdminClient admin, JsonNode ids, boolean json, Clock clock)
            throws InterruptedException {
        var output = Screen.standard();
        var ended = JsonNodeFactory.instance.arrayNode();
        boolean isDone = true;
        for (var id : ids) {
            var screen = json ? Screen.hidden() : output;
            var move = new MigrationWatch(admin, screen, clock).follow(id.asString());
            screen.line(
                    move.isRepartition()
                            ? RepartitionPrinter.result(move)
                            : ProcedurePrinter.migrationResult(move));
            ended.add(move.json());
            isDone &= move.isDone();
        }
        if (json) {
            output.line(ended.toString());
        }
        return isDone ? ExitCode.OK : ExitCode.FAILED;
    }

    /// Shows a progress bar until the procedure has ended.
    ///
    /// @return the procedure as it ended
    /// @throws TerraneException.Unavailable if no metasrv replies for two minutes
    public ProcedureView follow(String id) throws InterruptedException {
        return follow(id, false);
    }

    /// @param printStages whether to print a line for each stage that has ended
    private ProcedureView follow(String id, boolean printStages) throws InterruptedException {
        long deadline = clock.nanosAfter(METASRV_TIMEOUT);
        int printed = 0;
        while (true) {
            try {
                var procedure = admin.procedure(id);
                deadline = clock.nanosAfter(METASRV_TIMEOUT);
                if (printStages) {
                    printed = printStages(procedure, printed);
                }
                if (!procedure.isRunning()) {
                    screen.erase();
                    return awaitWriteGap(procedure);
                }
                screen.progress(ProcedurePrinter.progress(procedure));
            } catch (TerraneException.Unavailable | TerraneException.Uncertain e) {
                if (clock.passed(deadline)) {
                    throw e;
                }
                screen.progress("  " + e.text());
            }
            clock.sleep(CHECK_INTERVAL);
        }
    }

    /// @param printed how many stages have their line already
    /// @return how many have one now
    private int printStages(ProcedureView procedure, int printed) {
        var ended = procedure.stages().stream().filter(stage -> stage.ended().isPresent()).toList();
        for (int i = printed; i < ended.size(); i++) {
            screen.line(ProcedurePrinter.stage(ended.get(i)));
        }
        return Math.max(printed, ended.size());
    }

    /// Frontends report the write gap shortly after the target leads; without writers there is
    /// none.
    private ProcedureView awaitWriteGap(ProcedureView ended) throws InterruptedException {
        var wait = new WriteGapWait(clock.nanos());
        var procedure = ended;
        while (procedure.isDone()
                && !wait.isOver(
                        procedure
                                .writeGapMillis()
                                .map(millis -> Duration.ofNanos(Math.round(millis * 1e6))),
                        clock.nanos())) {
            clock.sleep(CHECK_INTERVAL);
            procedure = admin.procedure(ended.id());
        }
        return procedure;
    }
}
