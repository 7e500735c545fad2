package terrane.cli.backup;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.client.SqlClient;
import terrane.cli.client.SqlResult;
import terrane.cli.command.FrontendOptions;
import terrane.cli.output.OutputOptions;
import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.recovery.LostLog;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;

import java.time.Duration;
import java.util.List;

/// `terrane snapshot`.
@Command(
        name = "snapshot",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Takes, lists and drops snapshots of tables.",
        footer = {"", ExitCode.HELP})
public final class SnapshotCommand {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = {
                "Keeps the rows that a table has now. Nothing is copied, and clients go on writing."
                        + " Files that only the snapshot needs stay on shared storage until it is"
                        + " dropped."
            },
            footer = {"", "Example: terrane snapshot create monday --table cpu", ExitCode.HELP})
    int create(
            @Mixin FrontendOptions options,
            @Parameters(paramLabel = "NAME", description = "a name for the snapshot") String name,
            @Option(names = "--table", paramLabel = "NAME", required = true) String table,
            @Option(
                            names = "--db",
                            paramLabel = "NAME",
                            defaultValue = "public",
                            description = "the database of the table; default ${DEFAULT-VALUE}")
                    String database)
            throws InterruptedException {
        try (var client = options.open()) {
            options.print(take(client, name, TableName.of(database, table), false));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Lists the snapshots, the oldest first.",
            footer = {"", ExitCode.HELP})
    int list(@Mixin FrontendOptions options) throws InterruptedException {
        try (var client = options.open()) {
            options.print(client.query("SHOW SNAPSHOTS"));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "drop",
            mixinStandardHelpOptions = true,
            description =
                    "Drops a snapshot. Files that nothing else needs are deleted within hours.",
            footer = {"", ExitCode.HELP})
    int drop(
            @Mixin FrontendOptions options,
            @Parameters(paramLabel = "NAME", description = "the snapshot's name") String name,
            @Option(names = "--dry-run", description = "only show the snapshot") boolean dryRun)
            throws InterruptedException {
        try (var client = options.open()) {
            if (dryRun) {
                options.print(find(client, name));
                return ExitCode.OK;
            }
            client.run("DROP SNAPSHOT " + Quoting.name(name), "public");
            options.print(OutputOptions.object().put("dropped", name), "dropped snapshot " + name);
        }
        return ExitCode.OK;
    }

    /// Takes a snapshot, and shows progress if the frontend does not wait until it is taken.
    ///
    /// @param isTemporary whether it ends by itself, a while after nobody asks for it any more
    /// @return the snapshot, as `SHOW SNAPSHOTS` shows it
    static SqlResult.Rows take(SqlClient client, String name, TableName table, boolean isTemporary)
            throws InterruptedException {
        try {
            return client.query(
                    "CREATE %sSNAPSHOT %s ON %s.%s"
                            .formatted(
                                    isTemporary ? "TEMPORARY " : "",
                                    Quoting.name(name),
                                    Quoting.name(table.schema()),
                                    Quoting.name(table.table())));
        } catch (TerraneException.Uncertain e) {
            if (LostLog.isReason(e.text())) {
                throw e;
            }
            return await(client, name, e);
        }
    }

    private static SqlResult.Rows await(
            SqlClient client, String name, TerraneException.Uncertain timeout)
            throws InterruptedException {
        var clock = new SystemClock();
        var screen = new Screen(System.err, Screen.isInteractive());
        try {
            while (true) {
                var snapshot = find(client, name);
                var row = snapshot.rows().stream().findFirst().orElseThrow(() -> timeout);
                if (row.get(3).asString().equals("TAKEN")) {
                    return snapshot;
                }
                screen.progress(
                        "snapshot %s: %s of %s regions"
                                .formatted(name, row.get(5).asString(), row.get(4).asString()));
                clock.sleep(CHECK_INTERVAL);
            }
        } finally {
            screen.erase();
        }
    }

    private static SqlResult.Rows find(SqlClient client, String name) throws InterruptedException {
        var all = client.query("SHOW SNAPSHOTS");
        var named = all.rows().stream().filter(row -> row.getFirst().asString().equals(name));
        return new SqlResult.Rows(all.columns(), List.copyOf(named.toList()));
    }
}
