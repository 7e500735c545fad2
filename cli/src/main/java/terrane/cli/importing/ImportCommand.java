package terrane.cli.importing;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import terrane.cli.importing.file.FileFlags;
import terrane.cli.importing.file.FileImport;
import terrane.cli.importing.file.TableFlags;
import terrane.cli.importing.greptime.GreptimeCommand;
import terrane.cli.importing.greptime.GreptimeImport;
import terrane.cli.importing.history.lines.LineOptions;
import terrane.cli.importing.history.lines.LinesCommand;
import terrane.cli.importing.history.metrics.PrometheusCommand;
import terrane.cli.importing.history.metrics.VictoriaMetricsCommand;
import terrane.cli.importing.run.ImportOptions;
import terrane.cli.importing.run.ImportSource;
import terrane.cli.importing.run.InputFile;
import terrane.cli.importing.run.SavedPipes;
import terrane.query.file.FileOption;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// `terrane import`: chooses the source by the files, unless a subcommand names it.
@Command(
        name = "import",
        mixinStandardHelpOptions = true,
        subcommands = {
            GreptimeCommand.class,
            LinesCommand.class,
            PrometheusCommand.class,
            VictoriaMetricsCommand.class
        },
        customSynopsis = {
            "terrane import [OPTIONS] FILE...",
            "   or: terrane import SOURCE [OPTIONS] ..."
        },
        commandListHeading = "%nSources that can be named:%n",
        description = {
            "Brings in files, and the history of other databases.",
            "Proposes a table if there is none, and compares the counts at the end. After an"
                    + " interruption, repeat the command: it continues, and doubles nothing."
        },
        footer = {
            "",
            "Examples:",
            "  terrane import weather.csv                  # proposes the table weather",
            "  terrane import --dry-run -t cpu 2025/*.csv.gz",
            "  terrane import -y --time-unit s events.jsonl",
            "  terrane import --decimal-separator , --timestamp-format %%d.%%m.%%Y a.csv",
            "  curl -s $URL | terrane import -y -t cpu -   # standard input",
            "  terrane import /backup                      # an export of GreptimeDB",
            "  terrane import --precision s points.lp      # line protocol",
            "  terrane import prometheus http://prometheus:9090",
            "",
            ImportOptions.EXIT_CODES
        })
public final class ImportCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "FILE",
            description =
                    "CSV, JSON, Parquet or ORC files, also packed, or folders of them; line"
                        + " protocol; the folder of GreptimeDB's export; or - for standard input")
    private List<Path> paths = new ArrayList<>();

    @Mixin private ImportOptions options = new ImportOptions();
    @Mixin private TableFlags table = new TableFlags();
    @Mixin private FileFlags files = new FileFlags();
    @Mixin private LineOptions lines = new LineOptions();
    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        if (paths.isEmpty()) {
            throw usage("name a file, a folder or a source");
        }
        try (var pipes = new SavedPipes(SavedPipes.usualFolder())) {
            return options.run(source(pipes.take(paths)));
        }
    }

    private ImportSource source(List<InputFile> inputs) {
        if (!files.options().has(FileOption.FORMAT)
                && inputs.stream().anyMatch(LineOptions::accepts)) {
            return lineSource(inputs);
        }
        refuse("lines", "these files; for line protocol use 'terrane import lines'");
        if (paths.stream().noneMatch(GreptimeImport::accepts)) {
            return new FileImport(inputs, table, files.options());
        }
        if (paths.size() > 1) {
            throw usage("import an export of GreptimeDB by itself, without other files");
        }
        refuse("table", "an export of GreptimeDB, which names its tables");
        return new GreptimeImport(paths.getFirst(), options.database(), files.options());
    }

    private ImportSource lineSource(List<InputFile> inputs) {
        if (!inputs.stream().allMatch(LineOptions::accepts)) {
            throw usage("import line protocol without other files, or use 'terrane import lines'");
        }
        refuse("table", "line protocol, which names its tables");
        refuse("files", "line protocol", "--encoding");
        return lines.source(inputs, files.options().text(FileOption.ENCODING), options);
    }

    /// Refuses the options of a mixin that the source would ignore.
    private void refuse(String mixin, String source, String... allowed) {
        var own = command.mixins().getOrDefault(mixin, CommandSpec.create());
        for (var given : command.commandLine().getParseResult().matchedOptions()) {
            if (own.findOption(given.longestName()) != null
                    && !List.of(allowed).contains(given.longestName())) {
                throw usage("%s does not apply to %s".formatted(given.longestName(), source));
            }
        }
    }

    private ParameterException usage(String text) {
        return new ParameterException(command.commandLine(), text);
    }
}
