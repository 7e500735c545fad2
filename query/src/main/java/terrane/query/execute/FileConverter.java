package terrane.query.execute;

import org.apache.arrow.c.ArrowArrayStream;
import org.apache.arrow.c.Data;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.file.FileFormat;
import terrane.query.result.ArrowCells;
import terrane.query.result.CollectedRows;
import terrane.query.result.RowSink;
import terrane.query.value.SqlValue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// Converts between rows and one local file, for COPY. It has a DuckDB of its own, which reaches
/// one folder and runs no SQL of clients.
public final class FileConverter implements AutoCloseable {
    /// Enough for a row group of a wide table.
    private static final long MEMORY_BYTES = 256L << 20;

    private final DuckDatabase database;
    private final Path folder;
    private final FileFormat format;
    private final long deadlineNanos;

    /// @param folder for this converter alone
    public FileConverter(Path folder, FileFormat format, Duration atMost, Clock clock) {
        this.folder = folder.toAbsolutePath().normalize();
        this.format = format;
        this.deadlineNanos = clock.nanosAfter(atMost);
        this.database =
                DuckDatabase.openWithFiles(
                        new DuckDatabase.Limits(this.folder, MEMORY_BYTES, 1), clock);
    }

    /// Passes rows on, as a query does.
    public interface RowSource {
        void read(RowSink sink) throws InterruptedException;
    }

    /// The file that this reads and writes.
    public Path file() {
        return folder.resolve("file");
    }

    private Path spool() {
        return folder.resolve("rows");
    }

    private String quotedFile() {
        return new SqlValue.Text(file().toString()).text();
    }

    /// The rows wait on the disk, so that their query can start again at any time.
    ///
    /// @return the number of rows
    public long write(RowSource source) throws InterruptedException {
        source.read(new Spool());
        try (var session = database.session(deadlineNanos)) {
            return session.run(() -> convert(session));
        }
    }

    private long convert(DuckSession session) throws SQLException, IOException {
        try (var reader =
                        new ArrowStreamReader(Files.newByteChannel(spool()), session.allocator());
                var stream = ArrowArrayStream.allocateNew(session.allocator());
                var statement = session.statement()) {
            var items =
                    reader.getVectorSchemaRoot().getSchema().getFields().stream()
                            .filter(field ->
                                    format == FileFormat.JSON
                                            && field.getType() instanceof ArrowType.Decimal)
                            .map(field -> Quoting.name(field.getName()))
                            .map(name -> name + "::VARCHAR AS " + name)
                            .collect(Collectors.joining(", "));
            // Readers of JSON would round decimals that are numbers.
            var query =
                    items.isEmpty() ? "FROM spool" : "SELECT * REPLACE (" + items + ") FROM spool";
            Data.exportArrayStream(session.allocator(), reader, stream);
            session.connection().registerArrowStream("spool", stream);
            return statement.executeLargeUpdate(
                    "COPY (%s) TO %s (FORMAT %s%s)"
                            .formatted(
                                    query,
                                    quotedFile(),
                                    format,
                                    format == FileFormat.PARQUET ? ", COMPRESSION zstd" : ""));
        }
    }

    /// The columns of a table that the file has.
    public List<Column> columns(Table table) throws InterruptedException {
        var found = new CollectedRows();
        query(
                "FROM %s LIMIT 0"
                        .formatted(
                                relation(
                                        "sample_size = -1, maximum_depth = 1,"
                                                + " map_inference_threshold = -1,"
                                                + " field_appearance_threshold = 0")),
                found);
        return table.schema().columns().stream()
                .filter(column ->
                        found.result().columns().stream()
                                .anyMatch(each -> each.name().equalsIgnoreCase(column.name())))
                .toList();
    }

    /// Passes on the rows of the file.
    public void read(List<Column> columns, long limit, RowSink sink) throws InterruptedException {
        var texts =
                columns.stream()
                        .map(column -> Quoting.name(column.name()) + ": 'VARCHAR'")
                        .collect(Collectors.joining(", ", "columns = {", "}"));
        var items =
                columns.stream()
                        .map(column ->
                                Quoting.name(column.name())
                                        + (column.type() == ColumnType.BINARY ? "::BLOB" : ""))
                        .collect(Collectors.joining(", "));
        query(
                "SELECT %s FROM %s%s"
                        .formatted(
                                items,
                                relation(texts),
                                limit < Integer.MAX_VALUE ? " LIMIT " + limit : ""),
                sink);
    }

    /// Values in text stay text, because DuckDB would guess types that lose digits.
    private String relation(String jsonOptions) {
        return switch (format) {
            case PARQUET -> "read_parquet(%s)".formatted(quotedFile());
            case CSV, TSV, TEXT, MYSQL, BINARY ->
                    "read_csv(%s, header = true, all_varchar = true, allow_quoted_nulls = false)"
                            .formatted(quotedFile());
            case JSON -> "read_json(%s, %s)".formatted(quotedFile(), jsonOptions);
        };
    }

    /// Reads the whole file first, so that a damaged one passes on no row.
    private void query(String sql, RowSink sink) throws InterruptedException {
        try (var session = database.session(deadlineNanos)) {
            session.run(() -> {
                session.execute("CREATE TEMP TABLE loaded AS " + sql);
                return true;
            });
            Results.read(session, "FROM loaded", sink);
        }
    }

    /// Deletes the file, so that another one can take its place.
    public void clear() {
        try {
            Files.deleteIfExists(file());
            Files.deleteIfExists(spool());
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private static TerraneException failed(IOException e) {
        return new TerraneException.Rejected(
                ErrorCode.FOLDER_FAILED,
                "COPY needs room for all rows in frontend.folder: " + e.getMessage(),
                e);
    }

    @Override
    public void close() {
        database.close();
        clear();
    }

    private final class Spool implements RowSink {
        @Override
        public void begin(Schema columns) {
            try {
                Files.write(spool(), ArrowCells.decoded(columns).serializeAsMessage());
            } catch (IOException e) {
                throw failed(e);
            }
        }

        @Override
        public void add(VectorSchemaRoot rows) {
            try {
                Files.write(spool(), ArrowCells.serialize(rows), StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw failed(e);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void end() {}

        @Override
        public boolean hasSent() {
            return false;
        }
    }
}
