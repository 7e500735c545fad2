package terrane.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

import terrane.cli.backup.BackupCommand;
import terrane.cli.backup.MetasrvBackup;
import terrane.cli.backup.MetasrvRestore;
import terrane.cli.backup.SnapshotCommand;
import terrane.cli.backup.StorageCommand;
import terrane.cli.bench.BenchCommand;
import terrane.cli.bench.DemoCommand;
import terrane.cli.command.BalanceCommand;
import terrane.cli.command.CertCommand;
import terrane.cli.command.MaintenanceCommand;
import terrane.cli.command.NodeCommand;
import terrane.cli.command.ProcedureCommand;
import terrane.cli.command.RegionCommand;
import terrane.cli.command.UserCommand;
import terrane.cli.config.SettingKey;
import terrane.cli.config.SettingTable;
import terrane.cli.importing.ImportCommand;
import terrane.cli.local.UpCommand;
import terrane.cli.process.CarrierWatchdog;
import terrane.cli.process.ExitCode;
import terrane.cli.process.FileErrors;
import terrane.cli.process.Logs;
import terrane.cli.process.ShutdownHandler;
import terrane.cli.process.StandardText;
import terrane.cli.recover.RecoverCommand;
import terrane.cli.role.BrokerRole;
import terrane.cli.role.RoleCommand;
import terrane.cli.role.StandaloneRole;
import terrane.cli.service.ServiceCommand;
import terrane.cli.shell.SqlCommand;
import terrane.cli.upgrade.UpgradeCommand;
import terrane.core.FormatLevel;
import terrane.core.IntegerParser;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;

import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// The main class: its commands, and how it reports their failures.
@Command(
        name = "terrane",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description =
                "A distributed time-series database that moves regions while clients write to"
                        + " them.",
        footer = {"", "Start with 'terrane demo' or 'terrane up'.", ExitCode.HELP})
public final class Terrane {
    private Terrane() {}

    /// Runs one command and ends the process with its exit code.
    public static void main(String[] arguments) {
        StandardText.install();
        Logs.disable();
        var _ = new CarrierWatchdog(new SystemClock());
        var shutdownHandler = ShutdownHandler.install(new SystemClock());
        var damage = StandardText.damage(arguments);
        damage.ifPresent(advice -> System.err.println("terrane: " + advice));
        shutdownHandler.exit(
                damage.isPresent()
                        ? ExitCode.USAGE
                        : commandsFor(List.of(arguments), shutdownHandler).execute(arguments));
    }

    /// Returns all commands.
    static CommandLine commands(ShutdownHandler shutdownHandler) {
        return commandsFor(List.of(), shutdownHandler);
    }

    /// Returns only the command that the arguments begin with, if there is one: picocli takes up to
    /// a second to read the options of all.
    static CommandLine commandsFor(List<String> arguments, ShutdownHandler shutdownHandler) {
        var line = new CommandLine(new Terrane());
        line.getCommandSpec().version("terrane " + FormatLevel.PROGRAM_VERSION);
        var subcommands = subcommands(shutdownHandler);
        if (!arguments.isEmpty() && subcommands.containsKey(arguments.getFirst())) {
            subcommands.keySet().retainAll(List.of(arguments.getFirst()));
        }
        subcommands.forEach((name, command) -> line.addSubcommand(name, command.get()));
        line.registerConverter(int.class, Terrane::parseInteger);
        line.registerConverter(Integer.class, Terrane::parseInteger);
        line.setExecutionExceptionHandler((e, at, _) -> printFailure(e, at));
        line.setParameterExceptionHandler(new UsageErrorHandler());
        line.setUsageHelpAutoWidth(true);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        CommandHelp.improve(line);
        return line;
    }

    private static Map<String, Supplier<Object>> subcommands(ShutdownHandler shutdownHandler) {
        var all = new LinkedHashMap<String, Supplier<Object>>();
        all.put("demo", () -> new DemoCommand(shutdownHandler));
        all.put("up", () -> new UpCommand(shutdownHandler));
        all.put("bench", BenchCommand::new);
        all.put("sql", SqlCommand::new);
        all.put("import", ImportCommand::new);
        all.put("region", RegionCommand::new);
        all.put("balance", BalanceCommand::new);
        all.put("procedure", ProcedureCommand::new);
        all.put("node", NodeCommand::new);
        all.put("snapshot", SnapshotCommand::new);
        all.put("backup", BackupCommand::new);
        all.put("upgrade", UpgradeCommand::new);
        all.put("maintenance", MaintenanceCommand::new);
        all.put("user", UserCommand::new);
        all.put("cert", CertCommand::new);
        all.put("storage", StorageCommand::new);
        all.put("recover", RecoverCommand::new);
        all.put("service", ServiceCommand::new);
        addRoles(all, shutdownHandler);
        return all;
    }

    private static int parseInteger(String text) {
        return (int)
                IntegerParser.find(text, Integer.MAX_VALUE)
                        .orElseThrow(() ->
                                new TypeConversionException(
                                        "%s is not a whole number in the digits 0 to 9 (example: 3)"
                                                .formatted(TerraneException.quoted(text))));
    }

    private static void addRoles(
            Map<String, Supplier<Object>> all, ShutdownHandler shutdownHandler) {
        var metasrv =
                SettingKey.of(
                        "metasrv",
                        "drop",
                        "http",
                        "security",
                        "tls",
                        "lease",
                        "wal",
                        "kafka",
                        "storage");
        all.put(
                "metasrv",
                () ->
                        role(
                                        "Runs a metasrv, which decides which datanode leads each"
                                                + " region.",
                                        metasrv,
                                        new RoleCommand(StandaloneRole::metasrv, shutdownHandler))
                                .addSubcommand(new MetasrvBackup())
                                .addSubcommand(new MetasrvRestore()));
        var datanode =
                SettingKey.of(
                        "datanode", "http", "tls.nodes", "metasrv.members", "kafka", "storage");
        all.put(
                "datanode",
                () ->
                        role(
                                "Runs a datanode, which stores regions.",
                                datanode,
                                new RoleCommand(StandaloneRole::datanode, shutdownHandler)));
        var frontend = SettingKey.of("frontend", "http", "security", "tls", "metasrv.members");
        all.put(
                "frontend",
                () ->
                        role(
                                "Runs a frontend, which serves clients: SQL and line protocol.",
                                frontend,
                                new RoleCommand(StandaloneRole::frontend, shutdownHandler)));
        var broker = SettingKey.of("broker");
        all.put(
                "broker",
                () ->
                        role(
                                "Runs a Kafka broker for a cluster on one machine.",
                                broker,
                                new RoleCommand(BrokerRole::start, shutdownHandler)));
    }

    private static CommandLine role(
            String description, List<SettingKey> settings, RoleCommand command) {
        var own = new CommandLine(command);
        own.getCommandSpec()
                .usageMessage()
                .description(
                        description,
                        "%nStop it with SIGTERM or Ctrl-C. Settings come from the files of"
                            + " --config, from the environment (datanode.id as TERRANE_DATANODE_ID)"
                            + " and from --set. --set overrides the environment, which overrides"
                            + " the files.")
                .footer(SettingTable.help(settings), ExitCode.HELP);
        return own;
    }

    /// Prints what is wrong with a command line, similar commands, and where to find help.
    private static final class UsageErrorHandler implements IParameterExceptionHandler {
        @Override
        public int handleParseException(ParameterException e, String[] arguments) {
            var line = e.getCommandLine();
            System.err.println("terrane: " + e.getMessage());
            UnmatchedArgumentException.printSuggestions(e, line.getErr());
            System.err.println(
                    "Run '%s --help' for help.".formatted(line.getCommandSpec().qualifiedName()));
            return ExitCode.USAGE;
        }
    }

    /// Adds the error code, which the manual explains. Errors of a server contain theirs already.
    private static String withCode(TerraneException failure) {
        var text = failure.text();
        return text.contains("TRN-") ? text : "%s (%s)".formatted(text, failure.code().text());
    }

    private static int printFailure(Exception e, CommandLine at) {
        return switch (e) {
            case TerraneException failure -> {
                System.err.println("terrane: " + withCode(failure));
                yield ExitCode.of(failure);
            }
            case InterruptedException _ -> ExitCode.INTERRUPTED;
            case UncheckedIOException failure -> {
                var cause = Objects.requireNonNull(failure.getCause());
                var reason = FileErrors.reason(cause);
                System.err.println("terrane: %s: %s".formatted(failure.getMessage(), reason));
                yield ExitCode.FAILED;
            }
            default -> {
                System.err.println(
                        "terrane: '%s' failed because of a bug in Terrane; please report this:"
                                .formatted(at.getCommandSpec().qualifiedName()));
                e.printStackTrace();
                yield ExitCode.FAILED;
            }
        };
    }
}
