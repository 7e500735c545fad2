package terrane.query.statement;

import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

import terrane.core.rows.RowBatch;
import terrane.core.table.Table;
import terrane.query.result.ArrowCells;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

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
                index -> {
                    var column = columns.get(index);
                    var vector = rows.getVector(index);
                    IntFunction<TypedValue> cast =
                            row ->
                                    InsertRows.convert(
                                            TypeCoercion.cast(value(vector, row), column.type()),
                                            column,
                                            now);
                    var reader =
                            types.get(index).type().equals(column.type().label())
                                    ? direct(vector).orElse(cast)
                                    : cast;
                    return row -> vector.isNull(row) ? new TypedValue.Null() : reader.apply(row);
                });
    }

    private static Optional<IntFunction<TypedValue>> direct(FieldVector vector) {
        return switch (vector) {
            case BigIntVector longs -> Optional.of(row -> new TypedValue.Whole(longs.get(row)));
            case IntVector ints -> Optional.of(row -> new TypedValue.Whole(ints.get(row)));
            case TimeStampVector times -> Optional.of(row -> new TypedValue.Whole(times.get(row)));
            case Float4Vector floats -> Optional.of(row -> new TypedValue.Real(floats.get(row)));
            case Float8Vector doubles -> Optional.of(row -> new TypedValue.Real(doubles.get(row)));
            case VarCharVector texts -> Optional.of(row -> new TypedValue.Bytes(texts.get(row)));
            default -> Optional.empty();
        };
    }

    public static List<SqlValue> row(VectorSchemaRoot rows, int row) {
        return rows.getFieldVectors().stream().map(vector -> value(vector, row)).toList();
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
