package terrane.query.sql.analyze;

import terrane.core.table.ColumnType;

import java.util.Optional;
import java.util.Set;

/// A type of DuckDB.
///
/// @param name as DuckDB's DESCRIBE writes it, which is also how a cast names it
public record SqlType(String name) {
    /// Of an expression that DuckDB's binder refuses.
    public static final SqlType UNKNOWN = new SqlType("");

    /// Of an expression with a parameter. Such a query is only described, and planned again with
    /// its values.
    public static final SqlType PARAMETER = new SqlType("?");

    /// Of `COLUMNS(…)` over integers and other numbers. DuckDB reads the name as DOUBLE.
    public static final SqlType MIXED_NUMBERS = new SqlType("FLOAT8");

    public static final SqlType BOOLEAN = new SqlType("BOOLEAN");
    public static final SqlType BIGINT = new SqlType("BIGINT");
    public static final SqlType TEXT = new SqlType("VARCHAR");
    public static final SqlType JSON = new SqlType("JSON");
    public static final SqlType BLOB = new SqlType("BLOB");
    public static final SqlType DATE = new SqlType("DATE");
    public static final SqlType TIME = new SqlType("TIME");
    public static final SqlType INTERVAL = new SqlType("INTERVAL");
    public static final SqlType SECONDS = new SqlType("TIMESTAMP_S");
    public static final SqlType MILLIS = new SqlType("TIMESTAMP_MS");
    public static final SqlType MICROS = new SqlType("TIMESTAMP");
    public static final SqlType NANOS = new SqlType("TIMESTAMP_NS");
    public static final SqlType ZONED = new SqlType("TIMESTAMP WITH TIME ZONE");
    public static final SqlType ZONED_NANOS = new SqlType("TIMESTAMPTZ_NS");

    private static final Set<String> INTEGERS =
            Set.of(
                    "TINYINT",
                    "SMALLINT",
                    "INTEGER",
                    "BIGINT",
                    "HUGEINT",
                    "UTINYINT",
                    "USMALLINT",
                    "UINTEGER",
                    "UBIGINT",
                    "UHUGEINT");

    public static SqlType of(ColumnType type) {
        return new SqlType(type.duckType());
    }

    /// Whether DuckDB has named it.
    public boolean isKnown() {
        return !equals(UNKNOWN) && !equals(PARAMETER);
    }

    public boolean isInteger() {
        return INTEGERS.contains(name);
    }

    /// Whether it is a number that can have a fraction.
    public boolean isFractional() {
        return name.equals("DOUBLE")
                || equals(MIXED_NUMBERS)
                || name.equals("FLOAT")
                || isDecimal();
    }

    public boolean isDecimal() {
        return name.startsWith("DECIMAL(") && name.endsWith(")");
    }

    public boolean isList() {
        return name.endsWith("]");
    }

    public boolean isMap() {
        return name.startsWith("MAP(") && !isList();
    }

    /// Of a list.
    public SqlType element() {
        return new SqlType(name.substring(0, name.lastIndexOf('[')));
    }

    /// That of the values within all lists; itself if it is no list.
    public SqlType innermost() {
        return isList() ? element().innermost() : this;
    }

    public boolean isTimestamp() {
        return timestamp().isPresent();
    }

    public boolean hasZone() {
        return equals(ZONED) || equals(ZONED_NANOS);
    }

    public boolean hasNanos() {
        return equals(NANOS) || equals(ZONED_NANOS);
    }

    /// The type of a column with the same unit, if this is a timestamp.
    public Optional<ColumnType> timestamp() {
        return switch (name) {
            case "TIMESTAMP_S" -> Optional.of(ColumnType.TIMESTAMP_SECOND);
            case "TIMESTAMP_MS" -> Optional.of(ColumnType.TIMESTAMP_MILLISECOND);
            case "TIMESTAMP", "TIMESTAMP WITH TIME ZONE" ->
                    Optional.of(ColumnType.TIMESTAMP_MICROSECOND);
            case "TIMESTAMP_NS", "TIMESTAMPTZ_NS" -> Optional.of(ColumnType.TIMESTAMP_NANOSECOND);
            default -> Optional.empty();
        };
    }

    /// Of a timestamp.
    public long unitsPerSecond() {
        return timestamp().orElseThrow().unitsPerSecond();
    }
}
