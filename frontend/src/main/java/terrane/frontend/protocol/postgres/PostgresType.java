package terrane.frontend.protocol.postgres;

import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

/// PostgreSQL's types that results and parameters have here. Times in tables are `timestamp`, as
/// from GreptimeDB, in the zone of the session.
enum PostgresType {
    BOOL(16, 1),
    BYTEA(17, -1),
    INT8(20, 8),
    INT2(21, 2),
    INT4(23, 4),
    TEXT(25, -1),
    FLOAT4(700, 4),
    FLOAT8(701, 8),
    DATE(1082, 4),
    TIME(1083, 8),
    TIMESTAMP(1114, 8),
    TIMESTAMPTZ(1184, 8),
    NUMERIC(1700, -1);

    private final int oid;
    private final int sizeBytes;

    PostgresType(int oid, int sizeBytes) {
        this.oid = oid;
        this.sizeBytes = sizeBytes;
    }

    /// The object id, by which clients know it.
    int oid() {
        return oid;
    }

    /// The size of binary values; -1 if it varies.
    int sizeBytes() {
        return sizeBytes;
    }

    static PostgresType of(Field field) {
        if (field.getDictionary() != null) {
            return TEXT;
        }
        ArrowType type = field.getType();
        return switch (type) {
            case ArrowType.Bool _ -> BOOL;
            case ArrowType.Int whole -> of(whole.getBitWidth(), whole.getIsSigned());
            case ArrowType.FloatingPoint real ->
                    switch (real.getPrecision()) {
                        case HALF, SINGLE -> FLOAT4;
                        case DOUBLE -> FLOAT8;
                    };
            case ArrowType.Decimal _ -> NUMERIC;
            case ArrowType.Binary _ -> BYTEA;
            case ArrowType.Date _ -> DATE;
            case ArrowType.Time _ -> TIME;
            case ArrowType.Timestamp time -> time.getTimezone() == null ? TIMESTAMP : TIMESTAMPTZ;
            default -> TEXT;
        };
    }

    /// There are no unsigned types, so those get the next larger one.
    private static PostgresType of(int bits, boolean isSigned) {
        return switch (isSigned ? bits : 2 * bits) {
            case 8, 16 -> INT2;
            case 32 -> INT4;
            case 64 -> INT8;
            default -> NUMERIC;
        };
    }

    /// @param name as DuckDB has it, for example `DECIMAL(5,2)`
    static PostgresType ofDuckType(String name) {
        int parameters = name.indexOf('(');
        return switch (parameters < 0 ? name : name.substring(0, parameters)) {
            case "BOOLEAN" -> BOOL;
            case "TINYINT", "UTINYINT", "SMALLINT" -> INT2;
            case "USMALLINT", "INTEGER" -> INT4;
            case "UINTEGER", "BIGINT" -> INT8;
            case "UBIGINT", "HUGEINT", "UHUGEINT", "DECIMAL" -> NUMERIC;
            case "FLOAT" -> FLOAT4;
            case "DOUBLE" -> FLOAT8;
            case "BLOB" -> BYTEA;
            case "DATE" -> DATE;
            case "TIME" -> TIME;
            case "TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS" -> TIMESTAMP;
            case "TIMESTAMP WITH TIME ZONE" -> TIMESTAMPTZ;
            default -> TEXT; // also lists and structures
        };
    }
}
