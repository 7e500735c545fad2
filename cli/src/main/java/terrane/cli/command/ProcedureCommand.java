package terrane.cli.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import terrane.cli.process.ExitCode;
import terrane.core.time.SystemClock;

import tools.jackson.databind.node.JsonNodeFactory;

/// `terrane procedure`.
@Command(
        name = "procedure",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description =
                "Lists and cancels migrations, splits and merges; lists failovers and schema"
                        + " changes too.",
        footer = {"", ExitCode.HELP})
public final class ProcedureCommand {
    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Lists the procedures that the metasrv remembers, newest first.",
            footer = {"", ExitCode.HELP})
    int list(@Mixin MetasrvOptions options) throws InterruptedException {
        try (var admin = options.open(new SystemClock())) {
            var procedures = admin.procedures();
            if (options.json()) {
                var all = JsonNodeFactory.instance.arrayNode();
                procedures.forEach(procedure -> all.add(procedure.json()));
                System.out.println(all);
            } else {
                System.out.print(ProcedurePrinter.table(procedures));
            }
        }
        return ExitCode.OK;
    }

    @Command(
            name = "show",
            mixinStandardHelpOptions = true,
            description = "Shows the stages and the result of one procedure.",
            footer = {"", ExitCode.HELP})
    int show(
            @Mixin MetasrvOptions options,
            @Parameters(
                            paramLabel = "ID",
                            description = "its id, as 'terrane procedure list' shows it")
                    String id)
            throws InterruptedException {
        try (var admin = options.open(new SystemClock())) {
            var procedure = admin.procedure(id);
            options.print(procedure.json(), ProcedurePrinter.details(procedure));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "cancel",
            mixinStandardHelpOptions = true,
            description = {
                "Cancels a migration that has not begun its handover, or a split or a merge that"
                        + " has not begun its switch. The regions keep their leaders.",
                "%nThe exit code is 1 if it is too late."
            },
            footer = {"", ExitCode.HELP})
    int cancel(
            @Mixin MetasrvOptions options,
            @Parameters(
                            paramLabel = "ID",
                            description = "its id, as 'terrane procedure list' shows it")
                    String id)
            throws InterruptedException {
        try (var admin = options.open(new SystemClock())) {
            var procedure = admin.cancel(id);
            options.print(procedure.json(), ProcedurePrinter.details(procedure));
        }
        return ExitCode.OK;
    }
}
