package terrane.frontend.query;

import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

import terrane.query.result.ArrowCells;
import terrane.query.result.RowSink;
import terrane.query.statement.SqlValue;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;

/// Takes the rows of a query for an INSERT, and passes them on in batches.
final class ComputedRows implements RowSink {
    private static final int BATCH_ROWS = 16_384;

    /// Takes a batch. It blocks until the rows are written.
    interface Writer {
        void write(List<List<SqlValue>> rows) throws InterruptedException;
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

    private final Writer writer;
    private List<List<SqlValue>> rows = new ArrayList<>();
    private boolean isPartlyWritten;

    ComputedRows(Writer writer) {
        this.writer = writer;
    }

    @Override
    public void begin(Schema columns) {
        rows = new ArrayList<>();
    }

    @Override
    public void add(VectorSchemaRoot more) {
        for (int index = 0; index < more.getRowCount(); index++) {
            var row = new ArrayList<SqlValue>(more.getFieldVectors().size());
            for (var vector : more.getFieldVectors()) {
                row.add(value(vector, index));
            }
            rows.add(row);
        }
    }

    @Override
    public void flush() {
        if (rows.size() < BATCH_ROWS) {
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
            rows = new ArrayList<>();
            writer.write(batch);
        }
    }

    private static SqlValue value(FieldVector vector, int row) {
        if (vector.isNull(row)) {
            return new SqlValue.Null();
        }
        return switch (vector) {
            case BitVector bits -> new SqlValue.Bool(bits.get(row) != 0);
            case Float4Vector floats -> real(floats.get(row), Float.toString(floats.get(row)));
            case Float8Vector doubles -> real(doubles.get(row), Double.toString(doubles.get(row)));
            case DecimalVector decimals -> decimal(decimals.getObject(row));
            case VarBinaryVector binary -> new SqlValue.Bytes(binary.get(row));
            case DateDayVector days ->
                    new SqlValue.Text(LocalDate.ofEpochDay(days.get(row)).toString());
            case TimeStampVector times ->
                    new SqlValue.Text(ArrowCells.instant(times, row).toString());
            default -> other(ArrowCells.cell(vector, row));
        };
    }

    private static SqlValue real(double value, String text) {
        return new SqlValue.Real(value, text);
    }

    private static SqlValue decimal(BigDecimal value) {
        return value.scale() == 0
                ? new SqlValue.Whole(value.toBigInteger())
                : real(value.doubleValue(), value.toPlainString());
    }

    private static SqlValue other(@Nullable Object cell) {
        return switch (cell) {
            case null -> new SqlValue.Null();
            case Long number -> new SqlValue.Whole(BigInteger.valueOf(number));
            case BigInteger number -> new SqlValue.Whole(number);
            default -> new SqlValue.Text(cell.toString());
        };
    }
}
