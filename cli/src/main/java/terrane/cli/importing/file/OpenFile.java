package terrane.cli.importing.file;

import terrane.cli.importing.run.InputFile;
import terrane.core.time.SystemClock;
import terrane.query.file.FileOpener;
import terrane.query.file.FileOptions;
import terrane.query.file.RecordReader;
import terrane.query.file.UserFile;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// The reader of a file, with the temporary folder that Parquet needs.
record OpenFile(RecordReader reader, FileOpener opener, Path scratch) implements AutoCloseable {
    /// An import has no limit of time.
    private static final Duration READ_TIMEOUT = Duration.ofDays(365);

    static OpenFile open(InputFile input, FileOptions options, List<String> expected)
            throws InterruptedException {
        Path scratch;
        try {
            scratch = Files.createTempDirectory("terrane-import");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary folder", e);
        }
        var opener = new FileOpener(scratch, READ_TIMEOUT, new SystemClock());
        try {
            var reader = opener.open(UserFile.of(input.name(), input.path()), options, expected);
            return new OpenFile(reader, opener, scratch);
        } catch (RuntimeException | InterruptedException e) {
            opener.close();
            delete(scratch);
            throw e;
        }
    }

    private static void delete(Path folder) {
        try (var paths = Files.walk(folder)) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the folder " + folder, e);
        }
    }

    @Override
    public void close() {
        reader.close();
        opener.close();
        delete(scratch);
    }
}
