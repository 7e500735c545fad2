package terrane.cli.command;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.client.AdminClient;
import terrane.cli.client.MigrationRequest;
import terrane.cli.process.ExitCode;
import terrane.core.PeerId;
import terrane.core.Randomness;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// `terrane balance`.
@Command(
        name = "balance",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Moves, splits and merges regions, so that no datanode has much more to do than the"
                    + " others.",
            "%nIn the mode 'advise', which is the default, the metasrv only says what should move."
                    + " In the mode 'on' it moves the regions."
        },
        footer = {"", ExitCode.HELP})
public final class BalanceCommand {
    private static final Duration REHEARSAL_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    @Command(
            name = "plan",
            mixinStandardHelpOptions = true,
            description =
                    "Shows which regions should move, split or merge now, and what prevents"
                            + " others.",
            footer = {"", ExitCode.HELP})
    int plan(
            @Mixin MetasrvOptions options,
            @Option(
                            names = "--rehearse",
                            description =
                                    "open each region on its target and predict how long writers"
                                            + " would wait; no region moves")
                    boolean rehearse)
            throws InterruptedException {
        var clock = new SystemClock();
        try (var admin = options.open(clock)) {
            var plan = admin.balance("plan", Map.of());
            var gaps = rehearse ? rehearse(admin, plan, clock) : Map.<String, String>of();
            options.print(plan, BalancePrinter.plan(plan, gaps));
        }
        return ExitCode.OK;
    }

    private static Map<String, String> rehearse(AdminClient admin, JsonNode plan, Clock clock)
            throws InterruptedException {
        var gaps = new LinkedHashMap<String, String>();
        for (var move : plan.path("moves")) {
            var region = move.path("region_id").asString();
            System.err.println("rehearsing " + move.path("region").asString());
            var id =
                    admin.migrate(
                            new MigrationRequest(
                                    region,
                                    PeerId.parse("from", move.path("from_peer_id").asString()),
                                    PeerId.parse("to", move.path("to_peer_id").asString()),
                                    REHEARSAL_TIMEOUT,
                                    Optional.empty(),
                                    true,
                                    Randomness.system().nextUuid().toString()));
            if (id.isPresent()) {
                var procedure = admin.procedure(id.get());
                while (procedure.status().equals("Running")) {
                    clock.sleep(CHECK_INTERVAL);
                    procedure = admin.procedure(id.get());
                }
                gaps.put(
                        region,
                        procedure
                                .predictedGapMillis()
                                .map(ProcedurePrinter::gap)
                                .or(procedure::error)
                                .orElse("unknown"));
            }
        }
        return gaps;
    }

    @Command(
            name = "run",
            mixinStandardHelpOptions = true,
            description = {
                "Carries out a plan, whatever the mode is. 'terrane balance plan' shows it before.",
                "%nShows the progress until all regions have moved. The exit code is 1 if one does"
                        + " not move. Ctrl-C stops only the display."
            },
            footer = {"", ExitCode.HELP})
    int run(
            @Mixin MetasrvOptions options,
            @Parameters(
                            paramLabel = "PLAN",
                            arity = "0..1",
                            description =
                                    "the id that 'terrane balance plan' shows; without it the"
                                            + " metasrv makes a new plan")
                    @Nullable String plan,
            @Option(names = "--no-wait", description = "only begin") boolean noWait)
            throws InterruptedException {
        var clock = new SystemClock();
        try (var admin = options.open(clock)) {
            var started =
                    admin.changeBalance("run", plan == null ? Map.of() : Map.of("plan_id", plan));
            int moves = started.path("procedures").size();
            if (moves > 0 && !noWait) {
                return MigrationWatch.runAll(
                        admin, started.path("procedures"), options.json(), clock);
            }
            options.print(
                    started,
                    moves == 0
                            ? "nothing moves; 'terrane balance plan' says why"
                            : "regions that move now: %d; see 'terrane procedure list'"
                                    .formatted(moves));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "mode",
            mixinStandardHelpOptions = true,
            description = "Sets what the metasrv does by itself.",
            footer = {"", ExitCode.HELP})
    int mode(
            @Mixin MetasrvOptions options,
            @Parameters(
                            paramLabel = "MODE",
                            description =
                                    "off: nothing; advise: write to the log what should move; on:"
                                            + " move, split and merge regions")
                    String mode)
            throws InterruptedException {
        return change(options, "mode", Map.of("mode", mode));
    }

    @Command(
            name = "policy",
            mixinStandardHelpOptions = true,
            description = {
                "Shows mode, limits, time windows and pins, and changes the limits.",
                "%nLimits and windows apply to balancing only, not to failovers or to migrations"
                        + " that you start."
            },
            footer = {
                "",
                "Example: terrane balance policy --windows 22:00-06:00 --time-zone Europe/Berlin",
                ExitCode.HELP
            })
    int policy(
            @Mixin MetasrvOptions options,
            @Option(
                            names = "--moves",
                            paramLabel = "N",
                            description = "how many regions move at the same time")
                    @Nullable String moves,
            @Option(
                            names = "--cache-per-hour",
                            paramLabel = "GIB",
                            description =
                                    "how much cached data the regions may have that move within an"
                                            + " hour")
                    @Nullable String cache,
            @Option(
                            names = "--windows",
                            paramLabel = "TIMES",
                            description =
                                    "when regions may move, for example 22:00-06:00,12:00-13:00;"
                                            + " empty for always")
                    @Nullable String windows,
            @Option(
                            names = "--time-zone",
                            paramLabel = "ZONE",
                            description = "of the windows, for example Europe/Berlin")
                    @Nullable String zone)
            throws InterruptedException {
        var parameters = new LinkedHashMap<String, String>();
        putIfGiven(parameters, "moves_max", moves);
        putIfGiven(parameters, "cache_gib_per_hour", cache);
        putIfGiven(parameters, "windows", windows);
        putIfGiven(parameters, "time_zone", zone);
        if (!parameters.isEmpty()) {
            return change(options, "policy", parameters);
        }
        try (var admin = options.open(new SystemClock())) {
            print(options, admin.balance("policy", Map.of()));
        }
        return ExitCode.OK;
    }

    private static void putIfGiven(
            Map<String, String> parameters, String name, @Nullable String value) {
        if (value != null) {
            parameters.put(name, value);
        }
    }

    @Command(
            name = "pin",
            mixinStandardHelpOptions = true,
            description =
                    "Lets only some datanodes lead the regions of a table, or one region. Regions"
                            + " that are elsewhere move there if the mode is 'on'.",
            footer = {"", "Example: terrane balance pin cpu 1,2", ExitCode.HELP})
    int pin(
            @Mixin MetasrvOptions options,
            @Parameters(
                            paramLabel = "NAME",
                            description =
                                    "a table, for example cpu, or a region, for example cpu/7")
                    String name,
            @Parameters(paramLabel = "PEERS", description = "ids of datanodes, for example 1,2")
                    String peers)
            throws InterruptedException {
        return change(options, "pin", pinned(name, peers));
    }

    @Command(
            name = "unpin",
            mixinStandardHelpOptions = true,
            description = "Removes the pin of a table or of a region.",
            footer = {"", ExitCode.HELP})
    int unpin(
            @Mixin MetasrvOptions options,
            @Parameters(paramLabel = "NAME", description = "the table or region that is pinned")
                    String name)
            throws InterruptedException {
        return change(options, "pin", pinned(name, ""));
    }

    /// A region is written as its id, or with a slash. The rest is a table, in a database or not.
    private static Map<String, String> pinned(String name, String peers) {
        boolean isRegion = name.contains("/") || name.chars().allMatch(Character::isDigit);
        int dot = name.indexOf('.');
        if (isRegion) {
            return Map.of("region_id", name, "peer_ids", peers);
        }
        return dot < 0
                ? Map.of("table", name, "peer_ids", peers)
                : Map.of(
                        "schema",
                        name.substring(0, dot),
                        "table",
                        name.substring(dot + 1),
                        "peer_ids",
                        peers);
    }

    private static int change(MetasrvOptions options, String what, Map<String, String> parameters)
            throws InterruptedException {
        try (var admin = options.open(new SystemClock())) {
            print(options, admin.changeBalance(what, parameters));
        }
        return ExitCode.OK;
    }

    private static void print(MetasrvOptions options, JsonNode policy) {
        options.print(policy, BalancePrinter.policy(policy));
    }
}
