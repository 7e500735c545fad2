package terrane.frontend.write.log;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.value.SqlValue;
import terrane.query.value.TypeCoercion;
import terrane.query.value.TypedValue;

import tools.jackson.databind.json.JsonMapper;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Converts the values of logs, which are what Jackson makes of JSON, and [Instant]s.
public final class LogValues {
    public static final Object NULL = new SqlValue.Null();

    private static final TypedValue TYPED_NULL = new TypedValue.Null();

    private static final Pattern EPOCH = Pattern.compile("-?[0-9]{1,19}(\\.[0-9]{1,18})?");

    private static final Pattern NUMBER =
            Pattern.compile("[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]{1,8})?");
    private static final Pattern LONG_DIGITS = Pattern.compile("-?[0-9]{16,1000}");
    private static final int NUMBER_CHARS_MAX = 1_000;

    /// A `double` holds every whole number up to this one.
    private static final long EXACT_MAX = 1L << 53;

    private LogValues() {}

    public static ColumnType typeOf(Object value) {
        return switch (value) {
            case Boolean _ -> ColumnType.BOOLEAN;
            case Integer _, Long _ -> ColumnType.INT64;
            case Number _ -> ColumnType.FLOAT64;
            case Instant _ -> ColumnType.TIMESTAMP_NANOSECOND;
            case Map<?, ?> _, List<?> _ -> ColumnType.JSON;
            default -> ColumnType.STRING;
        };
    }

    /// Lists and maps become JSON.
    public static String text(Object value) {
        return value instanceof Map || value instanceof List
                ? JsonMapper.shared().writeValueAsString(value)
                : value.toString();
    }

    /// Casts as SQL does, but cuts no fraction off a number, and takes only 0 and 1 as Booleans.
    ///
    /// @throws TerraneException.Rejected if the value does not fit
    public static TypedValue convert(Object value, Column column) {
        var type = column.type();
        if (value instanceof SqlValue.Null) {
            return TYPED_NULL;
        }
        if (type.equals(ColumnType.STRING)) {
            return new TypedValue.Bytes(text(value).getBytes(StandardCharsets.UTF_8));
        }
        if (type.equals(ColumnType.INT64) && (value instanceof Long || value instanceof Integer)) {
            return new TypedValue.Whole(((Number) value).longValue());
        }
        if (type.isTimestamp() && value instanceof Instant time) {
            return new TypedValue.Whole(inUnit(time, type));
        }
        var constant = constant(value);
        return TypeCoercion.toValueOf(
                wouldBeCut(value, type) ? constant : TypeCoercion.cast(constant, type),
                column,
                Instant.EPOCH);
    }

    private static boolean wouldBeCut(Object value, ColumnType type) {
        if (type.equals(ColumnType.BOOLEAN)) {
            return value instanceof Number;
        }
        if (type.physical() != ColumnType.Physical.LONG) {
            return false;
        }
        return value instanceof Double real
                ? real % 1 != 0
                : value instanceof String text
                        && !isSmallNumber(text)
                        && decimal(text)
                                .filter(n -> n.stripTrailingZeros().scale() > 0)
                                .isPresent();
    }

    private static Optional<BigDecimal> decimal(String text) {
        var stripped = text.strip();
        return stripped.length() <= NUMBER_CHARS_MAX && NUMBER.matcher(stripped).matches()
                ? Optional.of(new BigDecimal(stripped))
                : Optional.empty();
    }

    /// Whether this is a whole number, or its digits, that a `DOUBLE` would change.
    static boolean isRoundedAsDouble(Object value) {
        return switch (value) {
            case Long whole ->
                    (whole > EXACT_MAX || whole < -EXACT_MAX)
                            && new BigDecimal(whole.doubleValue()).compareTo(new BigDecimal(whole))
                                    != 0;
            // JavaScript writes its numbers below 10^21 with all their places.
            case BigInteger whole ->
                    !Double.isFinite(whole.doubleValue())
                            || !BigDecimal.valueOf(whole.doubleValue())
                                    .toBigInteger()
                                    .equals(whole);
            case String text when LONG_DIGITS.matcher(text).matches() -> {
                var whole = new BigInteger(text);
                yield isRoundedAsDouble(
                        whole.bitLength() < 64 ? (Object) whole.longValue() : whole);
            }
            default -> false;
        };
    }

    private static SqlValue constant(Object value) {
        return switch (value) {
            case Boolean bool -> new SqlValue.Bool(bool);
            case BigInteger whole -> new SqlValue.Whole(whole);
            case Double real -> new SqlValue.Real(real, real.toString());
            case Number whole -> new SqlValue.Whole(BigInteger.valueOf(whole.longValue()));
            default -> new SqlValue.Text(text(value));
        };
    }

    private static long inUnit(Instant time, ColumnType type) {
        long perSecond = type.unitsPerSecond();
        if (Math.abs(time.getEpochSecond()) >= Long.MAX_VALUE / Math.max(perSecond, 2_000_000)) {
            throw TerraneException.rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "%s is too far from today for a %s",
                    time,
                    type.label());
        }
        return time.getEpochSecond() * perSecond
                + time.get(ChronoField.NANO_OF_SECOND) / (1_000_000_000 / perSecond);
    }

    /// @param value a number or its text, in the unit of the type since 1970
    public static Instant epoch(Object value, ColumnType type) {
        if (type.equals(ColumnType.TIMESTAMP_NANOSECOND)
                && value instanceof String digits
                && isSmallNumber(digits)) {
            return Instant.ofEpochSecond(0, Long.parseLong(digits));
        }
        var text =
                value instanceof Double real && Double.isFinite(real)
                        ? BigDecimal.valueOf(real).toPlainString()
                        : text(value);
        if (!EPOCH.matcher(text).matches()) {
            throw invalid("%s is no time as a number since 1970", TerraneException.quoted(text));
        }
        var nanos =
                new BigDecimal(text)
                        .multiply(BigDecimal.valueOf(1_000_000_000 / type.unitsPerSecond()))
                        .toBigInteger();
        if (nanos.bitLength() > 63) {
            throw invalid(
                    "%s is too far from today for a %s; check the resolution", text, type.label());
        }
        return Instant.ofEpochSecond(0, nanos.longValue());
    }

    /// Whether these are digits that fit into a `long`, as in nearly every log.
    private static boolean isSmallNumber(String text) {
        boolean fits =
                !text.isEmpty()
                        && (text.length() < 19 || (text.length() == 19 && text.charAt(0) < '9'));
        for (int i = 0; fits && i < text.length(); i++) {
            fits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return fits;
    }

    /// The type of times in a unit such as `ms` or `millisecond`.
    public static ColumnType timeType(String unit) {
        return switch (unit) {
            case "s", "sec", "second" -> ColumnType.TIMESTAMP_SECOND;
            case "ms", "milli", "millisecond" -> ColumnType.TIMESTAMP_MILLISECOND;
            case "us", "micro", "microsecond" -> ColumnType.TIMESTAMP_MICROSECOND;
            case "ns", "nano", "nanosecond" -> ColumnType.TIMESTAMP_NANOSECOND;
            default ->
                    throw invalid(
                            "unknown resolution %s; there are: s, ms, us, ns",
                            TerraneException.quoted(unit));
        };
    }

    public static TerraneException.Rejected invalid(String format, Object... arguments) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, arguments);
    }
}
