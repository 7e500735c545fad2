package terrane.query.result;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.DateUnit;
import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

import terrane.core.table.ColumnType;
import terrane.query.result.QueryResult.ResultColumn;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// Converts a small result that Terrane has computed itself to Arrow's vectors.
public final class ResultVectors {
    private ResultVectors() {}

    /// @return to be closed by the caller
    public static VectorSchemaRoot of(QueryResult result, BufferAllocator allocator) {
        int rows = result.rows().size();
        var vectors =
                result.columns().stream().map(column -> empty(column, rows, allocator)).toList();
        var root = new VectorSchemaRoot(vectors);
        try {
            for (int row = 0; row < rows; row++) {
                set(vectors, row, result.rows().get(row));
            }
            root.setRowCount(rows);
            return root;
        } catch (RuntimeException e) {
            root.close();
            throw e;
        }
    }

    private static void set(
            List<FieldVector> vectors, int row, List<? extends @Nullable Object> cells) {
        for (int i = 0; i < vectors.size(); i++) {
            var cell = cells.get(i);
            if (cell != null) {
                set(vectors.get(i), row, cell);
            }
        }
    }

    /// A vector with room for so many rows, all of which are null.
    ///
    /// @return to be closed by the caller
    public static FieldVector empty(ResultColumn column, int rows, BufferAllocator allocator) {
        var vector = Field.nullable(column.name(), type(column.type())).createVector(allocator);
        vector.setInitialCapacity(rows);
        vector.allocateNew();
        return vector;
    }

    /// @param cell as in a [QueryResult], not null
    public static void set(FieldVector vector, int row, Object cell) {
        switch (vector) {
            case BitVector bits -> bits.set(row, (Boolean) cell ? 1 : 0);
            case BaseIntVector integers ->
                    integers.setWithPossibleTruncate(row, ((Number) cell).longValue());
            case TimeStampVector times -> times.set(row, (Long) cell);
            case Float4Vector floats -> floats.set(row, ((Number) cell).floatValue());
            case Float8Vector doubles -> doubles.set(row, ((Number) cell).doubleValue());
            case VarBinaryVector bytes -> bytes.setSafe(row, (byte[]) cell);
            case VarCharVector texts ->
                    texts.setSafe(row, cell.toString().getBytes(StandardCharsets.UTF_8));
            default -> throw new IllegalArgumentException(vector.getField().toString());
        }
    }

    /// The columns of such a result.
    public static Schema schema(List<ResultColumn> columns) {
        return new Schema(
                columns.stream()
                        .map(column -> Field.nullable(column.name(), type(column.type())))
                        .toList());
    }

    /// Arrow's column for values of a type.
    public static Field field(String name, ColumnType type) {
        return Field.nullable(
                name,
                switch (type.kind()) {
                    case BINARY -> ArrowType.Binary.INSTANCE;
                    case DATE -> new ArrowType.Date(DateUnit.DAY);
                    case DECIMAL -> new ArrowType.Decimal(type.precision(), type.scale(), 128);
                    default -> type(type.label());
                });
    }

    /// The reverse of [ArrowCells#columns] for the types of such results.
    private static ArrowType type(String label) {
        return switch (ColumnType.ofLabel(label).orElse(ColumnType.STRING).kind()) {
            case BOOLEAN -> ArrowType.Bool.INSTANCE;
            case INT8 -> new ArrowType.Int(8, true);
            case INT16 -> new ArrowType.Int(16, true);
            case INT32 -> new ArrowType.Int(32, true);
            case INT64 -> new ArrowType.Int(64, true);
            case UINT8 -> new ArrowType.Int(8, false);
            case UINT16 -> new ArrowType.Int(16, false);
            case UINT32 -> new ArrowType.Int(32, false);
            case UINT64 -> new ArrowType.Int(64, false);
            case FLOAT32 -> new ArrowType.FloatingPoint(FloatingPointPrecision.SINGLE);
            case FLOAT64 -> new ArrowType.FloatingPoint(FloatingPointPrecision.DOUBLE);
            case TIMESTAMP_SECOND -> new ArrowType.Timestamp(TimeUnit.SECOND, null);
            case TIMESTAMP_MILLISECOND -> new ArrowType.Timestamp(TimeUnit.MILLISECOND, null);
            case TIMESTAMP_MICROSECOND -> new ArrowType.Timestamp(TimeUnit.MICROSECOND, null);
            case TIMESTAMP_NANOSECOND -> new ArrowType.Timestamp(TimeUnit.NANOSECOND, null);
            default -> ArrowType.Utf8.INSTANCE;
        };
    }
}
