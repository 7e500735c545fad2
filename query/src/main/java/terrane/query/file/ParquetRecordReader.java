package terrane.query.file;

import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.UInt8Vector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.duckdb.DuckDBResultSet;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.duckdb.DuckSession;
import terrane.query.file.FileRecord.Kind;
import terrane.query.result.ArrowCells;
import terrane.query.value.ArrowValues;
import terrane.query.value.SqlValue;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// Reads Parquet through DuckDB, a few thousand rows at a time. DuckDB's messages stay out of ours,
/// because they have paths of this machine.
final class ParquetRecordReader extends RecordReader {
    private static final long BATCH_ROWS = 8_192;

    private record Result(ArrowReader reader, VectorSchemaRoot rows, long rowCount) {}

    private final DuckSession session;
    private final Result result;
    private final long sizeBytes;
    private final List<Field> fields;
    private final BitSet used = new BitSet();
    private List<FieldVector> vectors = List.of();
    private int row;
    private long rowsRead;

    /// @param session is closed with this reader
    /// @param file has no character that DuckDB takes as a wildcard
    ParquetRecordReader(
            UserFile source, FileOptions options, DuckSession session, Path file, long sizeBytes)
            throws InterruptedException {
        super(source, FileFormat.PARQUET, options);
        this.session = session;
        this.sizeBytes = sizeBytes;
        this.result = run(session, source, () -> query(session, Quoting.text(file.toString())));
        this.fields = result.rows().getSchema().getFields();
        used.set(0, fields.size());
    }

    private static Result query(DuckSession session, String file) throws SQLException, IOException {
        var relation = "read_parquet(%s, hive_partitioning = false)".formatted(file);
        var statement = session.keep(session.statement());
        long rowCount;
        try (var count = statement.executeQuery("SELECT count(*) FROM " + relation)) {
            rowCount = count.next() ? count.getLong(1) : 0;
        }
        var rows =
                session.keep(
                        statement.executeQuery("FROM " + relation).unwrap(DuckDBResultSet.class));
        var reader =
                session.keep((ArrowReader) rows.arrowExportStream(session.allocator(), BATCH_ROWS));
        return new Result(reader, reader.getVectorSchemaRoot(), rowCount);
    }

    private static <T> T run(DuckSession session, UserFile source, DuckSession.Step<T> step)
            throws InterruptedException {
        return session.run(() -> {
            try {
                return step.run();
            } catch (SQLException | IOException e) {
                boolean isTooLarge = String.valueOf(e.getMessage()).contains("Out of Memory");
                throw new TerraneException.Rejected(
                        isTooLarge ? ErrorCode.TOO_LARGE : ErrorCode.INVALID_ARGUMENT,
                        source.label()
                                + (isTooLarge
                                        ? ": a row group needs more memory than there is; write the"
                                                + " file with smaller ones"
                                        : ": the file is damaged, cut off or encrypted, and cannot"
                                                + " be read as Parquet"),
                        e);
            }
        });
    }

    @Override
    public List<String> names() {
        return fields.stream().map(Field::getName).toList();
    }

    @Override
    public Optional<ColumnType> type(int cell) {
        var type = fields.get(cell).getType();
        if (type instanceof ArrowType.Decimal decimal) {
            return Optional.of(ColumnType.decimal(decimal.getPrecision(), decimal.getScale()));
        }
        return type.isComplex()
                ? Optional.of(ColumnType.JSON)
                : ColumnType.ofLabel(
                        ArrowCells.columns(result.rows().getSchema()).get(cell).type());
    }

    @Override
    void use(BitSet usedCells, BitSet typed, int width) {
        used.and(usedCells);
    }

    @Override
    public boolean next() throws InterruptedException {
        while (row >= result.rows().getRowCount()) {
            if (rowsRead == result.rowCount()) {
                return false;
            }
            if (!run(session, source, result.reader()::loadNextBatch)) {
                throw source.refusal(
                        "the file is damaged: it ends after %d of its %d rows"
                                .formatted(rowsRead, result.rowCount()));
            }
            vectors = result.rows().getFieldVectors();
            row = 0;
        }
        record.clear(fields.size());
        for (int cell = used.nextSetBit(0); cell >= 0; cell = used.nextSetBit(cell + 1)) {
            read(cell, vectors.get(cell));
        }
        row++;
        rowsRead++;
        return true;
    }

    private void read(int cell, FieldVector vector) {
        if (vector.isNull(row)) {
            record.setKind(cell, Kind.NULL);
            return;
        }
        switch (vector) {
            case Float8Vector reals -> record.setReal(cell, reals.get(row));
            case VarCharVector texts -> {
                int length = texts.getValueLength(row);
                int start = record.extend(length);
                texts.getDataBuffer()
                        .getBytes(texts.getStartOffset(row), record.bytes(), start, length);
                record.setText(cell, Kind.TEXT, start);
            }
            case TimeStampVector times -> {
                boolean hasZone =
                        ((ArrowType.Timestamp) fields.get(cell).getType()).getTimezone() != null;
                Instant time = ArrowCells.instant(times, row);
                record.setTime(cell, hasZone ? Kind.TIME : Kind.LOCAL_TIME, time);
            }
            case BaseIntVector integers when !(vector instanceof UInt8Vector) ->
                    record.setWhole(cell, integers.getValueAsLong(row));
            default -> {
                var value = ArrowValues.value(vector, row);
                if (value instanceof SqlValue.Text(String text)
                        && fields.get(cell).getType().isComplex()) {
                    record.setText(cell, Kind.DOCUMENT, text);
                } else {
                    record.setValue(cell, value);
                }
            }
        }
    }

    @Override
    public long bytesRead() {
        return result.rowCount() == 0
                ? sizeBytes
                : (long) ((double) rowsRead / result.rowCount() * sizeBytes);
    }

    @Override
    public String position() {
        return "row " + rowsRead;
    }

    @Override
    public void close() {
        session.close();
    }
}
