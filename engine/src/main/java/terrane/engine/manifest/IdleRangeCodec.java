package terrane.engine.manifest;

import terrane.core.ClusterId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;

import java.util.List;
import java.util.zip.CRC32C;

/// Encodes and decodes a list of [IdleRange]s as `docs/formats/manifest-file.md` describes it.
public final class IdleRangeCodec {
    private static final int FORM = 1;
    private static final int CHECKSUM_BYTES = 4;

    private IdleRangeCodec() {}

    /// What one object holds.
    public record Content(ClusterId cluster, List<IdleRange> ranges) {
        public Content {
            ranges = List.copyOf(ranges);
        }
    }

    public static byte[] encode(Content content) {
        var out = new ByteWriter(1024);
        out.u8(FORM);
        out.uuid(content.cluster().value());
        out.list(content.ranges(), IdleRangeCodec::range);
        out.i32(checksum(out.toBytes(), out.size()));
        return out.toBytes();
    }

    /// @throws terrane.core.TerraneException.Corrupt if the bytes are damaged or of a newer form
    public static Content decode(byte[] bytes) {
        int length = bytes.length - CHECKSUM_BYTES;
        if (length < 1) {
            throw new ByteReader(bytes).corrupt("shorter than its checksum");
        }
        var in = new ByteReader(bytes, 0, length);
        in.version(FORM, "idle ranges");
        if (checksum(bytes, length) != new ByteReader(bytes, length, CHECKSUM_BYTES).i32()) {
            throw in.corrupt("checksum does not match");
        }
        var content = new Content(new ClusterId(in.uuid()), in.list(IdleRangeCodec::range));
        in.end("idle ranges");
        return content;
    }

    private static void range(ByteWriter out, IdleRange range) {
        CoreTypeCodec.region(out, range.region());
        out.string(range.walTopicId());
        CoreTypeCodec.offset(out, range.from());
        CoreTypeCodec.offset(out, range.to());
        CoreTypeCodec.epoch(out, range.fenceEpoch());
    }

    private static IdleRange range(ByteReader in) {
        return new IdleRange(
                CoreTypeCodec.region(in),
                in.string(),
                CoreTypeCodec.offset(in),
                CoreTypeCodec.offset(in),
                CoreTypeCodec.epoch(in));
    }

    private static int checksum(byte[] bytes, int length) {
        var crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
