package terrane.cli.importing.file;

import terrane.cli.importing.run.InputFile;
import terrane.cli.importing.table.RowFile;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.query.file.BatchReader;
import terrane.query.file.FileOptions;
import terrane.query.propose.ProfiledFile;
import terrane.query.propose.TableWishes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A file on the user's machine, and how to read it.
///
/// @param identity its real path, or the digest of a pipe
/// @param folderValues that Hive's folders above it give to columns
/// @param columns of `--columns`
public record LocalFile(
        InputFile input,
        String identity,
        long sizeBytes,
        Map<String, String> folderValues,
        FileOptions options,
        List<String> columns)
        implements RowFile, ProfiledFile {
    Path path() {
        return input.path();
    }

    @Override
    public String name() {
        return input.name();
    }

    @Override
    public String version() {
        try {
            return "%d %s %s %s %s"
                    .formatted(
                            Files.size(path()),
                            input.digest().isPresent() ? "" : Files.getLastModifiedTime(path()),
                            options.values(),
                            columns,
                            folderValues);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + name(), e);
        }
    }

    /// @param expected the names by which the header is found
    OpenFile read(List<String> expected) throws InterruptedException {
        return OpenFile.open(input, options, expected);
    }

    @Override
    public void open(Reading reading) throws InterruptedException {
        try (var file = read(columns)) {
            reading.read(file.reader());
        }
    }

    @Override
    public Batches open(TableSchema schema, Instant now) throws InterruptedException {
        var listed = columns.stream().map(given -> TableWishes.inTable(given, schema)).toList();
        var file =
                read(
                        listed.isEmpty()
                                ? schema.columns().stream().map(Column::name).toList()
                                : listed);
        try {
            var target = new BatchReader.Target(schema, listed, folderValues, Long.MAX_VALUE);
            return new FileBatches(file, new BatchReader(file.reader(), target, now));
        } catch (TerraneException e) {
            file.close();
            throw e;
        }
    }

    private record FileBatches(OpenFile file, BatchReader rows) implements Batches {
        /// COPY reads a number in the unit of its column, and warns if the time is odd. An import
        /// asks before it sends the row.
        @Override
        public Optional<RowBatch> next() throws InterruptedException {
            var batch = rows.next();
            if (!rows.oddTimes().isEmpty()) {
                throw new TerraneException.Rejected(
                        ErrorCode.INVALID_ARGUMENT, rows.oddTimes().getFirst(), null);
            }
            return batch;
        }

        @Override
        public long readBytes() {
            return file.reader().bytesRead();
        }

        @Override
        public List<String> remarks() {
            return rows.notices();
        }

        @Override
        public long badRows() {
            return file.reader().badRecords();
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
