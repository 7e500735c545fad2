package terrane.cli.bench;

import picocli.CommandLine.Command;

import terrane.cli.bench.metrics.MetricsCommand;
import terrane.cli.bench.query.DevicesCommand;
import terrane.cli.bench.query.LogsCommand;
import terrane.cli.bench.query.WideCommand;
import terrane.cli.bench.split.PartitionsCommand;
import terrane.cli.bench.split.SplitCommand;
import terrane.cli.importing.bench.ImportBenchCommand;
import terrane.cli.process.ExitCode;

/// `terrane bench`.
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            MigrationCommand.class,
            SplitCommand.class,
            PartitionsCommand.class,
            DrainCommand.class,
            IngestCommand.class,
            MetricsCommand.class,
            QueryCommand.class,
            WideCommand.class,
            DevicesCommand.class,
            LogsCommand.class,
            MetasrvCommand.class,
            ImportBenchCommand.class,
            AllCommand.class
        },
        description = "Measures what the clients of a cluster notice, and how large it can be.",
        footer = {"", ExitCode.HELP})
public final class BenchCommand {}
