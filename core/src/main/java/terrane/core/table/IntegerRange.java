package terrane.core.table;

import java.math.BigInteger;

/// The whole numbers that a type can hold, ends included. Those of UINT64 are compared unsigned.
public record IntegerRange(long lowest, long highest) {
    private static final IntegerRange ALL = new IntegerRange(Long.MIN_VALUE, Long.MAX_VALUE);

    /// @param type one whose values travel as longs
    public static IntegerRange of(ColumnType type) {
        return switch (type.kind()) {
            case BOOLEAN -> new IntegerRange(0, 1);
            case INT8 -> new IntegerRange(Byte.MIN_VALUE, Byte.MAX_VALUE);
            case INT16 -> new IntegerRange(Short.MIN_VALUE, Short.MAX_VALUE);
            case INT32, DATE -> new IntegerRange(Integer.MIN_VALUE, Integer.MAX_VALUE);
            case UINT8 -> new IntegerRange(0, 0xFF);
            case UINT16 -> new IntegerRange(0, 0xFFFF);
            case UINT32 -> new IntegerRange(0, 0xFFFF_FFFFL);
            case UINT64 -> new IntegerRange(0, -1);
            case INT64,
                    TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    ALL;
            case DECIMAL -> decimal(type);
            case STRING, BINARY, FLOAT32, FLOAT64, JSON ->
                    throw new IllegalArgumentException("not held as whole numbers: " + type);
        };
    }

    private static IntegerRange decimal(ColumnType type) {
        if (type.physical() != ColumnType.Physical.LONG) {
            throw new IllegalArgumentException("not held as whole numbers: " + type);
        }
        long most = BigInteger.TEN.pow(type.precision()).longValue() - 1;
        return new IntegerRange(-most, most);
    }

    /// Whether every long stands for a value of the type.
    public boolean everything() {
        return equals(ALL) || highest == -1;
    }

    public boolean contains(long value) {
        return everything() || (value >= lowest && value <= highest);
    }

    /// A number as SQL has it.
    public static String text(ColumnType type, long value) {
        return switch (type.kind()) {
            case BOOLEAN -> value == 0 ? "false" : "true";
            case UINT64 -> Long.toUnsignedString(value);
            default -> Long.toString(value);
        };
    }
}
