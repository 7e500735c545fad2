package terrane.frontend.protocol.mysql;

import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;

import java.nio.charset.StandardCharsets;

/// Writes the payload of one packet.
final class PacketWriter {
    private final ByteWriter out = new ByteWriter();

    /// @param size in bytes, the lowest first
    PacketWriter number(long value, int size) {
        for (int i = 0; i < size; i++) {
            out.u8((int) (value >> (8 * i)) & 0xFF);
        }
        return this;
    }

    PacketWriter u8(int value) {
        return number(value, 1);
    }

    /// A number in as few bytes as it needs.
    PacketWriter length(long value) {
        if (value < 0xFB) {
            return number(value, 1);
        }
        return value < (1 << 16)
                ? u8(0xFC).number(value, 2)
                : value < (1 << 24) ? u8(0xFD).number(value, 3) : u8(0xFE).number(value, 8);
    }

    PacketWriter raw(byte[] bytes) {
        out.raw(bytes, 0, bytes.length);
        return this;
    }

    PacketWriter raw(String text) {
        return raw(text.getBytes(StandardCharsets.UTF_8));
    }

    PacketWriter sized(byte[] bytes) {
        return length(bytes.length).raw(bytes);
    }

    PacketWriter sized(String text) {
        return sized(text.getBytes(StandardCharsets.UTF_8));
    }

    byte[] toBytes() {
        return out.toBytes();
    }

    static PacketWriter ok(long affectedRows, int status) {
        return ok(affectedRows, status, 0);
    }

    static PacketWriter ok(long affectedRows, int status, int warnings) {
        return new PacketWriter()
                .u8(0)
                .length(affectedRows)
                .length(0)
                .number(status, 2)
                .number(warnings, 2);
    }

    /// Ends the columns of a result, or its rows.
    static PacketWriter end(int status) {
        return new PacketWriter().u8(0xFE).number(0, 2).number(status, 2);
    }

    static PacketWriter error(int number, String state, String message) {
        return new PacketWriter().u8(0xFF).number(number, 2).raw("#" + state + message);
    }

    /// With MySQL's numbers and states, on which drivers branch.
    static PacketWriter error(TerraneException e) {
        var text = "%s (%s)".formatted(e.text(), e.code().text());
        if (e instanceof TerraneException.Uncertain) {
            return error(1105, "HY000", text);
        }
        return switch (e.code()) {
            case INVALID_SQL, INVALID_QUERY -> error(1064, "42000", text);
            case UNSUPPORTED -> error(1235, "42000", text);
            case TYPE_MISMATCH, QUERY_FAILED -> error(1366, "22000", text);
            case DATABASE_NOT_FOUND -> error(1049, "42000", text);
            case TABLE_NOT_FOUND -> error(1146, "42S02", text);
            case TABLE_EXISTS -> error(1050, "42S01", text);
            case COLUMN_NOT_FOUND -> error(1054, "42S22", text);
            case COLUMN_EXISTS -> error(1060, "42S21", text);
            case CANCELLED -> error(1317, "70100", text);
            case TIMED_OUT -> error(3024, "HY000", text);
            case LOGIN_FAILED, NO_USERS -> error(1045, "28000", text);
            case NOT_PERMITTED -> error(1142, "42000", text);
            case SHUTTING_DOWN -> error(1053, "08S01", text);
            // The first says: nothing was changed, send it again.
            default ->
                    e instanceof TerraneException.Unavailable
                                    || e instanceof TerraneException.NotLeader
                            ? error(1205, "40001", text)
                            : error(1105, "HY000", text);
        };
    }
}
