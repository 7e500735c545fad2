package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/// Writes the value of a parameter as a constant in SQL.
final class ParameterText {
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]{1,4})?");

    private static final int OID = 26;
    private static final int UUID_TYPE = 2950;

    private ParameterText() {}

    /// @param type the object id of its type
    /// @param value null for NULL
    /// @throws TerraneException.Rejected if the value is not of this type
    static String of(int type, boolean isBinary, byte @Nullable [] value) {
        if (value == null) {
            return "NULL";
        }
        return isBinary ? binary(type, value) : text(type, value);
    }

    /// Whether clients send numbers of this type.
    private static boolean isNumber(int type) {
        return switch (type) {
            case 20, 21, 23, OID, 700, 701, 1700 -> true;
            default -> false;
        };
    }

    private static String text(int type, byte[] value) {
        var text = new String(value, StandardCharsets.UTF_8);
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
        return Quoting.text(text);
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
        int size = sizeBytes(type);
        if (size < 0) {
            return Quoting.text(new String(value, StandardCharsets.UTF_8));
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
            case 701 -> number(Double.toString(bytes.getDouble()), type);
            case 1082 -> Quoting.text(PostgresTimes.day(bytes.getInt()));
            case 1083 ->
                    Quoting.text(PostgresTimes.time(Math.abs(bytes.getLong() % 86_400_000_000L)));
            case 1114 -> Quoting.text(PostgresTimes.instant(bytes.getLong()).replace("Z", ""));
            case 1184 -> Quoting.text(PostgresTimes.instant(bytes.getLong()));
            default -> Quoting.text(new UUID(bytes.getLong(), bytes.getLong()).toString());
        };
    }

    /// The size of binary values that are no text; -1 for all others.
    private static int sizeBytes(int type) {
        return switch (type) {
            case OID -> Integer.BYTES;
            case UUID_TYPE -> 2 * Long.BYTES;
            default -> {
                for (var known : PostgresType.values()) {
                    if (known.oid() == type) {
                        yield known.sizeBytes();
                    }
                }
                yield -1;
            }
        };
    }
}
