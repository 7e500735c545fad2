package terrane.engine.parquet;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A column of a data file.
///
/// @param fieldId the column's id in its table, or that of [#OFFSET], [#ROW] or [#STATE]
/// @param name `c` and the id: names of tables' columns change, and DuckDB takes `a` and `A` for
///   one
/// @param nullable false for the time index, the row version and the state, which always have a
///   value
public record FileColumn(int fieldId, String name, ColumnType type, boolean nullable) {
    /// With [#ROW] the version of a row: the offset of the record that brought it. These columns
    /// have the largest field ids that there can be.
    public static final FileColumn OFFSET =
            new FileColumn(Integer.MAX_VALUE - 1, "__offset", ColumnType.UINT64, false);

    /// The row's number in its record.
    public static final FileColumn ROW =
            new FileColumn(Integer.MAX_VALUE, "__row", ColumnType.UINT32, false);

    /// What the row does to older versions of itself, which other files have: [#ORDINARY],
    /// [#DELETED] or [#REWRITTEN]. Only files with a row that is not ordinary have this column.
    public static final FileColumn STATE =
            new FileColumn(Integer.MAX_VALUE - 2, "__state", ColumnType.INT32, false);

    /// An ordinary row.
    public static final int ORDINARY = 0;

    /// A deleted row, or tombstone: it has only a key and hides all older versions. It is needed
    /// until no older file can have the key.
    public static final int DELETED = 1;

    /// A row that was written after a delete: it hides all older versions as well, so that
    /// `last_non_null` takes no missing values from them. Tables with other merge modes do not need
    /// it. It becomes ordinary when no older file can have the key.
    public static final int REWRITTEN = 2;

    private static final long MICROS_PER_SECOND = 1_000_000;

    /// Parquet's physical types.
    enum Physical {
        BOOLEAN(0, 1),
        INT32(1, 4),
        INT64(2, 8),
        FLOAT(4, 4),
        DOUBLE(5, 8),
        BYTE_ARRAY(6, 0);

        final int tag;
        final int sizeBytes;

        Physical(int tag, int sizeBytes) {
            this.tag = tag;
            this.sizeBytes = sizeBytes;
        }
    }

    /// Every column of the schema in its order, then the row version.
    ///
    /// @param hasState whether [#STATE] follows
    static List<FileColumn> all(TableSchema schema, boolean hasState) {
        var columns = new ArrayList<FileColumn>(schema.columns().size() + 3);
        for (var column : schema.columns()) {
            boolean nullable = column.semantic() != Column.Semantic.TIMESTAMP;
            columns.add(new FileColumn(column.id(), "c" + column.id(), column.type(), nullable));
        }
        columns.add(OFFSET);
        columns.add(ROW);
        if (hasState) {
            columns.add(STATE);
        }
        return columns;
    }

    Physical physical() {
        return switch (type.kind()) {
            case STRING, BINARY, JSON -> Physical.BYTE_ARRAY;
            case DECIMAL ->
                    type.physical() == ColumnType.Physical.LONG
                            ? Physical.INT64
                            : Physical.BYTE_ARRAY;
            case BOOLEAN -> Physical.BOOLEAN;
            case INT8, INT16, INT32, UINT8, UINT16, UINT32, DATE -> Physical.INT32;
            case FLOAT32 -> Physical.FLOAT;
            case FLOAT64 -> Physical.DOUBLE;
            case INT64,
                    UINT64,
                    TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    Physical.INT64;
        };
    }

    /// What stands in the file for a number: Parquet knows no seconds, and the bits of a
    /// floating-point number are those of its own width.
    ///
    /// @param value an integer or the bits of a double
    long toFile(long value) {
        return switch (type.kind()) {
            case TIMESTAMP_SECOND -> value * MICROS_PER_SECOND;
            case FLOAT32 -> Float.floatToRawIntBits((float) Double.longBitsToDouble(value));
            default -> value;
        };
    }

    /// Whether numbers that were decoded with 64 bits need [#fromFile].
    boolean isConverted() {
        return switch (type.kind()) {
            case TIMESTAMP_SECOND, INT32, UINT32, DATE -> true;
            default -> false;
        };
    }

    /// A bound in the footer, as an integer or the bits of a double.
    public long number(byte[] bound) {
        return fromFile(PageBuffer.getLong(Arrays.copyOf(bound, Long.BYTES), 0));
    }

    /// The inverse of [#toFile].
    ///
    /// @param value of which only the lowest bytes count if its physical type has fewer than eight
    long fromFile(long value) {
        return switch (type.kind()) {
            case TIMESTAMP_SECOND -> value / MICROS_PER_SECOND;
            case FLOAT32 -> Double.doubleToRawLongBits(Float.intBitsToFloat((int) value));
            case UINT32 -> value & 0xFFFF_FFFFL;
            case INT8, INT16, INT32, UINT8, UINT16, DATE -> (int) value;
            default -> value;
        };
    }
}
