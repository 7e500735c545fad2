package terrane.cli.importing.history.lines;

import terrane.cli.importing.history.SourceServer;
import terrane.cli.importing.run.CountComparison;
import terrane.cli.importing.run.ImportRun;
import terrane.cli.importing.run.ImportSource;
import terrane.cli.importing.run.InputFile;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Downloads a running InfluxDB into a folder of its own, and imports the files. The folder stays
/// after a failure, so that the next run continues with the same points.
///
/// @param parent of that folder
/// @param database the value of `--db`
record InfluxServerImport(
        SourceServer.Location location, Path parent, LineOptions lines, Optional<String> database)
        implements ImportSource {
    private static final String FOLDER = "download";

    @Override
    public String identity() {
        return "influxdb %s %s %s"
                .formatted(location.root(), location.parameters(), lines.choice());
    }

    @Override
    public List<CountComparison> run(ImportRun run) throws InterruptedException {
        try {
            var state = LineOptions.state(run);
            var folder = folder(run, state);
            var server = new SourceServer(location, run.clock(), run::note);
            boolean isKept = !run.isDryRun();
            try {
                var files = new InfluxDownload(server, folder, run::note).run(lines.filter(run));
                var names = Integer.toHexString(files.toString().hashCode());
                if (!state.path("files").asString(names).equals(names)) {
                    run.beginAgain("the source has other measurements now");
                    state.remove("sent");
                }
                state.put("files", names);
                var counts =
                        lines.run(
                                run,
                                files.stream().map(InputFile::of).toList(),
                                Optional.empty(),
                                database,
                                state);
                isKept = false;
                return counts;
            } finally {
                if (!isKept || isEmpty(folder)) {
                    delete(folder);
                } else {
                    run.note("the next run continues with the download in " + folder);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot keep a download in %s; choose another --download-to".formatted(parent),
                    e);
        }
    }

    private Path folder(ImportRun run, ObjectNode state) throws IOException {
        if (state.has(FOLDER) && !run.isDryRun()) {
            var earlier = Path.of(state.path(FOLDER).asString());
            if (Files.isDirectory(earlier)) {
                return earlier;
            }
            run.beginAgain("the download of the earlier import is gone");
        }
        var folder = Files.createTempDirectory(parent, "terrane-influxdb-").toAbsolutePath();
        run.save(state.removeAll().put(FOLDER, folder.toString()));
        return folder;
    }

    private static boolean isEmpty(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.findAny().isEmpty();
        }
    }

    private static void delete(Path folder) throws IOException {
        try (var files = Files.newDirectoryStream(folder)) {
            for (var file : files) {
                Files.delete(file);
            }
        }
        Files.delete(folder);
    }
}
