package terrane.cli.recover;

import picocli.CommandLine.Command;

import terrane.cli.process.ExitCode;

/// `terrane recover`.
@Command(
        name = "recover",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description =
                "Recovers a cluster from shared storage when its metasrvs or Kafka have lost their"
                        + " disks.",
        subcommands = {RecoverCatalog.class, RecoverWal.class},
        footer = {"", "If both are lost, run both: first 'catalog', then 'wal'.", ExitCode.HELP})
public final class RecoverCommand {}
