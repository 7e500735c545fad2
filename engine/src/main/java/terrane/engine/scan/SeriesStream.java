package terrane.engine.scan;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.Cells;
import terrane.core.table.Column;
import terrane.engine.memtable.ColumnBuffer;
import terrane.engine.memtable.StoredColumn;
import terrane.engine.series.FileCaches;
import terrane.engine.series.RowCollector;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSlice;

import java.io.IOException;
import java.util.List;

/// Gives DuckDB the rows of an [UnorderedScan] as Arrow batches. DuckDB's threads read it, one at a
/// time.
final class SeriesStream extends ArrowReader {
    /// Enough for a thread of DuckDB to work on while another one asks for the next batch.
    private static final int BATCH_ROWS = 16_384;

    /// A batch with more bytes of strings in one column is cut in halves.
    private static final long TEXT_BYTES_MAX = 1 << 20;

    private final List<Column> columns;
    private final UnorderedScan scan;
    private final RowCollector rows;

    /// How many of the collected rows DuckDB has got.
    private int sent;

    private volatile @Nullable Throwable failure;

    /// What a stream reads.
    ///
    /// @param name by which SQL reads it
    /// @param slices whose times do not overlap
    record Source(
            String name, SeriesRequest request, List<Column> columns, List<SeriesSlice> slices) {}

    SeriesStream(BufferAllocator allocator, Source source, FileCaches files) {
        super(allocator);
        this.columns = source.columns();
        this.scan =
                new UnorderedScan(source.request(), columns, source.slices(), files, () -> false);
        this.rows = new RowCollector(source.request(), columns);
    }

    @Override
    protected Schema readSchema() {
        return new Schema(columns.stream().map(column -> StoredColumn.of(column).field()).toList());
    }

    @Override
    public boolean loadNextBatch() throws IOException {
        try {
            if (sent == rows.count() && !collect()) {
                return false;
            }
            load(rows.values());
            return true;
        } catch (IOException | RuntimeException e) {
            failure = e;
            throw e;
        }
    }

    /// Throws what has ended this stream early, if anything has. DuckDB passes on only its text.
    void checkFailure() {
        if (failure != null) {
            throw AggregateScanner.failure(failure);
        }
    }

    /// @return false at the end
    private boolean collect() throws IOException {
        rows.clear();
        sent = 0;
        while (rows.count() < Cells.rows(BATCH_ROWS, columns.size()) && !rows.hasMuchText()) {
            if (scan.addNext(rows) < 0) {
                break;
            }
        }
        return rows.count() > 0;
    }

    private void load(List<ColumnValues> values) throws IOException {
        int count = Math.min(rows.count() - sent, 2 * BATCH_ROWS);
        for (var column : values) {
            while (count > 1
                    && column instanceof ColumnValues.Bytes strings
                    && ColumnBuffer.added(strings, sent, count) > TEXT_BYTES_MAX) {
                count /= 2;
            }
        }
        var root = getVectorSchemaRoot();
        for (int i = 0; i < values.size(); i++) {
            ArrowRows.load(allocator, root.getVector(i), values.get(i), sent, count);
        }
        root.setRowCount(count);
        sent += count;
    }

    @Override
    public long bytesRead() {
        return 0; // nobody asks
    }

    @Override
    protected void closeReadSource() throws IOException {
        scan.close();
    }
}
