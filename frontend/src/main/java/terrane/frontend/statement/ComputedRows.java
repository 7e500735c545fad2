package terrane.frontend.statement;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.query.result.RowSink;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Takes the rows of a query for an INSERT, and passes them on in batches.
final class ComputedRows<T> implements RowSink {
    private static final int BATCH_ROWS = 16_384;

    /// Takes a batch. It blocks until the rows are written.
    interface Writer<T> {
        void write(List<T> rows) throws InterruptedException;
    }

    /// The way of an interrupt through [RowSink#flush]. Who runs the query throws its cause again.
    static final class WriteInterruptedException extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final InterruptedException interrupt;

        WriteInterruptedException(InterruptedException interrupt) {
            super(interrupt);
            this.interrupt = interrupt;
        }

        InterruptedException interrupt() {
            return interrupt;
        }
    }

    private final Function<VectorSchemaRoot, List<T>> converter;
    private final Writer<T> writer;
    private int rowCount;
    private List<T> rows = new ArrayList<>();
    private boolean isPartlyWritten;

    ComputedRows(Function<VectorSchemaRoot, List<T>> converter, Writer<T> writer) {
        this.converter = converter;
        this.writer = writer;
    }

    @Override
    public void begin(Schema columns) {
        rowCount = 0;
        rows = new ArrayList<>();
    }

    @Override
    public void add(VectorSchemaRoot more) {
        if (more.getRowCount() > 0) {
            rows.addAll(converter.apply(more));
            rowCount += more.getRowCount();
        }
    }

    @Override
    public void flush() {
        if (rowCount < BATCH_ROWS) {
            return;
        }
        try {
            isPartlyWritten = true;
            writeRest();
        } catch (InterruptedException e) {
            throw new WriteInterruptedException(e);
        }
    }

    @Override
    public void end() {}

    @Override
    public boolean hasSent() {
        return isPartlyWritten;
    }

    /// Passes on what [#flush] has not, when the query has ended.
    void writeRest() throws InterruptedException {
        if (!rows.isEmpty()) {
            var batch = rows;
            rowCount = 0;
            rows = new ArrayList<>();
            writer.write(batch);
        }
    }
}
