package terrane.frontend.protocol.postgres;

import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// PostgreSQL's types that results and parameters have here. Times in tables are `timestamp`, as
/// from GreptimeDB, in the zone of the session.
enum PostgresType {
    BOOL(16, 1, "BOOLEAN"),
    BYTEA(17, -1, "BLOB"),
    CHAR(18, 1, "VARCHAR"),
    NAME(19, -1, "VARCHAR"),
    INT8(20, 8, "BIGINT"),
    INT2(21, 2, "SMALLINT"),
    INT4(23, 4, "INTEGER"),
    TEXT(25, -1, "VARCHAR"),
    OID(26, 4, "BIGINT"),
    JSON(114, -1, "VARCHAR"),
    FLOAT4(700, 4, "FLOAT"),
    FLOAT8(701, 8, "DOUBLE"),
    BPCHAR(1042, -1, "VARCHAR"),
    VARCHAR(1043, -1, "VARCHAR"),
    DATE(1082, 4, "DATE"),
    TIME(1083, 8, "TIME"),
    TIMESTAMP(1114, 8, "TIMESTAMP"),
    TIMESTAMPTZ(1184, 8, "TIMESTAMPTZ"),
    INTERVAL(1186, 16, "INTERVAL"),
    NUMERIC(1700, -1, "DOUBLE"),
    UUID(2950, 16, "UUID"),
    JSONB(3802, -1, "VARCHAR"),
    BOOL_ARRAY(1000, BOOL),
    BYTEA_ARRAY(1001, BYTEA),
    NAME_ARRAY(1003, NAME),
    INT8_ARRAY(1016, INT8),
    INT2_ARRAY(1005, INT2),
    INT4_ARRAY(1007, INT4),
    TEXT_ARRAY(1009, TEXT),
    OID_ARRAY(1028, OID),
    JSON_ARRAY(199, JSON),
    FLOAT4_ARRAY(1021, FLOAT4),
    FLOAT8_ARRAY(1022, FLOAT8),
    BPCHAR_ARRAY(1014, BPCHAR),
    VARCHAR_ARRAY(1015, VARCHAR),
    DATE_ARRAY(1182, DATE),
    TIME_ARRAY(1183, TIME),
    TIMESTAMP_ARRAY(1115, TIMESTAMP),
    TIMESTAMPTZ_ARRAY(1185, TIMESTAMPTZ),
    INTERVAL_ARRAY(1187, INTERVAL),
    NUMERIC_ARRAY(1231, NUMERIC),
    UUID_ARRAY(2951, UUID),
    JSONB_ARRAY(3807, JSONB);

    private static final Map<Integer, PostgresType> BY_OID =
            Arrays.stream(values())
                    .collect(Collectors.toUnmodifiableMap(PostgresType::oid, type -> type));

    private final int oid;
    private final int sizeBytes;
    private final String duckType;
    private final @Nullable PostgresType element;

    PostgresType(int oid, int sizeBytes, String duckType) {
        this.oid = oid;
        this.sizeBytes = sizeBytes;
        this.duckType = duckType;
        this.element = null;
    }

    PostgresType(int oid, PostgresType element) {
        this.oid = oid;
        this.sizeBytes = -1;
        this.duckType = element.duckType + "[]";
        this.element = element;
    }

    /// The type that holds its values in a query.
    String duckType() {
        return duckType;
    }

    /// Empty if this is no array.
    Optional<PostgresType> element() {
        return Optional.ofNullable(element);
    }

    /// The array of such values; text if there is none.
    PostgresType array() {
        return Arrays.stream(values())
                .filter(type -> type.element == this)
                .findFirst()
                .orElse(TEXT);
    }

    /// Whether this is an array, an interval or a UUID.
    boolean isCompound() {
        return element != null || this == INTERVAL || this == UUID;
    }

    /// The type of such a column by default; see [ResultStyle].
    PostgresType plain() {
        return isCompound() ? TEXT : this;
    }

    static Optional<PostgresType> ofOid(int oid) {
        return Optional.ofNullable(BY_OID.get(oid));
    }

    /// @param name as a cast has it, in lower case and without a length
    static Optional<PostgresType> named(String name) {
        if (name.endsWith("[]")) {
            return named(name.replace("[]", "")).map(PostgresType::array);
        }
        return switch (name) {
            case "boolean" -> Optional.of(BOOL);
            case "smallint" -> Optional.of(INT2);
            case "int", "integer" -> Optional.of(INT4);
            case "bigint" -> Optional.of(INT8);
            case "real" -> Optional.of(FLOAT4);
            case "float", "double", "double precision" -> Optional.of(FLOAT8);
            case "decimal" -> Optional.of(NUMERIC);
            case "string", "varchar", "char", "name", "character varying" -> Optional.of(TEXT);
            case "time without time zone" -> Optional.of(TIME);
            case "timestamp without time zone" -> Optional.of(TIMESTAMP);
            case "timestamp with time zone" -> Optional.of(TIMESTAMPTZ);
            default ->
                    Arrays.stream(values())
                            .filter(type -> type.name().equalsIgnoreCase(name))
                            .findFirst();
        };
    }

    /// The object id, by which clients know it.
    int oid() {
        return oid;
    }

    /// The size of binary values; -1 if it varies.
    int sizeBytes() {
        return sizeBytes;
    }

    /// The [#plain] type of a column.
    static PostgresType of(Field field) {
        return exact(field).plain();
    }

    /// The type that fits the values of a column best.
    static PostgresType exact(Field field) {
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
            case ArrowType.Interval _ -> INTERVAL;
            case ArrowType.List _ -> {
                var child = field.getChildren().getFirst();
                boolean isOther =
                        exact(child) == TEXT && !(child.getType() instanceof ArrowType.Utf8);
                yield isOther ? TEXT : exact(child).array();
            }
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
        if (name.endsWith("[]")) {
            String element = name.substring(0, name.length() - 2);
            boolean isOther = ofDuckType(element) == TEXT && !element.equals("VARCHAR");
            return isOther ? TEXT : ofDuckType(element).array();
        }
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
            case "INTERVAL" -> INTERVAL;
            case "UUID" -> UUID;
            default -> TEXT; // also structures
        };
    }
}
