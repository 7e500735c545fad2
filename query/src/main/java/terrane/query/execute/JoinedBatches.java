package terrane.query.execute;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.apache.arrow.vector.types.pojo.Schema;
import org.apache.arrow.vector.util.VectorSchemaRootAppender;

import java.io.IOException;

/// Reads the rows of many small batches as few large ones. To fill a table, DuckDB takes about a
/// millisecond for each batch, however small, and each region sends its own.
final class JoinedBatches extends ArrowReader {
    /// A batch ends as soon as it has so many bytes.
    static final int BYTES_MIN = 1 << 20;

    /// Arrow's default would take 32 KiB for each column of a wide table.
    private static final int ROWS_AT_FIRST = 128;

    private final ArrowReader parts;

    private JoinedBatches(ArrowReader parts, BufferAllocator allocator) {
        super(allocator);
        this.parts = parts;
    }

    /// Returns `parts` itself if a column is nested or has a dictionary. Closing the result closes
    /// it.
    static ArrowReader of(ArrowReader parts, BufferAllocator allocator) throws IOException {
        boolean isFlat =
                parts.getVectorSchemaRoot().getSchema().getFields().stream()
                        .allMatch(field ->
                                field.getChildren().isEmpty() && field.getDictionary() == null);
        return isFlat ? new JoinedBatches(parts, allocator) : parts;
    }

    @Override
    public boolean loadNextBatch() throws IOException {
        var joined = getVectorSchemaRoot();
        joined.getFieldVectors().forEach(vector -> vector.setInitialCapacity(ROWS_AT_FIRST));
        joined.allocateNew(); // DuckDB may still read the buffers of the last batch
        while (size(joined) < BYTES_MIN && parts.loadNextBatch()) {
            VectorSchemaRootAppender.append(
                    /* checkSchema= */ false, joined, parts.getVectorSchemaRoot());
        }
        return joined.getRowCount() > 0;
    }

    private static long size(VectorSchemaRoot rows) {
        return rows.getFieldVectors().stream().mapToLong(FieldVector::getBufferSize).sum();
    }

    @Override
    public long bytesRead() {
        return parts.bytesRead();
    }

    @Override
    protected void closeReadSource() throws IOException {
        parts.close();
    }

    @Override
    protected Schema readSchema() throws IOException {
        return parts.getVectorSchemaRoot().getSchema();
    }
}
