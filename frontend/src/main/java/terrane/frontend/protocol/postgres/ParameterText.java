package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.query.sql.dialect.MySqlDialect;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/// Writes the value of a parameter as a constant in SQL.
final class ParameterText {
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]{1,4})?");

    private static final int OID = 26;

    private ParameterText() {}

    /// @param type the object id of its type
    /// @param value null for NULL
    /// @throws TerraneException.Rejected if the value is not of this type
    static String of(int type, boolean isBinary, byte @Nullable [] value) {
        if (value == null) {
            return "NULL";
        }
        var element = PostgresType.ofOid(type).flatMap(PostgresType::element);
        if (element.isPresent()) {
            return ArrayParameter.of(element.get(), isBinary, value);
        }
        return isBinary ? binary(type, value) : text(type, value);
    }

    /// Whether [#of] writes values of this type in quotes although they are no text, so that they
    /// take the type of what they are compared with.
    static boolean isQuoted(int type) {
        return switch (type) {
            case 1082, 1083, 1114, 1184, 2950 -> true;
            default -> false;
        };
    }

    /// Gives the result of [#of] its type, for places where it cannot take one.
    static String typed(int type, String constant) {
        return isQuoted(type)
                ? "CAST(%s AS %s)"
                        .formatted(constant, PostgresType.ofOid(type).orElseThrow().duckType())
                : constant;
    }

    private static String interval(String text) {
        return "CAST(" + Quoting.text(text) + " AS INTERVAL)";
    }

    /// Whether clients send numbers of this type.
    private static boolean isNumber(int type) {
        return switch (type) {
            case 20, 21, 23, OID, 700, 701, 1700 -> true;
            default -> false;
        };
    }

    private static String text(int type, byte[] value) {
        var text = MessageReader.utf8(value, "a parameter");
        if (isNumber(type)) {
            return number(text.strip(), type);
        }
        if (type == PostgresType.BOOL.oid()) {
            return switch (text.strip().toLowerCase(Locale.ROOT)) {
                case "t", "true", "1", "on", "y", "yes" -> "TRUE";
                case "f", "false", "0", "off", "n", "no" -> "FALSE";
                default -> throw wrong(text, "a boolean");
            };
        }
        if (type == PostgresType.BYTEA.oid() && text.startsWith("\\x")) {
            if (!text.matches("\\\\x([0-9a-fA-F]{2})*")) {
                throw wrong(text, "bytes");
            }
            return "X'" + text.substring(2) + "'";
        }
        return type == PostgresType.INTERVAL.oid() ? interval(text) : Quoting.text(text);
    }

    private static String number(String text, int type) {
        if (NUMBER.matcher(text).matches()) {
            return text;
        }
        boolean isReal = type == PostgresType.FLOAT4.oid() || type == PostgresType.FLOAT8.oid();
        if (isReal && text.matches("(?i)nan|[+-]?inf(inity)?")) {
            return "CAST('" + text + "' AS DOUBLE)";
        }
        throw wrong(text, "a number");
    }

    private static String real(double value, int type) {
        return Double.isFinite(value)
                ? Double.toString(value)
                : number(Double.toString(value), type);
    }

    private static TerraneException.Rejected wrong(String text, String type) {
        return TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "the parameter %s is not %s",
                TerraneException.quoted(text),
                type);
    }

    private static String binary(int type, byte[] value) {
        if (type == PostgresType.NUMERIC.oid()) {
            var number = PostgresNumeric.read(new MessageReader(value));
            return number.isEmpty() ? "CAST('NaN' AS DOUBLE)" : number;
        }
        if (type == PostgresType.BYTEA.oid()) {
            return "X'" + HexFormat.of().formatHex(value) + "'";
        }
        var bytes = ByteBuffer.wrap(value);
        int size = PostgresType.ofOid(type).map(PostgresType::sizeBytes).orElse(-1);
        if (size < 0 || type == PostgresType.CHAR.oid()) {
            return Quoting.text(binaryText(type, value));
        }
        if (value.length != size) {
            throw MessageReader.malformed(
                    "a parameter has %d bytes, not %d".formatted(value.length, size));
        }
        return switch (type) {
            case 16 -> bytes.get() != 0 ? "TRUE" : "FALSE";
            case 20 -> Long.toString(bytes.getLong());
            case 21 -> Short.toString(bytes.getShort());
            case 23 -> Integer.toString(bytes.getInt());
            case OID -> Integer.toUnsignedString(bytes.getInt());
            case 700 -> number(Float.toString(bytes.getFloat()), type);
            case 701 -> real(bytes.getDouble(), type);
            case 1082 -> Quoting.text(PostgresTimes.day(bytes.getInt()));
            case 1083 ->
                    Quoting.text(PostgresTimes.time(Math.abs(bytes.getLong() % 86_400_000_000L)));
            case 1114 -> Quoting.text(PostgresTimes.instant(bytes.getLong()).replace("Z", ""));
            case 1184 -> Quoting.text(PostgresTimes.instant(bytes.getLong()));
            case 1186 ->
                    interval(
                            "%3$d months %2$d days %1$d microseconds"
                                    .formatted(bytes.getLong(), bytes.getInt(), bytes.getInt()));
            default -> Quoting.text(new UUID(bytes.getLong(), bytes.getLong()).toString());
        };
    }

    private static String binaryText(int type, byte[] value) {
        if (PostgresType.ofOid(type).isEmpty() && !MySqlDialect.isText(value)) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "a parameter has a type that Terrane does not know; send it as text: oid=%d",
                    type);
        }
        // The first byte of jsonb is the version of its form.
        int begin = type == PostgresType.JSONB.oid() && value.length > 0 ? 1 : 0;
        return MessageReader.utf8(Arrays.copyOfRange(value, begin, value.length), "a parameter");
    }
}
