package terrane.query.file;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Reads JSON in the binary form in which GreptimeDB stores it, and writes it to Parquet.
///
/// A container has a header of four bytes with its kind and its length, then four bytes for each
/// item with its type and its size, then the items. An object has all keys before its values.
final class GreptimeJson {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final int SCALAR = 1;
    private static final int OBJECT = 2;
    private static final int ARRAY = 4;

    /// As deep as Jackson writes.
    private static final int DEPTH_MAX = 500;

    private GreptimeJson() {}

    /// Whether the bytes begin with a header, as no text of JSON does.
    static boolean isBinary(byte[] bytes) {
        return bytes.length >= Integer.BYTES
                && (bytes[0] == OBJECT << 5
                        || bytes[0] == (byte) (ARRAY << 5)
                        || ByteBuffer.wrap(bytes).getInt() == SCALAR << 29);
    }

    /// @throws TerraneException.Rejected if the bytes are damaged, or have a type that JSON lacks
    static String text(byte[] bytes) {
        try {
            return container(ByteBuffer.wrap(bytes), 0).toString();
        } catch (BufferUnderflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException
                | CharacterCodingException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "the bytes are neither JSON nor GreptimeDB's binary form of it; export the"
                            + " table as CSV or JSON",
                    e);
        }
    }

    private static JsonNode container(ByteBuffer in, int depth) throws CharacterCodingException {
        int header = in.getInt();
        int kind = header >>> 29;
        int length = header & 0x1FFF_FFFF;
        check(depth < DEPTH_MAX && (kind == SCALAR || kind == OBJECT || kind == ARRAY));
        var items = items(in, kind == SCALAR ? 1 : kind == OBJECT ? 2 * length : length, depth);
        if (kind != OBJECT) {
            return kind == SCALAR ? items.getFirst() : JSON.arrayNode().addAll(items);
        }
        var object = JSON.objectNode();
        for (int i = 0; i < length; i++) {
            check(items.get(i).isString());
            object.set(items.get(i).asString(), items.get(length + i));
        }
        return object;
    }

    private static List<JsonNode> items(ByteBuffer in, int count, int depth)
            throws CharacterCodingException {
        check(count <= in.remaining() / Integer.BYTES);
        int at = in.position() + count * Integer.BYTES;
        var items = new ArrayList<JsonNode>(count);
        for (int i = 0; i < count; i++) {
            int entry = in.getInt();
            var item = in.slice(at, entry & 0x0FFF_FFFF);
            at += item.remaining();
            items.add(
                    switch (entry >>> 28) {
                        case 0 -> JSON.nullNode();
                        case 1 ->
                                JSON.stringNode(
                                        StandardCharsets.UTF_8
                                                .newDecoder()
                                                .decode(item)
                                                .toString());
                        case 2 -> number(item);
                        case 3 -> JSON.booleanNode(false);
                        case 4 -> JSON.booleanNode(true);
                        case 5 -> container(item, depth + 1);
                        default -> throw new IllegalArgumentException("unknown type");
                    });
        }
        check(at == in.limit());
        return items;
    }

    /// Its first byte says: zero, a signed or an unsigned integer, or a double.
    private static JsonNode number(ByteBuffer in) {
        byte type = in.get();
        byte[] digits = new byte[in.remaining()];
        in.get(digits);
        return switch (type) {
            case 0x00 -> JSON.numberNode(0);
            case 0x40 -> JSON.numberNode(new BigInteger(digits));
            case 0x50 -> JSON.numberNode(new BigInteger(1, digits));
            case 0x60 -> JSON.numberNode(ByteBuffer.wrap(digits).getDouble());
            default -> throw new IllegalArgumentException("unknown type of number");
        };
    }

    private static void check(boolean isRight) {
        if (!isRight) {
            throw new IllegalArgumentException("malformed container");
        }
    }
}
