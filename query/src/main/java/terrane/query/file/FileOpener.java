package terrane.query.file;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.duckdb.DuckDatabase;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Finds the format of a file and opens its reader, one file at a time.
///
/// For Parquet it starts a DuckDB of its own, which reaches only the folder of the file and runs no
/// SQL of clients.
public final class FileOpener implements AutoCloseable {
    /// Enough for a row group of a wide table.
    private static final long MEMORY_BYTES = 256L << 20;

    private static final int HEAD_BYTES = 1_024;

    private final Path folder;
    private final Path link;
    private final long deadlineNanos;
    private final Clock clock;
    private @Nullable DuckDatabase database;
    private @Nullable Path reachedFolder;

    /// @param folder for temporary files of this opener alone
    /// @param timeout for all its files
    public FileOpener(Path folder, Duration timeout, Clock clock) {
        this.folder = folder.toAbsolutePath().normalize();
        this.link = this.folder.resolve("link");
        this.deadlineNanos = clock.nanosAfter(timeout);
        this.clock = clock;
    }

    /// @param expected the names of the table's columns, by which the header is found; may be empty
    public RecordReader open(UserFile source, FileOptions options, List<String> expected)
            throws InterruptedException {
        try {
            var format = format(source, options);
            options.checkFor(format);
            return switch (format) {
                case CSV, TSV, TEXT, MYSQL ->
                        DelimitedReader.open(source, format, options, expected);
                case JSON -> JsonRecordReader.open(source, options);
                case PARQUET -> parquet(source, options);
                case ORC -> orc(source, options);
                case BINARY -> throw source.refusal("the binary format is not for files");
            };
        } catch (IOException e) {
            throw source.unreadable(e);
        }
    }

    /// Returns the format as which [#open] would read the file.
    public static FileFormat formatOf(UserFile source, FileOptions options) {
        try {
            return format(source, options);
        } catch (IOException e) {
            throw source.unreadable(e);
        }
    }

    /// The option decides, then the first bytes of Parquet or ORC, then the name, then the first
    /// character. Earlier releases wrote Parquet under any name that they did not know.
    private static FileFormat format(UserFile source, FileOptions options) throws IOException {
        var named = options.format().or(() -> FileFormat.ofFileName(source.name()));
        if (source.path().isEmpty()) {
            return named.orElse(FileFormat.CSV);
        }
        String head;
        try (var in = source.open()) {
            head = new String(in.readNBytes(5), StandardCharsets.ISO_8859_1);
        }
        boolean isParquet = head.equals("PAR1\u0015");
        if (isParquet && options.format().isEmpty()) {
            return FileFormat.PARQUET;
        }
        if (options.format().isEmpty() && isOrc(source.path().get(), head)) {
            return FileFormat.ORC;
        }
        if (named.isPresent() && named.get() == FileFormat.PARQUET && !head.startsWith("PAR")) {
            throw source.refusal(
                    "the file is not Parquet; name its format, as in "
                            + options.example(FileOption.FORMAT, "csv"));
        }
        if (named.isPresent()) {
            return named.get();
        }
        try (var in = source.openText(options)) {
            var text = new String(in.readNBytes(HEAD_BYTES), StandardCharsets.UTF_8);
            return text.matches("(?s)\\s*(\\{\\s*[\"}]|\\[\\s*[{\\]]).*")
                    ? FileFormat.JSON
                    : FileFormat.CSV;
        }
    }

    /// A text may begin with these letters too, but ORC also has them before its last byte.
    private static boolean isOrc(Path file, String head) throws IOException {
        if (!head.startsWith("ORC") || head.length() < 5) {
            return false;
        }
        try (var in = Files.newInputStream(file)) {
            in.skipNBytes(Files.size(file) - 5);
            return head.matches("(?s)ORC[^ -~\\t\\r\\n].")
                    || new String(in.readNBytes(4), StandardCharsets.ISO_8859_1).equals("\3ORC");
        }
    }

    /// Makes the link by which libraries read a file, because DuckDB takes brackets and stars in a
    /// name as wildcards, and Hadoop a colon as the end of a scheme.
    ///
    /// @return the real path
    private Path link(UserFile source) throws IOException {
        var file =
                source.path()
                        .orElseThrow(() ->
                                source.refusal(
                                        "this format cannot be read from a stream; name a file"))
                        .toRealPath();
        Files.createDirectories(folder);
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, file);
        return file;
    }

    private RecordReader orc(UserFile source, FileOptions options) throws IOException {
        var _ = link(source);
        return OrcRecordReader.open(source, options, link);
    }

    private RecordReader parquet(UserFile source, FileOptions options)
            throws IOException, InterruptedException {
        var file = link(source);
        long sizeBytes = Files.size(file);
        var session = database(file.resolveSibling("")).session(deadlineNanos);
        try {
            return new ParquetRecordReader(source, options, session, link, sizeBytes);
        } catch (TerraneException | InterruptedException e) {
            session.close();
            throw e;
        }
    }

    private DuckDatabase database(Path reached) {
        if (database != null && reachedFolder != null && reached.startsWith(reachedFolder)) {
            return database;
        }
        if (database != null) {
            database.close();
        }
        reachedFolder = reached;
        database =
                DuckDatabase.openWithFiles(
                        new DuckDatabase.Limits(folder, MEMORY_BYTES, 1), reached, clock);
        return database;
    }

    @Override
    public void close() {
        if (database != null) {
            database.close();
        }
        try {
            Files.deleteIfExists(link);
        } catch (IOException e) {
            System.getLogger(FileOpener.class.getName())
                    .log(System.Logger.Level.DEBUG, "link cannot be deleted now: path=" + link, e);
        }
    }
}
