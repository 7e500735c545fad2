package terrane.cli.service;

import picocli.CommandLine.Command;

import terrane.cli.process.ExitCode;

/// `terrane service`.
@Command(
        name = "service",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Runs Terrane as a service of this machine.",
        subcommands = ServiceInstall.class,
        footer = {"", ExitCode.HELP})
public final class ServiceCommand {}
