package terrane.duckdb;

import org.apache.arrow.memory.OutOfMemoryException;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.VectorUnloader;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.WriteChannel;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.Schema;
import org.duckdb.DuckDBResultSet;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;

/// The whole result of a query: its first rows in memory, and the others in a [ScratchFile]
/// (decision 0143). Its methods run within steps, and it is closed with its session.
public final class ComputedResult implements AutoCloseable {
    /// Arrow takes no longer name from DuckDB.
    public static final int NAME_BYTES_MAX = Short.MAX_VALUE - 1;

    private static final long BATCH_ROWS = 8_192;

    private static final long MEMORY_BYTES_MAX = 1 << 20;

    private final DuckSession session;
    private final ArrowReader reader;
    private final Queue<ArrowRecordBatch> first = new ArrayDeque<>();
    private long memoryBytes;
    private @Nullable Spill spill;
    private boolean isClosed;

    private ComputedResult(DuckSession session, ArrowReader reader) {
        this.session = session;
        this.reader = reader;
    }

    /// Runs a query whose rows DuckDB hands over as it computes them.
    ///
    /// @throws SQLException which [DuckErrors#lacksReason] if the query fails before its first rows
    public static ComputedResult streamed(DuckSession session, String sql)
            throws SQLException, IOException {
        return of(session, session.streamingStatement(), sql);
    }

    /// Runs a query whose rows DuckDB collects first, beyond its memory limit.
    public static ComputedResult buffered(DuckSession session, String sql)
            throws SQLException, IOException {
        return of(session, session.statement(), sql);
    }

    private static ComputedResult of(DuckSession session, Statement statement, String sql)
            throws SQLException, IOException {
        var rows = session.keep(statement).executeQuery(sql).unwrap(DuckDBResultSet.class);
        var reader = (ArrowReader) rows.arrowExportStream(session.allocator(), BATCH_ROWS);
        var result = session.keep(new ComputedResult(session, reader));
        try {
            var _ = result.schema();
            result.takeRows();
            return result;
        } catch (IOException e) {
            result.abandon();
            throw DuckErrors.ofResult(e).orElseThrow(() -> e);
        } catch (RuntimeException e) {
            result.abandon();
            throw e;
        }
    }

    /// Ends the query, whose threads would go on reading rows that the session is to free.
    private void abandon() throws SQLException, IOException {
        close();
        var _ = session.connection();
    }

    private void takeRows() throws IOException {
        var slices = new ResultSlices(reader);
        for (boolean hasMore = true; hasMore; ) {
            hasMore = slices.next(this::add);
        }
    }

    private void add(VectorSchemaRoot rows) throws IOException {
        if (rows.getRowCount() == 0) {
            return;
        }
        var batch = new VectorUnloader(rows).getRecordBatch();
        memoryBytes += batch.computeBodyLength();
        if (memoryBytes <= MEMORY_BYTES_MAX) {
            first.add(batch);
            return;
        }
        spill(batch);
    }

    private void spill(ArrowRecordBatch batch) throws IOException {
        try (batch) {
            spill = spill == null ? new Spill(session.scratchFile()) : spill;
            spill.add(batch);
        }
    }

    public Schema schema() throws IOException {
        try {
            return reader.getVectorSchemaRoot().getSchema();
        } catch (BufferUnderflowException _) { // how Arrow misses the end of a name
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the name of a column or of a field of a struct is too long; give it a shorter"
                            + " one: max_bytes=%d",
                    NAME_BYTES_MAX);
        }
    }

    public boolean hasNext() {
        return !first.isEmpty() || (spill != null && spill.batchCount > 0);
    }

    /// The next rows, of a few megabytes at most. They last until the next call.
    public VectorSchemaRoot next() throws IOException {
        var rows = reader.getVectorSchemaRoot();
        try (var batch = first.isEmpty() ? Objects.requireNonNull(spill).next() : first.remove()) {
            new VectorLoader(rows).load(batch);
        } catch (OutOfMemoryException e) {
            throw ResultSlices.tooManyLongValues(e);
        }
        return rows;
    }

    /// In the place of [#next]: the messages of all batches, in any order.
    public MemorySegment map() throws IOException {
        while (!first.isEmpty()) {
            spill(first.remove());
        }
        return spill == null ? MemorySegment.NULL : spill.file.map();
    }

    /// Frees its memory and its disk space. Harmless when repeated.
    @Override
    public void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        first.forEach(ArrowRecordBatch::close);
        try (reader) {
            if (spill != null) {
                spill.close();
            }
        }
    }

    /// Batches in a file. All are added before the first is read.
    private final class Spill implements WritableByteChannel {

        private final ScratchFile file;
        private final WriteChannel out = new WriteChannel(this);
        private @Nullable ReadChannel in;
        private long batchCount;

        Spill(ScratchFile file) {
            this.file = file;
        }

        void add(ArrowRecordBatch batch) throws IOException {
            MessageSerializer.serialize(out, batch);
            batchCount++;
        }

        ArrowRecordBatch next() throws IOException {
            if (in == null) {
                in =
                        new ReadChannel(
                                file.read(ByteBuffer.allocate(0), 0, out.getCurrentPosition()));
            }
            batchCount--;
            return MessageSerializer.deserializeRecordBatch(in, session.allocator());
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            int count = bytes.remaining();
            var _ = file.append(List.of(bytes));
            bytes.position(bytes.limit());
            return count;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
