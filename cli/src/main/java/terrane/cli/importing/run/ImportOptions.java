package terrane.cli.importing.run;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import terrane.cli.client.SqlClient;
import terrane.cli.command.SqlClientOptions;
import terrane.cli.output.OutputOptions;
import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.core.time.Durations;
import terrane.core.time.SystemClock;

import java.nio.file.Path;
import java.util.Optional;

/// The options that every source of `terrane import` has. Runs a source with them.
public final class ImportOptions {
    /// The last line of the help of each source.
    public static final String EXIT_CODES =
            "Exit codes: 0 imported and the counts agree, 1 failed or they differ, 2 wrong usage or"
                    + " input and nothing was sent, 3 not available now, 130 interrupted.";

    @Option(
            names = {"-d", "--db"},
            paramLabel = "NAME",
            description = "the database; default public, or the one that an export names")
    private Optional<String> database = Optional.empty();

    @Option(
            names = "--dry-run",
            description = "read and check everything, say what would happen, and change nothing")
    private boolean isDryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "answer questions with yes")
    private boolean isConfirmed;

    @Option(
            names = "--restart",
            description =
                    "forget how far this import came and send everything again; a table in append"
                            + " mode then has those rows twice")
    private boolean isRestart;

    @Option(
            names = "--state",
            paramLabel = "FOLDER",
            description =
                    "where to note how far imports are; default terrane/imports in"
                            + " $XDG_STATE_HOME or ~/.local/state")
    private Optional<Path> stateFolder = Optional.empty();

    @Option(
            names = "--retry-for",
            paramLabel = "DURATION",
            description = "how long to repeat a request while the cluster is busy; default 5m")
    private String retryFor = "5m";

    @Option(names = "--json", description = "the same as --output json")
    private boolean isJson;

    @Mixin private OutputOptions output = new OutputOptions();
    @Mixin private SqlClientOptions client = new SqlClientOptions();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /// The value of `--db`.
    public Optional<String> database() {
        return database;
    }

    /// Imports, prints the result, and returns the exit code.
    public int run(ImportSource source) throws InterruptedException {
        refuseOptionsBeforeSource();
        var clock = new SystemClock();
        var patience = Durations.parse("--retry-for", retryFor);
        boolean asJson = isJson || output.json();
        var progress = new ImportProgress(System.err, Screen.isInteractive(), clock);
        var address = client.address();
        var security = client.security();
        try (var sql = new SqlClient(address, security)) {
            var frontend = new RetryingFrontend(sql, patience, progress::note, clock);
            var choices =
                    new ImportRun.Choices(
                            database,
                            isDryRun,
                            isConfirmed,
                            isRestart,
                            security,
                            stateFolder.orElseGet(ImportState::usualFolder));
            try (var run = ImportRun.open(source.identity(), choices, frontend, progress)) {
                var report = run.perform(source);
                progress.erase();
                System.out.println(asJson ? report.json().toString() : report.text());
                return report.isComplete() ? ExitCode.OK : ExitCode.FAILED;
            }
        } finally {
            progress.erase();
        }
    }

    /// `terrane import --dry-run prometheus …` would set the option of another command.
    private void refuseOptionsBeforeSource() {
        var parent = command.parent();
        var parsed = parent == null ? null : parent.commandLine().getParseResult();
        if (parsed != null && !parsed.matchedArgs().isEmpty()) {
            throw new ParameterException(
                    command.commandLine(),
                    "put options and files behind '%s'; for a file of that name write ./%s"
                            .formatted(command.name(), command.name()));
        }
    }
}
