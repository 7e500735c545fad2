package terrane.cli.command;

import picocli.CommandLine.Command;

import terrane.cli.process.ExitCode;

/// `terrane region`.
@Command(
        name = "region",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description =
                "Lists, moves, splits and merges regions, says why they are where they are, and"
                        + " skips unreadable records.",
        subcommands = {
            RegionList.class,
            RegionMigrate.class,
            RegionRepartition.Split.class,
            RegionRepartition.Merge.class,
            RegionRepartition.ChangeWal.class,
            RegionWatch.class,
            RegionExplain.class,
            RegionSkip.class
        },
        footer = {"", ExitCode.HELP})
public final class RegionCommand {}
