package terrane.core.table;

import terrane.core.Invariant;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The type of a column, with its names in Terrane and DuckDB and the encoding of its values. There
/// is one instance of each type, so `==` compares types.
///
/// A `DECIMAL(p, s)` holds its value times 10^s: as a long if *p* is at most 18, otherwise as 16
/// bytes, the highest first, in two's complement.
public final class ColumnType {
    public static final ColumnType STRING = new ColumnType(Kind.STRING, 0, 0);
    public static final ColumnType BINARY = new ColumnType(Kind.BINARY, 0, 0);
    public static final ColumnType BOOLEAN = new ColumnType(Kind.BOOLEAN, 0, 0);
    public static final ColumnType INT8 = new ColumnType(Kind.INT8, 0, 0);
    public static final ColumnType INT16 = new ColumnType(Kind.INT16, 0, 0);
    public static final ColumnType INT32 = new ColumnType(Kind.INT32, 0, 0);
    public static final ColumnType INT64 = new ColumnType(Kind.INT64, 0, 0);
    public static final ColumnType UINT8 = new ColumnType(Kind.UINT8, 0, 0);
    public static final ColumnType UINT16 = new ColumnType(Kind.UINT16, 0, 0);
    public static final ColumnType UINT32 = new ColumnType(Kind.UINT32, 0, 0);
    public static final ColumnType UINT64 = new ColumnType(Kind.UINT64, 0, 0);
    public static final ColumnType FLOAT32 = new ColumnType(Kind.FLOAT32, 0, 0);
    public static final ColumnType FLOAT64 = new ColumnType(Kind.FLOAT64, 0, 0);
    public static final ColumnType DATE = new ColumnType(Kind.DATE, 0, 0);
    public static final ColumnType TIMESTAMP_SECOND = new ColumnType(Kind.TIMESTAMP_SECOND, 0, 0);
    public static final ColumnType TIMESTAMP_MILLISECOND =
            new ColumnType(Kind.TIMESTAMP_MILLISECOND, 0, 0);
    public static final ColumnType TIMESTAMP_MICROSECOND =
            new ColumnType(Kind.TIMESTAMP_MICROSECOND, 0, 0);
    public static final ColumnType TIMESTAMP_NANOSECOND =
            new ColumnType(Kind.TIMESTAMP_NANOSECOND, 0, 0);

    /// Text that is a JSON document.
    public static final ColumnType JSON = new ColumnType(Kind.JSON, 0, 0);

    public static final int PRECISION_MAX = 38;

    /// Bytes of a decimal that does not fit into a long.
    public static final int WIDE_DECIMAL_BYTES = 16;

    private static final int LONG_PRECISION_MAX = 18;

    /// Every type but the decimals.
    private static final List<ColumnType> PLAIN =
            List.of(
                    STRING,
                    BINARY,
                    BOOLEAN,
                    INT8,
                    INT16,
                    INT32,
                    INT64,
                    UINT8,
                    UINT16,
                    UINT32,
                    UINT64,
                    FLOAT32,
                    FLOAT64,
                    DATE,
                    TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND,
                    JSON);

    /// By precision and scale.
    private static final ColumnType[][] DECIMALS = decimals();

    /// A map, because every column of every record needs it.
    private static final Map<Integer, ColumnType> BY_TAG =
            PLAIN.stream().collect(Collectors.toUnmodifiableMap(ColumnType::tag, t -> t));

    private static final Map<String, ColumnType> BY_LABEL =
            PLAIN.stream().collect(Collectors.toUnmodifiableMap(ColumnType::label, t -> t));

    private static final Pattern DECIMAL_LABEL =
            Pattern.compile("Decimal\\(([0-9]{1,2}), ([0-9]{1,2})\\)");

    /// What a type is, without the precision of a decimal.
    public enum Kind {
        STRING(1, "String", "VARCHAR", Physical.BYTES),
        BINARY(2, "Binary", "BLOB", Physical.BYTES),
        BOOLEAN(3, "Boolean", "BOOLEAN", Physical.LONG),
        INT8(4, "Int8", "TINYINT", Physical.LONG),
        INT16(5, "Int16", "SMALLINT", Physical.LONG),
        INT32(6, "Int32", "INTEGER", Physical.LONG),
        INT64(7, "Int64", "BIGINT", Physical.LONG),
        UINT8(8, "UInt8", "UTINYINT", Physical.LONG),
        UINT16(9, "UInt16", "USMALLINT", Physical.LONG),
        UINT32(10, "UInt32", "UINTEGER", Physical.LONG),
        UINT64(11, "UInt64", "UBIGINT", Physical.LONG),
        FLOAT32(12, "Float32", "FLOAT", Physical.DOUBLE),
        FLOAT64(13, "Float64", "DOUBLE", Physical.DOUBLE),
        DATE(14, "Date", "DATE", Physical.LONG),
        TIMESTAMP_SECOND(15, "TimestampSecond", "TIMESTAMP_S", Physical.LONG),
        TIMESTAMP_MILLISECOND(16, "TimestampMillisecond", "TIMESTAMP_MS", Physical.LONG),
        TIMESTAMP_MICROSECOND(17, "TimestampMicrosecond", "TIMESTAMP", Physical.LONG),
        TIMESTAMP_NANOSECOND(18, "TimestampNanosecond", "TIMESTAMP_NS", Physical.LONG),
        /// [ColumnType#physical] depends on the precision.
        DECIMAL(19, "Decimal", "DECIMAL", Physical.LONG),
        JSON(20, "Json", "VARCHAR", Physical.BYTES);

        private final int tag;
        private final String label;
        private final String duckType;
        private final Physical physical;

        Kind(int tag, String label, String duckType, Physical physical) {
            this.tag = tag;
            this.label = label;
            this.duckType = duckType;
            this.physical = physical;
        }
    }

    /// How values of a type are held in a batch.
    public enum Physical {
        LONG,
        DOUBLE,
        BYTES
    }

    private final Kind kind;
    private final int precision;
    private final int scale;
    private final String parameters;

    private ColumnType(Kind kind, int precision, int scale) {
        this.kind = kind;
        this.precision = precision;
        this.scale = scale;
        this.parameters = precision == 0 ? "" : "(%d, %d)".formatted(precision, scale);
    }

    private static ColumnType[][] decimals() {
        var types = new ColumnType[PRECISION_MAX + 1][];
        for (int precision = 0; precision <= PRECISION_MAX; precision++) {
            types[precision] = new ColumnType[precision + 1];
            for (int scale = 0; scale <= precision; scale++) {
                types[precision][scale] = new ColumnType(Kind.DECIMAL, precision, scale);
            }
        }
        return types;
    }

    /// Every type but the decimals.
    public static List<ColumnType> plain() {
        return PLAIN;
    }

    /// The time that a value of this timestamp type stands for.
    public Instant instant(long value) {
        long units = unitsPerSecond();
        return Instant.ofEpochSecond(
                Math.floorDiv(value, units),
                Math.floorMod(value, units) * (1_000_000_000L / units));
    }

    /// @param precision the number of digits, from 1 to [#PRECISION_MAX]
    /// @param scale how many of them stand behind the point
    public static ColumnType decimal(int precision, int scale) {
        Invariant.check(isDecimal(precision, scale), "DECIMAL(%d, %d)", precision, scale);
        return DECIMALS[precision][scale];
    }

    private static boolean isDecimal(int precision, int scale) {
        return precision >= 1 && precision <= PRECISION_MAX && scale >= 0 && scale <= precision;
    }

    public Kind kind() {
        return kind;
    }

    /// The number of this type in every encoding; never changed, never reused. Decimals share one.
    public int tag() {
        return kind.tag;
    }

    /// The `data_type` in query results, for example `TimestampMillisecond`.
    public String label() {
        return kind.label + parameters;
    }

    /// The DuckDB type that holds it.
    public String duckType() {
        return kind.duckType + parameters;
    }

    public Physical physical() {
        return isWideDecimal() ? Physical.BYTES : kind.physical;
    }

    /// The digits of a decimal, 0 for other types.
    public int precision() {
        return precision;
    }

    /// The digits of a decimal behind its point, 0 for other types.
    public int scale() {
        return scale;
    }

    public boolean isTimestamp() {
        return switch (kind) {
            case TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    true;
            default -> false;
        };
    }

    /// Whether its values are UTF-8.
    public boolean isText() {
        return kind == Kind.STRING || kind == Kind.JSON;
    }

    /// Whether values are bytes that stand for a decimal.
    public boolean isWideDecimal() {
        return precision > LONG_PRECISION_MAX;
    }

    /// Whether bytes stand for a value of a decimal that is held as bytes; true for other types.
    public boolean holds(byte[] value) {
        return !isWideDecimal()
                || (value.length == WIDE_DECIMAL_BYTES
                        && new BigInteger(value).abs().compareTo(BigInteger.TEN.pow(precision))
                                < 0);
    }

    /// Whether the other type has every value of this one, in the same encoding.
    public boolean widensTo(ColumnType wider) {
        if (kind == Kind.DECIMAL && wider.kind == Kind.DECIMAL) {
            return physical() == wider.physical()
                    && scale == wider.scale
                    && precision <= wider.precision;
        }
        if (!isInteger() || !wider.isInteger()) {
            return this == wider || (this == FLOAT32 && wider == FLOAT64);
        }
        var own = IntegerRange.of(this);
        var other = IntegerRange.of(wider);
        return this == wider
                || (this != UINT64
                        && (other.everything()
                                ? wider != UINT64 || own.lowest() == 0
                                : own.lowest() >= other.lowest()
                                        && own.highest() <= other.highest()));
    }

    public boolean isInteger() {
        return switch (kind) {
            case INT8, INT16, INT32, INT64, UINT8, UINT16, UINT32, UINT64 -> true;
            default -> false;
        };
    }

    /// @return how many of this timestamp's units make a second
    public long unitsPerSecond() {
        return switch (kind) {
            case TIMESTAMP_SECOND -> 1L;
            case TIMESTAMP_MILLISECOND -> 1_000L;
            case TIMESTAMP_MICROSECOND -> 1_000_000L;
            case TIMESTAMP_NANOSECOND -> 1_000_000_000L;
            default -> throw new IllegalArgumentException("not a timestamp: " + this);
        };
    }

    /// Writes the tag, and for decimals precision and scale, a byte each.
    public void encode(ByteWriter out) {
        out.u8(tag());
        if (kind == Kind.DECIMAL) {
            out.u8(precision).u8(scale);
        }
    }

    /// @throws terrane.core.TerraneException.Corrupt if no such type is known
    public static ColumnType decode(ByteReader in) {
        int tag = in.u8();
        var type = BY_TAG.get(tag);
        if (type != null) {
            return type;
        }
        if (tag == Kind.DECIMAL.tag) {
            int precision = in.u8();
            int scale = in.u8();
            if (isDecimal(precision, scale)) {
                return decimal(precision, scale);
            }
        }
        throw in.corrupt("unknown column type " + tag);
    }

    /// @return the type with that [#label], or empty if no such type is known
    public static Optional<ColumnType> ofLabel(String label) {
        var decimal = DECIMAL_LABEL.matcher(label);
        if (decimal.matches()) {
            int precision = Integer.parseInt(decimal.group(1));
            int scale = Integer.parseInt(decimal.group(2));
            return isDecimal(precision, scale)
                    ? Optional.of(decimal(precision, scale))
                    : Optional.empty();
        }
        return Optional.ofNullable(BY_LABEL.get(label));
    }

    @Override
    public String toString() {
        return kind + parameters;
    }
}
