package terrane.query.value;

import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.Dictionary;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.query.result.ArrowCells;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Converts the values in Arrow's vectors for an INSERT.
public final class ArrowValues {
    private ArrowValues() {}

    /// Casts the values to the types of their columns, as SQL would.
    ///
    /// @param names of the columns; empty for all of the table
    /// @param now as for [InsertRows#bind]
    public static List<RowBatch> bind(
            VectorSchemaRoot rows, Table table, List<String> names, ZonedDateTime now) {
        var types = ArrowCells.columns(rows.getSchema());
        var columns = InsertRows.columns(table.name(), names, types.size(), table.schema());
        return InsertRows.batches(
                table.schema(),
                columns,
                rows.getRowCount(),
                now.toInstant(),
                (index, from, to) -> {
                    var column = columns.get(index);
                    var vector = rows.getVector(index);
                    boolean isSameType = types.get(index).type().equals(column.type().label());
                    return Optional.of(nulls(vector, from, to))
                            .filter(nulls -> column.nullable() || nulls.isEmpty())
                            .flatMap(nulls ->
                                    Optional.of(vector)
                                            .filter(_ -> isSameType)
                                            .flatMap(_ -> copy(vector, column, nulls, from, to))
                                            .or(() -> convert(vector, column, nulls, from, to)))
                            .orElseGet(() ->
                                    InsertRows.column(
                                            column,
                                            row -> cast(vector, row, column, now),
                                            from,
                                            to));
                });
    }

    /// Takes any value, or says why it does not fit.
    static TypedValue cast(FieldVector vector, int row, Column column, ZonedDateTime now) {
        return InsertRows.convert(
                Assignment.ofComputed(value(vector, row), column.type()), column, now);
    }

    private static BitSet nulls(FieldVector vector, int from, int to) {
        var nulls = new BitSet();
        if (vector.getNullCount() > 0) {
            IntStream.range(0, to - from)
                    .filter(row -> vector.isNull(from + row))
                    .forEach(nulls::set);
        }
        return nulls;
    }

    /// @return empty unless [ArrowNumbers] reads all values
    private static Optional<ColumnValues> convert(
            FieldVector vector, Column column, BitSet nulls, int from, int to) {
        var validity = validity(nulls, to - from);
        var type = column.type();
        try {
            return switch (type.physical()) {
                case LONG ->
                        ArrowNumbers.longs(vector, type)
                                .map(reader -> {
                                    long[] values = new long[to - from];
                                    Arrays.setAll(
                                            values,
                                            row ->
                                                    nulls.get(row)
                                                            ? 0
                                                            : reader.applyAsLong(from + row));
                                    return new ColumnValues.Longs(
                                            column.id(), type, validity, values);
                                });
                case DOUBLE ->
                        ArrowNumbers.doubles(vector, type)
                                .map(reader -> {
                                    double[] values = new double[to - from];
                                    Arrays.setAll(
                                            values,
                                            row ->
                                                    nulls.get(row)
                                                            ? 0
                                                            : reader.applyAsDouble(from + row));
                                    return new ColumnValues.Doubles(
                                            column.id(), type, validity, values);
                                });
                case BYTES -> Optional.empty();
            };
        } catch (ArithmeticException e) {
            return Optional.empty();
        }
    }

    /// Takes the most common types without an object for each value.
    private static Optional<ColumnValues> copy(
            FieldVector vector, Column column, BitSet nulls, int from, int to) {
        return switch (vector) {
            case BigIntVector _, TimeStampVector _ -> {
                long[] values = new long[to - from];
                data(vector, from, to).asLongBuffer().get(values);
                nulls.stream().forEach(row -> values[row] = 0);
                yield Optional.of(
                        new ColumnValues.Longs(
                                column.id(),
                                column.type(),
                                validity(nulls, values.length),
                                values));
            }
            case Float8Vector _ -> {
                double[] values = new double[to - from];
                data(vector, from, to).asDoubleBuffer().get(values);
                nulls.stream().forEach(row -> values[row] = 0);
                yield Optional.of(
                        new ColumnValues.Doubles(
                                column.id(),
                                column.type(),
                                validity(nulls, values.length),
                                values));
            }
            case VarCharVector texts when nulls.cardinality() < to - from ->
                    Optional.of(texts(texts, column, nulls, offsets(texts, from, to)));
            default -> Optional.empty();
        };
    }

    private static ByteBuffer data(FieldVector vector, int from, int to) {
        return vector.getDataBuffer()
                .nioBuffer(8L * from, 8 * (to - from))
                .order(ByteOrder.nativeOrder());
    }

    private static Optional<long[]> validity(BitSet nulls, int rows) {
        var valid = new BitSet();
        valid.set(0, rows);
        valid.andNot(nulls);
        return nulls.isEmpty()
                ? Optional.empty()
                : Optional.of(Arrays.copyOf(valid.toLongArray(), Math.ceilDiv(rows, Long.SIZE)));
    }

    /// Where each text begins, and the last one ends.
    ///
    /// @throws TerraneException.Rejected if a client has sent wrong ones
    public static int[] offsets(VarCharVector texts, int from, int to) {
        int[] offsets = new int[to - from + 1];
        texts.getOffsetBuffer()
                .nioBuffer(4L * from, 4 * offsets.length)
                .order(ByteOrder.nativeOrder())
                .asIntBuffer()
                .get(offsets);
        long end = texts.getDataBuffer().capacity();
        int previous = 0;
        for (int offset : offsets) {
            if (offset < previous || offset > end) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "a vector has wrong offsets: column=%s",
                        texts.getName());
            }
            previous = offset;
        }
        return offsets;
    }

    private static ColumnValues texts(
            VarCharVector texts, Column column, BitSet nulls, int[] offsets) {
        int begin = offsets[0];
        int size = offsets[offsets.length - 1] - begin;
        byte[] bytes = new byte[size + 2 * Long.BYTES];
        texts.getDataBuffer().getBytes(begin, bytes, 0, size);
        for (int row = 0; row < offsets.length; row++) {
            offsets[row] -= begin;
        }
        var dictionary = new Dictionary();
        int[] codes = dictionary.codes(bytes, offsets, nulls);
        return new ColumnValues.Bytes(
                column.id(),
                column.type(),
                validity(nulls, codes.length),
                Arrays.copyOf(dictionary.shared(), dictionary.size()),
                codes);
    }

    public static List<SqlValue> row(VectorSchemaRoot rows, int row) {
        return rows.getFieldVectors().stream().map(vector -> value(vector, row)).toList();
    }

    public static SqlValue value(FieldVector vector, int row) {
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
            case TimeMicroVector times -> new SqlValue.Text(ArrowCells.timeOfDay(times, row));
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
