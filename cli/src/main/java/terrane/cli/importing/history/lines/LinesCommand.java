package terrane.cli.importing.history.lines;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.importing.history.SourceLogin;
import terrane.cli.importing.run.ImportOptions;
import terrane.cli.importing.run.SavedPipes;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/// `terrane import influxdb`.
@Command(
        name = "influxdb",
        aliases = "lines",
        mixinStandardHelpOptions = true,
        description = "Imports line protocol, InfluxDB's export, or a running InfluxDB 1.",
        footer = {"", ImportOptions.EXIT_CODES})
public final class LinesCommand implements Callable<Integer> {
    @Parameters(
            arity = "1..*",
            paramLabel = "SOURCE",
            description = "files, - for standard input, or one URL")
    private List<String> sources = new ArrayList<>();

    @Option(names = "--encoding", paramLabel = "NAME", description = "of the files; default utf-8")
    private Optional<String> encoding = Optional.empty();

    @Option(
            names = "--download-to",
            paramLabel = "FOLDER",
            description =
                    "where the points of a URL or a pipe are kept until they are imported; default:"
                            + " the folder for temporary files")
    private Path downloads = SavedPipes.usualFolder();

    @Mixin private LineOptions lines = new LineOptions();
    @Mixin private SourceLogin login = new SourceLogin();
    @Mixin private ImportOptions options = new ImportOptions();

    @Override
    public Integer call() throws InterruptedException {
        if (sources.stream().noneMatch(source -> source.contains("://"))) {
            try (var pipes = new SavedPipes(downloads)) {
                var files = pipes.take(sources.stream().map(Path::of).toList());
                return options.run(lines.source(files, encoding, options));
            }
        }
        if (sources.size() > 1) {
            throw TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "give files or one URL");
        }
        var location = login.locate(sources.getFirst());
        return options.run(new InfluxServerImport(location, downloads, lines, options.database()));
    }
}
