package terrane.query.export;

import org.apache.arrow.c.ArrowArrayStream;
import org.apache.arrow.c.Data;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.duckdb.DuckDBResultSet;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.file.FileFormat;
import terrane.query.result.ArrowCells;
import terrane.query.result.RowSink;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Writes the results of queries to one local file, one after the other. Text is written as the
/// rows come. For Parquet, and for lists and the like, the rows wait on the disk for a DuckDB of
/// its own, which reaches one folder and runs no SQL of clients. Either way a query can start again
/// at any time.
public final class FileExporter implements AutoCloseable {
    /// Enough for a row group of a wide table.
    private static final long MEMORY_BYTES = 256L << 20;

    private static final long BATCH_ROWS = 8_192;

    /// Runs a query.
    public interface Query {
        void run(RowSink sink) throws InterruptedException;
    }

    private final Path folder;
    private final ExportFormat format;
    private final long deadlineNanos;
    private final Clock clock;
    private @Nullable DuckDatabase database;
    private @Nullable TextExport text;
    private List<Field> fields = List.of();
    private long rowCount;

    /// @param folder for this exporter alone
    public FileExporter(Path folder, ExportFormat format, Duration atMost, Clock clock) {
        this.folder = folder.toAbsolutePath().normalize();
        this.format = format;
        this.deadlineNanos = clock.nanosAfter(atMost);
        this.clock = clock;
    }

    /// What [#write] replaces.
    public Path file() {
        return folder.resolve("file");
    }

    private Path spool() {
        return folder.resolve("rows");
    }

    /// @return the number of rows
    public long write(Query query) throws InterruptedException {
        try {
            Files.createDirectories(folder);
            query.run(new Rows());
            if (text == null) {
                convertSpool();
            }
            closeText();
            return rowCount;
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private void convertSpool() throws InterruptedException, IOException {
        if (database == null) {
            var limits = new DuckDatabase.Limits(folder, MEMORY_BYTES, 1);
            database = DuckDatabase.openWithFiles(limits, clock);
        }
        Files.deleteIfExists(file());
        try (var session = database.session(deadlineNanos)) {
            session.run(() -> convert(session));
        }
    }

    private boolean convert(DuckSession session) throws SQLException, IOException {
        try (var reader =
                        new ArrowStreamReader(Files.newByteChannel(spool()), session.allocator());
                var stream = ArrowArrayStream.allocateNew(session.allocator());
                var statement = session.statement()) {
            Data.exportArrayStream(session.allocator(), reader, stream);
            session.connection().registerArrowStream("spool", stream);
            if (format.format() == FileFormat.PARQUET) {
                return statement.execute(
                        "COPY (FROM spool) TO %s (FORMAT parquet, COMPRESSION %s)"
                                .formatted(Quoting.text(file().toString()), format.parquetCodec()));
            }
            try (var result = statement.executeQuery(selectTexts());
                    var rows =
                            (ArrowReader)
                                    result.unwrap(DuckDBResultSet.class)
                                            .arrowExportStream(session.allocator(), BATCH_ROWS)) {
                var out = openText();
                while (rows.loadNextBatch()) {
                    out.add(rows.getVectorSchemaRoot());
                }
                return true;
            }
        }
    }

    private String selectTexts() {
        var cast = format.format() == FileFormat.JSON ? "to_json(%s)::VARCHAR" : "%s::VARCHAR";
        var items = new ArrayList<String>();
        for (var field : fields) {
            var column = "#" + (items.size() + 1);
            items.add(ExportCells.canWrite(field) ? column : cast.formatted(column));
        }
        return "SELECT %s FROM spool".formatted(String.join(", ", items));
    }

    private TextExport openText() throws IOException {
        var opened = new TextExport(file(), format, fields);
        text = opened;
        opened.begin();
        return opened;
    }

    private void closeText() throws IOException {
        var open = text;
        text = null;
        if (open != null) {
            open.close();
        }
    }

    private static TerraneException failed(IOException e) {
        return new TerraneException.Rejected(
                ErrorCode.FOLDER_FAILED, "COPY needs room for all rows in frontend.folder", e);
    }

    @Override
    public void close() {
        if (database != null) {
            database.close();
        }
        try {
            Files.deleteIfExists(file());
            Files.deleteIfExists(spool());
            closeText();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private final class Rows implements RowSink {
        @Override
        public void begin(Schema columns) {
            var decoded = ArrowCells.decoded(columns);
            fields = decoded.getFields();
            rowCount = 0;
            try {
                closeText();
                if (format.format() != FileFormat.PARQUET
                        && fields.stream().allMatch(ExportCells::canWrite)) {
                    openText();
                } else {
                    Files.write(spool(), decoded.serializeAsMessage());
                }
            } catch (IOException e) {
                throw failed(e);
            }
        }

        @Override
        public void add(VectorSchemaRoot rows) {
            for (var field : rows.getSchema().getFields()) {
                if (field.getDictionary() != null) { // codes without their texts
                    throw TerraneException.rejected(
                            ErrorCode.UNSUPPORTED,
                            "COPY cannot write an ENUM; cast it to STRING: column=%s",
                            field.getName());
                }
            }
            rowCount += rows.getRowCount();
            try {
                if (text != null) {
                    text.add(rows);
                } else {
                    Files.write(spool(), ArrowCells.serialize(rows), StandardOpenOption.APPEND);
                }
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
