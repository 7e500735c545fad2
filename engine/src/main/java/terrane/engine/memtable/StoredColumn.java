package terrane.engine.memtable;

import org.apache.arrow.vector.types.DateUnit;
import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

import terrane.core.table.Column;
import terrane.core.table.Column.InitialValue;
import terrane.core.table.ColumnType;

import java.util.Optional;

/// A column in memtables and data files. It is identified by its id, because names can change, and
/// because DuckDB does not distinguish `a` from `A`.
///
/// @param id the column's id in its table
public record StoredColumn(int id, ColumnType type, Optional<InitialValue> initialValue) {
    private static final int DECIMAL_BITS = 128;

    public static StoredColumn of(Column column) {
        return new StoredColumn(column.id(), column.type(), column.initialValue());
    }

    /// `c` and the id. Needs no quoting in SQL.
    public String name() {
        return "c" + id;
    }

    public Field field() {
        return Field.nullable(name(), arrowType(type));
    }

    /// The Arrow type of a column type: timestamps are without time zone, in their own unit.
    public static ArrowType arrowType(ColumnType type) {
        return switch (type.kind()) {
            case STRING, JSON -> new ArrowType.Utf8();
            case BINARY -> new ArrowType.Binary();
            case BOOLEAN -> new ArrowType.Bool();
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
            case DECIMAL -> new ArrowType.Decimal(type.precision(), type.scale(), DECIMAL_BITS);
            case DATE -> new ArrowType.Date(DateUnit.DAY);
            case TIMESTAMP_SECOND -> new ArrowType.Timestamp(TimeUnit.SECOND, null);
            case TIMESTAMP_MILLISECOND -> new ArrowType.Timestamp(TimeUnit.MILLISECOND, null);
            case TIMESTAMP_MICROSECOND -> new ArrowType.Timestamp(TimeUnit.MICROSECOND, null);
            case TIMESTAMP_NANOSECOND -> new ArrowType.Timestamp(TimeUnit.NANOSECOND, null);
        };
    }
}
