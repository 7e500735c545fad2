package terrane.wire.message;

import terrane.core.Invariant;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.wire.Reply;
import terrane.wire.Request;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Encodes and decodes every [Request] and [Reply].
public final class MessageCodec {
    /// Enough for all parts of a message but its rows.
    private static final int HEADER_BYTES = 128;

    private static final List<MessageType<?>> TYPES =
            Stream.of(
                            Stream.of(
                                    MessageType.reply(
                                            1,
                                            Reply.Ack.class,
                                            (out, ack) -> {},
                                            in -> new Reply.Ack())),
                            InstructionCodec.all(),
                            RegionRequestCodec.all(),
                            DatanodeRequestCodec.all(),
                            FrontendRequestCodec.all(),
                            PieceCodec.all(),
                            CatalogPageCodec.all(),
                            RefusedRowsCodec.all(),
                            SeriesLimitCodec.all(),
                            RepartitionMessageCodec.all(),
                            FollowerReadCodec.all())
                    .<MessageType<?>>flatMap(types -> types)
                    .toList();
    private static final MessageType<?>[] BY_TAG = new MessageType<?>[256];
    private static final Map<Class<?>, MessageType<?>> BY_CLASS = new HashMap<>();

    static {
        for (var messageType : TYPES) {
            Invariant.check(
                    BY_TAG[messageType.tag()] == null, "tag %d used twice", messageType.tag());
            BY_TAG[messageType.tag()] = messageType;
            BY_CLASS.put(messageType.type(), messageType);
        }
    }

    private MessageCodec() {}

    /// For tests of all types.
    static List<MessageType<?>> types() {
        return TYPES;
    }

    /// Returns a writer with room for `message` and a few bytes before it, so that rows are copied
    /// only once.
    public static ByteWriter writerFor(Object message) {
        int rowBytes =
                switch (message) {
                    case RegionRequest.Write write -> write.batch().length;
                    case RegionRequest.WriteAll(var writes) -> sizeBytes(writes);
                    case RegionRequest.WriteSeries(var writes) -> sizeBytes(writes);
                    default -> 0;
                };
        return new ByteWriter(rowBytes + HEADER_BYTES);
    }

    private static int sizeBytes(List<RegionRequest.Write> writes) {
        int bytes = 0;
        for (var write : writes) {
            bytes += write.batch().length + HEADER_BYTES;
        }
        return bytes;
    }

    /// @param message a [Request] or a [Reply]
    public static void encode(ByteWriter out, Object message) {
        var messageType = typeOf(message);
        out.u8(messageType.tag());
        messageType.encode(out, message);
    }

    /// Decodes one message, which must extend to the end of the bytes.
    ///
    /// @return a [Request] or a [Reply]
    /// @throws terrane.core.TerraneException.Corrupt if the message is malformed or of an unknown
    ///   type, which a newer version may have sent
    public static Object decode(ByteReader in) {
        return decode(in, Object.class);
    }

    /// Decodes a message of a certain kind. It reads no message within another kind of message, so
    /// that the depth stays limited.
    public static <M> M decode(ByteReader in, Class<M> kind) {
        int tag = in.u8();
        var messageType = BY_TAG[tag];
        if (messageType == null || !kind.isAssignableFrom(messageType.type())) {
            throw in.corrupt("unknown message type: tag=" + tag);
        }
        var message = kind.cast(messageType.read().apply(in));
        in.end(messageType.type().getSimpleName());
        return message;
    }

    public static Class<? extends Reply> replyTypeOf(Request<?> request) {
        return typeOf(request).reply().orElseThrow();
    }

    private static MessageType<?> typeOf(Object message) {
        var messageType = BY_CLASS.get(message.getClass());
        Invariant.check(messageType != null, "no codec for %s", message.getClass().getName());
        return Objects.requireNonNull(messageType);
    }
}
