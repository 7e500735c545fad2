package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.ColumnType;
import terrane.core.table.IntegerRange;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.SqlType;

import java.math.BigDecimal;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/// How the scan holds the values of one of DuckDB's types.
///
/// @param scale how many digits behind the point an integer counts; of a time, behind the second
/// @param range of an integer
record ScanType(SqlType sql, Family family, int scale, IntegerRange range) {
    private static final IntegerRange ALL = IntegerRange.of(ColumnType.INT64);
    private static final Pattern DECIMAL = Pattern.compile("DECIMAL\\((\\d+), ?(\\d+)\\)");
    private static final int LONG_DIGITS = 18;
    private static final long SECONDS_PER_DAY = 86_400;

    static final ScanType BOOLEAN = of(SqlType.BOOLEAN);
    static final ScanType BIGINT = of(SqlType.BIGINT);
    static final ScanType DOUBLE = of(new SqlType("DOUBLE"));

    enum Family {
        BOOLEAN,
        /// Integers and decimals.
        EXACT,
        FLOAT,
        DOUBLE,
        DATE,
        /// Microseconds since midnight.
        TIME_OF_DAY,
        TIME
    }

    /// @throws OtherQueryException if the scan has no such values
    static ScanType of(SqlType type) {
        var decimal = DECIMAL.matcher(type.name());
        if (decimal.matches()) {
            int digits = Integer.parseInt(decimal.group(1));
            var range = digits > LONG_DIGITS ? ALL : IntegerRange.of(ColumnType.decimal(digits, 0));
            return new ScanType(type, Family.EXACT, Integer.parseInt(decimal.group(2)), range);
        }
        if (type.isTimestamp()) {
            int scale = Long.toString(type.unitsPerSecond()).length() - 1;
            return new ScanType(type, Family.TIME, scale, ALL);
        }
        return switch (type.name()) {
            case "BOOLEAN" -> new ScanType(type, Family.BOOLEAN, 0, new IntegerRange(0, 1));
            case "FLOAT" -> new ScanType(type, Family.FLOAT, 0, ALL);
            case "DOUBLE" -> new ScanType(type, Family.DOUBLE, 0, ALL);
            case "DATE" -> new ScanType(type, Family.DATE, 0, ALL);
            case "TIME" -> new ScanType(type, Family.TIME_OF_DAY, 0, ALL);
            case "HUGEINT" -> new ScanType(type, Family.EXACT, 0, ALL);
            case "UBIGINT" ->
                    new ScanType(type, Family.EXACT, 0, new IntegerRange(0, Long.MAX_VALUE));
            default ->
                    ColumnType.plain().stream()
                            .filter(each -> type.isInteger() && each.duckType().equals(type.name()))
                            .map(each -> new ScanType(type, Family.EXACT, 0, IntegerRange.of(each)))
                            .findFirst()
                            .orElseThrow(() ->
                                    new OtherQueryException(
                                            "the scan computes nothing of the type "
                                                    + type.name()));
        };
    }

    boolean isReal() {
        return family == Family.FLOAT || family == Family.DOUBLE;
    }

    /// Whether DuckDB holds it in 128 bits.
    boolean isWideDecimal() {
        return sql.isDecimal() && range.equals(ALL);
    }

    boolean isNumber() {
        return isReal() || family == Family.EXACT;
    }

    /// A type in which values of both compare as they do in DuckDB.
    ScanType comparedWith(ScanType other) {
        if (isNumber() && other.isNumber() && (isReal() || other.isReal())) {
            return family == Family.DOUBLE || !other.isReal() ? this : other;
        }
        if (family == Family.DATE && other.family == Family.TIME) {
            return other.comparedWith(this);
        }
        if (family == Family.TIME && other.family == Family.DATE) {
            return comparedWith(of(SqlType.MICROS));
        }
        unless(
                family == other.family,
                "the scan does not compare %s with %s".formatted(sql.name(), other.sql.name()));
        int finest = Math.max(scale, other.scale);
        if (family == Family.TIME) {
            unless(
                    finest < 9 || !(sql.hasZone() || other.sql.hasZone()),
                    "DuckDB may round these times");
            return of(finest == 9 ? SqlType.NANOS : SqlType.MICROS);
        }
        return family == Family.EXACT ? of(new SqlType("DECIMAL(38,%d)".formatted(finest))) : this;
    }

    /// A value of this type as one of another.
    RowExpr convert(RowExpr value, ScanType to) {
        if (sql.equals(to.sql) || (family == Family.FLOAT && to.family == Family.DOUBLE)) {
            return value;
        }
        boolean isExact = family == Family.EXACT || family == Family.BOOLEAN;
        if (isExact && to.family == Family.DOUBLE) {
            var real = Operation.TO_REAL.of(value);
            return scale == 0
                    ? real
                    : Operation.DIVIDE.of(real, new RowExpr.RealValue((double) power(scale)));
        }
        if (family == Family.DOUBLE && to.sql.isInteger()) {
            return to.narrowed(Operation.TO_WHOLE.of(value));
        }
        if (family == Family.DATE && to.family == Family.TIME) {
            return Operation.MULTIPLY.of(
                    value, new RowExpr.WholeValue(SECONDS_PER_DAY * power(to.scale)));
        }
        unless(
                to.scale >= scale
                        && (isExact
                                ? to.family == Family.EXACT
                                : family == Family.TIME && to.family == Family.TIME),
                "the scan does not convert %s to %s".formatted(sql.name(), to.sql.name()));
        return to.narrowed(
                to.scale == scale
                        ? value
                        : Operation.MULTIPLY.of(
                                value, new RowExpr.WholeValue(power(to.scale - scale))));
    }

    static long power(int digits) {
        unless(digits <= LONG_DIGITS, "a decimal has too many digits");
        return Math.powExact(10L, digits);
    }

    /// A result that must fit this type.
    RowExpr narrowed(RowExpr value) {
        return range.equals(ALL)
                ? value
                : new RowExpr.Narrowed(value, range.lowest(), range.highest());
    }

    /// SQL for a value of this type, from SQL for the number that the scan has in its place.
    String restored(String number) {
        String value =
                switch (family) {
                    case FLOAT, DOUBLE -> number;
                    case BOOLEAN -> number + " <> 0";
                    case EXACT ->
                            scale == 0
                                    ? number
                                    : "%s::DECIMAL(38, 0) * %s"
                                            .formatted(
                                                    number,
                                                    BigDecimal.ONE
                                                            .movePointLeft(scale)
                                                            .toPlainString());
                    case DATE -> "DATE '1970-01-01' + %s::INTEGER".formatted(number);
                    case TIME_OF_DAY -> "make_timestamp(%s)".formatted(number);
                    case TIME ->
                            scale == 9
                                    ? "make_timestamp_ns(%s)".formatted(number)
                                    : "make_timestamp(%s * %d)".formatted(number, power(6 - scale));
                };
        return "CAST(%s AS %s)".formatted(value, sql.name());
    }

    /// The reverse of [#restored], but that a decimal keeps its point.
    String counted(String value) {
        String typed = "CAST(%s AS %s)".formatted(value, sql.name());
        return switch (family) {
            case FLOAT, DOUBLE -> typed + "::DOUBLE";
            case BOOLEAN -> typed + "::INTEGER";
            case EXACT -> typed;
            case DATE -> typed + " - DATE '1970-01-01'";
            case TIME_OF_DAY -> "epoch_us(%s)".formatted(typed);
            case TIME ->
                    scale == 9
                            ? "epoch_ns(%s)".formatted(typed)
                            : "epoch_us(%s) // %d".formatted(typed, power(6 - scale));
        };
    }

    /// For the result of [#counted].
    OptionalInt countedScale() {
        return isReal() ? OptionalInt.empty() : OptionalInt.of(family == Family.EXACT ? scale : 0);
    }
}
