package terrane.query.execute;

import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.FloatingPointVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.types.Types.MinorType;

import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToLongFunction;

/// Copies Arrow's vectors to the heap.
final class ArrowColumns {
    private static final Map<ColumnType, MinorType> TYPES =
            Map.ofEntries(
                    Map.entry(ColumnType.STRING, MinorType.VARCHAR),
                    Map.entry(ColumnType.JSON, MinorType.VARCHAR),
                    Map.entry(ColumnType.BOOLEAN, MinorType.BIT),
                    Map.entry(ColumnType.INT8, MinorType.TINYINT),
                    Map.entry(ColumnType.INT16, MinorType.SMALLINT),
                    Map.entry(ColumnType.INT32, MinorType.INT),
                    Map.entry(ColumnType.INT64, MinorType.BIGINT),
                    Map.entry(ColumnType.FLOAT32, MinorType.FLOAT4),
                    Map.entry(ColumnType.FLOAT64, MinorType.FLOAT8),
                    Map.entry(ColumnType.DATE, MinorType.DATEDAY),
                    Map.entry(ColumnType.TIMESTAMP_SECOND, MinorType.TIMESTAMPSEC),
                    Map.entry(ColumnType.TIMESTAMP_MILLISECOND, MinorType.TIMESTAMPMILLI),
                    Map.entry(ColumnType.TIMESTAMP_MICROSECOND, MinorType.TIMESTAMPMICRO),
                    Map.entry(ColumnType.TIMESTAMP_NANOSECOND, MinorType.TIMESTAMPNANO));

    private ArrowColumns() {}

    /// @return empty if the vector has another type, or one that this class does not copy
    static Optional<ColumnValues> copy(FieldVector vector, ColumnType type) {
        if (vector.getMinorType() != TYPES.get(type)) {
            return Optional.empty();
        }
        return Optional.of(
                switch (vector) {
                    case VarCharVector texts -> texts(texts, type);
                    case BigIntVector _, TimeStampVector _ -> longs(vector, type);
                    case Float8Vector _ -> doubles(vector, type);
                    case FloatingPointVector reals -> reals(vector, reals, type);
                    case BitVector bits -> wholes(vector, type, bits::get);
                    case DateDayVector days -> wholes(vector, type, days::get);
                    default -> wholes(vector, type, ((BaseIntVector) vector)::getValueAsLong);
                });
    }

    private static ColumnValues longs(FieldVector vector, ColumnType type) {
        long[] values = new long[vector.getValueCount()];
        cells(vector).asLongBuffer().get(values);
        return new ColumnValues.Longs(0, type, validity(vector), values);
    }

    private static ColumnValues doubles(FieldVector vector, ColumnType type) {
        double[] values = new double[vector.getValueCount()];
        cells(vector).asDoubleBuffer().get(values);
        return new ColumnValues.Doubles(0, type, validity(vector), values);
    }

    /// Of values of eight bytes.
    private static ByteBuffer cells(FieldVector vector) {
        return vector.getDataBuffer()
                .nioBuffer(0, Long.BYTES * vector.getValueCount())
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private static ColumnValues wholes(
            FieldVector vector, ColumnType type, IntToLongFunction value) {
        long[] values = new long[vector.getValueCount()];
        var column = new ColumnValues.Longs(0, type, validity(vector), values);
        for (int row = 0; row < values.length; row++) {
            values[row] = column.isNull(row) ? 0 : value.applyAsLong(row);
        }
        return column;
    }

    private static ColumnValues reals(
            FieldVector vector, FloatingPointVector reals, ColumnType type) {
        double[] values = new double[vector.getValueCount()];
        var column = new ColumnValues.Doubles(0, type, validity(vector), values);
        for (int row = 0; row < values.length; row++) {
            values[row] = column.isNull(row) ? 0 : reals.getValueAsDouble(row);
        }
        return column;
    }

    private static ColumnValues texts(VarCharVector texts, ColumnType type) {
        byte[][] values = new byte[texts.getValueCount()][];
        int[] codes = new int[values.length];
        var column = new ColumnValues.Bytes(0, type, validity(texts), values, codes);
        for (int row = 0; row < values.length; row++) {
            values[row] = column.isNull(row) ? new byte[0] : texts.get(row);
            codes[row] = column.isNull(row) ? 0 : row;
        }
        return column;
    }

    private static Optional<long[]> validity(FieldVector vector) {
        if (vector.getNullCount() == 0) {
            return Optional.empty();
        }
        long[] bits = new long[Math.ceilDiv(vector.getValueCount(), Long.SIZE)];
        for (int row = 0; row < vector.getValueCount(); row++) {
            bits[row >> 6] |= vector.isNull(row) ? 0 : 1L << row;
        }
        return Optional.of(bits);
    }
}
