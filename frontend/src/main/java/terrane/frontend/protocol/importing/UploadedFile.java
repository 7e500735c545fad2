package terrane.frontend.protocol.importing;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.query.file.BatchReader;
import terrane.query.file.FileFormat;
import terrane.query.file.FileOpener;
import terrane.query.file.FileOptions;
import terrane.query.file.RecordReader;
import terrane.query.file.UserFile;
import terrane.query.propose.FileProfile;
import terrane.query.propose.ProfiledFile;
import terrane.query.propose.TableProposal;
import terrane.query.propose.TableWishes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The body of an upload, saved as a file, because it is read several times. Closing deletes it.
final class UploadedFile implements ProfiledFile, AutoCloseable {
    /// A small compressed file can hold rows for hours, and other uploads wait meanwhile.
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(5);

    private static final int SAMPLE_ROWS = 5;
    private static final int SAMPLE_CHARS_MAX = 200;

    private final String name;
    private final UploadFlags flags;
    private final Path path;
    private final FileOpener opener;
    private final Clock clock;
    private final Instant now;
    private final long deadlineNanos;

    /// Takes the rows of a file.
    interface BatchSink {
        void accept(RowBatch batch) throws InterruptedException;
    }

    /// @param notices what the user should know, such as skipped rows and columns
    record Outcome(long rows, List<String> notices) {}

    /// The first rows of a file, as text.
    record Sample(List<String> columns, List<List<String>> rows) {}

    /// @param folder for one upload at a time
    UploadedFile(String name, byte[] content, UploadFlags flags, Path folder, Clock clock) {
        this.name = name;
        this.flags = flags;
        this.path = folder.resolve("file");
        this.opener = new FileOpener(folder, READ_TIMEOUT, clock);
        this.clock = clock;
        this.now = clock.now();
        this.deadlineNanos = clock.nanosAfter(READ_TIMEOUT);
        try {
            Files.createDirectories(folder);
            Files.write(path, content);
        } catch (IOException e) {
            throw folderFailed(e);
        }
    }

    private static TerraneException folderFailed(IOException cause) {
        return new TerraneException.Rejected(
                ErrorCode.FOLDER_FAILED, "an upload cannot write to frontend.folder", cause);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public FileOptions options() {
        return flags.options();
    }

    @Override
    public List<String> columns() {
        return flags.columns();
    }

    @Override
    public Map<String, String> folderValues() {
        return Map.of();
    }

    FileFormat format() {
        return FileOpener.formatOf(UserFile.of(name, path), options());
    }

    @Override
    public void open(Reading reading) throws InterruptedException {
        try (var reader = reader(columns())) {
            reading.read(reader);
        }
    }

    private RecordReader reader(List<String> expected) throws InterruptedException {
        return opener.open(UserFile.of(name, path), options(), expected);
    }

    TableProposal propose(String table) throws InterruptedException {
        var profile = FileProfile.of(List.of(this), _ -> checkTime());
        return TableProposal.of(table, profile, flags.wishes(), options());
    }

    private List<String> listed(TableSchema schema) {
        return columns().stream().map(given -> TableWishes.inTable(given, schema)).toList();
    }

    /// The names by which the header is found.
    private List<String> expected(TableSchema schema) {
        return columns().isEmpty()
                ? schema.columns().stream().map(Column::name).toList()
                : listed(schema);
    }

    Sample sample(TableSchema schema) throws InterruptedException {
        try (var reader = reader(expected(schema))) {
            var rows = new ArrayList<List<String>>();
            while (rows.size() < SAMPLE_ROWS && reader.next()) {
                rows.add(
                        IntStream.range(0, reader.names().size())
                                .mapToObj(cell -> shown(reader.record().text(cell)))
                                .toList());
            }
            return new Sample(reader.names(), rows);
        }
    }

    private static String shown(@Nullable String cell) {
        if (cell == null) {
            return "";
        }
        return cell.length() > SAMPLE_CHARS_MAX ? cell.substring(0, SAMPLE_CHARS_MAX) + "…" : cell;
    }

    /// Converts every row, and keeps none.
    ///
    /// @throws TerraneException.Rejected if a row does not fit, or a number gives an odd time
    Outcome check(TableSchema schema) throws InterruptedException {
        return read(schema, _ -> checkTime());
    }

    Outcome read(TableSchema schema, BatchSink sink) throws InterruptedException {
        try (var reader = reader(expected(schema))) {
            var target = new BatchReader.Target(schema, listed(schema), Map.of(), Long.MAX_VALUE);
            var rows = new BatchReader(reader, target, now);
            for (var batch = rows.next(); batch.isPresent(); batch = rows.next()) {
                if (!rows.oddTimes().isEmpty()) {
                    throw new TerraneException.Rejected(
                            ErrorCode.INVALID_ARGUMENT, rows.oddTimes().getFirst(), null);
                }
                sink.accept(batch.get());
            }
            return new Outcome(rows.rowCount(), rows.notices());
        }
    }

    private void checkTime() {
        if (clock.passed(deadlineNanos)) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "reading the file takes more than %d minutes; use 'terrane import'",
                    READ_TIMEOUT.toMinutes());
        }
    }

    @Override
    public void close() {
        opener.close();
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw folderFailed(e);
        }
    }
}
