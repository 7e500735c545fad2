package terrane.core.recovery;

import terrane.core.ClusterId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;

import java.util.zip.CRC32C;

/// Encodes and decodes the objects of a recovery: a form number, the fields, and a CRC-32C over
/// both. Decoding throws [terrane.core.TerraneException.Corrupt] if the bytes are damaged.
public final class RecoveryCodec {
    private static final int COPY_FORM = 1;
    private static final int REPLACEMENT_FORM = 1;
    private static final int CHECKSUM_BYTES = 4;

    private RecoveryCodec() {}

    public static byte[] encode(NumberedCopy numbered) {
        var copy = numbered.copy();
        var out = new ByteWriter(copy.content().length + 128);
        out.u8(COPY_FORM).varint(numbered.number()).bool(numbered.isRecovered());
        out.uuid(copy.cluster().value()).varint(copy.version());
        CoreTypeCodec.table(out, copy.nextTable());
        CoreTypeCodec.instant(out, copy.taken());
        out.u8(tag(copy.mode())).bytes(copy.content());
        return withChecksum(out);
    }

    public static NumberedCopy decodeCopy(byte[] bytes) {
        var in = checked(bytes, "copy of the catalog");
        in.version(COPY_FORM, "copy of the catalog");
        var numbered =
                new NumberedCopy(
                        in.varint(),
                        in.bool(),
                        new CatalogCopy(
                                new ClusterId(in.uuid()),
                                in.varint(),
                                CoreTypeCodec.table(in),
                                CoreTypeCodec.instant(in),
                                mode(in),
                                in.bytes()));
        in.end("copy of the catalog");
        return numbered;
    }

    private static int tag(CopyMode mode) {
        return switch (mode) {
            case ALL -> 1;
            case WITHOUT_USERS -> 2;
            case OFF -> 3;
        };
    }

    private static CopyMode mode(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> CopyMode.ALL;
            case 2 -> CopyMode.WITHOUT_USERS;
            case 3 -> CopyMode.OFF;
            default -> throw in.corrupt("unknown mode of a copy " + tag);
        };
    }

    public static byte[] encode(WalReplacement replacement) {
        var out = new ByteWriter().u8(REPLACEMENT_FORM);
        CoreTypeCodec.partition(out, replacement.successor());
        out.string(replacement.topicId());
        out.list(replacement.missing(), CoreTypeCodec::partition);
        out.list(
                replacement.losses(),
                (o, loss) -> {
                    CoreTypeCodec.region(o, loss.region());
                    o.optional(loss.since(), CoreTypeCodec::instant);
                });
        CoreTypeCodec.instant(out, replacement.decided());
        return withChecksum(out);
    }

    public static WalReplacement decodeReplacement(byte[] bytes) {
        var in = checked(bytes, "replacement of a topic");
        in.version(REPLACEMENT_FORM, "replacement of a topic");
        var replacement =
                new WalReplacement(
                        CoreTypeCodec.partition(in),
                        in.string(),
                        in.list(CoreTypeCodec::partition),
                        in.list(RecoveryCodec::loss),
                        CoreTypeCodec.instant(in));
        in.end("replacement of a topic");
        return replacement;
    }

    private static WalReplacement.Loss loss(ByteReader in) {
        return new WalReplacement.Loss(
                CoreTypeCodec.region(in), in.optional(CoreTypeCodec::instant));
    }

    private static byte[] withChecksum(ByteWriter out) {
        return out.i32(checksum(out.toBytes(), out.size())).toBytes();
    }

    private static ByteReader checked(byte[] bytes, String what) {
        int length = Math.max(0, bytes.length - CHECKSUM_BYTES);
        var in = new ByteReader(bytes, 0, length);
        if (new ByteReader(bytes, length, bytes.length - length).i32() != checksum(bytes, length)) {
            throw in.corrupt("checksum of a " + what);
        }
        return in;
    }

    private static int checksum(byte[] bytes, int length) {
        var crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
