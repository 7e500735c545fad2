package terrane.frontend.protocol.mysql;

import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

import java.util.Arrays;

/// The types of columns and parameters, by MySQL's names.
enum MySqlType {
    TINY(1, 1),
    SHORT(2, 2),
    LONG(3, 4),
    FLOAT(4, 4),
    DOUBLE(5, 8),
    NULL(6, 0),
    TIMESTAMP(7, 0),
    LONGLONG(8, 8),
    DATE(10, 0),
    TIME(11, 0),
    DECIMAL(246, 0),
    BLOB(252, 0),
    STRING(253, 0);

    /// The number of `utf8mb4_general_ci`. Some drivers take text for bytes if its collation is a
    /// binary one.
    static final int UTF8 = 45;

    private static final int NO_CHARACTERS = 63;
    private static final int UNSIGNED_FLAG = 32;
    private static final int BINARY_FLAG = 128;

    /// As the digits behind the point: any number of them.
    private static final int FLOATING = 31;

    private final int number;
    private final int sizeBytes;

    MySqlType(int number, int sizeBytes) {
        this.number = number;
        this.sizeBytes = sizeBytes;
    }

    /// Of a binary value; 0 if it begins with its length.
    int sizeBytes() {
        return sizeBytes;
    }

    /// The type whose binary values look like those of MySQL's type with this number.
    static MySqlType of(int number) {
        return switch (number) {
            case 0 -> DECIMAL;
            case 9 -> LONG; // INT24
            case 12 -> TIMESTAMP; // DATETIME
            case 13 -> SHORT; // YEAR
            default ->
                    Arrays.stream(values())
                            .filter(type -> type.number == number)
                            .findFirst()
                            .orElse(STRING);
        };
    }

    static MySqlType of(Field field) {
        ArrowType arrow = field.getType();
        return switch (arrow) {
            case ArrowType.Bool _ -> TINY;
            case ArrowType.Int type ->
                    switch (type.getBitWidth()) {
                        case 8 -> TINY;
                        case 16 -> SHORT;
                        case 32 -> LONG;
                        default -> LONGLONG;
                    };
            case ArrowType.FloatingPoint type ->
                    type.getPrecision() == FloatingPointPrecision.SINGLE ? FLOAT : DOUBLE;
            case ArrowType.Decimal _ -> DECIMAL;
            case ArrowType.Timestamp _ -> TIMESTAMP;
            case ArrowType.Date _ -> DATE;
            case ArrowType.Binary _ -> BLOB;
            default -> STRING;
        };
    }

    /// The definition of a column.
    static PacketWriter describe(Field field) {
        ArrowType arrow = field.getType();
        var type = of(field);
        int width =
                switch (arrow) {
                    case ArrowType.Bool _ -> 1; // drivers take TINYINT(1) for a boolean
                    case ArrowType.Decimal decimal -> decimal.getPrecision() + 2;
                    default -> type == STRING || type == BLOB ? PacketChannel.PACKET_BYTES_MAX : 26;
                };
        int decimals =
                switch (arrow) {
                    case ArrowType.Decimal decimal -> decimal.getScale();
                    case ArrowType.FloatingPoint _ -> FLOATING;
                    case ArrowType.Timestamp _ -> 6;
                    default -> 0;
                };
        boolean isUnsigned = field.getType() instanceof ArrowType.Int whole && !whole.getIsSigned();
        var out = new PacketWriter().sized("def").sized("").sized("").sized("");
        out.sized(field.getName()).sized(field.getName()).length(12);
        out.number(type == STRING ? UTF8 : NO_CHARACTERS, 2).number(width, 4).u8(type.number);
        out.number((isUnsigned ? UNSIGNED_FLAG : 0) | (type == BLOB ? BINARY_FLAG : 0), 2);
        return out.u8(decimals).number(0, 2);
    }
}
