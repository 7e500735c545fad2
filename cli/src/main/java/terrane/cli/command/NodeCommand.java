package terrane.cli.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.output.Screen;
import terrane.cli.output.SqlResultPrinter;
import terrane.cli.process.ExitCode;
import terrane.core.time.SystemClock;

import tools.jackson.databind.JsonNode;

/// `terrane node`.
@Command(
        name = "node",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Shows the nodes of the cluster, and empties datanodes.",
        footer = {"", ExitCode.HELP})
public final class NodeCommand {
    private static final String SQL =
            "SELECT peer_type, peer_id, node_status, is_leader, regions, peer_addr, http_addr,"
                    + " version FROM information_schema.cluster_info ORDER BY peer_type, peer_id";

    private static final String MAINTENANCE_SQL =
            "SELECT id, owner, reason, failover, seconds_left FROM information_schema.maintenance"
                    + " ORDER BY id";

    private static final String PEER_ID = "the datanode's id, as 'terrane node list' shows it";

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = {
                "Lists metasrvs, datanodes and frontends, and shows whether they are up.",
                "%nAlso shows who works on the cluster ('terrane maintenance')."
            },
            footer = {"", ExitCode.HELP})
    int list(@Mixin FrontendOptions options) throws InterruptedException {
        try (var client = options.open()) {
            var rows = client.query(SQL);
            if (options.json()) {
                System.out.print(SqlResultPrinter.json(rows));
                return ExitCode.OK;
            }
            System.out.print(SqlResultPrinter.text(rows));
            for (var mode : client.query(MAINTENANCE_SQL).rows()) {
                System.out.println(
                        MaintenancePrinter.line(
                                mode.get(0).asString(),
                                mode.get(1).asString(),
                                mode.get(2).asString(),
                                mode.get(3).asString().equals("Yes"),
                                mode.get(4).asLong()));
            }
        }
        return ExitCode.OK;
    }

    @Command(
            name = "drain",
            mixinStandardHelpOptions = true,
            description = {
                "Moves all regions off a datanode, and waits until it is safe to stop it.",
                "%nNothing new is placed there until 'terrane node undrain'. Ctrl-C stops only the"
                        + " display; the drain goes on.",
                "%nTo restart a datanode you need not drain it: it drains itself when it gets"
                        + " SIGTERM."
            },
            footer = {"", ExitCode.HELP})
    int drain(
            @Mixin MetasrvOptions options,
            @Parameters(paramLabel = "PEER_ID", description = PEER_ID) String peer,
            @Option(
                            names = "--reason",
                            paramLabel = "TEXT",
                            defaultValue = "",
                            description = "shown to others")
                    String reason,
            @Option(names = "--no-wait", description = "only begin") boolean noWait,
            @Option(
                            names = "--dry-run",
                            description = "say whether it is possible, and move nothing")
                    boolean dryRun)
            throws InterruptedException {
        var clock = new SystemClock();
        try (var admin = options.open(clock)) {
            if (dryRun) {
                print(options, admin.checkDrain(peer));
                return ExitCode.OK;
            }
            var begun = admin.drain(peer, owner(), reason);
            if (!noWait) {
                return new DrainWatch(admin, Screen.standard(), clock).run(peer, options.json());
            }
            print(options, begun);
        }
        return ExitCode.OK;
    }

    /// The name of the person who runs this command.
    static String owner() {
        return System.getProperty("user.name", "unknown");
    }

    @Command(
            name = "undrain",
            mixinStandardHelpOptions = true,
            description = {
                "Lets a datanode lead regions again, also while it is still drained.",
                "%nWhat it led returns to it if the drain began less than 15 minutes ago."
            },
            footer = {"", ExitCode.HELP})
    int undrain(
            @Mixin MetasrvOptions options,
            @Parameters(paramLabel = "PEER_ID", description = PEER_ID) String peer)
            throws InterruptedException {
        try (var admin = options.open(new SystemClock())) {
            print(options, admin.undrain(peer));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = {
                "Forgets a datanode that has ended and leads nothing.",
                "%nWithout this command that happens after a day. If the datanode starts again, it"
                        + " registers as a new one."
            },
            footer = {"", ExitCode.HELP})
    int remove(
            @Mixin MetasrvOptions options,
            @Parameters(paramLabel = "PEER_ID", description = PEER_ID) String peer)
            throws InterruptedException {
        try (var admin = options.open(new SystemClock())) {
            print(options, admin.removeNode(peer));
        }
        return ExitCode.OK;
    }

    private static void print(MetasrvOptions options, JsonNode node) {
        options.print(node, DrainWatch.describe(node));
    }
}
