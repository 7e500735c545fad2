package terrane.duckdb;

import org.apache.arrow.memory.OutOfMemoryException;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowReader;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;

import java.io.IOException;

/// Reads a result of DuckDB in slices of a few megabytes. Its batches have thousands of rows
/// however long these are, and lie outside the heap, into which a reader copies them. For one
/// thread at a time.
public final class ResultSlices {
    private static final long SLICE_BYTES_MAX = 4 << 20;

    /// A row is copied several times on its way to a client.
    private static final long ROW_BYTES_MAX = HeapLimit.of(1L << 30, 8);

    private final ArrowReader batches;

    /// Of the current batch.
    private int rowsLeft;

    public interface Receiver {
        /// @param rows stay the caller's
        void accept(VectorSchemaRoot rows) throws IOException;
    }

    /// @param batches stay the caller's
    public ResultSlices(ArrowReader batches) {
        this.batches = batches;
    }

    public static long sizeBytes(VectorSchemaRoot rows) {
        long bytes = 0;
        for (var vector : rows.getFieldVectors()) {
            bytes += vector.getBufferSize();
        }
        return bytes;
    }

    /// Whether the last slice has left some rows of its batch.
    public boolean isWithinBatch() {
        return rowsLeft > 0;
    }

    /// Passes the next slice on.
    ///
    /// @return false if there is none
    /// @throws TerraneException.Rejected if a row or a batch is too large
    public boolean next(Receiver receiver) throws IOException {
        if (rowsLeft == 0 && !load()) {
            return false;
        }
        var batch = batches.getVectorSchemaRoot();
        long bytes = sizeBytes(batch);
        if (bytes <= SLICE_BYTES_MAX) {
            receiver.accept(batch);
            return true;
        }
        int all = batch.getRowCount();
        rowsLeft = rowsLeft == 0 ? all : rowsLeft;
        int count = Math.clamp(all * SLICE_BYTES_MAX / 2 / bytes, 1, rowsLeft);
        while (true) {
            try (var slice = batch.slice(all - rowsLeft, count)) {
                if (count == 1 || sizeBytes(slice) <= SLICE_BYTES_MAX) {
                    checkRow(sizeBytes(slice));
                    rowsLeft -= count;
                    receiver.accept(slice);
                    return true;
                }
            }
            count /= 2;
        }
    }

    private boolean load() throws IOException {
        try {
            return batches.loadNextBatch();
        } catch (IllegalArgumentException e) {
            if (!(e.getCause() instanceof OutOfMemoryException)) {
                throw e;
            }
            throw tooManyLongValues(e);
        }
    }

    static TerraneException tooManyLongValues(RuntimeException cause) {
        return new TerraneException.Rejected(
                ErrorCode.TOO_LARGE,
                "the results of this and other queries have too many long values; select fewer"
                        + " rows, or shorten the values with left()",
                cause);
    }

    private static void checkRow(long bytes) {
        if (bytes > ROW_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "a row of the result is too large; aggregate fewer values into it, or give the"
                            + " process more heap: bytes=%d bytes_max=%d",
                    bytes,
                    ROW_BYTES_MAX);
        }
    }
}
