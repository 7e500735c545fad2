package terrane.query.value;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.time.IsoTimeParser;
import terrane.query.sql.json.JsonShape;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Converts constants to the type of a column.
public final class TypeCoercion {
    private static final BigInteger UINT64_MAX =
            BigInteger.ONE.shiftLeft(64).subtract(BigInteger.ONE);

    private static final Pattern NUMBER =
            Pattern.compile("[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]{1,8})?");

    private static final int NUMBER_CHARS_MAX = 1_000;

    /// Keeps the digits of numbers as they were written.
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    /// Numbers that SQL can write only as text.
    private static final Map<String, Double> NAMED_NUMBERS =
            Map.of(
                    "nan",
                    Double.NaN,
                    "inf",
                    Double.POSITIVE_INFINITY,
                    "infinity",
                    Double.POSITIVE_INFINITY,
                    "-inf",
                    Double.NEGATIVE_INFINITY,
                    "-infinity",
                    Double.NEGATIVE_INFINITY);

    private TypeCoercion() {}

    /// A timestamp may be an integer in the column's unit or an ISO text, which is in UTC unless it
    /// has an offset.
    ///
    /// @param now the value of `now()`
    /// @throws terrane.core.TerraneException.Rejected with `TYPE_MISMATCH` if the constant does not
    ///   fit
    public static TypedValue toColumn(SqlValue value, ColumnType type, Instant now) {
        if (value instanceof SqlValue.Null) {
            return new TypedValue.Null();
        }
        return switch (type.kind()) {
            case STRING -> string(value, type);
            case BINARY -> binary(value, type);
            case BOOLEAN -> bool(value, type);
            case INT8, INT16, INT32, INT64, UINT8, UINT16, UINT32, UINT64 -> whole(value, type);
            case FLOAT32, FLOAT64 -> real(value, type);
            case DECIMAL -> decimal(value, type);
            case JSON -> json(value, type);
            case DATE -> date(value, type, now);
            case TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    timestamp(value, type, now);
        };
    }

    /// As [#toColumn], but also checks the length of a vector.
    public static TypedValue toValueOf(SqlValue value, Column column, Instant now) {
        var typed = toColumn(value, column.type(), now);
        var shape = JsonShape.of(column);
        if (shape.isPresent() && typed instanceof TypedValue.Bytes(byte[] document)) {
            return new TypedValue.Bytes(
                    JSON.writeValueAsBytes(shape.get().completed(JSON.readTree(document))));
        }
        var length = column.attributes().get(Column.VECTOR);
        if (length == null || !(typed instanceof TypedValue.Bytes(byte[] json))) {
            return typed;
        }
        var array = JSON.readTree(json);
        var floats =
                array.valueStream()
                        .map(each -> each.isNumber() ? each.numberValue().floatValue() : Float.NaN)
                        .toList();
        if (!array.isArray()
                || floats.size() != Integer.parseInt(length)
                || !floats.stream().allMatch(Float::isFinite)) {
            throw TerraneException.rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "%s is not a %s: write %s numbers as in '[1.0, 2.5]'",
                    TerraneException.quoted(plainText(value)),
                    column.typeLabel(),
                    length);
        }
        return new TypedValue.Bytes(JSON.writeValueAsBytes(floats));
    }

    /// Casts what a query has computed, as an SQL CAST would, but cuts no fraction off an integer
    /// and takes only 0 and 1 as truth values. What does not fit stays as it is, and [#toColumn]
    /// refuses it.
    public static SqlValue cast(SqlValue value, ColumnType type) {
        if (value instanceof SqlValue.Null) {
            return value;
        }
        return switch (type.kind()) {
            case STRING -> new SqlValue.Text(plainText(value));
            case INT8, INT16, INT32, INT64, UINT8, UINT16, UINT32, UINT64 ->
                    castToWhole(value, true);
            case FLOAT32, FLOAT64 -> castToReal(value);
            case BOOLEAN -> castToBool(value);
            case TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    value instanceof SqlValue.Text ? castToWhole(value, false) : value;
            case BINARY, DECIMAL, JSON, DATE -> value;
        };
    }

    private static SqlValue castToBool(SqlValue value) {
        if (value instanceof SqlValue.Whole(var number)
                && number.signum() >= 0
                && number.bitLength() <= 1) {
            return new SqlValue.Bool(number.signum() != 0);
        }
        boolean isTrue = value instanceof SqlValue.Text(String text) && text.matches("(?i)true");
        boolean isFalse = value instanceof SqlValue.Text(String text) && text.matches("(?i)false");
        return isTrue || isFalse ? new SqlValue.Bool(isTrue) : value;
    }

    private static String plainText(SqlValue value) {
        return switch (value) {
            case SqlValue.Text(String text) -> text;
            case SqlValue.Bool bool -> bool.value() ? "true" : "false";
            case SqlValue.Bytes(byte[] bytes) -> new String(bytes, StandardCharsets.UTF_8);
            case SqlValue.Null _,
                    SqlValue.Default _,
                    SqlValue.Whole _,
                    SqlValue.Real _,
                    SqlValue.Now _ ->
                    value.text();
        };
    }

    /// @param isExact false for a time, which is always cut to its column's unit
    private static SqlValue castToWhole(SqlValue value, boolean isExact) {
        if (value instanceof SqlValue.Bool bool) {
            return new SqlValue.Whole(bool.value() ? BigInteger.ONE : BigInteger.ZERO);
        }
        String text = plainText(value).strip();
        boolean isNumber = text.length() <= NUMBER_CHARS_MAX && NUMBER.matcher(text).matches();
        if (value instanceof SqlValue.Whole || !isNumber) {
            return value;
        }
        var number = new BigDecimal(text);
        // Compared before it is written out, which would take a gigabyte for 1e999999999.
        long digits = (long) number.precision() - number.scale();
        if (digits > ColumnType.PRECISION_MAX
                || (isExact && number.stripTrailingZeros().scale() > 0)) {
            return value;
        }
        return new SqlValue.Whole(digits <= 0 ? BigInteger.ZERO : number.toBigInteger());
    }

    private static SqlValue castToReal(SqlValue value) {
        if (value instanceof SqlValue.Bool bool) {
            return new SqlValue.Real(bool.value() ? "1.0" : "0.0");
        }
        String text = value instanceof SqlValue.Text ? plainText(value).strip() : "";
        boolean isNumber = text.length() <= NUMBER_CHARS_MAX && NUMBER.matcher(text).matches();
        return isNumber ? new SqlValue.Real(text) : value;
    }

    private static TypedValue string(SqlValue value, ColumnType type) {
        if (value instanceof SqlValue.Text text) {
            return new TypedValue.Bytes(text.value().getBytes(StandardCharsets.UTF_8));
        }
        throw mismatch(value, type, "write it in '…'");
    }

    private static TypedValue binary(SqlValue value, ColumnType type) {
        return switch (value) {
            case SqlValue.Bytes bytes -> new TypedValue.Bytes(bytes.value());
            case SqlValue.Text text ->
                    new TypedValue.Bytes(text.value().getBytes(StandardCharsets.UTF_8));
            case SqlValue.Null _,
                    SqlValue.Default _,
                    SqlValue.Bool _,
                    SqlValue.Whole _,
                    SqlValue.Real _,
                    SqlValue.Now _ ->
                    throw mismatch(value, type, "write X'0aff'");
        };
    }

    private static TypedValue bool(SqlValue value, ColumnType type) {
        if (value instanceof SqlValue.Bool bool) {
            return new TypedValue.Whole(bool.value() ? 1 : 0);
        }
        if (value instanceof SqlValue.Whole(var number)
                && number.signum() >= 0
                && number.bitLength() <= 1) {
            return new TypedValue.Whole(number.longValue()); // as MySQL's drivers send it
        }
        throw mismatch(value, type, "write TRUE or FALSE");
    }

    private static TypedValue whole(SqlValue value, ColumnType type) {
        if (!(value instanceof SqlValue.Whole whole)) {
            boolean isFraction =
                    value instanceof SqlValue.Real real && Math.abs(real.value() % 1) > 0;
            throw mismatch(
                    value,
                    type,
                    isFraction ? "write an integer, or round() it" : "write an integer");
        }
        int length = whole.value().bitLength();
        if (isUnsigned(type)
                ? whole.value().signum() < 0 || length > bits(type)
                : length >= bits(type)) {
            throw mismatch(
                    value, type, "it must be from " + minValue(type) + " to " + maxValue(type));
        }
        return new TypedValue.Whole(whole.value().longValue());
    }

    public static BigInteger minValue(ColumnType type) {
        return isUnsigned(type)
                ? BigInteger.ZERO
                : BigInteger.ONE.shiftLeft(bits(type) - 1).negate();
    }

    public static BigInteger maxValue(ColumnType type) {
        if (type == ColumnType.UINT64) {
            return UINT64_MAX;
        }
        int magnitude = isUnsigned(type) ? bits(type) : bits(type) - 1;
        return BigInteger.ONE.shiftLeft(magnitude).subtract(BigInteger.ONE);
    }

    private static boolean isUnsigned(ColumnType type) {
        return type == ColumnType.UINT8
                || type == ColumnType.UINT16
                || type == ColumnType.UINT32
                || type == ColumnType.UINT64;
    }

    private static int bits(ColumnType type) {
        return switch (type.kind()) {
            case INT8, UINT8 -> 8;
            case INT16, UINT16 -> 16;
            case INT32, UINT32, DATE -> 32;
            case STRING,
                    BINARY,
                    JSON,
                    DECIMAL,
                    BOOLEAN,
                    INT64,
                    UINT64,
                    FLOAT32,
                    FLOAT64,
                    TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    64;
        };
    }

    private static TypedValue real(SqlValue value, ColumnType type) {
        if (value instanceof SqlValue.Text(String text)) {
            Double named = NAMED_NUMBERS.get(text.strip().toLowerCase(Locale.ROOT));
            if (named != null) {
                return new TypedValue.Real(named);
            }
        }
        double real =
                switch (value) {
                    case SqlValue.Real number -> number.value();
                    case SqlValue.Whole number -> number.value().doubleValue();
                    case SqlValue.Null _,
                            SqlValue.Default _,
                            SqlValue.Bool _,
                            SqlValue.Text _,
                            SqlValue.Bytes _,
                            SqlValue.Now _ ->
                            throw mismatch(value, type, "write a number");
                };
        // Written as a constant, a number that is too large becomes infinite, too.
        boolean isMeant = value instanceof SqlValue.Real(_, String text) && isSpecial(text);
        boolean isInRange =
                isMeant
                        || (type == ColumnType.FLOAT64
                                ? Double.isFinite(real)
                                : Float.isFinite((float) real));
        if (!isInRange) {
            throw mismatch(value, type, "it is beyond the largest number of this type");
        }
        return new TypedValue.Real(type == ColumnType.FLOAT64 ? real : (float) real);
    }

    private static boolean isSpecial(String text) {
        return text.equals("NaN") || text.equals("Infinity") || text.equals("-Infinity");
    }

    /// Rounds what has more digits behind the point than the type.
    private static TypedValue decimal(SqlValue value, ColumnType type) {
        String text =
                switch (value) {
                    case SqlValue.Real number -> number.text();
                    case SqlValue.Whole number -> number.text();
                    case SqlValue.Text given -> given.value().strip();
                    case SqlValue.Null _,
                            SqlValue.Default _,
                            SqlValue.Bool _,
                            SqlValue.Bytes _,
                            SqlValue.Now _ ->
                            throw mismatch(value, type, "write a number");
                };
        if (text.length() > NUMBER_CHARS_MAX || !NUMBER.matcher(text).matches()) {
            throw mismatch(value, type, "write a number");
        }
        var number = new BigDecimal(text);
        int wholeDigits = type.precision() - type.scale();
        // Compared before it is written out, which would take a gigabyte for 1e999999999.
        boolean isZero = number.signum() == 0;
        if (!isZero && (long) number.precision() - number.scale() > wholeDigits) {
            throw tooLarge(value, type, wholeDigits);
        }
        boolean isTiny = isZero || (long) number.precision() - number.scale() < -type.scale();
        var unscaled =
                isTiny
                        ? BigInteger.ZERO
                        : number.setScale(type.scale(), RoundingMode.HALF_UP).unscaledValue();
        if (unscaled.abs().compareTo(BigInteger.TEN.pow(type.precision())) >= 0) {
            throw tooLarge(value, type, wholeDigits);
        }
        if (!type.isWideDecimal()) {
            return new TypedValue.Whole(unscaled.longValue());
        }
        byte[] bytes = new byte[ColumnType.WIDE_DECIMAL_BYTES];
        byte[] shortest = unscaled.toByteArray();
        Arrays.fill(bytes, (byte) (unscaled.signum() < 0 ? -1 : 0));
        System.arraycopy(shortest, 0, bytes, bytes.length - shortest.length, shortest.length);
        return new TypedValue.Bytes(bytes);
    }

    private static TerraneException.Rejected tooLarge(SqlValue value, ColumnType type, int digits) {
        return mismatch(value, type, "it has room for " + digits + " digits before the point");
    }

    private static TypedValue json(SqlValue value, ColumnType type) {
        if (!(value instanceof SqlValue.Text text)) {
            throw mismatch(value, type, "write a JSON document in '…'");
        }
        try {
            return new TypedValue.Bytes(JSON.writeValueAsBytes(JSON.readTree(text.value())));
        } catch (JacksonException e) {
            throw mismatch(value, type, "it is not valid JSON: " + e.getOriginalMessage());
        }
    }

    private static TypedValue date(SqlValue value, ColumnType type, Instant now) {
        return switch (value) {
            case SqlValue.Text text -> {
                long day =
                        IsoTimeParser.parseDate(text.value())
                                .orElseThrow(() -> mismatch(value, type, "write '2026-11-22'"))
                                .toEpochDay();
                if (day != (int) day) {
                    throw mismatch(value, type, "it is out of range");
                }
                yield new TypedValue.Whole(day);
            }
            case SqlValue.Now _ ->
                    new TypedValue.Whole(Math.floorDiv(now.getEpochSecond(), 86_400L));
            case SqlValue.Null _,
                    SqlValue.Default _,
                    SqlValue.Bool _,
                    SqlValue.Whole _,
                    SqlValue.Real _,
                    SqlValue.Bytes _ ->
                    throw mismatch(value, type, "write '2026-11-22'");
        };
    }

    private static TypedValue timestamp(SqlValue value, ColumnType type, Instant now) {
        return switch (value) {
            case SqlValue.Whole whole -> {
                if (whole.value().bitLength() > 63) {
                    throw mismatch(value, type, "it does not fit into 64 bits");
                }
                yield new TypedValue.Whole(whole.value().longValue());
            }
            case SqlValue.Text text -> {
                var instant =
                        IsoTimeParser.parseInstant(text.value())
                                .orElseThrow(() ->
                                        mismatch(
                                                value,
                                                type,
                                                "write '2026-11-22T16:40:00.123Z', or an"
                                                        + " integer in the column's unit"));
                yield new TypedValue.Whole(
                        inUnit(instant, type).orElseThrow(() -> outOfRange(value, type)));
            }
            case SqlValue.Now _ ->
                    new TypedValue.Whole(
                            inUnit(now, type).orElseThrow(() -> outOfRange(value, type)));
            case SqlValue.Null _,
                    SqlValue.Default _,
                    SqlValue.Bool _,
                    SqlValue.Real _,
                    SqlValue.Bytes _ ->
                    throw mismatch(
                            value, type, "write an integer in the column's unit, or ISO text");
        };
    }

    /// @return the time since 1970 in the unit of `type`, rounded down; empty if it needs more than
    ///   64 bits
    public static Optional<Long> inUnit(Instant instant, ColumnType type) {
        long units = type.unitsPerSecond();
        try {
            // The whole seconds of the earliest times do not fit by themselves.
            int carry = instant.getEpochSecond() < 0 ? 1 : 0;
            long seconds = Math.multiplyExact(instant.getEpochSecond() + carry, units);
            long rest = instant.getNano() / (1_000_000_000L / units) - carry * units;
            return Optional.of(Math.addExact(seconds, rest));
        } catch (ArithmeticException e) {
            return Optional.empty();
        }
    }

    private static TerraneException.Rejected outOfRange(SqlValue value, ColumnType type) {
        return mismatch(value, type, "it is out of range; choose a coarser unit");
    }

    private static TerraneException.Rejected mismatch(
            SqlValue value, ColumnType type, String advice) {
        String text = value.text();
        return TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "%s is not a %s: %s",
                text.length() <= 60 ? text : text.substring(0, 60) + "…",
                type.label(),
                advice);
    }
}
